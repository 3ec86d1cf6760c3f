// Chooses the encoding of the values of a job with `sortValues`. Every shuffle compares bytes, also
// Hadoop's, so the encoding alone decides the order.
import type { Codec } from './codec.ts';
import { sortableInt } from './sortable-int.ts';
import { SORTABLE_JSON } from './sortable-json.ts';
import { tupleOf } from './tuple.ts';
import { wireOf } from './wire.ts';

/**
 * Returns a codec for the same data, in which the numbers of `int()` and `json()` sort by value,
 * also inside a `tuple()`. Any other codec is returned unchanged.
 */
export function withNumericOrder(codec: Codec<unknown>): Codec<unknown> {
  const { name, elements } = wireOf(codec);
  if (name === 'int') return sortableInt();
  if (name === 'json') return SORTABLE_JSON;
  return elements === undefined ? codec : tupleOf(elements.map(withNumericOrder));
}
