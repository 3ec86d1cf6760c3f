// When the wait of an application or of its tasks is worth a note.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { skipSleeps } from '../../test/support/stub-server.ts';
import { QueueWait, TaskWait } from './waiting.ts';

const at = (second: number): string => `[Sun Jan 03 15:25:${second} +0000 2027]`;
const INACTIVE = 'Application is added to the scheduler and is not yet activated.';
const ACTIVE = 'Application is Activated, waiting for resources to be assigned for AM.';
const overLimit = (second: number, usedMb: number): string =>
  `${at(second)} ${INACTIVE} Queue's AM resource limit exceeded.  Details : AM Partition = <DEFAULT_PARTITION>; Queue AM Resource Usage = <memory:${usedMb}, vCores:1>; `;
const noNodes = `${at(10)} ${INACTIVE} Skipping AM assignment as cluster resource is empty.  Details : AM Partition = <DEFAULT_PARTITION>; `;
const triedNode = (node: string, remark = ''): string =>
  `${at(10)} ${ACTIVE} ${remark} Last Node which was processed for the application : ${node}:8041 ( Partition : [] ). Details : AM Partition = <DEFAULT_PARTITION> ; `;
const overFairShare = (maximumMb: number): string =>
  `${at(10)} ${INACTIVE}  (Resource request: <memory:${maximumMb}, vCores:1> exceeds maximum AM resource allowed).`;

function startWait() {
  skipSleeps();
  const notes: string[] = [];
  return { notes, wait: new QueueWait('application_1_1', (text) => notes.push(text)) };
}

test('quotes the diagnostics after a minute, and names the doctor', async () => {
  const { notes, wait } = startWait();
  await sleep(59_999);
  wait.update(noNodes);
  expect(notes).toEqual([]);
  await sleep(1);
  wait.update('No\nnodes ');
  expect(notes).toEqual([
    'application_1_1 is still waiting to start. YARN says: No nodes',
    expect.stringContaining('`lisping doctor'),
  ]);
});

test.each([
  [1, 'the time and the usage change', [overLimit(10, 1920), overLimit(11, 512)]],
  [1, 'figures outside the details change', [overFairShare(1024), overFairShare(2048)]],
  [
    1,
    'the scheduler tries other nodes',
    [
      triedNode('ash'),
      triedNode('elm', 'Skipped scheduling for this Node as its black listed. '),
      triedNode('oak', 'Skipping assigning to Node as request locality is not matching. '),
    ],
  ],
  [1, 'there are never diagnostics', ['', '']],
  [1, 'the diagnostics are missing for a while', [noNodes, '', noNodes]],
  [2, 'the diagnostics come late', ['', noNodes]],
  [3, 'the reason changes, and changes back', [noNodes, overLimit(10, 512), noNodes]],
])('explains the wait %i times if %s', async (count, _, updates) => {
  const { notes, wait } = startWait();
  await sleep(60_000);
  for (const diagnostics of updates) wait.update(diagnostics);
  expect(notes.filter((text) => text.includes('still waiting'))).toHaveLength(count);
  expect(notes.filter((text) => text.includes('lisping doctor'))).toHaveLength(1);
});

test.each([
  [0, 'the master is alone for less than a minute', [1, 1], 5],
  [1, 'the master is alone for a minute', [1, 1, 1], 5],
  [0, 'a task runs in between', [1, 1, 2, 1, 1], 5],
  [1, 'the master is alone twice', [1, 1, 1, 2, 1, 1, 1], 50],
  [0, 'the master commits the job', [1, 1, 1], 95],
])('reports the lack of tasks %i times if %s', async (count, _, containers, progress) => {
  skipSleeps();
  const notes: string[] = [];
  const wait = new TaskWait('application_1_1', [], (text) => notes.push(text));
  const status = {
    state: 'RUNNING',
    finalStatus: 'UNDEFINED',
    diagnostics: '',
    queue: '',
  } as const;
  for (const runningContainers of containers) {
    wait.update({ ...status, runningContainers, progress });
    await sleep(30_000);
  }
  expect(notes.filter((text) => text.includes('no container'))).toHaveLength(count);
});
