// Notices that the job reads a column that its file lacks (ADR 54).
//
// Without a schema, a misspelled `row.pirce` is just undefined. So some rows are watched for reads
// of missing properties, which become a warning or a stop.
import { isMisspelling, type FormatContext } from '@lisping/core';
import { missingColumnError } from '../schema/read-row.ts';

/** This many rows at the start of a split are watched, and after them one row in this many. */
const ROWS_WATCHED = 1_000;
/** Libraries read such properties of any object, to find out what it is. */
const PROBED = /^(toJSON|then|length|nodeType|inspect)$|^(__|\$\$|@@)/;

type Emit = (row: Record<string, unknown>, offset: number) => void;

/**
 * Wraps `emit`. While the job has a watched row, the row's prototype is a proxy of
 * `Object.prototype`, which sees only the reads of missing properties.
 */
export function watchColumns(
  emit: Emit,
  {
    input,
    names,
    optional,
  }: { input: string; names: readonly string[]; optional: readonly string[] },
  context: FormatContext,
): Emit {
  const known = new Set([...names, ...optional]);
  const watcher = new Proxy(Object.prototype, {
    has(target, name): boolean {
      // A job that tests for a column with `in` knows that it may be missing.
      if (typeof name === 'string') known.add(name);
      return name in target;
    },
    get(target, name, row): unknown {
      if (typeof name === 'string' && !(name in target || known.has(name) || PROBED.test(name))) {
        known.add(name);
        warnOfRead(name, input, names, context);
      }
      return Reflect.get(target, name, row);
    },
  });
  let rows = 0;
  return (row, offset) => {
    if (++rows > ROWS_WATCHED && rows % ROWS_WATCHED !== 0) return emit(row, offset);
    Reflect.setPrototypeOf(row, watcher);
    emit(row, offset);
    Reflect.setPrototypeOf(row, Object.prototype);
  };
}

function warnOfRead(
  name: string,
  input: string,
  names: readonly string[],
  context: FormatContext,
): void {
  // The watcher cannot see a fallback such as `row.weight ?? 1`, so only a misspelling is a stop.
  // If the headers differ, another file may have the column.
  const meant = context.headersDiffer ? undefined : names.find((each) => isMeantFor(name, each));
  const optional = `If files may lack it, add \`optional: ['${name}']\` to csv().`;
  const remedy = `If these are not its columns, set \`delimiter\` or \`skipLines\`. ${optional}`;
  const { message, hint } = missingColumnError(name, input, names, remedy);
  context.warn(
    meant === undefined ? 'LISPING_W_MISSING_COLUMN.read' : 'LISPING_W_MISSING_COLUMN.misspelled',
    () => ({
      message: `${message}, which the job reads`,
      hint: meant === undefined ? hint : `Did you mean ${JSON.stringify(meant)}? ${optional}`,
    }),
  );
}

/**
 * Returns true if `read` misspells `column`. A job may look for `item3` after `item2` on purpose.
 */
function isMeantFor(read: string, column: string): boolean {
  if (read.replaceAll(/\d/g, '') === column.replaceAll(/\d/g, '')) return false;
  return read.toLowerCase() === column.trim().toLowerCase() || isMisspelling(read, column);
}
