// A child's output pipe must stay blocking. Node's stdout stream makes it non-blocking, and every
// full pipe then costs an exception and a sleep, which halves a mapper's throughput.
import { job } from '@lisping/core';
import { expect, test } from 'vitest';
import { prepareJob } from '../support/children.ts';

const SOURCE = `import { readFileSync } from 'node:fs';
import { job } from 'lisping';

export default job({
  map(line, emit) {
    console.log(line);
    process.stdout.write(line + ' again\\n');
    const [, flags] = /flags:\\s*(\\d+)/.exec(readFileSync('/proc/self/fdinfo/1', 'utf8')) ?? [];
    emit(flags, 1);
  },
  reduce() {},
});
`;
const O_NONBLOCK = 0o4000; // O_NONBLOCK

test(
  'standard output stays blocking when the job prints',
  { tags: ['long', 'needs-proc'] },
  async () => {
    const children = await prepareJob(SOURCE, job({ map() {}, reduce() {} }));
    const { out, log, code } = children.map('0\tprinted\n');
    children.remove();
    expect(code).toBe(0);
    expect(log.slice(0, 2)).toEqual(['printed', 'printed again']);
    expect(Number.parseInt(out, 8) & O_NONBLOCK).toBe(0);
  },
);
