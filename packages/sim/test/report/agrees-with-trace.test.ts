// Checks the data of a report against the trace, in the swarm's schedules. It reads the data as the
// viewer does, and takes the facts from the events, without the code in `report/timeline`.
import { createSwarm, type TraceEvent } from '@lisping/sim';
import { caseCount, SEED } from '@lisping/test-support/cases';
import { IS_FULL_RUN } from '@lisping/test-support/tiers';
import { expect, test } from 'vitest';
import { describeFaultCost } from '../../src/report/format/fault-cost.ts';
import { decodeRun, nodeName, outcomeOf, textOf, type Run } from '../../src/report/viewer/model.ts';
import { encodeRun } from '../../src/report/write/encode-run.ts';
import { tracedRun } from './support/traced-run.ts';

const SCHEDULES = caseCount(IS_FULL_RUN ? 300 : 100, { quick: 6 });

test(`the report agrees with the trace in ${SCHEDULES} schedules`, { timeout: 300_000 }, () => {
  let blamed = 0;
  for (let index = 0; index < SCHEDULES; index++) {
    const seed = `${SEED}-${index}`;
    // The swarm's first schedule is a mild one, so no seed here is the first.
    const options = { seed, replicas: 2 + (index % 3), reduces: 2, ...createSwarm('') };
    const { events, result } = tracedRun(options, 4);
    const slots = result.resolved.knobs.slots ?? 2;
    const about = { role: 'original', title: '', pass: 0, command: null, facts: null } as const;
    const run = decodeRun(
      encodeRun({ ...about, slots, events, timeline: [], counters: {}, partitions: [] }),
    );
    const errors = [...checkBars(run, events), ...checkLosses(run, events)];
    expect(errors, seed).toEqual([]);

    const rows = run.losses.filter(({ fault }) => fault !== null);
    const [faults, attempts, outputs = 0] = describeFaultCost([run]).match(/\d+/g)!.map(Number);
    const counted = run.losses.filter(({ isCounted }) => isCounted);
    expect({ faults, attempts, outputs, counted: counted.length }, seed).toEqual({
      faults: Object.values(result.faults).reduce((sum, count) => sum + count, 0),
      attempts: rows.filter(({ what }) => what === 'attempt').length,
      outputs: rows.filter(({ what }) => what === 'output').length,
      counted: result.tasks.map.lost + result.tasks.reduce.lost,
    });
    blamed += rows.length;
  }
  expect(blamed).toBeGreaterThan(0);
});

function barAt(run: Run, index: number) {
  const { bars } = run;
  return {
    attempt: textOf(run, bars.attempt[index]),
    node: nodeName(run, bars.node[index]),
    slot: bars.slot[index]!,
    start: bars.start[index]!,
    end: bars.end[index]!,
    isUsed: ['committed', 'duplicate'].includes(outcomeOf(bars, index)),
  };
}

/** Each bar lies in a free slot of its replica's lane, and covers all the work of its attempt. */
function* checkBars(run: Run, events: readonly TraceEvent[]): Generator<string> {
  const bars = Array.from({ length: run.bars.count }, (_, index) => barAt(run, index));
  const busyUntil = new Map<string, number>();
  for (const { attempt, node, slot, start, end } of bars) {
    if (slot >= run.slots) yield `${attempt} is below the lane of ${node}`;
    if (start < (busyUntil.get(`${node} ${slot}`) ?? 0)) yield `${attempt} covers another bar`;
    busyUntil.set(`${node} ${slot}`, end);
    const isAssigned = (event: TraceEvent): boolean =>
      event.event === 'delivered' && event.subject === attempt && event.node === node;
    if (!(events.find(isAssigned)!.at <= start)) yield `${attempt} starts before its assignment`;
  }
  for (const event of events) {
    if (event.event !== 'began' || !/^(run-|fetch)/.test(event.effect)) continue;
    const { at, node, subject } = event;
    const bar = bars.find(({ attempt }) => attempt === subject);
    if (bar?.node !== node || at < bar.start || at > bar.end)
      yield `${subject} has no bar at ${at}`;
  }
}

/** A rerun is of the same task and ends after its loss, and a blamed fault was active. */
function* checkLosses(run: Run, events: readonly TraceEvent[]): Generator<string> {
  const injections = events.flatMap((event) => (event.event === 'fault' ? [event] : []));
  const taskOf = (attempt: string): string => attempt.replace(/\/\S+/, '');
  for (const loss of run.losses) {
    const { attempt, start } = barAt(run, loss.bar);
    if (loss.rerun !== null) {
      const rerun = barAt(run, loss.rerun);
      if (taskOf(rerun.attempt) !== taskOf(attempt)) yield `${attempt} reruns as another task`;
      if (rerun.end <= loss.at) yield `the rerun of ${attempt} ends before the loss`;
      if (rerun.start < loss.at && !rerun.isUsed) yield `the rerun of ${attempt} is a lost copy`;
    }
    if (loss.fault === null) continue;
    const injection = injections[loss.fault]!;
    const repair = events
      .slice(events.indexOf(injection))
      .find((event) => event.event === 'repaired' && event.fault === injection.fault);
    // An attempt that has finished is lost only when its last report goes unanswered.
    const lastReport = events.findLast(
      (event) => event.event === 'sent' && event.message === 'report' && event.subject === attempt,
    );
    const blame = `${attempt} (${loss.reason}) blames a ${injection.fault.kind}`;
    if (injection.at > Math.max(loss.at, lastReport?.at ?? 0)) yield `${blame} that came later`;
    // An instantaneous fault, such as a cancellation, has no end.
    const hasEnded = 'until' in injection.fault && repair !== undefined && repair.at < start;
    if (hasEnded) yield `${blame} that had ended`;
  }
}
