// The command line: starts the server, and cleans up on Ctrl-C.
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { generateFeed } from './generate.ts';
import { createPlanner } from './server.ts';

const HELP = `Usage: npm run trip-planner -- [FEED] [OPTIONS]

Indexes a transit feed with Lisping, and serves a trip planner for it on this machine.

  FEED                A GTFS feed, as a directory or a .zip [default: a generated city]
  --port N            The port to listen on; 0 picks a free one [default: 3000]
  --on HOST:PORT      Compute on the live cluster whose primary has this address
  --secret-file FILE  The file with that cluster's secret
  --on hadoop         Compute on the Hadoop cluster that HADOOP_CONF_DIR describes`;

function fail(message: string): never {
  console.error(`Error: ${message}\nSee \`npm run trip-planner -- --help\`.`);
  process.exit(2);
}

function parseCommandLine() {
  const text = { type: 'string' } as const;
  const options = {
    port: text,
    on: text,
    'secret-file': text,
    help: { type: 'boolean', short: 'h' },
  } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return fail((error as Error).message);
  }
}

function temporaryFeed(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trip-planner-city-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  generateFeed(directory);
  return directory;
}

// npm leaves the directory in which the user typed the paths.
process.chdir(process.env.INIT_CWD ?? '.');
process.env.TZ = 'UTC'; // Lisping's tasks run in UTC, and threads share the zone of their process.
const {
  values,
  positionals: [feed, surplus],
} = parseCommandLine();
const { port = '3000', on, 'secret-file': secretFile } = values;
if (values.help) {
  console.log(HELP);
  process.exit();
}
if (surplus !== undefined) fail(`Unexpected argument "${surplus}". Pass only one feed.`);
if (feed !== undefined && !existsSync(feed)) fail(`${feed} does not exist.`);
if (!/^\d+$/.test(port) || Number(port) > 65_535) fail('--port must be a number from 0 to 65535.');
if (on !== undefined && on !== 'hadoop' && !secretFile)
  fail('--on takes "hadoop", or HOST:PORT together with --secret-file.');

const planner = createPlanner(feed ?? temporaryFeed(), { on, secretFile });
const server = planner.app.listen(Number(port), '127.0.0.1', (error) => {
  if (error) fail(`${error.message}. Choose another --port.`);
  console.log(
    `Trip planner at http://127.0.0.1:${(server.address() as AddressInfo).port}/ (Ctrl-C to stop)`,
  );
  planner.start();
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(signal, () => void planner.cancel().then(() => process.exit()));
}
