// The public functions reject the same options in the same words, before they touch any file.
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { describe, expect, test } from 'vitest';
import { WORD_COUNT } from '../support/jobs.ts';
import { useSandbox } from '../support/lisping.ts';

const { check, run, simulate, submit } = createRequire(import.meta.url)(
  'lisping',
) as typeof Lisping;

const sandbox = useSandbox({
  'job.ts': WORD_COUNT,
  'in.txt': 'a\n',
  'out/part-00000': 'old\n',
  'out/_SUCCESS': '',
});

const [input, output] = [sandbox.file('in.txt'), sandbox.file('out')];
const CALLS = {
  run: { call: run, valid: { input, output, overwrite: true } },
  submit: { call: submit, valid: { input, output, resourceManager: 'http://127.0.0.1:1' } },
  simulate: { call: simulate, valid: { input } },
  check: { call: check, valid: { input } },
};
type Name = keyof typeof CALLS;

const PATHS = 'a path, an array of paths, or an object of these by name';
const IN_MEMORY =
  'a path, an array of paths or of rows, a file as `{ lines }` or `{ content }`, several as `{ files }`';
const DATA = `${IN_MEMORY}, or an object of these by name`;
const STREAMS = `${IN_MEMORY}, a stream, or an object of these by name`;
const STRINGS = 'an object whose values are strings';
/** The option, its value, what the message says after "must be", and the functions that take it. */
const INVALID: [string, unknown, string, Name[]?][] = [
  ['strict', 'no', "a boolean, got 'no'"],
  ['recursive', 1, 'a boolean, got 1'],
  ['reduces', -1, 'an integer of at least 0, got -1'],
  ['reduces', 1.5, 'an integer of at least 0, got 1.5'],
  ['reduces', null, 'an integer of at least 0, got null'],
  ['env', 5, `${STRINGS}, got 5`],
  ['parameters', { a: 1 }, STRINGS],
  ['parameters', new Map([['a', 'b']]), STRINGS],
  ['files', ['a'], STRINGS],
  ['nameNode', 9870, "the NameNode's web address, got 9870"],
  ['signal', {}, 'an AbortSignal'],
  ['onProgress', true, 'a function, got true'],
  ['splitBytes', '1MB', "an integer of at least 1, got '1MB'", ['run', 'submit', 'simulate']],
  ['splitBytes', 0, 'an integer of at least 1, got 0', ['run', 'submit', 'simulate']],
  ['jobOutput', 'stdout', "a writable stream, got 'stdout'", ['run', 'simulate', 'check']],
  ['workers', 0, 'an integer from 1 to 1024, got 0', ['run', 'simulate']],
  ['input', ['in', ''], PATHS, ['submit']],
  ['input', { orders: 1 }, PATHS, ['submit']],
  ['input', ['in', { id: 1 }], DATA, ['simulate', 'check']],
  ['input', { orders: 1 }, DATA, ['simulate', 'check']],
  ['input', { orders: 1 }, STREAMS, ['run']],
  ['output', '', "the path of a directory, got ''", ['run', 'submit']],
  ['compress', 'zip', `"gzip", got 'zip'`, ['run', 'submit']],
  ['seed', true, 'a string or a number, got true', ['simulate', 'check']],
  ['timeLimit', 0, 'a positive number of seconds, got 0', ['check']],
  ['sample', 100, '"all", got 100', ['simulate', 'check']],
  ['overwrite', 'false', "a boolean, got 'false'", ['run']],
  ['maxMemory', Number.NaN, 'a number of MiB, at least 1, got NaN', ['run']],
  ['maxMemory', 0, 'a number of MiB, at least 1, got 0', ['run']],
  ['via', 'rest', `"http" or "cli", got 'rest'`, ['submit']],
  ['failRate', 10, 'a number from 0 to 1, got 10', ['simulate']],
];

describe.each(Object.keys(CALLS) as Name[])('%s()', (name) => {
  const { call, valid } = CALLS[name];
  const callWith = (options: object): Promise<unknown> =>
    call(sandbox.file('job.ts'), { ...valid, ...options } as never);

  test.each(INVALID.filter((row) => row[3]?.includes(name) ?? true))(
    'rejects %s: %o',
    async (option, value, expected) => {
      const files = sandbox.listFiles();
      await expect(callWith({ [option]: value })).rejects.toMatchObject({
        code: 'LISPING_E_USAGE',
        message: `The ${name}() option "${option}" must be ${expected}`,
        hint: expect.stringContaining(`{ ${option}: `),
      });
      expect(sandbox.listFiles()).toEqual(files);
      expect(sandbox.readDirectory('out')).toEqual({ 'part-00000': 'old\n', _SUCCESS: '' });
    },
  );

  test('rejects a plain object as the job', async () => {
    const result = call({ map() {} } as never, valid as never);
    await expect(result).rejects.toMatchObject({ code: 'LISPING_E_JOB_SHAPE' });
  });

  test('suggests the nearest name for an unknown option', async () => {
    await expect(callWith({ reduce: 2 })).rejects.toMatchObject({
      message: `Unknown ${name}() option "reduce"`,
      hint: expect.stringContaining('Did you mean "reduces"?'),
    });
  });
});

test.each(['-', undefined])('run() refuses to compress the output %j', async (target) => {
  const result = run(sandbox.file('job.ts'), { input, output: target as string, compress: 'gzip' });
  await expect(result).rejects.toThrow('--compress requires an output directory');
});
