// The programs that take part in the comparison, as bash commands.
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { Workload } from './workloads.ts';

export interface Contender {
  readonly name: string;
  /** Reads the inputs `$@`, and writes sorted lines to `$OUT/part-00000`. */
  readonly command: string;
  /** A command that fails if the contender is not installed. */
  readonly probe?: string;
}

/** Lisping runs with its defaults for the limits that are not set. */
export interface Limits {
  readonly workers: readonly number[] | undefined;
  readonly memoryMegabytes: number | undefined;
}

/** The contender that the others are measured against. */
export const BASELINE = 'DuckDB';

const DEFAULT_MEMORY_MEGABYTES = 512; // that of `lisping run`

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes a path that is relative to the compiled file, in `benchmarks/dist/compare`. */
function path(relative: string): string {
  return quoted(fileURLToPath(new URL(relative, import.meta.url)));
}

const NODE = quoted(process.execPath);
const PYTHON = quoted(process.env['LISPING_BENCH_PYTHON'] ?? 'python3');
const LISPING = `${NODE} ${path('../../../packages/cli/bin/lisping.js')}`;

function python(script: string): string {
  return `${PYTHON} ${path(`../../compare/peers/${script}`)}`;
}

function peer(name: string, probe: string, command: string): Contender {
  return { name, probe, command: `mkdir "$OUT"; { ${command}; } > "$OUT/part-00000"` };
}

/** Lists the contenders of a workload. Peers that use threads get as many as Lisping's most. */
export function contendersOf({ name, coreutils }: Workload, limits: Limits): Contender[] {
  const { workers, memoryMegabytes } = limits;
  const threads = Math.max(...(workers ?? [availableParallelism()]));
  const memory = memoryMegabytes === undefined ? '' : ` --max-memory ${memoryMegabytes}`;
  const lisping = (label: string, job: string): Contender[] => {
    const command = `${LISPING} run ${path(`jobs/${job}.js`)} --input "$1" \${2:+--input "$2"} --output "$OUT"${memory}`;
    if (workers === undefined) return [{ name: label, command }];
    return workers.map((n) => ({
      name: `${label}, ${n} ${n === 1 ? 'worker' : 'workers'}`,
      command: `${command} --workers ${n}`,
    }));
  };
  const sort = `SORT='sort -S ${memoryMegabytes ?? DEFAULT_MEMORY_MEGABYTES}M --parallel ${threads}'`;
  return [
    peer('Node', 'true', `${NODE} --max-old-space-size=8192 ${path('peers/node.js')} ${name} "$@"`),
    ...lisping('Lisping', name),
    ...(name === 'word-count' ? lisping('Lisping byte API', 'word-count-bytes') : []),
    peer('Python', `${PYTHON} -c pass`, `${python('plain.py')} ${name} "$@"`),
    ...(coreutils === undefined
      ? []
      : [peer('coreutils', `${sort}; $SORT /dev/null && type awk`, `${sort}; ${coreutils}`)]),
    peer(
      BASELINE,
      `${PYTHON} -c 'import duckdb'`,
      `${python('with_duckdb.py')} ${threads} ${name} "$@"`,
    ),
    // mrjob prints its parts one after another.
    peer(
      'mrjob',
      `${PYTHON} -c 'import mrjob.job'`,
      `WORKLOAD=${name} ${python('with_mrjob.py')} -r inline --no-conf --quiet "$@" | sort`,
    ),
  ];
}

export function isInstalled({ probe }: Contender): boolean {
  return probe === undefined || spawnSync('bash', ['-c', probe]).status === 0;
}
