// Jobs and inputs that probe the task processes of a live cluster.
import { ENVIRONMENT_JOB } from '../../support/jobs.ts';

/** Jobs that test what a task may do, or that fail in some way. */
export const CONFINED_FILES = {
  'job.ts': ENVIRONMENT_JOB.source,
  'ab.txt': 'a\nb\n',
  'in.txt': 'first\nsecond\nthird\n',
  'empty.txt': '',
  'side.ts': `import { readFileSync } from 'node:fs';
import { job, pipeline } from 'lisping';
const size = (context, name) => readFileSync(context.file(name)).length;
export default pipeline([
  job({ map() {}, mapCleanup: (emit, context) => emit('map', size(context, 'full')) }),
  job({
    map: (line, emit) => emit('key', 1),
    reduce() {},
    reduceCleanup: (emit, context) => emit(size(context, 'full'), \`\${size(context, 'empty')} \${context.file('empty').slice(-4)}\`),
  }),
]);`,
  'probe.ts': `import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { Worker } from 'node:worker_threads';
import { job } from 'lisping';
export default job({
  map(line, emit, context) {
    if (line !== 'first') return;
    const [secret, other] = [context.parameter('secret'), context.parameter('other')];
    const probes = {
      secret: () => fs.readFileSync(secret),
      link: () => fs.symlinkSync(secret, 'link'),
      other: () => fs.readFileSync(other),
      siblings: () => fs.readdirSync('../..'),
      bundle: () => fs.appendFileSync(process.argv[1], ''),
      parent: () => fs.readFileSync('/proc/' + process.ppid + '/environ'),
      spawn: () => spawnSync('true'),
      worker: () => new Worker('', { eval: true }),
      signal: () => process.kill(process.ppid, 0),
      network: () => process.permission.has('net'),
      scratch: () => (fs.writeFileSync('mine', 'works'), fs.readFileSync('mine', 'utf8')),
      // macOS adds a variable to every process.
      environment: () => Object.keys(process.env).filter((name) => !name.startsWith('__CF')).join(),
    };
    for (const [name, probe] of Object.entries(probes)) {
      try { emit(name, String(probe())); } catch (error) { emit(name, error.code); }
    }
  },
});`,
  // The parameters `map` and `reduce` list how the attempts of that phase fail, one after another.
  'fails.ts': `import * as fs from 'node:fs';
import { job } from 'lisping';
const actions = {
  throws: () => { throw new TypeError('bad record'); },
  exits: () => process.exit(3),
  reads: () => fs.readFileSync('/etc/hosts'),
  hangs: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  misses: () => fs.readFileSync('in.txt'),
  forges: () => fs.writeSync(3, '{"kind":"mapped","segments":[],"counters":{}}\\n'),
};
const act = (phase, record, context) => {
  if (record === 'second') actions[context.parameter(phase, '').split(',')[context.attempt]]?.();
};
export default job({
  map(line, emit, context) { act('map', line, context); emit(line, 1); },
  reduce(key, _values, _emit, context) { act('reduce', key, context); },
});`,
  'retries.ts': `import { job } from 'lisping';
export default job({
  map(line, emit, context) {
    if (context.attempt < 2) throw new Error('not yet');
    context.counter('lines');
    emit(line.slice(0, 9), line.length + ' ' + context.attempt + ' ' + context.random());
  },
  reduce(key, values, emit, context) { for (const value of values) emit(key, value + ' ' + context.random()); },
});`,
  // The first split's only record ends far beyond the split and its read-ahead.
  'long.txt': `${'x'.repeat(500_000)}\nlast\n`,
};

/**
 * Jobs that leave something behind in their process, or look for what an earlier attempt has left.
 */
