// A run is refused if it would lose or repeat the old rows of its table. old-rows.long.test.ts also
// has the programs that are accepted.
import { scratch } from '../support/cli.ts';
import { fromRows, job, lines, read, run, type RunOptions } from 'lisping';
import { expect, test } from 'vitest';
import { BY_CITY, FORMAT, readCities, TABLE, writeCities } from '../support/city-table.ts';
import {
  APPENDS,
  createTable,
  MERGED,
  OLD,
  ON_ID,
  UPDATES,
  WRITTEN,
  type Case,
} from './support/old-rows.ts';

test.each<[RunOptions, Case[]]>([
  [{ update: true }, UPDATES],
  [{ append: 'a', delta: true }, APPENDS],
  [{ overwritePartitions: 'written' }, WRITTEN],
])('%j refuses each wrong program', async (flags, cases) => {
  const output = await createTable(flags.delta ?? false);
  for (const [title, program, result] of cases) {
    if (typeof result !== 'string') continue;
    const running = run(program.write(FORMAT, BY_CITY), { ...flags, input: output, output });
    await expect(running, title).rejects.toThrow(result);
  }
  expect(await readCities(output)).toEqual(OLD);
});

test('an update of a directory keeps its partitioning, and every partition', async () => {
  const output = await createTable(false);
  const options = { input: output, output, update: true };
  await expect(run(MERGED.write(FORMAT), options)).rejects.toThrow('would change the partitioning');
  await expect(run(job({ map() {} }), { ...options, recursive: true })).rejects.toThrow(
    'a job() may drop',
  );
  const consulting = TABLE.deleteMatching(read('all', FORMAT), ...ON_ID).write(FORMAT, BY_CITY);
  const input = { t: `${output}/city=Oslo`, all: output };
  await expect(run(consulting, { ...options, input })).rejects.toThrow('only the input "all" has');
  const filtering = TABLE.union(read('all', FORMAT).filter(({ id }) => id > 5)).write(
    FORMAT,
    BY_CITY,
  );
  await expect(run(filtering, { ...options, input })).rejects.toThrow('only the input "all" has');
  expect(await readCities(output)).toEqual(OLD);
});

test('the error for a filter gives its line, and says that deleteWhere takes the opposite test', async () => {
  const output = await createTable(false);
  const program = TABLE.filter(({ id }) => id === 1).write(FORMAT, BY_CITY);
  await expect(run(program, { input: output, output, update: true })).rejects.toMatchObject({
    hint: expect.stringMatching(/deleteWhere.*opposite/),
    stack: expect.stringContaining('old-rows.test.ts'),
  });
});

test('an input that names a version carries the table, as long as that has its files', async () => {
  const output = await createTable(true);
  const lima = TABLE.filter(({ city }) => city === 'Lima').write(FORMAT, BY_CITY);
  const options = { input: `${output}@0`, output };
  await expect(run(lima, { ...options, append: 'a' })).rejects.toThrow('there twice');
  await run(writeCities('Lima'), { output, overwritePartitions: 'written' });
  await run(lima, { ...options, overwritePartitions: 'written' });
  expect(await readCities(output)).toEqual(OLD);
});

test('a job() cannot replace the written partitions of its own input', async () => {
  const output = `${scratch()}/t`;
  await run(fromRows(['a']).write(lines()), { output });
  const running = run(job({ map() {} }), { input: output, output, overwritePartitions: 'written' });
  await expect(running).rejects.toThrow('can reach the output');
});
