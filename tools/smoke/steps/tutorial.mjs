// The commands of the tutorial. These are the slowest steps.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { listFiles, readText } from '../files.mjs';
import { writeJob } from '../fixtures.mjs';
import { execute, findFreeAddress, killAll, lisping, start } from '../processes.mjs';

const TEMPLATE = fileURLToPath(
  new URL('templates/dataset', import.meta.resolve('lisping/package.json')),
);
const REVENUE = `{"country":"SE","orders":4,"revenue":140.75}
{"country":"NG","orders":3,"revenue":124.75}
{"country":"FR","orders":3,"revenue":54}
`;
const CHECK = 'check --input data --seed demo --time-limit 4m';

/** Copies the job and the input of a new project, which is faster than `init`. */
function copyProject() {
  cpSync(TEMPLATE, '.', { recursive: true });
}

export const tutorial = {
  init() {
    lisping('init shop');
    assert.deepEqual(listFiles('shop'), [
      '.gitignore',
      'README.md',
      'input/customers.csv',
      'input/orders.csv',
      'job.test.ts',
      'job.ts',
      'package.json',
      'tsconfig.json',
      'vendor/lisping.tgz',
      'vitest.config.ts',
    ]);
  },

  'run, and overwrite the output'() {
    copyProject();
    lisping('run sum.mjs --input data --output out');
    lisping('run job.ts --input input --output out --overwrite --strict --report run.html');
    assert.deepEqual(listFiles('out'), ['_SUCCESS', 'part-00000']);
    assert.equal(readText('out/part-00000'), REVENUE);
    assert.match(readText('run.html'), /<script/);
  },

  'explain names the lines of the job'() {
    assert.match(lisping('explain sum.mjs --input data'), /[ (]sum\.mjs:4/);
  },

  'check passes'() {
    assert.equal(JSON.parse(lisping(`${CHECK} sum.mjs --json`)).verdict, 'passed');
  },

  'check names the line of a bug'() {
    writeJob('ids.mjs', 'let id = 0;\r\nexport default orders.map(() => ({ id: ++id }));');
    assert.match(execute(`${CHECK} ids.mjs`, { exit: 1 }).stdout, /ids\.mjs:5:\d+/);
  },

  'check finds a type error'() {
    writeJob('typo.ts', `export default orders.map((row) => ({ town: row.town ?? '' }));`);
    assert.match(execute(`${CHECK} typo.ts`, { exit: 1 }).stdout, /'town' does not exist/);
  },

  'sim gives the same output under faults'() {
    copyProject();
    lisping(
      'sim job.ts --input input --output out --replicas 5 --faults swarm --schedules 2 --seed demo --report sim.html',
    );
    assert.equal(readText('out/part-00000'), REVENUE);
    assert.match(readText('sim.html'), /<script/);
  },

  async 'a cluster runs the job, also after a crash'() {
    copyProject();
    const address = await findFreeAddress();
    for (const output of ['before', 'after']) {
      await start(
        `primary --listen ${address} --secret-file secret --data-dir primary --local-replicas 1`,
        'Connected to the primary',
      );
      lisping(`run job.ts --input input --output ${output} --on ${address} --secret-file secret`);
      assert.equal(readText(`${output}/part-00000`), REVENUE);
      await killAll();
    }
  },
};
