// Hadoop closes a child's output pipe when it cannot write the output, for example over quota. It
// reports that cause only if the child does not fail too.
import { spawn } from 'node:child_process';
import { job } from '@lisping/core';
import { expect, test } from 'vitest';
import { prepareJob } from '../support/children.ts';
import { PROGRAM_NAME } from '../../src/streaming/plan.ts';

const SOURCE = `import { job } from 'lisping';
export default job({
  map(line, emit) {
    for (let i = 0; i < 2000; i++) {
      try { emit(line.repeat(500), i); } catch { /* keep going */ }
    }
  },
});
`;

test(
  'a child whose output pipe is closed exits with 0 and reports nothing',
  { tags: 'long' },
  async () => {
    const children = await prepareJob(SOURCE, job({ map() {} }));
    const child = spawn(process.execPath, [PROGRAM_NAME, 'map'], { cwd: children.directory });
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => void (log += chunk.toString()));
    child.stdout.once('data', () => child.stdout.destroy());
    child.stdin.on('error', () => undefined).end('0\tline\n');
    const code = await new Promise((resolve) => child.once('close', resolve));
    children.remove();
    expect(code).toBe(0);
    expect(log).not.toMatch(/lisping|counter/);
  },
);
