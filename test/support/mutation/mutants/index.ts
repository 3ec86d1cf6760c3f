/** All mutants. Each file in this folder holds the mutants of one source file. */
import type { Mutant } from '../engine/mutant.ts';
import { mutants as client } from './client.ts';
import { mutants as primaryApply } from './primary-apply.ts';
import { mutants as primaryAttempts } from './primary-attempts.ts';
import { mutants as primaryClients } from './primary-clients.ts';
import { mutants as primaryCommit } from './primary-commit.ts';
import { mutants as primaryFetchFailures } from './primary-fetch-failures.ts';
import { mutants as primaryJournal } from './primary-journal.ts';
import { mutants as primaryMapOutputs } from './primary-map-outputs.ts';
import { mutants as primaryMembership } from './primary-membership.ts';
import { mutants as primary } from './primary.ts';
import { mutants as primaryScheduler } from './primary-scheduler.ts';
import { mutants as primarySpeculation } from './primary-speculation.ts';
import { mutants as primaryTaskFailures } from './primary-task-failures.ts';
import { mutants as primaryTaskReports } from './primary-task-reports.ts';
import { mutants as replicaAttempts } from './replica-attempts.ts';
import { mutants as replicaCompletion } from './replica-completion.ts';
import { mutants as replicaHeartbeat } from './replica-heartbeat.ts';
import { mutants as replica } from './replica.ts';
import { mutants as replicaShuffle } from './replica-shuffle.ts';
import { mutants as reduceTask } from './reduce-task.ts';

export const MUTANTS: readonly Mutant[] = [
  client,
  primaryApply,
  primaryAttempts,
  primaryClients,
  primaryCommit,
  primaryFetchFailures,
  primaryJournal,
  primaryMapOutputs,
  primaryMembership,
  primary,
  primaryScheduler,
  primarySpeculation,
  primaryTaskFailures,
  primaryTaskReports,
  replicaAttempts,
  replicaCompletion,
  replicaHeartbeat,
  replica,
  replicaShuffle,
  reduceTask,
].flat();

/** @throws If there is no mutant with this name. */
export function mutantNamed(name: string): Mutant {
  const mutant = MUTANTS.find((candidate) => candidate.name === name);
  if (mutant === undefined) {
    throw new Error(`Unknown mutant "${name}". The names are in test/support/mutation/mutants`);
  }
  return mutant;
}
