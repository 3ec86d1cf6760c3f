import { expect, test } from 'vitest';
import { hyparquetWriter } from '../libraries.ts';
import { readFooter, type Footer } from './footer.ts';
import { findGroupBounds } from './group-bounds.ts';

function readFooterWith(note: string): Footer {
  const file = hyparquetWriter().parquetWriteBuffer({
    columnData: [{ name: 'id', data: [1], type: 'INT32', nullable: true }],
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

test.each([
  [{ min_value: 1, max_value: 2, null_count: 0n }, { mayBeNull: false }],
  [{ min_value: 1, max_value: 2 }, { mayBeNull: true }],
  [{ min_value: 1, null_count: 0n }, null],
  [{ max_value: 2, null_count: 0n }, null],
  [undefined, null],
])('a statistic that is absent from %o is unknown', (statistics, bounds) => {
  const {
    columns: [node = expect.unreachable()],
    groups: [group = expect.unreachable()],
  } = readFooterWith('');
  Object.assign(group.chunks[0]?.[0]?.meta ?? {}, { statistics });
  expect({ bounds: findGroupBounds(group, { index: 0, node }) }).toMatchObject({ bounds });
});
