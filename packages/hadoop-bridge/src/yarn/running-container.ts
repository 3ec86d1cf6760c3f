// Asks a NodeManager whether a container has exited. YARN reports an application as killed as soon
// as it has requested the kill, while the processes may still be running.
import { setTimeout as sleep } from 'node:timers/promises';
import { nullOnLispingError } from '@lisping/storage/io';
import * as v from 'valibot';
import { nodeManagerAt, type ContainerRef } from './container-log.ts';
import { request, parseResponse, type Service } from './rest.ts';

/** A NodeManager sends SIGKILL 250 ms after SIGTERM, so this is ample. */
const GONE_WITHIN_MS = 5_000;
const POLL_MS = 100;

/** Waits for a container to exit. Gives up on timeout, or if the NodeManager is unreachable. */
export async function waitForContainerExit(
  container: ContainerRef,
  resourceManager: Service,
): Promise<void> {
  const until = performance.now() + GONE_WITHIN_MS;
  while (performance.now() < until && (await isRunning(container, resourceManager))) {
    await sleep(POLL_MS);
  }
}

async function isRunning(
  { node, container }: ContainerRef,
  resourceManager: Service,
): Promise<boolean> {
  if (node === '' || container === '') return false; // it never started
  const path = `/ws/v1/node/containers/${container}`;
  const response = await nullOnLispingError(
    request(nodeManagerAt(node, resourceManager), { path }),
  );
  const state = response && parseResponse(CONTAINER, response)?.container.state;
  return state === 'RUNNING' || state === 'KILLING';
}

const CONTAINER = v.object({ container: v.object({ state: v.string() }) });
