// Runs `lisping status`: once, or in a loop that feeds the terminal and the dashboard.
import { setTimeout as sleep } from 'node:timers/promises';
import { readStatus } from '@lisping/runtime/cluster';
import { isLispingError, LispingError, type ErrorReport } from '@lisping/core';
import type { ClusterSnapshot, ClusterView } from '@lisping/sim/report';
import type { CommandIO } from '../../lifecycle.ts';
import { interrupted, success, type Outcome } from '../../outcome.ts';
import { formatError } from '../../render/diagnostics/error.ts';
import { formatStatus } from '../../render/status.ts';
import { createScreen } from '../../render/terminal/screen.ts';
import { lispingBuild, lispingVersion } from '../../version.ts';
import { toClusterView } from './view.ts';

export interface StatusOptions {
  readonly address: string;
  readonly secretFile: string;
  readonly watch: boolean;
  readonly web: number | undefined;
}

interface Snapshot extends ClusterSnapshot {
  readonly error: ErrorReport | null;
}

const POLL_INTERVAL_MS = 1000;
/** How long a single request waits before it says so. */
const NOTICE_DELAY_MS = 2000;
/** How long --watch and --web wait for an answer before they show the primary as unreachable. */
const REFRESH_TIMEOUT_SECONDS = 5;

export async function showStatus(options: StatusOptions, io: CommandIO): Promise<Outcome> {
  if (options.watch || options.web !== undefined) return await follow(options, io);
  const notice = `Waiting for the primary at ${options.address}`;
  const timer = setTimeout(() => io.progress.note(notice), NOTICE_DELAY_MS);
  const status = await read(options).finally(() => clearTimeout(timer));
  return success(status, formatStatus(options.address, status, io.stdout));
}

async function read(
  { address, secretFile }: StatusOptions,
  signal?: AbortSignal,
): Promise<ClusterView> {
  return toClusterView(
    await readStatus({ on: address, secretFile, version: lispingBuild(), signal }),
  );
}

/** Keeps the last status if the primary does not answer. */
async function refresh(options: StatusOptions, last: ClusterView | null): Promise<Snapshot> {
  const { address } = options;
  const timeout = new AbortController();
  using _timer = setTimeout(() => {
    const message = `The primary at ${address} has not responded for ${REFRESH_TIMEOUT_SECONDS}s`;
    timeout.abort(new LispingError('LISPING_E_CLUSTER_UNREACHABLE', message));
  }, 1000 * REFRESH_TIMEOUT_SECONDS);
  try {
    return { address, status: await read(options, timeout.signal), error: null };
  } catch (error) {
    if (!isLispingError(error)) throw error;
    // Until the first answer, any other error means that the flags are wrong.
    if (last === null && error.code !== 'LISPING_E_CLUSTER_UNREACHABLE') throw error;
    return { address, status: last, error: error.toJSON() };
  }
}

/** Runs until it is interrupted, or until the reader of stdout exits, as under `| head`. */
async function follow(options: StatusOptions, io: CommandIO): Promise<Outcome> {
  const { json, stdout } = io;
  const printJson = (object: object): void =>
    stdout.write(`${JSON.stringify({ version: lispingVersion(), ...object })}\n`);
  io.useJsonLines();
  io.onInterrupt(async () => interrupted('while following the cluster', {}, 'Its jobs continue.'));
  let isRead = true;
  process.stdout.once('error', () => (isRead = false));

  let snapshot = await refresh(options, null);
  const server =
    options.web === undefined
      ? null
      : await (await import('./web.ts')).serveStatus(options.web, () => snapshot);
  const links =
    server === null ? '' : `Dashboard: ${server.url}\nMetrics:   ${server.url}metrics\n`;
  if (server !== null && json) printJson({ event: 'listening', url: server.url });
  else if (!options.watch) stdout.write(links);

  const draw = createScreen(stdout);
  let lastError: string | undefined;
  try {
    while (isRead) {
      const { address, status, error } = snapshot;
      if (!options.watch) {
        if (error?.message !== lastError) {
          io.progress.note(error ? `${error.message}. Retrying.` : 'Reconnected.');
        }
        lastError = error?.message;
      } else if (json) {
        printJson(error === null ? { ...status } : { time: new Date().toISOString(), error });
      } else if (error !== null) draw(`${links}${formatError(error, '', stdout)}Retrying…\n`);
      else if (status !== null) draw(links + formatStatus(address, status, stdout));
      await sleep(POLL_INTERVAL_MS);
      snapshot = await refresh(options, status);
    }
  } finally {
    server?.close();
  }
  return success({}, '');
}
