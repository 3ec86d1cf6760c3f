// An .mjs file that imports CommonJS gets all of `exports` as the default, so a transpiled job lies one level deeper.
import { job } from '@lisping/core';
import { expect, test } from 'vitest';
import { prepareJob } from '../support/children.ts';

const TRANSPILED = `Object.defineProperty(exports, '__esModule', { value: true });
exports.default = require('lisping').job({ map(line, emit) { emit(line, 1); } });
`;

test('runs a CommonJS job that an .mjs file exports again', { tags: 'long' }, async () => {
  const children = await prepareJob("export { default } from './built.cjs';", job({ map() {} }), {
    name: 'job.mjs',
    siblings: { 'built.cjs': TRANSPILED },
  });
  const exit = children.map('0\ta\n');
  children.remove();
  expect(exit).toMatchObject({ failure: undefined, code: 0, out: 'a\t1\n' });
});
