// Argument parsing for `lisping hdfs`.
import { Parser } from '@oclif/core';
import { expect, test } from 'vitest';
import { CatCommand } from '../../../packages/cli/src/commands/hdfs/cat.ts';
import { GetCommand } from '../../../packages/cli/src/commands/hdfs/get.ts';
import { LsCommand } from '../../../packages/cli/src/commands/hdfs/ls.ts';
import { MkdirCommand } from '../../../packages/cli/src/commands/hdfs/mkdir.ts';
import { PutCommand } from '../../../packages/cli/src/commands/hdfs/put.ts';
import { RmCommand } from '../../../packages/cli/src/commands/hdfs/rm.ts';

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
