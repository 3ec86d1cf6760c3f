// Tells whether a call of node:sqlite would write to a file. SQLite writes in native code, so
// `node:fs` does not see it. Instead, this module reads the bytecode of each statement: for an
// insert, EXPLAIN lists the instruction `Transaction 0 1`, a write transaction on database 0.
// Lookups, temporary tables and in-memory databases start no such transaction on a file.
// See https://sqlite.org/opcode.html.
import fs from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';

/** Saved before a host replaces it, since this module's calls are not the job's. */
const { existsSync } = fs;

/** Comments and empty statements. EXPLAIN cannot precede an empty statement. */
const LEADING_FILLER = /^(?:[\s;]+|--.*|\/\*[^]*?\*\/)+/;

/** Returns true if `new DatabaseSync(...args)` would create a file. */
export function createsDatabase([path, options]: readonly unknown[]): boolean {
  const option = (name: string): unknown => Reflect.get(Object(options), name);
  if (option('readOnly') === true || option('open') === false) return false;
  if (path instanceof URL) return path.search === '' && !existsSync(path);
  return typeof path === 'string' && !/^(:memory:$|file:|$)/.test(path) && !existsSync(path);
}

/** Returns true if the first statement of `sql` would write to a file. */
export function writesFile(database: DatabaseSync, sql: string): boolean {
  const statement = sql.replace(LEADING_FILLER, '');
  const attached = /^attach\s+(?:database\s+)?'([^']*)'/i.exec(statement)?.[1];
  if (attached !== undefined) return createsDatabase([attached]);
  const program = query(database, `explain ${statement}`);
  // BEGIN IMMEDIATE starts a write transaction, but changes nothing.
  if (program.some(({ opcode }) => opcode === 'AutoCommit')) return false;
  const files = listFileDatabases(database);
  return program.some(({ opcode, p1, p2 }) =>
    opcode === 'Vacuum'
      ? p2 !== 0 || files.includes(p1)
      : opcode === 'Transaction' && p2 !== 0 && files.includes(p1),
  );
}

/**
 * Returns true for the pragmas that change a file, but no result. Programs that only look up rows
 * often run them, so a host skips them instead of failing.
 */
export function onlyTunes(sql: string): boolean {
  return /^pragma\s+(?:\w+\.)?(?:journal_mode|optimize)\b/i.test(sql.replace(LEADING_FILLER, ''));
}

/**
 * Yields the statements of a script. The caller runs each one before it takes the next, which may
 * refer to a table that the previous one creates.
 */
export function* splitScript(database: DatabaseSync, script: string): Generator<string> {
  let rest = script;
  // Splitting is slow for a long script, and one that can reach no file does not need it.
  const mayWrite = listFileDatabases(database).length > 0 || /attach|vacuum/i.test(script);
  while (mayWrite) {
    const statement = findFirstStatement(database, rest);
    if (statement === '') break;
    yield statement;
    rest = rest.slice(statement.length);
  }
  yield rest;
}

/** Returns an empty text if there is no valid statement. */
function findFirstStatement(database: DatabaseSync, script: string): string {
  try {
    return database.prepare(script).sourceSQL ?? '';
  } catch {
    return '';
  }
}

/** Returns the numbers of the connection's databases that are stored in files. */
function listFileDatabases(database: DatabaseSync): unknown[] {
  return query(database, 'pragma database_list').flatMap(({ seq, file }) => (file ? [seq] : []));
}

/** Returns no rows for an invalid statement, whose error the job's own call then throws. */
function query(database: DatabaseSync, sql: string): Record<string, unknown>[] {
  try {
    const statement = database.prepare(sql);
    statement.setReadBigInts(false);
    statement.setReturnArrays(false);
    // EXPLAIN does not evaluate parameters, so they need no values.
    return statement.all();
  } catch {
    return [];
  }
}
