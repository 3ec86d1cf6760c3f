// Builds job files for the command-line tests.

/** Returns the source of a job file. `head` is line 2, and `properties` starts on line 4. */
export function jobFile(properties: string, head = ''): string {
  return `import { job, sum, lines, bytes, csv, keyValue, pipeline } from 'lisping';\n${head}\nexport default job({\n${properties}\n});\n`;
}

export const WORD_COUNT: string = jobFile(`
  name: 'word-count',
  map(line, emit) { for (const word of line.split(/[ \\t]+/)) if (word) emit(word, 1); },
  combine: sum,
  reduce(word, counts, emit) { emit(word, sum(counts)); },
`);

/** A job that reads its environment, and what every host must make of the lines `a` and `b`. */
export const ENVIRONMENT_JOB = {
  source: `import { env } from 'node:process';
import { job } from 'lisping';
const { NEEDLE, UNSET } = env;
const local = [new Date(0).getHours(), (1234.5).toLocaleString(), 'ä'.localeCompare('z')];
export default job({
  map(line, emit) { emit(line, NEEDLE ?? UNSET ?? ''); },
  reduce(line, _values, emit, context) {
    emit(line, [...local, String(process.env.CITY), context.parameter('used')].join(' '));
  },
});`,
  machine: { TZ: 'America/New_York', LC_ALL: 'sv_SE.UTF-8', NEEDLE: 'oak' },
  flags: '--env TZ=Asia/Tokyo --env CITY=Tokyo --param used=1 --param typo=2'.split(' '),
  output: 'a\t9 1,234.5 -1 Tokyo 1\nb\t9 1,234.5 -1 Tokyo 1\n',
  warnings: [
    {
      code: 'LISPING_W_ENVIRONMENT',
      message:
        "The job reads NEEDLE from the environment at job.ts:3. Tasks on a cluster do not get this machine's variables",
      count: 1,
    },
    { code: 'LISPING_W_UNUSED_OPTION', message: 'The job never read --param typo', count: 1 },
  ],
} as const;