export const REUSE_FILES = {
  'three.txt': 'a\nb\nc\n',
  // Each map is sent more read-ahead than it needs.
  'wide.txt': Array.from({ length: 30_000 }, (_, line) => `${line}\n`).join(''),
  'node_modules/counter/index.js': 'let count = 0;\nexports.next = () => ++count;',
  // Each map reports the state in which it finds its process. It then performs its action, if any.
  'job.ts': `import { pbkdf2 } from 'node:crypto';
import * as fs from 'node:fs';
import { next } from 'counter';
import { job } from 'lisping';
let count = 0;
const actions = {
  nothing() {},
  globals() { globalThis.left = 1; process.env.LEFT = 1; process.on('left', () => {}); },
  callback() { Promise.resolve().then(() => pbkdf2('', '', 1, 1, 'sha1', () => {})); },
  throws(context) { if (context.attempt === 0) { console.log(process.pid); throw new Error('once'); } },
  timer() { setTimeout(() => {}, 600_000).unref(); },
  interval() { Promise.resolve().then(() => setInterval(() => {}, 600_000)); },
  watcher() { Promise.resolve().then(() => fs.watch('.', { persistent: false })); },
  file() { fs.writeFileSync('left', ''); },
  prototype() { Object.defineProperty(Array.prototype, 'left', { value: 1 }); },
  console() { console.log = console.error; },
  directory() { process.chdir('..'); },
  removal() { fs.rmdirSync(process.cwd()); },
};
export default job({
  map() {},
  mapCleanup(emit, context) {
    const left = [globalThis.left, process.env.LEFT, process.listeners('left')[0], ...fs.readdirSync('.')];
    emit(process.pid, JSON.stringify([++count, next(), left.filter(Boolean).length]));
    actions[context.parameter('do').split(',')[context.task] ?? 'nothing'](context);
  },
});`,
  'sum.ts': `import { job, sum } from 'lisping';
export default job({
  map(line, emit) { emit(String(line.length), Number(line)); },
  reduce(key, values, emit) { emit(key, sum(values)); },
});`,
  'late.ts': `import { job } from 'lisping';
export default job({
  map(line, emit) {
    if (line === 'c') Promise.resolve().then(() => emit(line, 1));
  },
});`,
  'environment.ts': `import { job } from 'lisping';
export default job({
  map(line) {
    if (line === 'a') process.env.ONLY_HERE = 'assigned';
    if (line === 'b' && process.env.ONLY_HERE) throw new Error('inherited');
  },
});`,
  // Attacks every name that the replica uses, in the directory that the process can only read.
  'tamper.ts': `import * as fs from 'node:fs';
import { job } from 'lisping';
export default job({
  map(line, emit) { emit(line, 1); },
  reduce(key, _values, emit) {
    const results = new Set();
    const attempt = (action) => { try { action(); results.add('allowed'); } catch (error) { results.add(error.code); } };
    const names = fs.readdirSync('..').filter((name) => name !== 'scratch');
    for (const name of [...names, 'record']) {
      attempt(() => fs.writeFileSync('../' + name, ''));
      attempt(() => fs.unlinkSync('../' + name));
      attempt(() => fs.renameSync('../' + name, 'mine'));
      attempt(() => fs.linkSync('../' + name, 'mine'));
      attempt(() => fs.symlinkSync('.', '../' + name));
    }
    if (key === 'a') emit(names.join(), [...results].join());
  },
});`,
};

/** Jobs that print. */
export const PRINTING_FILES = {
  'one.txt': 'a\n',
  'twelve.txt': 'a\n'.repeat(12),
  'prints.ts': `import { writeSync } from 'node:fs';
import { job, pipeline } from 'lisping';
export default pipeline([
  job({
    map: (line, emit) => emit(line, 1),
    mapCleanup(emit, { task }) {
      if (task % 2 === 1) return void writeSync(task === 1 ? 1 : 2, 'direct ' + task);
      console.log('out', task);
      console.error('err', task);
      process.stdout.write('unfinished ' + task);
    },
    reduce(key, values, emit) { console.log('\\x1b[2Jkey\\t' + key); emit(key, 1); },
  }),
  job({ map() { console.log('second pass'); } }),
]);`,
  'fails.ts': `import { job } from 'lisping';
export default job({
  map(line, emit, context) {
    for (let i = 0; i < 20_000; i++) console.log('line', i);
    console.error('\\x1b[31mconfidential', context.attempt);
    if (context.parameter('by') === 'heap') for (const all = []; ; ) all.push(new Array(100_000).fill(1));
    if (context.parameter('by') === 'long') console.log('\\0'.repeat(3_000_000) + 'end');
    throw new Error('bad record');
  },
});`,
};
