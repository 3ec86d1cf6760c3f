// The repartition join of Blanas et al., "A Comparison of Join Algorithms for Log Processing in
// MapReduce" (SIGMOD 2010).
import {
  decodeOrdered,
  decodeRow,
  encodeRow,
  numericTypesOf,
  recordText,
  type JoinSide,
} from '@lisping/core';
import type { Join } from '../../logical/nodes.ts';
import { usesOnlyKeys } from '../../logical/properties.ts';
import { hashOf, SEPARATOR } from '../keys.ts';
import type { Operator, Push } from '../operator.ts';
import type { Emit, Shuffle, Task } from '../task.ts';
import { encodeJoinKey, keyGetter, keyTypesOf, match, warnOfMismatch } from './matching.ts';
import { RowBuffer } from './row-buffer.ts';

/** The first character of a shuffled row. The rows of `other` sort first. */
const [OTHER, LEFT] = ['0', '1'];
/** Starts the key of a row that can match nothing. No encoded key starts with it. */
const UNMATCHED = '"';
/**
 * The key under which each map task sends an example of each type of key. On Hadoop, only the reduce task
 * that gets it, the first, can report the text of a warning.
 */
const EXAMPLES = '';

function keepsUnmatched({ type }: Join, side: JoinSide): boolean {
  return side === 'left' ? type !== 'inner' && type !== 'semi' : type === 'full';
}

export function shuffleJoin(operator: Operator, join: Join): Shuffle {
  return {
    openMap: [tagRows(operator, join, 'left'), tagRows(operator, join, 'other')],
    sortsValues: true,
    openReduce: (push, task) => (key, values: Iterable<string>) => {
      if (key === EXAMPLES) compareExamples(operator, join, values, task);
      else joinGroup(join, key, values, push, task);
    },
    showKey: (key) =>
      recordText(key === EXAMPLES || key.startsWith(UNMATCHED) ? null : decodeOrdered(key)),
  };
}

/** The map side of a shuffle join. */
function tagRows(operator: Operator, join: Join, side: JoinSide): (emit: Emit) => Push {
  const keyOf = keyGetter(operator, join, side);
  const tag = side === 'left' ? LEFT : OTHER;
  const isKeyOnly = side === 'other' && usesOnlyKeys(join);
  const keepsNullKeys = keepsUnmatched(join, side);
  return (emit) => {
    const types = keyTypesOf(join);
    return (row) => {
      const key = keyOf(row);
      const encoded = encodeJoinKey(operator, key);
      if (encoded === null && !keepsNullKeys) return;
      if (encoded !== null && types.add(side, key))
        emit(EXAMPLES, tag + encoded + SEPARATOR + numericTypesOf(key));
      const value = tag + (isKeyOnly ? '' : encodeRow(row));
      // Null is often the most frequent key, so such rows are spread over the reducers.
      emit(encoded ?? UNMATCHED + (hashOf(value) % 1024), value);
    };
  };
}

function compareExamples(
  operator: Operator,
  join: Join,
  examples: Iterable<string>,
  task: Task,
): void {
  const types = keyTypesOf(join);
  for (const example of examples) {
    const [encoded = '', numericTypes] = example.slice(1).split(SEPARATOR);
    types.add(example.startsWith(LEFT) ? 'left' : 'other', decodeOrdered(encoded, numericTypes));
  }
  warnOfMismatch(operator, types, task);
}

/** Holds the rows of `other` that have one key, and streams those of the left side past them. */
function joinGroup(
  join: Join,
  key: string,
  values: Iterable<string>,
  push: Push,
  task: Task,
): void {
  const others = new RowBuffer(task);
  let isMatched = false;
  try {
    for (const value of values) {
      const encoded = value.slice(1);
      if (value.startsWith(LEFT)) {
        // The rest of the values are rows of the left side too.
        if (others.isEmpty && !keepsUnmatched(join, 'left')) return;
        isMatched = true;
        match(join, decodeRow(encoded), others.isEmpty ? null : others, push);
      } else if (key.startsWith(UNMATCHED)) {
        push([null, decodeRow(encoded)]);
      } else if (!usesOnlyKeys(join)) {
        others.add(encoded);
      } else if (others.isEmpty) {
        others.add('null');
      }
    }
    if (!isMatched && keepsUnmatched(join, 'other'))
      for (const other of others) push([null, other]);
  } finally {
    others.close();
  }
}
