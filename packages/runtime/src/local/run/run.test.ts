import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { job, sum, type Emit } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import { FileSystems } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { contentOf, treeOf } from '../../../../storage/test/io/support/contract.ts';
import { run } from './run.ts';

const directory = useDirectory();

test('does not retry a map over a source, whose records it may have mutated', async () => {
  const output = join(directory, 'emptied');
  const emptying = job({
    source: [
      ['ann', '3'],
      ['eve', '5'],
      ['bob', '4', '#'],
    ],
    map(row: string[], emit: Emit<string, number>) {
      const count = row.pop();
      if (count === '#') throw new Error('a comment');
      for (const name of row) emit(name, Number(count));
    },
    reduce(name, counts, emit) {
      emit(name, sum(counts));
    },
  });
  await expect(run(emptying, withSettings({ output }))).rejects.toMatchObject({
    code: 'LISPING_E_JOB_THREW',
    record: { text: '["bob","4"]' },
  });
  expect(existsSync(output)).toBe(false);
});

test('passes source records by identity', async () => {
  const output = join(directory, 'ranked');
  const nodes = ['a', 'b', 'c'].map((id) => ({ id }));
  const ranks = new Map(nodes.map((node, rank) => [node, rank]));
  const ranked = job({
    source: nodes,
    map(node: { id: string }, emit) {
      emit(node.id, ranks.get(node) ?? -1);
    },
  });
  await run(ranked, withSettings({ output }));
  expect(readFileSync(join(output, 'part-00000'), 'utf8')).toBe('a\t0\nb\t1\nc\t2\n');
});

test('retries a map over a source if it reads context.attempt', async () => {
  const output = join(directory, 'asked');
  const asking = job({
    source: ['a'],
    map(text: string, emit, { attempt }) {
      if (attempt < 2) throw new Error('not yet');
      emit(text, attempt);
    },
  });
  await run(asking, withSettings({ output }));
  expect(readFileSync(join(output, 'part-00000'), 'utf8')).toBe('a\t2\n');
});

test('downloads remote input for a job object, and commits remote output', async () => {
  const { memory } = new FileSystems(() => expect.unreachable());
  await memory.create('hdfs:///logs/a', contentOf('a\nb\n'));
  const host = { running: { lisping: '', 'lisping/job': '' }, connector: () => async () => memory };
  const copy = job({ map: (line, emit) => emit(line, 1) });
  await run(copy, withSettings({ input: 'hdfs:///logs', output: 'hdfs:///out' }), host);
  expect(await treeOf(memory, 'hdfs:///out')).toEqual({
    _SUCCESS: '',
    'part-00000': 'a\t1\nb\t1\n',
  });
});
