// When the driver knows that no input of a run has a record.
import { compileJobs, counterOf, job, outlineProgram } from '@lisping/core';
import { expect, test } from 'vitest';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { findEmptiness } from '../summary/emptiness.ts';
import { InputState } from './input-state.ts';

const READING = outlineProgram(compileJobs(job({ map() {} })));
const GENERATING = outlineProgram(compileJobs(job({ source: () => [], map() {} })));

function inputsOf(sizes: readonly number[], version = '1'): ResolvedInputs {
  const files = sizes.map((size) => ({ path: 'in', location: 'in', size, version }));
  return { bound: new Map(), files: new Map([['', files]]), sideFiles: {} };
}

const SKIPPED = [
  { input: '', locations: ['in/day=1'], parametersRead: [], acceptsEmptyPartition: false },
];

// prettier-ignore
test.each([
  ['files without bytes, and no counters', READING, inputsOf([0, 0]), null, [true, true]],
  ['a header', READING, inputsOf([3]), 0, [false, true]],
  ['a header, and no counters', READING, inputsOf([3]), null, [false, false]],
  ['a stream with records', READING, inputsOf([0], ''), 1, [false, false]],
  ['partitions that are all skipped', READING, { ...inputsOf([]), skipped: SKIPPED }, 0, [false, false]],
  ['a job with a source', GENERATING, inputsOf([]), 0, [false, false]],
])('%s', async (_title, program, inputs, records, expected) => {
  const state = new InputState(program, { status: async () => null });
  await state.noteFiles(inputs);
  const before = state.emptyInputs.length > 0;
  const counters = records === null ? {} : { [counterOf('mapInputRecords')]: records };
  const pass = { plan: program.passes[0], result: { counters } } as never;
  await state.noteEmptiness(findEmptiness(program, [''], [pass]));
  expect([before, state.emptyInputs.length > 0]).toEqual(expected);
});
