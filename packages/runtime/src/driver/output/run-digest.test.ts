// The digest by which a load into a Hive table recognizes its own repetition.
import type { ProgramOutline } from '@lisping/core';
import { MEMORY, type FileRef } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { resolveSettings } from '../settings.ts';
import { digestRun } from './run-digest.ts';

type Run = Parameters<typeof digestRun>[0];

const ROOT = 'hdfs://lake/sales';
const FILE: FileRef = { path: '/in/a', location: 'hdfs://lake/in/a', size: 1, version: '1' };

const programWith = (facts: Partial<ProgramOutline['facts']>) => ({ facts }) as ProgramOutline;

function reading(files: readonly FileRef[], name = 'rows', sideFiles = {}): Pick<Run, 'inputs'> {
  return { inputs: { bound: new Map(), files: new Map([[name, files]]), sideFiles } };
}

function digestWith(changes: Partial<Run>): string | null {
  const usual: Run = {
    program: programWith({}),
    programHash: 'hash',
    settings: resolveSettings(),
    mode: { kind: 'update' },
    ...reading([FILE]),
  };
  return digestRun({ ...usual, ...changes }, ROOT);
}

test('the digest changes with any one part of a run', () => {
  const changes: Partial<Run>[] = [
    {},
    { programHash: 'other' },
    { settings: resolveSettings({ parameters: { day: '1' } }) },
    { mode: { kind: 'create' } },
    reading([FILE], 'other'),
    reading([FILE], 'rows', { rates: FILE }),
    reading([FILE, FILE]),
    reading([{ ...FILE, location: `${ROOT}2/a` }]),
    reading([{ ...FILE, size: 2 }]),
    reading([{ ...FILE, version: '2' }]),
    reading([{ ...FILE, base: { directory: '/in' } }]),
  ];
  expect(new Set([null, ...changes.map(digestWith)]).size).toBe(changes.length + 1);
});

test("the digest ignores the output's files, which the first run has replaced", () => {
  expect(digestWith(reading([FILE, { ...FILE, location: `${ROOT}/a` }]))).toBe(digestWith({}));
});

test.each<[string, Partial<Run>]>([
  ['has no job file', { programHash: undefined }],
  ['reads the clock', { program: programWith({ usesEvaluationConditions: true }) }],
  ['reads a stream', reading([{ ...FILE, version: '' }])],
  ['reads memory', reading([{ ...FILE, location: `${MEMORY}/0` }])],
])('a run that %s has no digest', (_, changes) => {
  expect(digestWith(changes)).toBeNull();
});
