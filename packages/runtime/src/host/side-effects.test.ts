import cluster from 'node:cluster';
import dns from 'node:dns';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import sqlite, { type DatabaseSync, type StatementSync } from 'node:sqlite';
import v8 from 'node:v8';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { interceptSideEffects, SideEffect, suppressSideEffects } from './side-effects.ts';

let directory: string;
let release: () => void;
const path = (name: string): string => join(directory, name);

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'lisping-effects-'));
  release = interceptSideEffects();
});
afterEach(() => {
  release();
  fs.rmSync(directory, { recursive: true });
});

test.each<[string, () => unknown]>([
  ['a temporary file', () => Reflect.apply(Reflect.get(fs, 'mkstempSync'), fs, [path('a')])],
  ['a temporary directory', () => fs.mkdtempDisposableSync(path('a'))],
  ['a change of times', () => fs.lutimesSync(directory, 0, 0)],
  ['a heap snapshot', () => v8.writeHeapSnapshot(path('a'))],
  ['a report', () => process.report.writeReport(path('a'))],
  ['a name lookup', () => dns.promises.lookup('localhost')],
  ['a WebSocket', () => new WebSocket('invalid:')],
  ['a worker of node:cluster', () => (cluster.setupPrimary({ exec: path('a') }), cluster.fork())],
])('blocks %s', (_, call) => {
  expect(() => suppressSideEffects(call)).toThrow(SideEffect);
  expect(fs.readdirSync(directory)).toEqual([]);
});

describe('node:sqlite', () => {
  let db: DatabaseSync;
  let insert: StatementSync;

  function open(name: string, options = {}): DatabaseSync {
    const database = new sqlite.DatabaseSync(name, options);
    onTestFinished(() => database.close());
    return database;
  }

  beforeEach(() => {
    db = new sqlite.DatabaseSync(path('shop.db'), { readBigInts: true });
    db.exec('pragma synchronous = off; create table t (id); insert into t values (1)');
    insert = db.prepare('insert into t values (?) returning id');
    return () => db.close();
  });

  test.each<[string, () => unknown]>([
    ['a statement that was prepared earlier', () => insert.run(2)],
    ['a write that returns rows', () => [...insert.iterate(2)]],
    ['a write behind a WITH', () => db.prepare('; with a as (select 1) delete from t').get()],
    ['a later statement of a script', () => db.exec("select ';é'; -- a\n;drop table t")],
    ['a tagged template', () => db.createTagStore().run`update t set id = ${2}`],
    ['a pragma that is stored', () => db.exec('pragma user_version = 2')],
    ['a copy', () => open(':memory:').exec(`vacuum into '${path('copy.db')}'`)],
    ['a backup', () => sqlite.backup(db, path('copy.db'))],
    ['a changeset', () => db.applyChangeset(new Uint8Array())],
    ['a new attached file', () => open(':memory:').exec(`attach '${path('new.db')}' as n`)],
    ['a new file', () => open(path('new.db'))],
    [
      'a write to an attached file',
      () => open(':memory:').exec(`attach '${path('shop.db')}' as shop; delete from shop.t`),
    ],
  ])('blocks %s', (_, call) => {
    const before = fs.readFileSync(path('shop.db'));
    expect(() => suppressSideEffects(call)).toThrow(SideEffect);
    expect(fs.readdirSync(directory)).toEqual(['shop.db']);
    expect(fs.readFileSync(path('shop.db'))).toEqual(before);
  });

  test('skips the pragmas that only tune a file', () => {
    const before = fs.readFileSync(path('shop.db'));
    suppressSideEffects(() => db.exec('pragma journal_mode = wal; pragma optimize'));
    expect(fs.readFileSync(path('shop.db'))).toEqual(before);
  });

  test.each<[string, () => DatabaseSync, string]>([
    ['a lookup', () => open(path('shop.db')), 'pragma cache_size = 10; -- end'],
    ['a read-only database', () => open(path('shop.db'), { readOnly: true }), ''],
    ['a transaction that only reads', () => db, 'begin immediate; select 1; commit;'],
    ['a table that exists', () => db, 'create table if not exists t (id)'],
    ['a temporary table', () => db, 'create temp table u (id); insert into u values (1)'],
    ['a database in memory', () => open(':memory:'), 'create table t as select 1 as id'],
  ])('allows %s', (_, connect, script) => {
    const row = suppressSideEffects(() => {
      const database = connect();
      database.exec(script);
      return database.prepare('select id from t where id = ?').get(1);
    });
    expect(Number(row?.['id'])).toBe(1);
  });

  test("leaves an invalid script to SQLite's own error", () => {
    expect(() => suppressSideEffects(() => db.exec('select 1; selec 2'))).toThrow('syntax error');
  });
});
