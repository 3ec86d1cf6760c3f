// Tests which stack frames the locators report for a failure inside a package.
import { join, resolve } from 'node:path';
import { errorAt } from '@lisping/core';
import {
  findPortableSourceLocation,
  INLINE_MAP_PREFIX,
  isLibraryFile,
} from '@lisping/runtime/host';
import { describe, expect, test } from 'vitest';
import { CALLER_LOCATOR, createSourceLocator } from './source-locator.ts';

const BUNDLE_URL = 'file:///bundle.mjs';
const JOB = 'job.ts';
const OUTER = 'node_modules/@shop/parcels/index.js';
const INNER = 'node_modules/.pnpm/weights@1.0.0/node_modules/weights/index.js';
const SOURCES = [JOB, OUTER, INNER];
/** Maps line N of the bundle to the start of the Nth source. */
const sourceMap = JSON.stringify({
  version: 3,
  sources: SOURCES,
  names: [],
  mappings: 'AAAA;ACAA;ACAA',
});
const portableCode = `${INLINE_MAP_PREFIX}${Buffer.from(sourceMap).toString('base64')}\n`;

const stackOf = (frames: string[]) => errorAt(['Error', ...frames].join('\n    at '));
const inBundle = (files: string[]) =>
  stackOf(files.map((file) => `${BUNDLE_URL}:${SOURCES.indexOf(file) + 1}:1`));
const startOf = (file: string) => ({ file, line: 1, column: 1 });

const LOCATORS = {
  bundled: (files: string[]) =>
    createSourceLocator({ file: resolve(JOB), sourceMap }, BUNDLE_URL).find(inBundle(files)),
  portable: (files: string[]) =>
    findPortableSourceLocation(inBundle(files), BUNDLE_URL, portableCode),
  imported: (files: string[]) =>
    CALLER_LOCATOR.find(stackOf(files.map((file) => `${resolve(file)}:1:1`))),
};

describe.each(Object.entries(LOCATORS))('in a program that is %s', (_kind, locate) => {
  test("a failure in a package has the user's line and the innermost position", () => {
    expect(locate([INNER, OUTER, JOB])).toEqual({ ...startOf(JOB), library: startOf(INNER) });
  });

  test("a failure in the user's callback names no package", () => {
    expect(locate([JOB, OUTER, JOB])).toEqual(startOf(JOB));
  });
});

test("without a frame of the user, only a local bundle has the package's position", () => {
  expect(LOCATORS.bundled([INNER, OUTER])).toEqual({ ...startOf(INNER), library: startOf(INNER) });
  expect(LOCATORS.portable([INNER, OUTER])).toBeUndefined();
  expect(LOCATORS.imported([INNER, OUTER])).toBeUndefined();
});

test('an installed Lisping is not named as the package', () => {
  const own = [
    'node_modules/lisping/dist/api.js',
    'node_modules/lisping/dist/node_modules/@lisping/sim/dist/check/audit.js',
  ];
  expect(LOCATORS.imported([...own, JOB])).toEqual(startOf(JOB));
});

test.each([
  ['@shop/jobs/lib/rates.js', false],
  ['@shop/jobs-extra/index.js', true],
  ['@shop/jobs/node_modules/luxon/index.js', true],
  ['luxon/index.js', true],
])('for a project in node_modules/@shop/jobs, %s is a library: %s', (file, expected) => {
  const modules = resolve('node_modules');
  expect(isLibraryFile(join(modules, file), join(modules, '@shop/jobs/src'))).toBe(expected);
});
