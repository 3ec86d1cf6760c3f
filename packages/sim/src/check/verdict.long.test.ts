// Tests that a verdict says no more, and no less, than the check has found.
import {
  compileJobs,
  job,
  pipeline,
  sortableInt,
  sum,
  type AnyJob,
  type Emit,
  type Pipeline,
} from '@lisping/core';
import { resolveSettings } from '@lisping/runtime/driver';
import { keyValue } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { checkProgram } from './check-program.ts';

const range = (count: number): string[] => Array.from({ length: count }, (_, i) => String(i + 1));

/** Checks the jobs on one file for each list of lines. */
function check(program: AnyJob | Pipeline, ...files: string[][]) {
  const inputs = files.map((lines, i) => ({
    path: `in${i}`,
    bytes: Buffer.from(lines.join('\n')),
  }));
  return checkProgram(compileJobs(program), { inputs, seed: 'a', run: resolveSettings() });
}

async function problemsOf(program: AnyJob | Pipeline, ...files: string[][]): Promise<string[]> {
  const { properties } = await check(program, ...files);
  return properties
    .filter(({ status }) => status === 'failed' || status === 'warning')
    .map(({ name, status }) => `${name} ${status}`);
}

describe('an error on a sample', () => {
  // The scan reads 2 MiB, and 20 MiB when it is repeated.
  const megabytes = (count: number): string[] => Array(count * 20).fill('x'.repeat(50_000));
  const total = job({
    map: (_line: string, emit: Emit<string, number>) => emit('lines', 1),
    reduce: (key, ones, emit) => emit(key, sum(ones)),
  });
  const expecting = (lines: number): AnyJob | Pipeline =>
    pipeline([
      total,
      job({
        input: keyValue(),
        map([key, count], emit) {
          if (Number(count) !== lines) throw new Error('Lost lines');
          emit(key);
        },
      }),
    ]);

  test.each([
    ['passed', 3, 60, undefined],
    ['failed', 3, 61, 'LISPING_E_JOB_THREW'],
    ['inconclusive', 25, 500, 'LISPING_E_INCONCLUSIVE'],
  ])('is %s on %i MB if a later pass expects %i lines', async (verdict, size, lines, code) => {
    const result = await check(expecting(lines), megabytes(size));
    expect([result.verdict, result.error?.code]).toEqual([verdict, code]);
    expect(result.warnings).toHaveLength(verdict === 'inconclusive' ? 1 : 0);
    if (verdict === 'inconclusive') expect(result.error?.hint).toContain('--sample all');
  });

  test('is decided by the retry if reduce rejects every key', async () => {
    const strict = job({
      map: (_line: string, emit: Emit<string, number>) => emit('lines', 1),
      reduce(key, ones, emit) {
        if (sum(ones) < 60) throw new Error('Too few');
        emit(key);
      },
    });
    expect((await check(strict, megabytes(3))).verdict).toBe('passed');
  });
});

test('names each pass that received no rows', async () => {
  const copy = job({ input: keyValue(), map: ([key], emit) => emit(key) });
  const { warnings } = await check(pipeline([job({ map: () => {} }), copy, copy]), ['a']);
  const untested = warnings.filter(({ code }) => code === 'LISPING_W_UNTESTED_PASS');
  expect(untested.map(({ message }) => message.slice(0, 6))).toEqual(['Pass 2', 'Pass 3']);
});

describe('several numbers of reduces', () => {
  const topThree = (reduces?: number): AnyJob => {
    let seen = 0;
    return job({
      key: sortableInt(),
      map: (line: string, emit) => emit(-Number(line), 1),
      reduceSetup: () => void (seen = 0),
      reduce(n, _ones, emit: Emit<string, undefined>) {
        if (seen++ < 3) emit(String(-n));
      },
      ...(reduces && { reduces }),
    });
  };
  let total: number | undefined;
  const shares = job({
    map(line: string, emit: Emit<string, number>) {
      emit('*', 1);
      emit(`n${line}`, 1);
    },
    reduceSetup: () => (total = undefined),
    reduce(key, ones, emit) {
      if (key === '*') total = sum(ones);
      else if (total === undefined) throw new Error('No total');
      else emit(key, sum(ones) / total);
    },
  });
  const copy = job({ input: keyValue(), map: ([key], emit) => emit(key) });
  const merge = { ...topThree(1), input: keyValue() };
  merge.map = (pair, emit) => emit(-Number(Object(pair)[0]), 1);

  test.each<[string, AnyJob | Pipeline, string[]]>([
    ['a top three', topThree(), ['partition failed']],
    ['a total that reaches only one task', shares, ['partition failed']],
    ['a top three that is copied', pipeline([topThree(), copy]), ['partition failed']],
    ['a top three with one reduce', topThree(1), []],
    ['a top three that is merged', pipeline([topThree(), merge]), []],
  ])('%s', async (_, program, expected) => {
    expect(await problemsOf(program, range(30))).toEqual(expected);
  });
});

