import { expect, test } from 'vitest';
import { checkCommandLine } from './command-line.ts';

test('repeats the arguments without secrets', () => {
  const argv = ['a b.ts', '--env', 'A=x=y', '--env=b-c=x', '--env=TZ=UTC', '--as-test', 't.ts'];
  expect(checkCommandLine(argv, '7')).toBe(
    `lisping check 'a b.ts' --env A="\${A?}" --env b-c="\${b_c?}" --env TZ=UTC --seed 7`,
  );
});
