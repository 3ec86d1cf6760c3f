// Describes a check as a test, for `lisping check --as-test`.
import { existsSync } from 'node:fs';
import type { CheckResult, PropertyResult } from '@lisping/check';
import { isLispingError, splitPathList } from '@lisping/core';
import type { JobTest } from '@lisping/sim-engine';
import { check, type CheckOptions } from '../../api/check/check.ts';
import { resolveSettings } from '@lisping/driver';

/** The test embeds the counterexample if that fails by itself, and otherwise reads the same input. */
export async function checkTest(
  job: string,
  result: CheckResult,
  options: CheckOptions & { readonly input: readonly string[] },
): Promise<JobTest> {
  const { input, seed } = options;
  const settings = resolveSettings(options);
  const failed = result.properties.find(({ status }) => status === 'failed');
  const embedded = failed === undefined ? null : await failingFiles(job, failed, options);
  // A test makes each path relative to its own location, so it cannot hold a comma-separated list.
  const paths = input.flatMap((given) => {
    // A local path that starts with NAME= is one that exists.
    const [, name = '', list = given] =
      (!existsSync(given) && /^([\w-]+)=(.+)$/s.exec(given)) || [];
    return splitPathList(list).map((source) => ({ name, source }));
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

/** Returns the counterexample as files, or null if they do not parse to it or do not fail alike. */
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
