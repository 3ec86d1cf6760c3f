// Rows in memory, which a test passes in place of an input's files. They travel as a file with one
// encoded row per line, so that every engine can read them. The file's name tells it from those in
// the input's own format.
import {
  describeValue,
  InvalidValueError,
  LispingError,
  recordText,
  validateRow,
  withOverrides,
  type InputFormat,
  type RecordRef,
} from '@lisping/core';
import { lineFormat } from './lines/line-format.ts';
import { createRowCodec } from './lines/rows.ts';

const SUFFIX = ' (rows in memory)';

/** A line holds the index too, since a reader may not get the lines before it. */
type IndexedRow = readonly [index: number, row: unknown];

export function isRowFile(path: string): boolean {
  return path.endsWith(SUFFIX);
}

/** @throws `LISPING_E_RECORD` if a row holds a value that no row can. */
export function createRowFile(
  input: string,
  rows: readonly unknown[],
): { readonly path: string; readonly bytes: Uint8Array } {
  const { path, toLine } = createRowFileWriter(input);
  return { path, bytes: Buffer.from(Array.from(rows, toLine).join('')) };
}

/**
 * Returns the name of an input's row file, and a function that encodes its next row. It throws as
 * `createRowFile` does.
 */
export function createRowFileWriter(input: string): {
  readonly path: string;
  readonly toLine: (row: unknown) => string;
} {
  const path = input + SUFFIX;
  const codec = createRowCodec();
  let count = 0;
  const toLine = (row: unknown): string => {
    const index = count++;
    try {
      validateRow(row);
      return `${codec.toText([index, row] satisfies IndexedRow)}\n`;
    } catch (error) {
      throw error instanceof InvalidValueError ? invalidRowError(path, index, error) : error;
    }
  };
  return { path, toLine };
}

/**
 * Returns a format that also reads row files. It checks their rows against its schema, if it has
 * one.
 */
export function withRowFiles(format: InputFormat<unknown>): InputFormat<unknown> {
  const { table } = format;
  const select = table?.select;
  const rows = rowFileFormat(format);
  const planSplits = format.planSplits?.bind(format);
  return withOverrides(format, {
    open: (split, emit, context) =>
      (isRowFile(split.file) ? rows : format).open(split, emit, context),
    ...(table &&
      select && { table: { ...table, select: (...wanted) => withRowFiles(select(...wanted)) } }),
    ...(planSplits && {
      *planSplits(file, splitBytes) {
        if (isRowFile(file.path)) return [{ start: 0, length: file.size }];
        return yield* planSplits(file, splitBytes);
      },
    }),
  });
}

/**
 * Returns the format that decides where a file can be divided. A row file has lines and no header,
 * whatever its input's format.
 */
export function layoutOf(
  format: InputFormat<unknown>,
  path: string,
): Pick<InputFormat<unknown>, 'splittable' | 'planSplits' | 'headerLength'> {
  return isRowFile(path) ? { splittable: true } : format;
}

/** In `tryRead()`, a row that does not fit is rejected like any other record. */
function rowFileFormat({ name, table }: InputFormat<unknown>): InputFormat<unknown> {
  return lineFormat('rows', (path, emit, { reject }) => {
    const codec = createRowCodec();
    const check = name === 'lines' ? refuseAsLine : table?.createRowChecker?.();
    return {
      line(text, offset) {
        const [index, given] = codec.fromText(text) as IndexedRow; // written by `createRowFile`
        let row: unknown;
        try {
          row = check === undefined ? given : check(given);
        } catch (error) {
          if (!(error instanceof InvalidValueError)) throw error;
          const record: RecordRef = {
            kind: 'record',
            input: path,
            offset,
            text: recordText(given),
          };
          if (reject === undefined) throw invalidRowError(path, index, error).with({ record });
          return reject({ offset, text: record.text, reason: error.problem });
        }
        emit(row, offset);
      },
    };
  });
}

function refuseAsLine(row: unknown): never {
  throw new InvalidValueError(
    `lines() reads strings, but the row is ${describeValue(row)}`,
    "Pass the input as in `{ lines: ['a b', 'c'] }`.",
  );
}

function invalidRowError(
  path: string,
  index: number,
  { problem, hint }: InvalidValueError,
): LispingError {
  const message = `Invalid row ${path.slice(0, -SUFFIX.length)}[${index}]: ${problem}`;
  return new LispingError('LISPING_E_RECORD', message, { hint });
}
