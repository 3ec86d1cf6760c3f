// Audits dataset programs on a table in memory, and lists wrong programs. A limit in rows stands in
// for the time limit, so that no test depends on speed.
import { appendFileSync } from 'node:fs';
import { createAnalyzer } from '@lisping/runtime/bundle/analysis';
import { CALLER_LOCATOR } from '@lisping/runtime/bundle/evaluate';
import { checkProgram, type CheckResult } from '@lisping/sim/check';
import { type CompiledProgram, type SourceAnalyzer } from '@lisping/core';
import { DELETE, fromRows, outputs, read, type Dataset } from '@lisping/core/dataset';
import { resolveSettings } from '@lisping/runtime/driver';
import { csv } from '@lisping/core/formats';
import { compileExport } from '@lisping/runtime/host';
import { expect } from 'vitest';
import type { Limit } from '../../../src/check/budget.ts';
import type { CheckHost } from '../../../src/check/request.ts';

export const ROWS = 5000;
/** No program here hangs. On a very busy machine, the default would take a slow step for a hang. */
const TASK_TIMEOUT_MS = 120_000;
const LOADED = Date.now();
const format = csv({ header: true, schema: { id: 'int', group: 'int' } });
export const table = (name = 't') => read(name, format);
const text = Array.from({ length: ROWS }, (_, id) => `${id},${id % 500}\n`).join('');
export const analyzer = createAnalyzer();

interface Options {
  readonly rows?: number;
  /** Replaces the limit in rows. The test must then control the meter's time. */
  readonly limit?: Limit;
  readonly host?: Partial<CheckHost>;
  readonly sample?: 'all';
  readonly inputs?: readonly string[];
  /** How often each input repeats the rows of the table. [default: 1] */
  readonly copies?: number;
  readonly analyzer?: SourceAnalyzer;
  /** The program stands for a job file with top-level `await`. */
  readonly isAsync?: boolean;
}

/** `program` stands for a job file: each call has fresh variables. */
export function audit(program: () => unknown, options: Options = {}): Promise<CheckResult> {
  const instantiate = (): CompiledProgram =>
    compileExport(program(), {}, { analyzer: options.analyzer ?? analyzer }) ??
    expect.unreachable();
  const inputs = (options.inputs ?? ['t']).map((name) => ({
    name,
    source: {
      path: `${name}.csv`,
      bytes: Buffer.from(`id,group\n${text.repeat(options.copies ?? 1)}`),
    },
  }));
  return checkProgram(
    options.isAsync ? instantiate() : { ...instantiate(), instantiate },
    {
      inputs,
      seed: 's',
      sample: options.sample,
      run: resolveSettings(),
      limit: options.limit ?? { rows: options.rows ?? 1e9 },
      taskTimeoutMs: TASK_TIMEOUT_MS,
    },
    {
      evaluateInstance: async () => instantiate(),
      locate: (error) => CALLER_LOCATOR.find(error),
      ...options.host,
    },
  );
}

export function failureOf({ properties }: CheckResult): string | undefined {
  const failed = properties.find(({ status }) => status === 'failed');
  return failed && `${failed.name}: ${failed.message}`;
}

const isLate = ({ id }: { id: number }): boolean => id === ROWS - 7;
export const count = <T>(rows: Dataset<T>) => rows.aggregate((a) => ({ n: a.count() }));

export const lists = () =>
  table()
    .filter(({ group }) => group < 20)
    .groupBy('group')
    .aggregate((a) => ({
      ids: a.fold<number[]>({
        start: () => [],
        add: (ids, { id }) => [...ids, id],
        merge: (x, y) => [...x, ...y],
      }),
    }));

