// Argument parsing for `lisping hdfs`.
import { Parser } from '@oclif/core';
import { expect, test } from 'vitest';
import { CatCommand } from '../../src/commands/hdfs/cat.ts';
import { GetCommand } from '../../src/commands/hdfs/get.ts';
import { LsCommand } from '../../src/commands/hdfs/ls.ts';
import { MkdirCommand } from '../../src/commands/hdfs/mkdir.ts';
import { PutCommand } from '../../src/commands/hdfs/put.ts';
import { RmCommand } from '../../src/commands/hdfs/rm.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({ a: 'a\n' });

// The last argument is the target, so the order matters even if an argument repeats.
test.each([
  ['a b a', ['a', 'b'], 'a'],
  ['--overwrite a b --namenode a a', ['a', 'b'], 'a'],
  ['-- b --overwrite -- b', ['b', '--overwrite', '--'], 'b'],
])('put %s keeps its arguments in order', async (line, local, path) => {
  const { args } = await Parser.parse(line.split(' '), PutCommand);
  expect(args).toEqual({ local, path });
});

// An unset shell variable gives an empty path, which must not resolve to the home directory.
test.each<[string, () => Promise<unknown>]>([
  ['rm', () => Parser.parse(['a', ''], RmCommand)],
  ['ls', () => Parser.parse([''], LsCommand)],
  ['cat', () => Parser.parse([''], CatCommand)],
  ['mkdir', () => Parser.parse([''], MkdirCommand)],
  ['put', () => Parser.parse(['a', ''], PutCommand)],
  ['get', () => Parser.parse(['', 'b'], GetCommand)],
])('%s rejects the empty path', async (_, parse) => {
  await expect(parse()).rejects.toThrow('A path argument is empty');
});

test('an empty path is a usage error, before any request', async () => {
  // Any request to this address would fail with LISPING_E_NETWORK instead.
  const nowhere = { LISPING_NAMENODE: 'http://127.0.0.1:1' };
  const result = await sandbox.lispingWithEnv(nowhere, 'hdfs', 'rm', '', '--recursive', '--json');
  expect(result.code).toBe(2);
  expect(parseJson(result)['error']).toMatchObject({
    code: 'LISPING_E_USAGE',
    message: 'A path argument is empty',
  });
});

test.each([
  ['hdfs cat webhdfs://127.0.0.1:1/p?delegation=SECRET', {}, 'has a token in its query'],
  ['doctor --resource-manager ann:SECRET@localhost:1', {}, '"…@localhost:1"'],
  ['hdfs ls', { LISPING_HDFS_TOKEN: '{"Token":{"urlString":"SECRET"}}' }, 'TOKEN is malformed'],
  [
    'hdfs ls',
    { HADOOP_CONF_DIR: '/none', LISPING_NAMENODE: '' },
    '(HADOOP_CONF_DIR) does not exist',
  ],
])('%s with %j explains the mistake, and prints no secret', async (line, environment, message) => {
  const { stdout, stderr } = await sandbox.lispingWithEnv(environment, ...line.split(' '));
  expect(stderr).toContain(message);
  expect(stdout + stderr).not.toContain('SECRET');
});
