// Turns the keys of one side of a join into tests on single columns, with which the file reader of
// the opposite side drops rows that can have no match.
//
// The tests consult a Bloom filter of "codes", the 32-bit hashes of keys. A reader tests one column
// at a time, so the compound key `['a', 7]` adds three codes: for the whole key, for 'a' as the
// first item, and for 7 as the second. A row with 'b' in its first key column can then be dropped
// by that column alone.
import { oppositeOf, type ColumnTest, type ColumnVerdict, type JoinSide } from '@lisping/core';
import type { Join } from '../../logical/nodes.ts';
import type { BloomFilter } from '../hashing/bloom-filter.ts';
import type { IntList } from '../hashing/int-list.ts';
import { FIBONACCI, TypedKey } from '../hashing/typed-key.ts';
import type { JoinKeyTypes } from './key-types.ts';
import { isList, keyColumnsOf, keyOfSide } from './matching.ts';

const scratch = new TypedKey({ forms: 'equal' });

/** Returns the code of a whole key, or of the item at one position of a list. */
function codeOf(value: unknown, item: number | null): number {
  const code = scratch.set(value).code();
  return item === null ? code : (code + Math.imul(item + 1, FIBONACCI)) | 0;
}

/**
 * Returns a function that appends the codes of a key of `side` to `codes`. The key must be valid
 * and have no null.
 */
export function createCodeCollector(
  join: Join,
  side: JoinSide,
  codes: IntList,
): (key: unknown) => void {
  const filtered = oppositeOf(side);
  const testsItems = isList(keyOfSide(join, filtered)) && keyColumnsOf(join, filtered) !== null;
  return (key) => {
    codes.push(codeOf(key, null));
    if (!testsItems || !Array.isArray(key)) return;
    for (let at = 0; at < key.length; at++) codes.push(codeOf(key[at], at));
  };
}

/**
 * Returns a test for each key column of `filtered`. `filter` and `types` describe all keys of the
 * opposite side.
 */
export function createKeyTests(
  join: Join,
  filtered: JoinSide,
  filter: BloomFilter,
  types: JoinKeyTypes,
): ColumnTest[] {
  const columns = keyColumnsOf(join, filtered) ?? [];
  const hasItems = isList(keyOfSide(join, filtered));
  // If a key of the opposite side does not have one item per column, the join must warn of the
  // mismatch. It can do so only if rows of this side reach it, so the reader gets no tests.
  if (hasItems && !types.areLists(oppositeOf(filtered), columns.length)) return [];
  return columns.map((column, at) => {
    const item = hasItems ? at : null;
    const conflicts = types.createConflictTest(oppositeOf(filtered), item);
    const judge = (value: unknown): ColumnVerdict => {
      if (value === null) return 'rejects';
      try {
        // A value of the wrong type passes, so that the join warns of it.
        return filter.mayContain(codeOf(value, item)) || conflicts(value) ? 'accepts' : 'rejects';
      } catch {
        return 'unknown'; // The join reports the invalid key, with its row.
      }
    };
    return { column, judge };
  });
}
