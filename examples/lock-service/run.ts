// Runs the simulation and prints its report. Usage: node run.js FENCE [SCHEDULE.json]
import { readFileSync } from 'node:fs';
import type { Fence } from './lock-service.ts';
import { simulateLockService, type SavedSchedule } from './simulation.ts';

const FENCES: readonly Fence[] = ['none', 'in memory', 'on disk'];
const [, , name, file] = process.argv;
const fence = FENCES.find((known) => known === name);
if (fence === undefined) throw new Error(`FENCE must be one of: "${FENCES.join('", "')}"`);
// simulateMachines validates the seed and the faults.
const saved =
  file === undefined ? undefined : (JSON.parse(readFileSync(file, 'utf8')) as SavedSchedule);
const { verdict, report } = simulateLockService(fence, saved);
process.stdout.write(report);
process.exitCode = verdict === 'passed' ? 0 : 1;
