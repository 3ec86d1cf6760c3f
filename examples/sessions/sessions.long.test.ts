// Compares the table with the sessions that DuckDB finds in the logs with window functions.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lispingJson, scratch } from '@lisping/test-support/cli';
import { duckdb } from '@lisping/test-support/duckdb';

const example = import.meta.dirname;
const input = join(example, 'input');

test('the table has the sessions that DuckDB finds', async () => {
  const output = join(scratch(), 'sessions');
  const { counters } = lispingJson('run', example, '--input', input, '--output', output);
  const expected = await duckdb(`
    WITH fields AS (
      SELECT string_split(line, ' ') AS word, string_split(line, '"') AS quoted
      FROM (SELECT unnest(string_split(content, chr(10))) AS line FROM read_text('${input}/*'))
      WHERE line LIKE '%HTTP/%'
    ), requests AS (
      SELECT word[1] AS host, quoted[6] AS agent, word[7] AS path, try_cast(word[10] AS INT) AS bytes,
        epoch_ms(strptime(word[4] || word[5], '[%d/%b/%Y:%H:%M:%S%z]')) AS ms
      FROM fields
    ), pauses AS (
      SELECT *, ms - lag(ms) OVER (PARTITION BY host, agent ORDER BY ms) AS pause FROM requests
    ), numbered AS (
      SELECT *, count(*) FILTER (pause > 1800000) OVER (PARTITION BY host, agent ORDER BY ms) AS n
      FROM pauses
    )
    SELECT epoch_ms(min(ms))::DATE, host, agent, min(ms), max(ms), arg_min(path, ms), count(*), sum(bytes)
    FROM numbered GROUP BY host, agent, n ORDER BY ALL`);
  const actual = await duckdb(`
    SELECT day, host, agent, epoch_ms(start), epoch_ms("end"), landing, requests, bytes
    FROM read_parquet('${output}/*/*.parquet', hive_partitioning = true) ORDER BY ALL`);
  expect(expected).toHaveLength(7);
  expect(actual).toEqual(expected);
  expect(counters).toMatchObject({ 'malformed lines': 2 });
});
