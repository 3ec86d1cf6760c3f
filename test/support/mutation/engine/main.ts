/**
 * `npm run mutants`: runs the swarm against each mutant and prints the check that killed it.
 *
 * A mutant is a deliberate bug, and the swarm is the simulator's random fault generator. A check
 * kills a mutant by failing, which shows that the simulator can find such a bug.
 */
import { parseArgs } from 'node:util';
import { mutantNamed, MUTANTS } from '../mutants/index.ts';
import type { Mutant } from './mutant.ts';
import { findKill } from './search.ts';

const USAGE = `Usage: npm run -s mutants -- [NAME...] [FLAGS]

Runs the swarm against the named mutants, or against all of them.
Exits with 1 if a mutant survives that is not marked as a known survivor.

  --schedules N    Schedules per mutant [default: 3000]
  --seed TEXT      Seed of the schedules [default: mutants]`;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function positiveInteger(flag: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${flag} takes a positive integer, got "${text}"`);
  return Number(text);
}

function parseCommandLine(): { mutants: readonly Mutant[]; schedules: number; seed: string } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        schedules: { type: 'string', default: '3000' },
        seed: { type: 'string', default: 'mutants' },
        help: { type: 'boolean', short: 'h' },
      },
    });
    const { seed, help } = values;
    if (help === true) {
      print(USAGE);
      process.exit(0);
    }
    const mutants = positionals.length > 0 ? positionals.map(mutantNamed) : MUTANTS;
    return { mutants, schedules: positiveInteger('--schedules', values.schedules), seed };
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n\n${USAGE}\n`);
    process.exit(2);
  }
}

function printRow(name: string, schedules: string, result: string): void {
  print(`${name.padEnd(36)} ${schedules.padStart(9)}  ${result}`);
}

const { mutants, ...options } = parseCommandLine();
const schedulesToKill: number[] = [];
printRow('Mutant', 'Schedules', 'Killed by');
for (const mutant of mutants) {
  const { name, description, knownSurvivor } = mutant;
  const kill = await findKill(mutant, options);
  if (kill !== null) {
    schedulesToKill.push(kill.schedules);
    printRow(name, String(kill.schedules), kill.failedChecks.map((check) => check.name).join(', '));
  } else if (knownSurvivor !== undefined) {
    printRow(name, '-', `Known survivor: ${knownSurvivor}`);
  } else {
    printRow(name, '-', `SURVIVED: ${description}`);
    process.exitCode = 1;
  }
}
const median = schedulesToKill.sort((a, b) => a - b)[schedulesToKill.length >> 1] ?? 0;
print(`\nKilled ${schedulesToKill.length} of ${mutants.length} (median: ${median} schedules)`);
