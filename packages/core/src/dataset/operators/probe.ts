// Finds out whether a filter rejects rows before they are read, by calling it with a row of which
// only some columns are known. Such a call is a "probe". The driver skips partitions and files with
// it, and a task's reader skips rows.
//
// Take `(row) => row.shop === 'a' && row.price > 5`. In the partition `shop=b`, it returns false
// without accessing `price`, so it would reject every row there. In `shop=a`, it accesses `price`,
// which aborts the call with the outcome `unknown`. range-probe.ts then judges the filter's
// conditions one by one.
import { guards, type GuardListener, type ProgramHost, type SkipObstacle } from '@lisping/core';
import type { RowContext } from '../api/context-types.ts';
import type { FilterNode } from '../logical/nodes.ts';
import { TASK_CONTEXT } from '../logical/task-context.ts';

export type ProbeHost = Pick<ProgramHost, 'parameter' | 'takeImpureSource'>;

/** The function of a `filter` or of a `deleteWhere`. This file calls both a filter. */
export type ProbedFilter = Pick<FilterNode, 'f' | 'isDelete'>;

/** What a filter has accessed that a probe does not know. */
export type Unknown = Pick<SkipObstacle, 'cause' | 'column'>;

/**
 * The result of probing a filter. `accepts` means that the row stays. `unknown` means that the
 * filter accessed something that the probe does not know.
 */
export type Outcome = 'accepts' | 'rejects' | 'throws' | 'unknown';

/**
 * Thrown to abort a filter that accesses an unknown value. One instance is reused, because stack
 * traces are slow.
 */
const UNKNOWN = new Error('This value is not known before the row is read');

/** Calls filters, and records what they access. */
export class Probe {
  /** The filter has read a column whose value is known. */
  hasReadColumn = false;
  /**
   * The filter has tried to modify its row. That is not allowed, and later filters might then see
   * other values.
   */
  hasModifiedRow = false;
  /**
   * The first unknown value that the last call has accessed. It is recorded because a filter may
   * catch `UNKNOWN`.
   */
  unknown: Unknown | null = null;
  readonly #host: ProbeHost;
  readonly #context: RowContext;

  constructor(host: ProbeHost) {
    this.#host = host;
    this.#context = this.#createContext(host);
  }

  /** Returns a proxy row that has the `known` columns. Any other access aborts the filter. */
  rowWith(known: ReadonlyMap<string, unknown>): object {
    const refuse = this.#refuseRow;
    const modify = (): never => {
      this.hasModifiedRow = true;
      return refuse();
    };
    return new Proxy(
      {},
      {
        get: (_, column) => {
          if (typeof column !== 'string') return refuse();
          if (!known.has(column)) return this.#refuse({ cause: 'column', column });
          this.hasReadColumn = true;
          return known.get(column);
        },
        defineProperty: modify,
        deleteProperty: modify,
        getOwnPropertyDescriptor: refuse,
        getPrototypeOf: refuse,
        has: refuse,
        isExtensible: refuse,
        ownKeys: refuse,
        preventExtensions: refuse,
        set: modify,
        setPrototypeOf: refuse,
      },
    );
  }

  /**
   * Like `rowWith`, for native code such as `structuredClone` and `util.inspect`, which bypasses a
   * proxy.
   */
  plainRowWith(known: ReadonlyMap<string, unknown>): object {
    return Object.defineProperties(Object.fromEntries(known), {
      'any other column': { get: this.#refuseRow, enumerable: true },
      [Symbol.for('nodejs.util.inspect.custom')]: { value: this.#refuseRow },
    });
  }

  /**
   * Returns a row for filters that can observe only `columns`. The caller assigns the column
   * `known` before each call, and an access to any other aborts the filter. Reading this row is
   * much faster than reading a proxy.
   */
  rowOfColumn(known: string | null, columns: readonly string[]): Record<string, unknown> {
    const row = {};
    for (const name of new Set(columns)) {
      const refuse = (): never => this.#refuse({ cause: 'column', column: name });
      const unknown = { get: refuse, set: refuse };
      Object.defineProperty(row, name, name === known ? { value: null, writable: true } : unknown);
    }
    return row;
  }

  /* oxlint-disable no-restricted-globals, no-restricted-properties -- this detects their use */
  call({ f, isDelete }: ProbedFilter, record: unknown): Outcome {
    this.unknown = null;
    // A filter must be pure. But if one samples rows at random, a single false must not drop all
    // rows with this value, so the outcome becomes `unknown`. There are two detectors. The host
    // notices even a function that the program has saved in a variable, and this call clears its
    // record. Replacing `Math.random` works on threads without that hook.
    this.#host.takeImpureSource?.();
    const original = Math.random;
    const random = (): number => {
      this.unknown ??= { cause: 'random' };
      return original();
    };
    Math.random = random;
    const { listener } = guards;
    guards.listener = this.#onGuard;
    try {
      const result = f(record as never, this.#context as never);
      // A task reports the async filter as an error.
      if (result instanceof Promise) result.catch(() => {});
      return this.#unlessUnknown(outcomeOf(result, isDelete));
    } catch {
      return this.#unlessUnknown('throws');
    } finally {
      Math.random = original;
      guards.listener = listener;
    }
  }
  /* oxlint-enable no-restricted-globals, no-restricted-properties */

  /**
   * Returns `outcome`, or `unknown` if the call has accessed an unknown value, or an impure one
   * such as the time.
   */
  #unlessUnknown(outcome: Outcome): Outcome {
    const source = this.#host.takeImpureSource?.() ?? null;
    if (source !== null) this.unknown = { cause: source };
    return this.unknown === null ? outcome : 'unknown';
  }

  #createContext(host: ProbeHost): RowContext {
    const refuse = (): never => this.#refuse({ cause: 'context' });
    const context = {
      parameter: host.parameter ?? refuse,
      counter: refuse,
      get input() {
        return refuse();
      },
      get [TASK_CONTEXT]() {
        return refuse();
      },
    };
    return context;
  }

  /** Aborts the filter, which has accessed an unknown value. */
  #refuse(unknown: Unknown): never {
    this.unknown ??= unknown;
    throw UNKNOWN;
  }

  /** If a guard objects to a comparison, the rows must be read, so that a task reports it. */
  readonly #onGuard: GuardListener = {
    warn: () => {
      this.unknown ??= { cause: 'throws' };
    },
  };

  readonly #refuseRow = (): never => this.#refuse({ cause: 'row' });
}

function outcomeOf(result: unknown, isDelete: boolean): Outcome {
  if (!isDelete) return result ? 'accepts' : 'rejects';
  if (result === true) return 'rejects';
  // The step of a `deleteWhere` fails at any other truthy result.
  return result ? 'throws' : 'accepts';
}
