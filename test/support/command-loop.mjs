// The warm process of warm-process.ts. It calls the executable's `main` once for each message of
// its parent.
//
// A command has ended when the event loop is empty, which is when the executable would exit. So a
// command that leaves a handle open still hangs its test.
import { fileURLToPath } from 'node:url';

const [, , marker] = process.argv;
const BIN = fileURLToPath(new URL('../../packages/cli/bin/lisping.js', import.meta.url));
const UNSETTLED_TOP_LEVEL_AWAIT = 13;

async function runCommand({ cwd, args }) {
  process.chdir(cwd);
  process.argv = [process.execPath, BIN, ...args];
  const { main } = await import('../../packages/cli/dist/bundle/main.js');
  // If `main` never settles, the process exits with Node's code for that, as the executable would.
  process.once('beforeExit', exitUnsettled);
  await main();
  process.off('beforeExit', exitUnsettled);
  process.once('beforeExit', finishCommand);
}

function exitUnsettled() {
  process.exitCode = UNSETTLED_TOP_LEVEL_AWAIT;
}

/** Removes the listeners that every command installs, and reports the exit code. */
function finishCommand() {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.removeAllListeners(signal);
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error');
    stream.write(`${marker}${process.exitCode ?? 0}\n`);
  }
  process.exitCode = undefined;
  awaitCommand();
}

/** The listener keeps the process alive only while it is idle. */
function awaitCommand() {
  process.once('message', (command) => void runCommand(command));
}

awaitCommand();
