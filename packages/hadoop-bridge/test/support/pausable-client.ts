// A client of a stub cluster that stops at one of its writes. From that request on, the cluster
// holds back all of the client's requests. If they are never released, the client has died.
// Otherwise it was only paused.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, type LispingError } from '@lisping/core';
import { onTestFinished } from 'vitest';
import type { SubmitEvent } from '../../src/submit/options.ts';
import type { SubmitResult } from '../../src/submit/result.ts';
import type { Submission } from '../../src/submit/submission.ts';
import type { StubCluster, StubSubmitOptions } from './stub-cluster.ts';
import { serveStub, type StubRequest } from './stub-server.ts';

export interface Command {
  readonly program: unknown;
  readonly options: StubSubmitOptions;
}

export interface PausableClient {
  /** False if the client has ended before the write. */
  readonly isPaused: boolean;
  /** The number of writes that the client has sent. */
  readonly writes: number;
  /** Lets the client run to its end. */
  release(): Promise<SubmitResult | LispingError>;
  /**
   * Interrupts the client as the command does on SIGTERM, lets it run to its end, and returns what
   * it reports.
   */
  terminate(): Promise<SubmitResult | LispingError | undefined>;
}

/** The number of a write, from 0, or a pattern for the first write whose URL or body matches it. */
export type Position = number | RegExp;

/**
 * Starts a command, and returns once its client has reached the write at `position`, or has ended.
 */
export async function runUntil(
  cluster: StubCluster,
  { program, options }: Command,
  position: Position,
): Promise<PausableClient> {
  const paused = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  let isPaused = false;
  let writes = 0;
  const url = await serveStub(async (request) => {
    if (isWrite(request)) {
      const target = decodeURIComponent(request.target) + request.body.toString();
      isPaused ||= typeof position === 'number' ? writes === position : position.test(target);
      writes++;
    }
    if (isPaused) {
      paused.resolve();
      await released.promise;
    }
    return await cluster.answer(request);
  });
  const onEvent = (event: SubmitEvent): void => {
    cluster.events.push(event);
    // The lock's owner is in this process, and so never provably dead. Skip most of the wait for
    // its heartbeat.
    if (event.kind === 'note' && event.text.startsWith('Waiting for process')) void sleep(44_000);
  };
  let submission: Submission | undefined;
  const onStart = (started: Submission): void => {
    submission = started;
  };
  const outcome = cluster
    .run(program, { ...options, resourceManager: url, nameNodes: [url], onEvent, onStart })
    .catch((error: unknown) => {
      if (!isLispingError(error)) throw error;
      return error;
    });
  await Promise.race([paused.promise, outcome]);
  const release = () => {
    released.resolve();
    return outcome;
  };
  onTestFinished(async () => {
    await release();
  });
  const terminate = async () => {
    const [reported] = await Promise.all([submission?.interrupt(), release()]);
    return reported;
  };
  return { isPaused, writes, release, terminate };
}

/** Runs a command that must succeed. */
export async function runToEnd(cluster: StubCluster, command: Command): Promise<SubmitResult> {
  const outcome = await (await runUntil(cluster, command, Infinity)).release();
  if (isLispingError(outcome)) throw outcome;
  return outcome;
}

/** A file is created by two requests, of which the first only gets the address of a DataNode. */
function isWrite({ method, query }: StubRequest): boolean {
  return method !== 'GET' && (query.get('op') !== 'CREATE' || query.has('datanode'));
}
