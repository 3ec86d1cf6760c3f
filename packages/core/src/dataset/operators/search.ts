// The steps with which `--update` finds the files of a lake table that a program changes, so that
// it can keep the rest.
//
// For `orders.merge(changes, 'id', 'id')`, `locate` pairs each order with its file, and `key` adds
// the order's id. A semi join with `changes` keeps the affected orders, and `report` outputs their
// files. `test` applies a test of the program to such a pair. `rules/search-changed-files.ts` puts
// these steps together.
import { withOverrides } from '@lisping/core';
import type { SearchAction } from '../logical/nodes.ts';
import { keyGetterOf } from './keys.ts';
import type { Operator } from './operator.ts';
import type { Step } from './task.ts';

/** An old row of the table, with the path of its file within the table. */
interface Located {
  readonly row: unknown;
  readonly file: string;
}

export function search(operator: Operator, action: SearchAction): Step {
  // The casts are safe, since a search starts with `locate`.
  switch (action.kind) {
    case 'locate':
      return locate;
    case 'test': {
      const test = operator.bind(action.f);
      return (push, task) => {
        // The test runs again on the changed files, and must increment the user's counters only
        // then.
        const context = withOverrides(task.context, { counter() {} });
        return (located) => {
          if (Boolean(test((located as Located).row, context)) === action.keeps) push(located);
        };
      };
    }
    case 'key': {
      const keyOf = keyGetterOf(operator, action.key);
      return (push) => (located) => {
        const { row, file } = located as Located;
        push({ row, file, key: keyOf(row) });
      };
    }
    case 'report':
      return (push) => (located) => push((located as Located).file);
  }
}

/**
 * Pairs each row with the path of its file within the table. It computes that path only when the
 * file changes.
 */
const locate: Step = (push, task) => {
  let path: string | undefined;
  let file: string | null = null;
  return (row) => {
    if (task.context.input.file !== path) {
      path = task.context.input.file;
      file = task.place().file;
    }
    push({ row, file });
  };
};
