// Runs the steps of the smoke test, and exits with 1 if one fails. It needs only Node. Copy this
// folder into a directory in which Lisping, typescript and @types/node are installed, and run:
//
//   node smoke/run.mjs [--log FILE] [PATTERN]
//
// PATTERN is a regular expression that selects steps by name. `--log` writes the results to a file
// instead of stdout, because Node cannot print to a Unix pipe under Wine. Each step leaves its
// files in smoke/work/NUMBER.
import { mkdirSync, openSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { writeFixtures } from './fixtures.mjs';
import { killAll } from './processes.mjs';
import { commands } from './steps/commands.mjs';
import { delta } from './steps/delta.mjs';
import { guards } from './steps/guards.mjs';
import { partitions } from './steps/partitions.mjs';
import { paths } from './steps/paths.mjs';
import { tutorial } from './steps/tutorial.mjs';

const GROUPS = { tutorial, commands, paths, partitions, guards, delta };
const WORK = join(import.meta.dirname, 'work');

const { values, positionals } = parseArgs({
  options: { log: { type: 'string' } },
  allowPositionals: true,
});
const pattern = new RegExp(positionals[0] ?? '');
const logFile = values.log === undefined ? null : openSync(values.log, 'w');

function print(text) {
  if (logFile === null) console.log(text);
  else writeSync(logFile, `${text}\n`);
}

/**
 * Runs a step in a new working directory that has the fixtures. Prints the result, and returns
 * whether the step passed.
 */
async function runStep({ name, step }, directory) {
  mkdirSync(directory, { recursive: true });
  process.chdir(directory);
  writeFixtures();
  const start = performance.now();
  try {
    await step();
    print(`ok   ${name} (${((performance.now() - start) / 1000).toFixed(1)} s)`);
    return true;
  } catch (error) {
    print(`FAIL ${name}\nin ${directory}\n${error.stack}`.replaceAll('\n', '\n       '));
    return false;
  } finally {
    await killAll();
  }
}

const selected = Object.entries(GROUPS)
  .flatMap(([group, steps]) =>
    Object.entries(steps).map(([title, step]) => ({ name: `${group}: ${title}`, step })),
  )
  .filter(({ name }) => pattern.test(name));

rmSync(WORK, { recursive: true, force: true });
let passed = 0;
for (const [index, step] of selected.entries()) {
  if (await runStep(step, join(WORK, String(index + 1)))) passed += 1;
}
print(`${passed} passed, ${selected.length - passed} failed`);
process.exitCode = passed > 0 && passed === selected.length ? 0 : 1;
