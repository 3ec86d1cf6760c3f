// Hadoop Streaming ends a line at a CR, so it would change a CSV field that contains one.
import { job } from '@lisping/core';
import { expect, test } from 'vitest';
import { prepareJob } from '../support/children.ts';

const SOURCE = `import { csv, job } from 'lisping';
export default job({ output: csv(), map(line, emit) { emit(JSON.parse(line), 1); } });
`;

test('writes a quoted LF, and rejects a CR', { tags: 'long' }, async () => {
  const children = await prepareJob(SOURCE, job({ map() {} }));
  const [lf, cr] = [children.map('0\t"a\\nb"\n'), children.map('0\t"a\\rb"\n')];
  children.remove();
  expect(lf.out).toBe('"a\nb",1\n');
  expect(JSON.stringify(cr.failure)).toContain('carriage return');
});
