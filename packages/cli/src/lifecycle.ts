// Runs a command to its exit and prints the outcome. Under --json, every exit prints exactly one
// object on stdout, whether the command succeeds, throws or is interrupted.
import { isLispingError, toLispingError, type LispingError } from '@lisping/core';
import { failure, interrupted, type Outcome } from './outcome.ts';
import { formatError } from './render/diagnostics/error.ts';
import { escapeJson } from './render/terminal/escape.ts';
import { createOutput, type Output } from './render/terminal/output.ts';
import { createProgress, NO_PROGRESS, type Progress } from './render/terminal/progress.ts';
import { watchSignals, type StopReason } from './signals.ts';
import { lispingVersion } from './version.ts';

type InterruptHandler = (reason: StopReason) => Promise<Outcome>;

/** A command's access to the terminal. */
export interface CommandIO {
  /** True under --json. The command must then write nothing to `stdout`. */
  readonly json: boolean;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly progress: Progress;
  /** Receives what the job prints: stdout, or stderr under --json. */
  readonly jobOutput: NodeJS.WritableStream;
  /** Replaces the Ctrl-C handler. The process prints the handler's outcome and exits. */
  onInterrupt(handler: InterruptHandler): void;
  /** Prints the outcome's object on one line, for a command whose --json output is JSON Lines. */
  useJsonLines(): void;
}

/** Runs `command`, prints its outcome and sets the exit code. Call it once per process. */
export async function runToExit(command: (io: CommandIO) => Promise<Outcome>): Promise<void> {
  const json = hasFlag('--json');
  const stderr = createOutput(process.stderr);
  let onInterrupt: InterruptHandler = async () => interrupted('during startup');
  let indent = 2;
  const progress = json || hasFlag('--quiet') ? NO_PROGRESS : createProgress(stderr);
  const io: CommandIO = {
    json,
    stdout: createOutput(process.stdout),
    stderr,
    progress,
    jobOutput: progress.above(json ? process.stderr : process.stdout),
    onInterrupt: (handler) => void (onInterrupt = handler),
    useJsonLines: () => void (indent = 0),
  };

  const { promise: finished, resolve: finish } = Promise.withResolvers<Outcome>();
  const settle = (work: Promise<Outcome>): void => void work.catch(toFailure).then(finish);
  const signals = watchSignals((reason) => settle(onInterrupt(reason)));
  settle(command(io));
  const outcome = await finished;

  io.progress.close();
  // A stdout error interrupts the command. Report that error rather than the interruption.
  if ((await signals.stdoutError()) === null) await print(outcome, json, indent, stderr);
  const stdoutError = await signals.stdoutError();
  if (stdoutError !== null) await printError(stdoutError, stderr);
  process.exitCode = stdoutError?.exit ?? outcome.exit;
  // On exit, Node aborts with a core dump if it cannot restore the settings of a closed terminal.
  if (signals.hungUp()) process.kill(process.pid, 'SIGKILL');
  // Interrupted work may still hold the event loop open.
  if (outcome.exit === 130) process.exit();
}

/** Looks for a boolean flag without parsing, so that --json also applies to usage errors. */
export function hasFlag(flag: string): boolean {
  return beforeDoubleDash(process.argv.slice(2)).includes(flag);
}

/** Returns the arguments that can be flags. */
export function beforeDoubleDash(argv: readonly string[]): readonly string[] {
  const end = argv.indexOf('--');
  return end === -1 ? argv : argv.slice(0, end);
}

/** Any exception other than a LispingError is a bug. Its stack is kept for LISPING_DEBUG. */
function toFailure(error: unknown): Outcome {
  if (isLispingError(error)) return failure(error);
  const bug = toLispingError(error);
  if (error instanceof Error && error.stack !== undefined) bug.stack = error.stack;
  return failure(bug);
}

async function print(
  outcome: Outcome,
  json: boolean,
  indent: number,
  stderr: Output,
): Promise<void> {
  if (json) {
    const defaults = outcome.exit === 0 ? {} : { warnings: [] };
    const object = { version: lispingVersion(), ...defaults, ...outcome.json };
    return await write(process.stdout, `${escapeJson(JSON.stringify(object, null, indent))}\n`);
  }
  await write(process.stdout, outcome.text);
  if (outcome.error !== undefined) await printError(outcome.error, stderr);
}

function printError(error: LispingError, stderr: Output): Promise<void> {
  return write(process.stderr, formatError(error.toJSON(), error.stack ?? '', stderr));
}

function write(stream: NodeJS.WriteStream, text: string): Promise<void> {
  return new Promise((resolve) => void stream.write(text, () => resolve()));
}
