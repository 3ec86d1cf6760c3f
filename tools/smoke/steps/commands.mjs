// What `lisping run` needs from the operating system: pipes, temporary files, the time zone and the
// locale.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { listHidden, readText, write } from '../files.mjs';
import { load, ORDERS, SUMS, toCsv, writeJob } from '../fixtures.mjs';
import { execute, killAll, lisping, start } from '../processes.mjs';

export const commands = {
  'an error names its line in an imported file'() {
    write('src/fail.ts', `export function fail(): boolean {\n  throw new Error('no');\n}\n`);
    writeJob(
      'src/job.ts',
      `import { fail } from './fail.ts';\nexport default orders.filter(fail);`,
    );
    const { stderr } = execute('run --input data --output -', {
      args: [resolve('src/job.ts')],
      exit: 1,
    });
    assert.match(stderr, /src[/\\]fail\.ts:2/);
  },

  'standard input with CRLF'() {
    const input = toCsv(ORDERS).replaceAll('\n', '\r\n');
    assert.equal(execute('run sum.mjs --input - --output -', { input }).stdout, SUMS);
  },

  'a sort that spills'() {
    // These 24 MB are in descending order.
    const ids = Array.from({ length: 6000 }, (_, index) => 1000 + index);
    write('big.csv', toCsv(ids.toReversed().map((id) => `${id},${id}${'x'.repeat(4000)},1.00`)));
    writeJob('sort.ts', `export default orders.sortBy('city').map(({ id }) => id);`);
    lisping('run sort.ts --input big.csv --output out --reduces 1 --max-memory 16');
    assert.equal(readText('out/part-00000'), `${ids.join('\n')}\n`);
    assert.deepEqual(listHidden(), []);
  },

  'a job runs in UTC, or in the zone that it is given'() {
    writeJob(
      'hour.ts',
      'export default orders.filter(({ id }) => id === 1).map(() => new Date(0).getHours());',
    );
    assert.equal(lisping('run hour.ts --input data --output -'), '0\n');
    assert.equal(lisping('run hour.ts --input data --output - --env TZ=Asia/Tokyo'), '9\n');
  },

  'a job runs in en-US'() {
    writeJob(
      'label.ts',
      `export default orders.filter(({ id }) => id === 1).map(() => ({ text: (1234.5).toLocaleString(), order: 'ä'.localeCompare('z') }));`,
    );
    assert.equal(
      lisping('run label.ts --input data --output -'),
      '{"text":"1,234.5","order":-1}\n',
    );
  },

  async 'the next run cleans up after a killed one'() {
    writeJob(
      'stuck.ts',
      `import { writeSync } from 'node:fs';
      export default orders.map(() => {
        writeSync(2, 'waiting now\\n');
        return Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      });`,
    );
    await start('run stuck.ts --input data --output t', 'waiting now');
    await killAll();
    assert.notDeepEqual(listHidden(), []);
    await load();
    assert.deepEqual(listHidden(), []);
  },
};
