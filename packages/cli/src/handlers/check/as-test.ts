// Describes a check as a test, for `lisping check --as-test`.
import { existsSync } from 'node:fs';
import type { CheckResult, PropertyResult } from '@lisping/sim/check';
import { isLispingError, splitPathList } from '@lisping/core';
import type { JobTest } from '@lisping/sim/engine';
import { check, type CheckOptions } from '../../api/check/check.ts';
import { resolveSettings } from '@lisping/runtime/driver';

/**
 * Returns a regression test for a check. If the records of the counterexample fail by themselves,
 * the test contains them. Otherwise it reads the same input as the check.
 */
export async function checkTest(
  job: string,
  result: CheckResult,
  options: CheckOptions & { readonly input?: readonly string[] },
): Promise<JobTest> {
  const { input = [], seed } = options;
  const settings = resolveSettings(options);
  const failed = result.properties.find(({ status }) => status === 'failed');
  const embedded = failed === undefined ? null : await failingFiles(job, failed, options);
  // A test makes each path relative to its own location, so it cannot hold a comma-separated list.
  const paths = input.flatMap((given) => {
    // Split `NAME=PATH`, unless the whole argument is an existing local path, such as `day=1`.
    const [, name = '', list = given] =
      (!existsSync(given) && /^([\w-]+)=(.+)$/s.exec(given)) || [];
    return (existsSync(list) ? [list] : splitPathList(list)).map((source) => ({ name, source }));
  });
  const inMemory = embedded?.map(({ name: path, lines }) => ({
    name: '',
    source: { path, bytes: Buffer.from(lines.map((line) => `${line}\n`).join('')) },
  }));
  return {
    title: `${result.job}: ${failed === undefined ? 'every property' : `the property ${failed.name}`} holds`,
    matcher: 'toPassCheck',
    job,
    inputs: inMemory ?? paths,
    // A few records can cause warnings that the whole input does not.
    settings: embedded === null ? settings : { ...settings, recursive: false, strict: false },
    options: {
      nameNode: options.nameNode,
      sample: options.sample,
      timeLimit: options.timeLimit,
      types: options.types === false ? false : undefined,
      seed,
    },
  };
}

/**
 * Returns the counterexample's records as lines of files, or null unless a check of those files
 * fails in the same way.
 */
async function failingFiles(
  job: string,
  { name, pass, code, counterexample }: PropertyResult,
  options: CheckOptions,
): Promise<{ name: string; lines: string[] }[] | null> {
  const records = counterexample?.records ?? [];
  if (pass > 0 || records.length === 0) return null;
  const files = [...new Set(records.map(({ file }) => file))].map((path) => ({
    name: path,
    lines: records.filter(({ file }) => file === path).map(({ text }) => text),
  }));
  const again = await check(job, {
    ...options,
    input: { files },
    strict: false,
    types: false,
  }).catch((error: unknown) => {
    if (isLispingError(error) && error.code !== 'LISPING_E_INTERRUPTED') return null;
    throw error;
  });
  const failed = again?.properties.find(({ status }) => status === 'failed');
  const isAlike =
    failed?.name === name &&
    failed.code === code &&
    failed.counterexample?.records.every(({ text }) => records.some((old) => old.text === text));
  return isAlike === true ? files : null;
}
