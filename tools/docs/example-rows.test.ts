// Runs each `@example` of a dataset's method that shows its rows. Its last statement is a dataset,
// and the rows follow:
//
//   fromRows([1, 1, 2]).distinct();
//   // => 1
//   // => 2
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { ROOT } from '@lisping/test-support/cli';
import * as lisping from 'lisping';
import { expect, test } from 'vitest';

const API = join(ROOT, 'packages/core/src/dataset/api');
const ROW_PREFIX = '// => ';

function parseExample(comment: string) {
  const [code = '', ...rows] = comment.replaceAll(/^ *\* /gm, '').split(ROW_PREFIX);
  const statements = code.trim().split(/(?<=;)\n(?=\w)/);
  return { setup: statements.slice(0, -1).join('\n'), dataset: statements.at(-1), rows };
}

function evaluate(body: string): unknown {
  return Reflect.apply(
    compileFunction(body, Object.keys(lisping)),
    undefined,
    Object.values(lisping),
  );
}

const examples = readdirSync(API)
  .map((name) => readFileSync(join(API, name), 'utf8'))
  .flatMap((source) => source.match(/(?<=@example\n)( *\* [^@].*\n)+/g) ?? [])
  .filter((comment) => comment.includes(ROW_PREFIX))
  .map(parseExample);

test.each(examples)('$dataset gives the rows that it shows', async ({ setup, dataset, rows }) => {
  const program = evaluate(`${setup}\nreturn ${dataset}`) as lisping.Dataset<unknown>;
  const actual: string[] = [];
  for await (const row of await lisping.run(program, {})) actual.push(JSON.stringify(row));
  const shown = rows.map((row) => JSON.stringify(evaluate(`return ${row}`)));
  expect(actual.toSorted()).toEqual(shown.toSorted());
});