describe('module state that no single task shows', () => {
  /** Like a job file, it has fresh variables for each task. */
  const jobFile = (create: () => AnyJob): AnyJob => ({ ...create(), instantiate: create });
  const lookup = (setup?: { mapSetup: () => void }) => (): AnyJob => {
    const names = new Map<string, string>();
    return job({
      ...setup,
      map(line: string, emit) {
        const [id = '', name] = line.split('=');
        if (name === undefined) emit(id, names.get(id) ?? 'unknown');
        else names.set(id, name);
      },
    });
  };
  const distinct = (): AnyJob => {
    const seen = new Set<string>();
    return job({
      map(line: string, emit) {
        if (!seen.has(line)) emit(line);
        seen.add(line);
      },
    });
  };
  const cached = (): AnyJob => {
    const cache = new Map<string, number>();
    return job({
      map: (line: string, emit) => emit(line, cache.set(line, cache.get(line) ?? +line).get(line)),
    });
  };

  test.each<[string, () => AnyJob, string[][], string[]]>([
    ['a table from an earlier file', lookup(), [['1=a'], ['1']], ['state failed']],
    ['a table from a later file', lookup(), [['1'], ['1=a']], ['state failed']],
    ['duplicates in different files', distinct, [['1'], ['1']], ['state failed']],
    ['duplicates that the input lacks', distinct, [['1', '2']], ['state failed']],
    ['a job with a setup function', lookup({ mapSetup() {} }), [['1=a'], ['1']], []],
    ['a cache', cached, [['1', '2'], ['1']], []],
  ])('%s', async (_, create, files, expected) => {
    expect(await problemsOf(jobFile(create), ...files)).toEqual(expected);
  });
});

describe('keys that reduce spells alike', () => {
  const counting = (write: (word: string, count: number) => [unknown, unknown?]): AnyJob =>
    job({
      map(line: string, emit: Emit<string, number>) {
        for (const word of line.split(',')) emit(word, 1);
      },
      reduce: (word, ones, emit: Emit<unknown, unknown>) => emit(...write(word, sum(ones))),
    });
  const lower = counting((word, n) => [word.toLowerCase(), n]);
  const addUp = job({
    input: keyValue(),
    map: ([word, count], emit: Emit<string, number>) => emit(word.trim(), Number(count)),
    reduce: (word, counts, emit) => emit(word, sum(counts)),
  });
  const warning = ['key-equality warning'];

  test.each<[string, AnyJob | Pipeline, string[]]>([
    ['case', lower, warning],
    ['whitespace', counting((word, n) => [word.trim(), n]), warning],
    ['case, in a row', counting((word, n) => [{ word: word.toUpperCase(), n }]), warning],
    ['unchanged keys', counting((word, n) => [word, n]), []],
    ['an index of spellings', counting((word) => [word.toLowerCase(), word]), []],
    ['keys that the next job adds up', pipeline([lower, addUp]), []],
  ])('%s', async (_, program, expected) => {
    expect(await problemsOf(program, ['The,cat', 'the,cat '])).toEqual(expected);
  });
});

describe('an input that cannot be shrunk', () => {
  const lines = range(400);
  const firstOf = (least: number, write = (first: string): string => first): AnyJob =>
    job({
      map: (line: string, emit: Emit<string, string>) =>
        emit(Number(line) % 4 === 0 ? 'few' : 'many', line),
      reduce(key, values, emit) {
        const all = [...values];
        emit(key, all.length < least ? 'rare' : write(all[0]!));
      },
    });
  const rejecting = (first: string): string => (Number(first) < 390 ? 'ok' : expect.unreachable());
  const counterexampleOf = async (subject: AnyJob) =>
    (await check(subject, lines)).properties.find(({ status }) => status === 'failed')
      ?.counterexample;

  test.each([
    ['other lines', firstOf(300), /^many\t399$/],
    ['an error', firstOf(300, rejecting), /^error/],
  ])('shows the key that has %s', async (_, subject, reversed) => {
    const values = lines.filter((line) => Number(line) % 4 !== 0);
    const found = await counterexampleOf(subject);
    expect(found?.group).toEqual({ key: 'many', values: values.slice(0, 10), count: 300 });
    expect(found?.records.map(({ text }) => text)).toEqual(values.slice(0, 5));
    expect(found?.outputs[1]?.lines).toEqual([expect.stringMatching(reversed)]);
  });

  test('shows the records if they are few', async () => {
    const found = await counterexampleOf(firstOf(2));
    expect([found?.records.length, found?.group]).toEqual([2, undefined]);
  });
});
