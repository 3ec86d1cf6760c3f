// Warns if the CSV files of one input have different columns, as when `jan.csv` has `id,price` and
// `feb.csv` has `id,cost`. A task sees only its own files, so the driver compares the headers. A
// task stops if the job reads a missing column from a row of the file. This warning covers the
// reads that it cannot see: those from a copy of the row, or after a shuffle.
import {
  createWarning,
  shorten,
  statisticsOf,
  warningsIn,
  type Counters,
  type Warning,
} from '@lisping/core';
import type { PassPlan } from '../engine.ts';
import type { Header, Program } from '../program.ts';

/**
 * About the most headers to read per input. It bounds the number of requests to a remote file
 * system.
 */
const FILES_MAX = 256;

/** Reads the headers of an evenly spaced sample of files, for each input that has several files. */
export async function sampleHeaders(program: Program, plan: PassPlan): Promise<readonly Header[]> {
  const files = plan.inputs.flatMap(({ origin }, input) => {
    const all = plan.files.filter((file) => file.input === input);
    if (origin?.input === undefined || all.length < 2) return [];
    const stride = Math.ceil(all.length / FILES_MAX);
    return all.filter((_, at) => at % stride === 0 || at === all.length - 1);
  });
  return files.length === 0 ? [] : await program.readHeaders({ pass: plan.index, files });
}

/**
 * Returns the warnings of a pass's tasks, and one more if the headers of its files differ.
 *
 * A job that reads its file's name from `context.input` may be a hand-written join, whose files
 * differ on purpose. Two of its files are therefore compared only if they share most of their
 * columns.
 */
export function warningsWithHeaders(counters: Counters, headers: readonly Header[]): Warning[] {
  const taskWarnings = warningsIn(counters);
  const mayJoin = statisticsOf(counters).tasksReadingFileName !== undefined;
  const tables: Header[] = [];
  for (const header of headers) {
    const first = tables.find(
      (table) => table.file.input === header.file.input && (!mayJoin || areAlike(table, header)),
    );
    if (first === undefined) tables.push(header);
    const message =
      first && (describeMissingColumns(header, first) ?? describeMissingColumns(first, header));
    if (message) return [...taskWarnings, createWarning('LISPING_W_HEADER_MISMATCH', message)];
  }
  return taskWarnings;
}

/**
 * Returns true if two headers share more than half of their columns, ignoring case and surrounding
 * whitespace.
 */
function areAlike(a: Header, b: Header): boolean {
  const all = new Set([...a.names, ...b.names].map((name) => name.trim().toLowerCase()));
  const shared = a.names.length + b.names.length - all.size;
  return 2 * shared > Math.max(a.names.length, b.names.length);
}

function describeMissingColumns(header: Header, other: Header): string | null {
  const names = new Set(header.names);
  const missing = other.names.filter((name) => !names.has(name));
  if (missing.length === 0) return null;
  const list = shorten(missing.map((name) => JSON.stringify(name)).join(', '), 200);
  return `The header of ${header.file.path} lacks ${list}, which ${other.file.path} has`;
}
