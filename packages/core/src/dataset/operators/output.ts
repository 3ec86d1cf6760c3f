// Creates the output format of a `write()`. It wraps the user's format, so that each row goes to
// the directory of its partition, such as `day=2026-03-02`, and so that errors point to the
// `write()` call.
import {
  archivedIfBinary,
  assert,
  inDirectories,
  isLispingError,
  withOverrides,
  withSite,
  type OutputFormat,
  type PartitionColumn,
  type TableTarget,
} from '@lisping/core';
import { createPartitionNamer, partitionerOf } from '@lisping/core/formats';
import { restateInvalid, type MethodCall } from '../logical/call.ts';
import type { WriteNode } from '../logical/nodes.ts';
import { ABSENT, KeyIndex } from './hashing/key-index.ts';
import { TypedKey } from './hashing/typed-key.ts';
import { getterOf } from './keys.ts';
import type { Operator } from './operator.ts';

/** Bounds the memory for the directories that a task remembers. */
const DIRECTORIES_MAX = 8192;

export function createOutput(operator: Operator, write: WriteNode): OutputFormat {
  const format = write.partitionBy.length > 0 ? partitioned(operator, write) : write.format;
  return withOverrides(archivedIfBinary(withErrorsAt(write.call, format)), {
    into: (target) => withErrorsAt(write.call, intoTable(operator, write, target)),
  });
}

/**
 * Returns a format that writes the files of a table. The table decides their directories and field
 * ids.
 */
function intoTable(operator: Operator, { format }: WriteNode, target: TableTarget): OutputFormat {
  const files = format.into?.(target);
  assert(files !== undefined, 'only a format that can fit a table writes to one');
  const levels = target.partitions.map((field): DirectoryLevel => {
    const { valueOf, nameOf } = partitionerOf(
      field,
      format.typeOf?.(field.column),
      target.alphabet,
    );
    const get = getterOf(operator, field.column);
    return { get: (row) => valueOf(get(row)), nameOf };
  });
  return inDirectories(files, directoryGetter(operator, levels));
}

/**
 * One level of directories: how to get its value from a row, and how to name the directory of a
 * value.
 */
interface DirectoryLevel {
  readonly get: (row: unknown) => unknown;
  readonly nameOf: (value: unknown) => string;
}

export function partitionColumnsOf({ format, partitionBy }: WriteNode): PartitionColumn[] {
  return partitionBy.map((name) => ({ name, type: format.typeOf?.(name) }));
}

/**
 * Returns a function that computes the partition directory of a row, such as
 * `day=2026-03-02/shop=a`.
 */
function directoryGetter(
  operator: Operator,
  columns: readonly DirectoryLevel[],
): (row: unknown) => string {
  if (columns.length === 0) return () => '';
  const directoryOf = (row: unknown): string => {
    try {
      return columns.map(({ get, nameOf }) => nameOf(get(row))).join('/');
    } catch (error) {
      throw operator.invalid('value', error);
    }
  };
  // Naming a directory is slow, so the names are cached by the values of the columns.
  const key = new TypedKey({ forms: 'distinct' });
  const index = new KeyIndex();
  const directories: string[] = [];
  return (row) => {
    try {
      key.clear();
      for (const { get } of columns) key.append(get(row));
    } catch {
      return directoryOf(row); // reports the invalid value
    }
    const known = index.find(key);
    if (known !== ABSENT) return directories[known]!;
    const directory = directoryOf(row);
    if (index.count === DIRECTORIES_MAX) index.clear();
    directories[index.add(key)] = directory;
    return directory;
  };
}

/**
 * Returns a format that writes each row to its `column=value` directory, without the partition
 * columns. Each task writes its own file in each directory, so partitioning needs no shuffle.
 */
function partitioned(operator: Operator, node: WriteNode): OutputFormat {
  const { format, partitionBy } = node;
  const rest = (row: unknown): unknown =>
    Object.fromEntries(
      Object.entries(row as object).filter(([name]) => !partitionBy.includes(name)),
    );
  // The files must omit the partition columns. A format with a schema can just drop them from that
  // schema, since it takes only its own columns from a row. Any other format gets a copy of the row
  // without them.
  const inner =
    format.without?.(partitionBy) ?? aroundWrite(format, (write, row) => write(rest(row)));
  const levels = partitionColumnsOf(node).map((column) => ({
    get: getterOf(operator, column.name),
    nameOf: createPartitionNamer(column),
  }));
  return inDirectories(inner, directoryGetter(operator, levels));
}

/** Returns a format whose errors point to the call site of `call`. */
function withErrorsAt(call: MethodCall, format: OutputFormat): OutputFormat {
  return aroundWrite(format, (write, row) => {
    try {
      return write(row);
    } catch (error) {
      const invalid = restateInvalid(call, 'row', error);
      throw isLispingError(invalid) ? withSite(invalid, call.site) : invalid;
    }
  });
}

type Write = (row: unknown) => string | Uint8Array;

/**
 * Returns a format that passes each row to `around`, along with the function that writes a row in
 * `format`.
 */
function aroundWrite(
  format: OutputFormat,
  around: (write: Write, row: unknown) => ReturnType<Write>,
): OutputFormat {
  return withOverrides(format, {
    openOutput(warn) {
      const part = format.openOutput(warn);
      const write: Write = (row) => part.format(row, undefined);
      return withOverrides(part, { format: (row) => around(write, row) });
    },
  });
}