/** Each entry has a mistake, the failure that the audit must report, and the program. */
export const WRONG_PROGRAMS: readonly [string, RegExp, () => unknown][] = [
  [
    'the clock on one late row',
    /^retry: .*map\(\) depends on the clock.*4993/,
    () => table().map((row) => (isLate(row) ? Date.now() : 0)),
  ],
  [
    'the process id on one late row',
    /^retry: .*map\(\) depends on the host.*4993/,
    () => table().map((row) => (isLate(row) ? process.pid : 0)),
  ],
  [
    'the clock in the test of updateWhere',
    /updateWhere\(\) depends on the clock/,
    () =>
      table().updateWhere(
        () => Math.abs(Date.now() - LOADED) < 3_600_000,
        (row) => ({ ...row, group: 0 }),
      ),
  ],
  [
    'the clock in the test of deleteWhere',
    /deleteWhere\(\) depends on the clock/,
    () => table().deleteWhere(() => Math.abs(Date.now() - LOADED) > 3_600_000),
  ],
  [
    'the clock in the change of updateWhere',
    /updateWhere\(\) depends on the clock/,
    () => table().updateWhere(isLate, (row) => ({ ...row, group: Date.now() })),
  ],
  [
    'a timer on one late row',
    /^retry: .*a timer/,
    () => table().map((row) => (isLate(row) ? performance.now() : 0)),
  ],
  [
    'a deadline from the top level',
    /^retry: .*a timer/,
    () => {
      const deadline = performance.now() + 600_000;
      return table().filter(() => performance.now() < deadline);
    },
  ],
  [
    'a deadline from process.hrtime()',
    /^retry: .*a timer/,
    () => table().filter(() => process.hrtime(process.hrtime())[0] < 600),
  ],
  [
    'a deadline from the clock',
    /^retry: .*the clock/,
    () => table().filter(() => Date.now() + 600_000 > Date.now()),
  ],
  [
    'a variable that matters on one late row',
    /^environment: .*LISPING_TEST_SKIP.*4993/,
    () => table().filter((row) => !(process.env['LISPING_TEST_SKIP'] && isLate(row))),
  ],
  [
    'a rare random branch after an aggregate',
    /^retry: .*filter\(\) depends on Math.random/,
    () => count(table()).filter(() => Math.random() > 1e-6),
  ],
  [
    'a random choice in a merge',
    /^retry: .*merge\(\) depends on Math.random/,
    () =>
      table().merge(table().filter(isLate), 'id', 'id', (row) =>
        Math.random() > 1e-6 ? row : DELETE,
      ),
  ],
  [
    'a time that was read at the top level',
    /^retry: .*the clock.*4993/,
    () => {
      const loaded = Date.now();
      return table().map((row) => (isLate(row) ? loaded : 0));
    },
  ],
  [
    'random ids that are cached',
    /^retry: .*Math.random/,
    () => {
      const ids = new Map<number, number>();
      return table().map(
        ({ group }) => ids.get(group) ?? ids.set(group, Math.random()).get(group) ?? null,
      );
    },
  ],
  [
    'rows that depend on the clock',
    /^retry: The output depends/,
    () =>
      table()
        .map(({ id }) => id)
        .union(fromRows([Date.now()])),
  ],
  [
    'state that shows only after many rows',
    /^state: map\(\) keeps state/,
    () => {
      let calls = 0;
      return table().map(({ id }) => (calls++ > 4000 ? -id - 1 : id));
    },
  ],
  [
    'a cache with the wrong key',
    /^state: .*depends on the rows before it/,
    () => {
      const cache = new Map<number, number>();
      return table().map(
        ({ id, group }) => cache.get(group) ?? cache.set(group, id).get(group) ?? null,
      );
    },
  ],
  [
    'a random number late in a large group',
    /^retry: .*flatMapGroups\(\) depends on Math.random/,
    () =>
      table()
        .groupBy(() => 0)
        .sortBy('id')
        .flatMapGroups((_, rows) => [...rows].filter(isLate).map(() => Math.random())),
  ],
  [
    'a list in any order that reaches the output through a later pass',
    /^fold: /,
    () => lists().sortBy('group'),
  ],
  [
    'a counter in a function of groups',
    /^purity: flatMapGroups\(\) gave two results for the group/,
    () => {
      let next = 0;
      return table()
        .groupBy('group')
        .flatMapGroups(() => [next++]);
    },
  ],
  [
    'the clock in the last round of a loop, in a second output',
    /^retry: .*the clock, for the row 9/,
    () =>
      outputs({
        first: table(),
        second: fromRows([0]).iterate((rows) => rows.map((n) => (n === 9 ? Date.now() : n + 1)), {
          times: 10,
        }),
      }),
  ],
  [
    'a fold that keeps the first of a tie in one group',
    /^fold: .*not commutative/,
    () => {
      type Row = { id: number; group: number };
      const rank = ({ id }: Row): number => (id === 4400 ? 4900 : id);
      const later = (a: Row, b: Row): Row => (rank(b) > rank(a) ? b : a);
      return table()
        .groupBy('group')
        .aggregate((a) => ({
          last: a.fold<Row>({ start: () => ({ id: -1, group: 0 }), add: later, merge: later }),
        }));
    },
  ],
  [
    'a buffer that is lost at the end of each task',
    /^state: .*how the rows are divided/,
    () => {
      const pending: number[] = [];
      // Most probes are of the first 1,000 rows, so neither they nor a shadow instance fill the
      // buffer.
      return count(
        table().flatMap(({ id }) =>
          id < 1000 || pending.push(id) < 3500 ? [] : pending.splice(0),
        ),
      );
    },
  ],
  [
    'a fold that drops rows once it has thousands',
    /^fold: .*how the rows are divided/,
    () =>
      table().aggregate((a) => ({
        rows: a.fold<number>({
          start: () => 0,
          add: (n) => Math.min(n + 1, 4500),
          merge: (x, y) => x + y,
        }),
      })),
  ],
  [
    'a plan that the clock chooses',
    /^retry: The output depends/,
    () => {
      const isLater = Date.now() > LOADED + 86_400_000;
      return isLater ? count(table()) : table().sortBy('id').limit(3);
    },
  ],
  [
    'the clock of Intl',
    /^retry: .*the clock/,
    () => table().map(() => new Intl.DateTimeFormat('en-US', { timeZone: 'UTC' }).format()),
  ],
  [
    'a write that a generator catches',
    /^side-effects: .*appendFileSync/,
    () =>
      table().flatMap(function* (row) {
        yield row;
        try {
          if (isLate(row)) appendFileSync('/nonexistent/log', '');
        } catch {
          // The check must notice the call all the same.
        }
      }),
  ],
  [
    'a variable that was not passed',
    /^environment: .*LISPING_TEST_MIN/,
    () => table().filter(({ id }) => id >= Number(process.env['LISPING_TEST_MIN'] ?? 5)),
  ],
];
