// Starts the peers, the independent implementations against which lake tables are tested: the
// Python packages deltalake and PyIceberg, with a REST catalog. See lake/server.py. A test that
// uses them has the tag `needs-lake-peers`.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('./lake/server.py', import.meta.url));
const PYTHON = process.env['LISPING_LAKE_PYTHON'] ?? 'python3';

export interface LakePeers {
  /** The variables that lead to the catalog, whose only namespace is `shop`. */
  readonly env: { readonly LISPING_CATALOG: string; readonly LISPING_CATALOG_TOKEN: string };
  /**
   * Executes Python with the names `catalog`, `deltalake`, `pa` and `transforms`, and returns its
   * variable `result`.
   */
  run(code: string): Promise<unknown>;
  stop(): Promise<void>;
}

/** `directory` is the peers' working directory, and holds the catalog's tables. */
export async function startLakePeers(directory: string): Promise<LakePeers> {
  const token = randomUUID();
  const server = spawn(PYTHON, ['-W', 'ignore', SERVER, directory, token], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(server, 'exit');
  const [port] = await Promise.race<Promise<unknown[]>[]>([
    once(server.stdout, 'data'),
    exited.then(() => Promise.reject(new Error('The peers did not start'))),
  ]);
  const url = `http://127.0.0.1:${Number(String(port))}`;
  return {
    env: { LISPING_CATALOG: url, LISPING_CATALOG_TOKEN: token },
    async run(code) {
      const response = await fetch(`${url}/run`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body: code,
      });
      const reply: unknown = await response.json();
      if (!response.ok) throw new Error(String(reply));
      return reply;
    },
    async stop() {
      server.stdin.end();
      await exited;
    },
  };
}
