import { expect, test } from 'vitest';
import { hyparquetWriter } from '../libraries.ts';
import { readFooter, type Footer } from './footer.ts';

function readFooterWith(note: string): Footer {
  const file = hyparquetWriter().parquetWriteBuffer({
    columnData: [{ name: 'id', data: [1] }],
    kvMetadata: [{ key: 'note', value: note }],
  });
  const reader = readFooter(file.byteLength);
  let step = reader.next();
  while (step.done !== true)
    step = reader.next(new Uint8Array(file, step.value.start, step.value.length));
  return step.value;
}

test('a large footer is parsed again only if its bytes differ', () => {
  const padding = ' '.repeat(2_000_000);
  expect(readFooterWith(`a${padding}`).groups).toBe(readFooterWith(`a${padding}`).groups);
  expect(readFooterWith(`b${padding}`).writer.properties.get('note')?.[0]).toBe('b');
});
