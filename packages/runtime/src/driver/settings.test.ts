import { expect, test } from 'vitest';
import {
  changedSettings,
  identityOfSettings,
  resolveSettings,
  type SettingOptions,
} from './settings.ts';

const ALL: Required<SettingOptions> = {
  recursive: true,
  reduces: 0,
  parts: 2,
  splitBytes: 3,
  parameters: { b: '', a: '1' },
  files: { names: 'names.json' },
  env: { TZ: 'Asia/Tokyo' },
  optimize: false,
  strict: true,
  allow: ['LISPING_W_EMPTY_OUTPUT', 'LISPING_W_BLANK_ROW'],
};

test('the changed settings are the options that were given, without defaults', () => {
  expect(changedSettings(resolveSettings(ALL))).toEqual(ALL);
  expect(
    changedSettings(resolveSettings({ env: { TZ: 'UTC' }, optimize: true, allow: [] })),
  ).toEqual({});
});

test('every setting that can change the output changes the identity of a run', () => {
  const identity = (options: SettingOptions) =>
    JSON.stringify(identityOfSettings(resolveSettings(options)));
  const same = Object.entries(ALL).filter(
    ([name, value]) => identity({ [name]: value }) === identity({}),
  );
  expect(same.map(([name]) => name)).toEqual(['recursive', 'files', 'strict', 'allow']);
  expect(identity({ parameters: { a: '1', b: '' } })).toBe(
    identity({ parameters: ALL.parameters }),
  );
});

test('a parameter cannot pose as an instruction of the driver', () => {
  expect(() => resolveSettings({ parameters: { 'lisping.sample': 'x' } })).toThrow(
    'The parameter "lisping.sample" uses the reserved prefix "lisping."',
  );
});

test('only the code of a warning can be allowed', () => {
  // @ts-expect-error The code is misspelled.
  expect(() => resolveSettings({ allow: ['LISPING_W_EMPTY_OUTPT'] })).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_USAGE',
      hint: 'Did you mean "LISPING_W_EMPTY_OUTPUT"?',
    }),
  );
});
