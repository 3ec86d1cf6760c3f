// `npm run soak -- hadoop [CASES] [SEED]` compares the local engine and the simulator with Hadoop's
// own map, sort and reduce code on generated cases. On a difference it prints the shrunk case and
// exits with 1.
import { CASES_PER_SEED, checkFidelity } from './check.ts';

const cases = Number(process.argv[2] ?? 10_000);
const seed = Number(process.argv[3] ?? Date.now() % 0x7fff_ffff);
const begin = performance.now();
const byJob = new Map<string, number>();
let done = 0;
let differences = 0;

const print = (text: string): void => void process.stderr.write(`${text}\n`);
const minutes = (): string => ((performance.now() - begin) / 60_000).toFixed(1);

print(`fidelity: ${cases} cases, seed ${seed}`);
await checkFidelity({
  cases,
  seed,
  onCase({ job }) {
    byJob.set(job, (byJob.get(job) ?? 0) + 1);
    if (++done % CASES_PER_SEED === 0) print(`${done} equal after ${minutes()} min`);
  },
  onDifference(message) {
    differences++;
    print(message);
  },
});
const jobs = [...byJob].map(([job, n]) => `${job} ${n}`).sort((a, b) => (a < b ? -1 : 1));
process.stdout.write(
  `${done} of ${cases} cases equal, ` +
    `${differences} differences, seed ${seed}, ${minutes()} min: ${jobs.join(', ')}\n`,
);
process.exitCode = differences === 0 ? 0 : 1;
