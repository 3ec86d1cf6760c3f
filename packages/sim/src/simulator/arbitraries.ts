/**
 * Fault lists as fast-check arbitraries. They shrink toward fewer, earlier, shorter and simpler
 * faults. This is a separate entry point, `@lisping/sim/arbitraries`, so that a simulation need not
 * load fast-check. The package `lisping` bundles its own copy of fast-check, which may differ from
 * the version that runs the user's property.
 */
import * as fc from 'fast-check';
import { FAULT_KINDS, type Fault, type FaultKind } from './cluster/faults/fault.ts';
import type { FaultGeneratorOptions } from './cluster/faults/generator.ts';
import { sortByTime } from './faults/fault.ts';

/** The maximum duration of a fault, in microseconds. */
const MAX_DURATION = 15_000_000;

/**
 * The kinds that usually end the job without output. They must be rare, or few lists would compare
 * any output.
 */
const ENDING_KINDS: readonly FaultKind[] = ['cancel', 'output-deleted'];
const USUAL_WEIGHT = 30;

/**
 * Generates lists of up to 20 faults of any kind, sorted by time.
 *
 * At least 9 in 10 lists let the job succeed. The others cancel it, or fail a task on every
 * replica, for example. Set `allowFatalFaults`, as below, so that a job failure caused by such a
 * list still passes.
 *
 * @example
 * await fc.assert(
 *   fc.asyncProperty(
 *     faultsArbitrary({ replicas: 3, makespan: 20_000_000 }),
 *     (faults) =>
 *       expect('word-count.ts').toSurviveFaults({
 *         input: 'books',
 *         replicas: 3,
 *         faults,
 *         allowFatalFaults: true,
 *       }),
 *   ),
 * );
 */
export function faultsArbitrary(options: FaultGeneratorOptions): fc.Arbitrary<Fault[]> {
  const kinds = FAULT_KINDS.filter((kind) => options.without?.includes(kind) !== true);
  const fault = fc.oneof(
    ...kinds.map((kind) => ({
      arbitrary: faultArbitrary(kind, options),
      weight: ENDING_KINDS.includes(kind) ? 1 : USUAL_WEIGHT,
    })),
  );
  return fc.array(fault, { maxLength: 20, size: 'medium' }).map((faults) => sortByTime(faults));
}

function faultArbitrary(kind: FaultKind, options: FaultGeneratorOptions): fc.Arbitrary<Fault> {
  const { replicas, makespan, maps = 1, reduces = 1 } = options;
  const at = fc.nat({ max: makespan });
  const length = fc.integer({ min: 1, max: MAX_DURATION });
  const replica = fc.nat({ max: replicas - 1 }).map((index) => `replica-${index}`);
  const primaries = fc.constantFrom('primary', 'successor');
  const process = fc.oneof(replica, primaries, fc.constant('client'));
  const perMille = fc.integer({ min: 1, max: 1000 });
  const when = fc.constantFrom('before' as const, 'torn' as const, 'after' as const);
  const task = fc.oneof(
    fc.constant('*'),
    fc.nat({ max: Math.max(0, maps - 1) }).map((map) => `map-${map}`),
    fc.nat({ max: Math.max(0, reduces - 1) }).map((reduce) => `reduce-${reduce}`),
  );
  const link = linkArbitrary(fc.oneof(process, fc.constant('store')));
  const journal = fc.constantFrom('journal', 'primary', 'successor');
  /** A fault with a start, an end and the given fields. */
  const withDuration = <K extends FaultKind, F extends object>(
    name: K,
    fields: fc.Arbitrary<F>,
  ): fc.Arbitrary<{ at: number; kind: K; until: number } & F> =>
    fc
      .tuple(at, length, fields)
      .map(([from, time, rest]) => ({ at: from, kind: name, until: from + time, ...rest }));
  switch (kind) {
    case 'crash': {
      const kept = fc.constantFrom('kept' as const, 'unsynced-lost' as const, 'torn' as const);
      const replicaCrash = fc.record({
        target: replica,
        disk: fc.oneof(kept, fc.constant('wiped' as const)),
      });
      return withDuration(kind, fc.oneof(fc.record({ target: process, disk: kept }), replicaCrash));
    }
    case 'crash-at-write':
      return withDuration(
        kind,
        fc.record({
          target: fc.oneof(replica, primaries),
          write: fc.integer({ min: 1, max: 30 }),
          when,
          down: length,
        }),
      );
    case 'pause':
      return withDuration(kind, fc.record({ target: fc.oneof(process, fc.constant('store')) }));
    case 'slow':
      return withDuration(
        kind,
        fc.record({ target: replica, factor: fc.integer({ min: 1, max: 10 }) }),
      );
    case 'clock': {
      const offset = fc.integer({ min: -MAX_DURATION, max: MAX_DURATION });
      const drift = fc.integer({ min: -250, max: 250 });
      return withDuration(kind, fc.record({ target: process, offset, drift }));
    }
    case 'cut':
    case 'hold':
      return withDuration(kind, fc.record({ target: link }));
    case 'loss':
    case 'duplication':
      return withDuration(kind, fc.record({ target: link, perMille }));
    case 'delay':
      return withDuration(kind, fc.record({ target: link, by: length, perMille }));
    case 'reorder':
      return withDuration(kind, fc.record({ target: link, by: length }));
    case 'successor':
      return at.map((from) => ({ at: from, kind, target: 'successor' }));
    case 'cancel':
      return at.map((from) => ({ at: from, kind, target: 'client' }));
    case 'output-deleted':
      return at.map((from) => ({ at: from, kind, target: 'store' }));
    case 'corruption':
      return fc
        .record({ at, target: replica, partition: fc.option(fc.nat({ max: 63 })) })
        .map((rest) => ({ ...rest, kind }));
    case 'corrupt-reads':
    case 'disk-full':
      return withDuration(kind, fc.record({ target: replica }));
    case 'disk-slow':
      return withDuration(
        kind,
        fc.record({ target: replica, factor: fc.integer({ min: 1, max: 600 }) }),
      );
    case 'journal-slow':
      return withDuration(kind, fc.record({ target: journal, by: length }));
    case 'journal-cut':
    case 'journal-full':
      return withDuration(kind, fc.record({ target: journal }));
    case 'store-full':
      return withDuration(kind, fc.constant({ target: 'store' as const }));
    case 'store-slow':
      return withDuration(kind, fc.record({ target: fc.constant('store' as const), by: length }));
    case 'tie':
      return withDuration(
        kind,
        fc.record({
          target: fc.constant('*' as const),
          grain: fc.integer({ min: 1, max: 100_000 }),
          prefer: fc.constantFrom('last' as const, 'shuffled' as const),
        }),
      );
    case 'task': {
      const target = fc.oneof(replica, fc.constant('*'));
      const record = fc.option(fc.nat({ max: 40 }));
      const effect = fc.constantFrom('throws' as const, 'hangs' as const);
      const killed = fc.record({ target, task, effect: fc.constant('killed' as const), record });
      return fc.oneof(
        withDuration(kind, fc.record({ target, task, effect })),
        withDuration(kind, killed),
      );
    }
  }
}

/** A one-way or two-way link between two different nodes, or between a node and `*`. */
function linkArbitrary(node: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const arrow = fc.constantFrom('->', '<->');
  return fc
    .tuple(node, fc.oneof(fc.constant('*'), node), arrow, fc.boolean())
    .map(([one, other, direction, isReversed]) => {
      const to = one === other ? '*' : other;
      return isReversed ? `${to}${direction}${one}` : `${one}${direction}${to}`;
    });
}
