// Starts the installed `lisping` without a shell. A command is split at spaces, so a path that may
// have a space follows it as an argument of its own: `lisping('head -n 2', path)`.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';

const BIN = fileURLToPath(new URL('bin/lisping.js', import.meta.resolve('lisping/package.json')));

const env = { ...process.env, NO_COLOR: '1' };
// Windows keeps its locale and its time zone elsewhere. Wine and Git Bash add these variables,
// which would hide a leak.
if (process.platform === 'win32') {
  for (const name of ['LANG', 'LC_ALL', 'LC_MESSAGES', 'TZ', 'SHELL']) delete env[name];
}

/** The timeout only catches hangs. */
const OPTIONS = { env, timeout: 300_000, killSignal: 'SIGKILL' };

/** The background processes of the current step. */
const running = [];

/** Runs a command, which must exit with the code `exit`, and returns its `stdout` and `stderr`. */
export function execute(command, { args = [], input = '', exit = 0 }) {
  const words = [...command.split(' '), ...args];
  const { status, stdout, stderr, error } = spawnSync(process.execPath, [BIN, ...words], {
    ...OPTIONS,
    input,
    encoding: 'utf8',
  });
  assert.ifError(error);
  assert.equal(
    status,
    exit,
    `lisping ${words.join(' ')} exited with ${status}\n${stdout}${stderr}`,
  );
  return { stdout, stderr };
}

/** Runs a command, which must succeed, and returns its stdout. */
export function lisping(command, ...args) {
  return execute(command, { args }).stdout;
}

/** Starts a command in the background, and waits until it has printed the text `ready`. */
export function start(command, ready) {
  const child = spawn(process.execPath, [BIN, ...command.split(' ')], OPTIONS);
  const closed = once(child, 'close');
  running.push({ child, closed });
  return new Promise((resolve, reject) => {
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes) => {
        output += bytes;
        if (output.includes(ready)) resolve();
      });
    }
    closed.then(() => reject(new Error(`lisping ${command} ended early\n${output}`)), reject);
  });
}

/** Kills the background processes as a crash would, and waits until they have ended. */
export async function killAll() {
  for (const { child, closed } of running.splice(0)) {
    child.kill('SIGKILL');
    await closed;
  }
}

/** Returns a loopback address with a port that is not in use. */
export async function findFreeAddress() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return `127.0.0.1:${port}`;
}
