// The programs that take part in the comparison, as bash commands.
import { fileURLToPath } from 'node:url';
import type { Workload } from './workloads.ts';
import { compileScript } from '../script.ts';

export interface Contender {
  readonly name: string;
  /**
   * Reads the inputs `$@`, and writes its answer to `$OUT/part-00000`, or to Parquet files below
   * `$OUT`.
   */
  readonly command: string;
  /** A command that fails if the contender is not installed. */
  readonly probe?: string;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes a path that is relative to this file. */
function path(relative: string): string {
  return quoted(fileURLToPath(new URL(relative, import.meta.url)));
}

const NODE = quoted(process.execPath);
const LISPING = `${NODE} ${path('../../packages/cli/bin/lisping.js')}`;

/** `module` is the package that the script needs. */
function python(name: string, module: string, script: string, args: string): Contender {
  const command = `python3 -B ${path(`peers/${script}`)} ${args}`;
  return peer(name, `python3 -c 'import ${module}'`, command);
}

function peer(name: string, probe: string, command: string): Contender {
  return { name, probe, command: `mkdir "$OUT"; { ${command}; } > "$OUT/part-00000"` };
}

function lisping(name: string, job: string, flags = '--input "$1"'): Contender {
  return { name, command: `${LISPING} run ${path(`jobs/${job}.ts`)} ${flags} --output "$OUT"` };
}

/** Returns the command that prints the answer in the current directory. */
export function answerCommandOf({ suite }: Workload): string {
  return suite === 'Events' || suite === 'Parquet to Parquet'
    ? `python3 -B ${path('peers/etl.py')} .`
    : 'cat part-*';
}

/** Lists the contenders of a workload. The first one's answer is the reference. */
export function contendersOf({ suite, name: program, format, coreutils }: Workload): Contender[] {
  const args = `${program} "$@"`;
  const duckDb = python('DuckDB', 'duckdb', 'with_duckdb.py', args);
  const spark = python('Spark', 'pyspark', 'with_spark.py', args);
  if (suite === 'Events') return [duckDb, lisping('Lisping', `events/${program}`), spark];
  if (suite === 'Parquet to Parquet')
    return [duckDb, lisping('Lisping', `etl/${program}`, '--input "${1%/*}"'), spark];
  if (format !== undefined) {
    const flags = `--input "\${1%/*}" --param format=${format}`;
    return [duckDb, lisping('Lisping', program.replace('-', '/'), flags), spark];
  }
  if (suite === 'Logic in code') {
    const inSql = [
      python('DuckDB in pure SQL', 'duckdb', 'with_duckdb.py', 'sessions-in-sql "$@"'),
      python('Spark in pure SQL', 'pyspark', 'with_spark.py', 'sessions-in-sql "$@"'),
    ];
    const plain = python('Python on one core', 'numpy', 'plain.py', args);
    return [
      duckDb,
      lisping('Lisping', program),
      spark,
      plain,
      ...(program === 'sessions' ? inSql : []),
    ];
  }
  const sort = `SORT='sort -S 512M'`;
  return [
    duckDb,
    lisping('Lisping', program),
    ...(program === 'word-count' ? [lisping('Lisping byte API', 'word-count-bytes')] : []),
    peer(
      'Node',
      'true',
      `${NODE} --max-old-space-size=8192 ${quoted(compileScript(new URL('peers/node.ts', import.meta.url)))} ${args}`,
    ),
    python('Python', 'sys', 'plain.py', args),
    ...(coreutils === undefined
      ? []
      : [peer('coreutils', `${sort}; $SORT /dev/null && type awk`, `${sort}; ${coreutils}`)]),
    // mrjob prints its parts one after another.
    python('mrjob', 'mrjob.job', 'with_mrjob.py', `${args} -r inline --no-conf --quiet | sort`),
  ];
}
