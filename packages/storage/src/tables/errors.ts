// The errors about the metadata of a table.
import { LispingError } from '@lisping/core';

/**
 * The error for a feature of a table that Lisping lacks. `feature` is a noun phrase, such as
 * "equality deletes".
 */
export function unsupportedError(
  table: string,
  access: 'read' | 'write',
  feature: string,
  hint?: string,
): LispingError {
  const message = `Cannot ${access} the table ${table}: it has ${feature}, which Lisping does not support`;
  const usualHint =
    access === 'read'
      ? 'Copy the table to one without this feature, for example with Spark, and read the copy.'
      : "Write to another table or directory, and load that with the table's own tools.";
  return new LispingError('LISPING_E_TABLE_FORMAT', message, { hint: hint ?? usualHint });
}

export function corruptError(file: string, problem: string, cause?: unknown): LispingError {
  return new LispingError(
    'LISPING_E_TABLE_FORMAT',
    `The table's metadata in ${file} is corrupt: ${problem}`,
    {
      hint: "Check whether the table's own tools can read it. An earlier version, TABLE@VERSION, may be intact.",
      cause,
    },
  );
}

export function missingFileError(file: string, state: 'missing' | 'empty'): LispingError {
  return new LispingError('LISPING_E_INPUT_MISSING', `The table's file ${file} is ${state}`, {
    hint: 'If the run reads an old version, that may have expired. Otherwise, restore the file, since the table needs it.',
  });
}

/**
 * The error for `TABLE@VERSION` with an unknown version. `choices` tells the user what may follow
 * the `@`.
 */
export function missingVersionError(table: string, version: string, choices: string): LispingError {
  return new LispingError(
    'LISPING_E_INPUT_MISSING',
    `The table ${table} has no version ${version || '""'}`,
    {
      hint: `${choices} Without @VERSION, a run reads the current version.`,
    },
  );
}

/**
 * The error for an input `TABLE@A..B`, which asks for the rows appended between two versions, if
 * appends alone do not lead from A to B. `problem` gives the reason, such as "version 7 removes or
 * changes rows".
 */
export function notAppendedError(table: string, since: string, problem: string): LispingError {
  const message = `Cannot read the rows that were appended to ${table} since version ${since}: ${problem}`;
  return new LispingError('LISPING_E_NOT_APPENDED', message);
}

export function restoreMismatchError(
  table: string,
  version: string,
  problem: string,
): LispingError {
  const message = `Cannot restore version ${version} of ${table}: its files no longer fit, since ${problem}`;
  return new LispingError('LISPING_E_TABLE_MISMATCH', message, {
    hint: `A restore keeps the current schema. Read ${table}@${version} in a program that gives its rows all current columns, and write them with \`--overwrite-partitions all\`, which replaces all current rows. To bring back a column that the table lacks, also write it, as one that allows null, and pass \`--add-columns\`.`,
  });
}

/** A catalog has rejected a commit for good, so the commit has not happened. */
export class CommitRefusedError extends LispingError {}
