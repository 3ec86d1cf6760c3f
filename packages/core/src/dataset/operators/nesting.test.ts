import { ByteWriter } from '@lisping/core';
import { expect, test } from 'vitest';
import { TypedKey } from './hashing/typed-key.ts';
import { assertOrdered } from './keys.ts';
import { writeAscending } from './sort-keys.ts';

test.each<[string, (key: unknown) => unknown]>([
  ['a hash table', (key) => new TypedKey({ forms: 'equal' }).set(key)],
  ['a sort', (key) => writeAscending(new ByteWriter(), key)],
  ['max()', (key) => assertOrdered(key)],
])('%s refuses a circular key', (_, encode) => {
  const key: unknown[] = [1];
  key.push(key);
  expect(() => encode(key)).toThrow('circular or nested more than 2,000 levels deep');
});
