// The three pipes of a Streaming child. On Hadoop, standard input and standard output are the
// task's data.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { job } from '@lisping/core';
import { beforeAll, expect, test } from 'vitest';
import { PROGRAM_NAME } from '../../src/streaming/plan.ts';
import { prepareJob, type PreparedJob } from '../support/children.ts';

const SOURCE = `import { execFileSync } from 'node:child_process';
import { readFileSync, writeSync } from 'node:fs';
import { job } from 'lisping';

export default job({
  map(line, emit) {
    if (line === 'print') {
      console.log(line);
      process.stdout.write(line + ' again\\n');
      emit(/flags:\\s*(\\d+)/.exec(readFileSync('/proc/self/fdinfo/1', 'utf8'))[1]);
    }
    if (line === 'spawn') {
      execFileSync('echo', ['from a program'], { stdio: 'inherit' });
      execFileSync('test', ['-c', '/dev/stdin'], { stdio: 'inherit' }); // /dev/null, not the pipe
      writeSync(1, 'by number\\n');
      emit(line, 1);
    }
    for (let i = 0; line === 'flood' && i < 2000; i++) {
      try { emit(line.repeat(400), i); } catch { /* keep going */ }
    }
  },
});
`;
const O_NONBLOCK = 0o4000;

let children: PreparedJob;
beforeAll(async () => {
  children = await prepareJob(SOURCE, job({ map() {} }));
  return () => children.remove();
});

// Node's stdout stream makes the pipe non-blocking. Every full pipe then costs an exception and a
// sleep, which halves a mapper's throughput.
test('standard output stays blocking when the job prints', { tags: 'needs-proc' }, () => {
  const { out, log, code } = children.map('0\tprint\n');
  expect(code).toBe(0);
  expect(log.slice(0, 2)).toEqual(['print', 'print again']);
  expect(out).toMatch(/^\d+\n$/);
  expect(Number.parseInt(out, 8) & O_NONBLOCK).toBe(0);
});

test(
  'writes to descriptor 1 go to standard error, and descriptor 0 has no records',
  { tags: 'needs-proc' },
  () => {
    // Use shell pipes, because Hadoop provides real pipes and Node's spawn would provide sockets.
    const child = `'${process.execPath}' ${PROGRAM_NAME} map 2>&1 >&3`;
    spawnSync('sh', ['-c', `cat | { ${child} | cat >errors; } 3>&1 | cat >output`], {
      cwd: children.directory,
      input: '0\tspawn\n',
    });
    const [output, errors] = ['output', 'errors'].map((name) =>
      readFileSync(join(children.directory, name), 'utf8'),
    );
    expect(output).toBe('spawn\t1\n');
    expect(errors).toMatch(/^from a program\nby number\n/);
  },
);

// Hadoop closes the pipe when it cannot write the output, for example over quota. It reports that
// cause only if the child does not fail too.
test('a child whose output pipe is closed exits with 0 and reports nothing', async () => {
  const child = spawn(process.execPath, [PROGRAM_NAME, 'map'], { cwd: children.directory });
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => {
    log += chunk.toString();
  });
  child.stdout.once('data', () => child.stdout.destroy());
  child.stdin.on('error', () => undefined).end('0\tflood\n');
  expect(await once(child, 'close')).toEqual([0, null]);
  expect(log).not.toMatch(/lisping|counter/);
});
