// Partition pruning: decides which `column=value` directories a program need not read. The user's filters are called
// with a probe row that has only the directory's partition columns. A filter that returns false without accessing
// anything else would return false for every row in that directory.
import { WHOLE, type InputDirectory, type PartitionFilter, type ProgramHost } from '@lisping/core';
import type { LeadingFilter, LeadingStep, ReadNode } from './logical/nodes.ts';
import { Probe } from './operators/probe.ts';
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
    const outcome = probe.call(step.f, probe.rowWith(known));
    if (outcome === 'rejects' && probe.hasReadColumn) {
      if (probe.call(step.f, probe.plainRowWith(known)) === 'rejects') return true;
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
      const outcome = seesOnlyType(filter) ? new Probe(host).call(filter.f, record) : 'unknown';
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
