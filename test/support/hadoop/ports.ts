// Finds free ports for the daemons. They are below the ephemeral range, so that an outgoing
// connection cannot take one before its daemon has started.
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

const FIRST = 11_000; // above 10080, which fetch blocks
const BEYOND = 30_000;

/**
 * Each worker of vitest takes every 16th port, since it cannot see which ones another has chosen.
 */
const STRIDE = 16;
const OFFSET = Number(process.env['VITEST_POOL_ID'] ?? 0) % STRIDE;

/**
 * A returned port looks free until its daemon listens, and during a restart, so no port is tried
 * twice.
 */
const tried = new Set<number>();

/**
 * Returns `count` ports that are currently free on 127.0.0.1, and that no earlier call has
 * returned.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = FIRST + OFFSET + STRIDE * randomInt(Math.floor((BEYOND - FIRST) / STRIDE));
    if (tried.has(port)) continue;
    tried.add(port);
    if (await isFree(port)) ports.push(port);
  }
  return ports;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
