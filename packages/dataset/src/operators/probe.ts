// Calls a filter with a row of which only some columns are known. A filter that returns false without accessing
// anything else would return false for every row that has those values. The driver skips partitions with this, and
// a task derives the tests for its reader.
import type { ProgramHost } from '@lisping/core';
import type { RowContext } from '../api/types.ts';
import type { RowFunction } from '../logical/expressions.ts';
import { TASK_FILES } from '../logical/task-files.ts';

type Host = Pick<ProgramHost, 'parameter'>;

/** The result of probing a filter. `unknown` means that the filter accessed something that the probe does not know. */
type Outcome = 'accepts' | 'rejects' | 'throws' | 'unknown';

/** Thrown to abort a filter that accesses an unknown value. One instance is reused, because stack traces are slow. */
const UNKNOWN = new Error('This value is not known before the row is read');

/** Calls filters, and records what they access. */
export class Probe {
  /** The filter has read a column whose value is known. */
  hasReadColumn = false;
  /** The filter has tried to modify its row. That is not allowed, and later filters might then see other values. */
  hasModifiedRow = false;
  /** The first unknown column that a filter has asked for, in a row from `rowOfColumn`. */
  firstUnknownColumn: string | undefined;
  readonly #context: RowContext;
  /** The filter has accessed an unknown value. A flag is needed because the filter may catch `UNKNOWN`. */
  #hasAskedForUnknown = false;

  constructor(host: Host) {
    this.#context = this.#createContext(host);
  }

  /** Returns a proxy row that has the `known` columns. Any other access aborts the filter. */
  rowWith(known: ReadonlyMap<string, unknown>): object {
    const refuse = this.#refuse;
    const modify = (): never => {
      this.hasModifiedRow = true;
      return refuse();
    };
    return new Proxy(
      {},
      {
        get: (_, column) => {
          if (typeof column !== 'string' || !known.has(column)) return refuse();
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

  /** Like `rowWith`, for native code such as `structuredClone` and `util.inspect`, which bypasses a proxy. */
  plainRowWith(known: ReadonlyMap<string, unknown>): object {
    return Object.defineProperties(Object.fromEntries(known), {
      'any other column': { get: this.#refuse, enumerable: true },
      [Symbol.for('nodejs.util.inspect.custom')]: { value: this.#refuse },
    });
  }

  /**
   * Returns a row for filters that can observe only `columns`. The caller assigns the column `known` before each
   * call, and an access to any other aborts the filter. Reading this row is much faster than reading a proxy.
   */
  rowOfColumn(known: string | null, columns: readonly string[]): Record<string, unknown> {
    const row = {};
    for (const name of new Set(columns)) {
      const refuse = (): never => {
        this.firstUnknownColumn ??= name;
        return this.#refuse();
      };
      const unknown = { get: refuse, set: refuse };
      Object.defineProperty(row, name, name === known ? { value: null, writable: true } : unknown);
    }
    return row;
  }

  /* oxlint-disable no-restricted-globals, no-restricted-properties -- it guards against their use */
  call(f: RowFunction, record: unknown): Outcome {
    this.#hasAskedForUnknown = false;
    // Treat `Math.random` as unknown. A filter must be pure, but one that samples rows at random must still not drop
    // all rows that have one value.
    const { random } = Math;
    Math.random = this.#refuse;
    try {
      const result = f(record as never, this.#context as never);
      if (result instanceof Promise) result.catch(() => {}); // a task reports the async filter as an error
      if (this.#hasAskedForUnknown) return 'unknown';
      return result ? 'accepts' : 'rejects';
    } catch {
      return this.#hasAskedForUnknown ? 'unknown' : 'throws';
    } finally {
      Math.random = random;
    }
  }
  /* oxlint-enable no-restricted-globals, no-restricted-properties */

  #createContext(host: Host): RowContext {
    const refuse = this.#refuse;
    const context = {
      parameter: host.parameter ?? refuse,
      counter: refuse,
      get input() {
        return refuse();
      },
      get [TASK_FILES]() {
        return refuse();
      },
    };
    return context;
  }

  /** Aborts the filter, which has accessed an unknown value. */
  readonly #refuse = (): never => {
    this.#hasAskedForUnknown = true;
    throw UNKNOWN;
  };
}
