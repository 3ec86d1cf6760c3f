// Supplies the default input format, which core cannot import.
import type { AnyJob, InputFormat } from '@lisping/core';
import { lines } from './lines/lines.ts';
import { rows } from './lines/rows.ts';

/**
 * Returns the job's input format, or the default: `lines()`, or `rows()` for the pairs of a pipeline.
 *
 * @example
 * const parser = inputFormatOf(job).open(split, task.record, task.formatContext);
 */
export function inputFormatOf(job: AnyJob): InputFormat<unknown> {
  return job.input ?? (job.readsRows ? rows() : lines());
}
