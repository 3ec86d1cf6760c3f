// A machine-wide lock, because test files run in several processes and each may try to start the
// cluster. The lock is a Linux abstract socket, so the kernel releases it when its holder dies.
import { createHash } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const RETRY_MS = 100;

/** Runs `action` while holding the named lock. */
export async function withLock<T>(name: string, action: () => Promise<T>): Promise<T> {
  const held = await acquire(name);
  try {
    return await action();
  } finally {
    held.close();
  }
}

async function acquire(name: string): Promise<Server> {
  // The name is hashed because a socket's address has at most 107 bytes.
  const address = `\0${createHash('sha256').update(name).digest('hex')}`;
  for (;;) {
    const server = await listening(address);
    if (server !== null) return server;
    await sleep(RETRY_MS);
  }
}

/** Returns null if another process is listening on the path. */
function listening(path: string): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(null);
      else reject(error);
    });
    server.listen(path, () => resolve(server));
  });
}
