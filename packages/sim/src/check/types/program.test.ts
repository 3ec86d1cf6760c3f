// Which compilations decide a verdict. The compiler is a table of what it prints for each variant.
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { Scope } from './config.ts';
import { parseDiagnostics, userErrors } from './diagnostics.ts';
import { compileProgram } from './program.ts';

const job = resolve('job.ts');
const project = { path: resolve('tsconfig.json'), config: {} };
const running = { lisping: import.meta.url, 'lisping/job': import.meta.url };
const WRONG = 'job.ts(1,1): error TS2345: Wrong argument.';
const UNKNOWN = 'job.ts(2,1): error TS2304: Cannot find name.';
const STRICTER = 'job.ts(2,9): error TS2532: Possibly undefined.';
const EXTENSION = 'job.ts(3,1): error TS2835: The import needs an extension.';
const OTHER = 'other.ts(1,1): error TS2322: Not assignable.';
/** The compiler stops at the options or the syntax. */
const STOPS = null;

test.each<[string, Scope, Record<string, string[] | null>, number[]]>([
  ['a program without errors is compiled once', 'run', { 'default declarations': [] }, []],
  [
    'an error that the project does not have stops no run',
    'run',
    { 'default declarations': [UNKNOWN], 'project project': [] },
    [],
  ],
  [
    'an error under both options stops a run',
    'run',
    { 'default declarations': [WRONG], 'project project': [WRONG, STRICTER] },
    [2345],
  ],
  [
    'only the errors of both count once all names are known',
    'run',
    {
      'default declarations': [UNKNOWN],
      'project project': [WRONG, STRICTER],
      'default project': [WRONG],
    },
    [2345],
  ],
  [
    'a file that the program does not import stops no run',
    'run',
    { 'default declarations': [OTHER], 'project project': [OTHER], 'default imports': [] },
    [],
  ],
  [
    'a project that cannot be checked excuses no error',
    'run',
    { 'default declarations': [WRONG], 'project project': STOPS },
    [2345],
  ],
  [
    'a project that loses an import excuses no error',
    'run',
    { 'default declarations': [WRONG], 'project project': [EXTENSION] },
    [2345],
  ],
  [
    '`check` reports the errors of stricter options',
    'check',
    { 'project declarations': [UNKNOWN], 'project project': [STRICTER] },
    [2532],
  ],
  [
    'the imports are checked in any case',
    'check',
    {
      'project declarations': STOPS,
      'default declarations': STOPS,
      'default imports': [WRONG],
      'project project': STOPS,
    },
    [2345],
  ],
])('%s', async (_, scope, printed, codes) => {
  const { diagnostics } = await compileProgram(
    { job, project, running, scope },
    ({ options, extent }) => {
      const lines = printed[`${options} ${extent}`];
      expect(lines, `${options} ${extent}`).toBeDefined();
      return Promise.resolve({
        crash: null,
        diagnostics: parseDiagnostics(lines?.join('\n') ?? '', resolve()),
        hasCheckedTypes: lines !== STOPS,
        hasProjectOptions: options === 'project',
        files: extent === 'imports' ? [job] : [job, resolve('other.ts')],
      });
    },
  );
  expect(userErrors(diagnostics, scope).map(({ code }) => code)).toEqual(codes);
});
