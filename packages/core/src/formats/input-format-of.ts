// Supplies the default input format, which core cannot import.
import type { AnyJob, InputFormat } from '@lisping/core';
import { lines } from './lines/lines.ts';
import { rows } from './lines/rows.ts';
import { withRowFiles } from './row-files.ts';

/**
 * Returns the job's input format, or the default: `lines()`, or `rows()` for the pairs of a
 * pipeline. It also reads rows in memory.
 *
 * @example
 * const parser = inputFormatOf(job).open(split, task.record, task.formatContext);
 */
export function inputFormatOf(job: AnyJob): InputFormat<unknown> {
  const format = job.input ?? (job.readsRows ? rows(job.rowColumns) : lines());
  // `withRowFiles` adds support for the in-memory rows of tests. For a dataset, `read()` has
  // already applied it.
  return job.kind === 'dataset' ? format : withRowFiles(format);
}
