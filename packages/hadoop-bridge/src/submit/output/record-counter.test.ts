// A part has the same number of records on Hadoop as under `lisping run`.
import { expect, test } from 'vitest';
import { createRecordCounter } from './record-counter.ts';

const plain = { kind: 'text', header: '', quote: undefined } as const;
const table = { kind: 'text', header: 'é,b\n', quote: '"' } as const;

test.each([
  ['a\t"\nb\t1', plain, 2],
  ['', table, 0],
  ['é,b\n1,2\n', table, 1],
  ['é,b\n"x\n""y""\n",2\n3,4\n', table, 2],
])('counts the records of %j, however it is cut into chunks', (text, output, records) => {
  const bytes = Buffer.from(text);
  for (let cut = 0; cut <= bytes.length; cut++) {
    const counter = createRecordCounter(output);
    counter.add(bytes.subarray(0, cut));
    counter.add(bytes.subarray(cut));
    expect(counter.count()).toBe(records);
  }
});

test('an escaped quote does not end a quoted field', () => {
  const counter = createRecordCounter({ kind: 'text', header: '', quote: '"', escape: '\\' });
  for (const byte of Buffer.from('"a\\"\nb\\\\"\nc\\\n"\\""\n')) counter.add(Uint8Array.of(byte));
  expect(counter.count()).toBe(3);
});
