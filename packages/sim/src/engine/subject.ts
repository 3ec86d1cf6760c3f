// What a simulation runs: a job, or a recorded schedule of one.
import type { ReplayRecord } from './replay/record.ts';

export type SimSubject = SimProgram | Replay;

/** The source of the tasks. Paths are as the user gave them. */
export type SimProgram =
  | { readonly kind: 'job'; readonly path: string }
  /** The reference word count, which has a default input. */
  | { readonly kind: 'built-in' };

/** One recorded schedule. The record is untrusted, and the rest comes from the user. */
export interface Replay {
  readonly kind: 'replay';
  readonly program: SimProgram;
  readonly record: ReplayRecord;
  /** Replays even if Lisping, the job or a file that the user named has changed. */
  readonly anyway: boolean;
  /** The side files of `--file`. Those of the request also include the record's. */
  readonly files: Readonly<Record<string, string>>;
  /** The file to write the schedule to, as a vitest test. */
  readonly asTest?: string | undefined;
  /** Whether that test must skip the compiler, because the job file's types would stop it. */
  readonly skipsTypes?: boolean | undefined;
}

export function programOf(subject: SimSubject): SimProgram {
  return subject.kind === 'replay' ? subject.program : subject;
}

export function replayOf(subject: SimSubject): Replay | undefined {
  return subject.kind === 'replay' ? subject : undefined;
}

/**
 * Whether the subject is a replay whose id contains its input, as that of a shrunk failure does.
 */
export function embedsInput(subject: SimSubject): boolean {
  return replayOf(subject)?.record.inputs.some(({ content }) => content !== undefined) ?? false;
}
