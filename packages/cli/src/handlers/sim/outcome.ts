// Derives the exit code, the JSON object and the summary from a simulation's reply.
import type { Part } from '@lisping/storage/io';
import { printableReplayId, type SimReply } from '@lisping/sim/engine';
import { exitCode, simError, simResult } from '../../api/simulate/result.ts';
import type { CommandIO } from '../../lifecycle.ts';
import { elapsedMilliseconds, type Outcome } from '../../outcome.ts';
import { failedProperty } from '../../render/sim/failure.ts';
import { formatSimSummary } from '../../render/sim/summary.ts';
import type { SimCall } from './arguments.ts';

export function simOutcome(
  workerReply: SimReply & { readonly parts?: readonly Part[] },
  { invocation, options }: SimCall,
  io: CommandIO,
): Outcome {
  const reply = io.json ? workerReply : withPrintableGroups(withPrintableId(workerReply));
  const wallMilliseconds = elapsedMilliseconds();
  const error = simError(reply);
  return {
    exit: exitCode(reply),
    json: {
      ...simResult(workerReply, error, wallMilliseconds),
      parts: options.output === undefined ? undefined : (workerReply.parts ?? []),
    },
    text: formatSimSummary(reply, { wallMilliseconds, error, invocation }, io.stdout),
  };
}

function withPrintableGroups(reply: SimReply): SimReply {
  const failures = reply.failures?.map((group) => ({
    ...group,
    replay: printableReplayId(group.replay),
  }));
  return { ...reply, failures };
}

/**
 * Shortens the replay id that the summary will print: a long id is written to a file, and replaced
 * by its path.
 */
function withPrintableId(reply: SimReply): SimReply {
  const { verdict, shrunk } = reply;
  if (verdict === 'passed' || failedProperty(reply) !== undefined) return reply;
  return shrunk === null
    ? { ...reply, replay: printableReplayId(reply.replay) }
    : { ...reply, shrunk: { ...shrunk, replay: printableReplayId(shrunk.replay) } };
}
