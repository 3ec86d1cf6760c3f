// Partition pruning: decides which `column=value` directories a program need not read. The user's filters are called
// with a probe row that has only the directory's partition columns. A filter that returns false without accessing
// anything else would return false for every row in that directory.
import { WHOLE, type InputDirectory, type PartitionFilter, type ProgramHost } from '@lisping/core';
import type { RowContext } from './api/types.ts';
import type { LeadingFilter, LeadingStep, ReadNode } from './logical/nodes.ts';
import { TASK_FILES } from './logical/task-files.ts';
import { branchesOf, type Pass } from './planner/pass.ts';

type Host = Pick<ProgramHost, 'parameter'>;

/** Returns a partition filter, by input name, for each input that has a `LeadingFilter` in every use of its rows. */
export function createPartitionFilters(
  passes: readonly Pass[],
  host: Host,
): Map<string, PartitionFilter> {
  const reads = passes
    .flatMap(branchesOf)
    .flatMap(({ source }) =>
      source.kind === 'input' && source.node.kind === 'read' ? [source.node] : [],
    );
  const filters = new Map<string, PartitionFilter>();
  for (const name of new Set(reads.map((read) => read.name))) {
    // A directory is skipped only if every read of the input rejects it. All reads must get the same files, because
    // only one of them reports the warnings.
    const ofInput = [...new Set(reads)].filter((read) => read.name === name);
    if (ofInput.every(isAlwaysFiltered))
      filters.set(name, (directory) => ofInput.every((read) => rejects(read, directory, host)));
  }
  return filters;
}

function isAlwaysFiltered({ uses }: ReadNode): boolean {
  return uses?.every((steps) => steps.some(({ kind }) => kind === 'filter')) ?? false;
}

/** Returns true if every use of a `read` drops all records below `directory`. */
function rejects(
  { format: { table }, uses }: ReadNode,
  directory: InputDirectory,
  host: Host,
): boolean {
  if (table === undefined || uses === undefined) return false;
  return uses.every(
    (steps) =>
      rejectsRows(steps, table.constantsBelow(directory), host) &&
      (table.mayHaveNonRows !== true || rejectsNonRows(steps, host)),
  );
}

/**
 * Returns true if the steps drop every row that has the column values in `constants`, before any step could increment
 * a counter for that row.
 */
function rejectsRows(
  steps: readonly LeadingStep[],
  constants: ReadonlyMap<string, unknown>,
  host: Host,
): boolean {
  let known = constants;
  for (const step of steps) {
    if (step.kind === 'select') {
      known = new Map([...known].filter(([column]) => step.columns.includes(column)));
      continue;
    }
    const probe = new Probe(host);
    const outcome = probe.call(step, probe.rowWith(known));
    if (outcome === 'rejects' && probe.hasReadColumn) {
      if (probe.call(step, probe.plainRowWith(known)) === 'rejects') return true;
      if (step.mayUseContext) return false;
    }
    if (probe.hasModifiedRow) return false;
    if ((outcome === 'throws' || outcome === 'unknown') && step.mayUseContext) return false;
  }
  return false;
}

/** Examples of records that are not objects: a truthy and a falsy value, where possible, of each other JSON type. */
const NON_ROWS: readonly unknown[] = [null, false, true, 0, 1, '', 'text', Object.freeze([])];

/** Whether the steps drop, or fail on, every record that is not an object. */
function rejectsNonRows(steps: readonly LeadingStep[], host: Host): boolean {
  const filters = steps.filter((step) => step.kind === 'filter');
  return NON_ROWS.every((record) => {
    for (const filter of filters) {
      const outcome = seesOnlyType(filter) ? new Probe(host).call(filter, record) : 'unknown';
      if (outcome === 'rejects' || outcome === 'throws') return true;
      if (outcome === 'unknown' && filter.mayUseContext) return false;
    }
    return false;
  });
}

/**
 * Returns true if a filter reads only properties that are undefined on every non-object record. Its result for such
 * records can then be tested with `NON_ROWS`.
 */
function seesOnlyType({ observes }: LeadingFilter): boolean {
  const isOfNonRow = (name: string): boolean =>
    /^\d+$/.test(name) || ['', 0, []].some((record) => name in Object(record));
  return observes !== WHOLE && ![...observes.keys()].some(isOfNonRow);
}

/** The result of probing a filter. `unknown` means that the filter accessed something that only a task has. */
type Outcome = 'accepts' | 'rejects' | 'throws' | 'unknown';

/** Thrown to abort a filter that accesses an unknown value. One instance is reused, because stack traces are slow. */
const UNKNOWN = new Error('This value is not known while a run is planned');

/** Calls a filter during planning, outside any task, and records what the filter accesses. */
class Probe {
  /** The filter has read a column whose value is known. */
  hasReadColumn = false;
  /** The filter has tried to modify its row. That is not allowed, and later filters might then see other values. */
  hasModifiedRow = false;
  readonly #host: Host;
  /** The filter has accessed an unknown value. A flag is needed because the filter may catch `UNKNOWN`. */
  #hasAskedForUnknown = false;

  constructor(host: Host) {
    this.#host = host;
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

  /* oxlint-disable no-restricted-globals, no-restricted-properties -- it guards against their use */
  call({ f }: LeadingFilter, record: unknown): Outcome {
    // Treat `Math.random` as unknown. A filter must be pure, but one that samples rows at random must still not skip
    // whole partitions.
    const { random } = Math;
    Math.random = this.#refuse;
    try {
      const result = f(record as never, this.#context() as never);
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

  #context(): RowContext {
    const refuse = this.#refuse;
    const context = {
      parameter: this.#host.parameter ?? refuse,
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
