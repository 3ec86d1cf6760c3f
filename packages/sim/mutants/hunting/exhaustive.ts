/**
 * Puts mutants through the exhaustive search of the small world, and prints which checker killed
 * each, with how many faults, after how many schedules.
 */
import { FAULT_KINDS } from '@lisping/sim';
import { mutantNames } from './corpus.ts';
import type { ExhaustedTask } from './exhaustion.ts';
import {
  keepExhausted,
  keepRun,
  killersOf,
  readExhausted,
  writeExhaustiveReport,
} from './exhaustive-kept.ts';
import type { Exhausted } from './exhaustive-report.ts';
import { flagsOf } from './flags.ts';
import { inProcess, onAllCores } from './in-processes.ts';
import { readKept } from './kept.ts';
import { needsOf } from './needs.ts';

const USAGE = `Breaks one rule of the protocol at a time, and tries every placement of up to two faults.

  npm run -s mutants:exhaustive -- [NAME...] [FLAGS]    these, or all
  npm run -s mutants:exhaustive -- --run FILE           write into docs/exhaustive.md what \`lisping sim --exhaustive --json\`
                                                        has printed of the true protocol

  --max-faults N    0, 1 or 2
  --seconds N       of one core for each search of a mutant in one kind of small world, 60 by default
  --json            a line of JSON for each mutant
  --keep            write what comes out into docs/exhaustive.md, beside what is there`;

const { values, positionals } = flagsOf(USAGE, {
  json: { type: 'boolean', default: false },
  'max-faults': { type: 'string', default: '2' },
  seconds: { type: 'string', default: '60' },
  keep: { type: 'boolean', default: false },
  run: { type: 'string' },
});

/**
 * Few kinds of fault tell soon where to look among all. So those come first that killed the mutant here before, at first where they did, and those of the
 * smallest schedule that the swarm knows, each kind by itself and as many at once as it has; where that fits into the small world two of these, of packets that
 * are late and of the order of events, for without a fault none is late there. Where that finds nothing, one fault of every kind
 * is tried, and at last two.
 */
async function searched(name: string, depth: number, seconds: number): Promise<Exhausted> {
  const kill = readKept().get(name)?.kill ?? null;
  const left = kill?.shrunk?.faults ?? [];
  const isFew = left.length <= depth;
  const isFitting = isFew && needsOf(kill) === '';
  const last = readExhausted().get(name);
  const before = killersOf(last);
  const among = (kinds: readonly string[], most: number): Omit<ExhaustedTask, 'name'> => {
    return { depth: most, kinds: FAULT_KINDS.filter((kind) => kinds.includes(kind)), seconds };
  };
  const again = before !== null && before.length <= depth ? among(before, before.length) : null;
  const searches: readonly Omit<ExhaustedTask, 'name'>[] = [
    ...(again !== null && last?.kill ? [{ only: last.kill.variant, ...again }, again] : []),
    ...(isFew && new Set(left).size === 2 ? left.map((kind) => among([kind], 2)) : []),
    ...(isFew && !isSame(left, before) ? [among(left, left.length)] : []),
    ...(isFitting && depth === 2 ? [among([...left, 'delay', 'tie'], depth)] : []),
    // No fault can be taken from a shrunk schedule, yet a shorter one may exist: a successor stands for a crash and
    // for what puts the restart off, a late copy for whatever is slow.
    ...(!isFew && depth === 2 ? [among([...left, 'successor', 'duplication'], depth)] : []),
    { depth: Math.min(depth, 1), seconds },
    ...(isFitting && depth === 2 ? [{ depth, seconds }] : []),
  ];
  const rows: Exhausted[] = [];
  for (const search of searches) {
    rows.push(await exhausted({ name, ...search }));
    if (rows.at(-1)?.kill !== null) break;
  }
  return rows.reduce((sum, row) => ({
    ...row,
    depth: Math.max(sum.depth, row.depth),
    isWhole: sum.isWhole && row.isWhole,
    schedules: sum.schedules + row.schedules,
    states: sum.states + row.states,
    seconds: sum.seconds + row.seconds,
  }));
}

function isSame(kinds: readonly string[], before: readonly string[] | null): boolean {
  return kinds.length === before?.length && kinds.every((kind) => before.includes(kind));
}

async function exhausted(task: ExhaustedTask): Promise<Exhausted> {
  // The program that is started prints one such line.
  const row = (await inProcess('./exhaustion.js', task)) as Exhausted | null;
  const { name, depth, seconds } = task;
  return row ?? { name, depth, kill: null, isWhole: false, schedules: 0, states: 0, seconds };
}

async function searchAll(names: readonly string[]): Promise<void> {
  const rows: Exhausted[] = [];
  await onAllCores(names, async (name) => {
    const row = await searched(name, Number(values['max-faults']), Number(values.seconds));
    rows.push(row);
    if (values.keep) keepExhausted(row);
    process.stdout.write(`${values.json ? JSON.stringify(row) : line(row)}\n`);
  });
  const killed = rows.filter(({ kill }) => kill !== null);
  process.stderr.write(`${killed.length} of ${rows.length} killed\n`);
  if (values.keep) await writeExhaustiveReport();
}

function line({ name, kill, isWhole, schedules, seconds }: Exhausted): string {
  const much = `${String(schedules).padStart(8)} ${`${seconds.toFixed(1)} s`.padStart(8)}`;
  if (kill === null) return `alive  ${name.padEnd(34)} ${much}${isWhole ? '' : ' (given up)'}`;
  const kinds = kill.faults.map(({ kind }) => kind).join(', ');
  return `${kill.faults.length} fault ${name.padEnd(34)} ${much} ${kill.checker} (${kill.variant}): ${kinds}`;
}

if (values.run === undefined) {
  await searchAll(positionals.length > 0 ? positionals : mutantNames());
} else {
  keepRun(values.run);
  await writeExhaustiveReport();
}
