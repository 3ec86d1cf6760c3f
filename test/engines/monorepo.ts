// A small monorepo whose meaning depends on the tsconfig.json of each package, and on the names of
// its functions.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

function tsconfig(options: object): string {
  const compilerOptions = {
    paths: { '@/*': ['./src/*'] },
    rootDir: 'src',
    outDir: 'dist',
    ...options,
  };
  return JSON.stringify({ extends: '../base.json', compilerOptions });
}

export const MONOREPO = {
  'repo/base.json': JSON.stringify({
    compilerOptions: { target: 'es2020', module: 'commonjs', types: [], lib: ['es5'] },
  }),
  'repo/node_modules/cents/index.js':
    'module.exports = function round(n) { return Math.round(n * 100); };',

  'repo/pricing/tsconfig.json': tsconfig({ experimentalDecorators: true }),
  'repo/pricing/src/config.ts': 'export const rate = 1.25;',
  'repo/pricing/src/index.ts': `import { rate } from '@/config';
export enum Size { Small, Large }
export const columns: string[] = [];
const column = (_: object, key: string) => void columns.push(key);
export class Model {
  constructor(values: object) { Object.assign(this, values); }
}
export class Order extends Model {
  @column user!: string;
  amount!: number;
  static from(values: object) { return new Order(values); }
}
export const sum = (order: Order) => order.amount * rate;`,

  'repo/app/tsconfig.json': tsconfig({ target: 'es2022' }),
  'repo/app/src/config.ts': 'export const rate = 2;',
  'repo/app/src/index.ts': `import round from 'cents';
import { rate } from '@/config';
import { columns, Model, Order, Size, sum as gross } from '../../pricing/src/index';
class Draft extends Model { amount?: number; }
const sum = (order: Order) => order.amount * rate;
function count() { return 1; }
export function measure(values: { user: string; amount: number }) {
  const order = Order.from(values);
  return [sum, gross, count].map((metric) => ({
    key: [order.constructor.name, metric.name, round.name, ...columns, order.user].join(),
    size: Size[order.amount > 50 ? Size.Large : Size.Small],
    cents: round(metric(order)),
    draft: new Draft(values).amount ?? null,
  }));
}`,
};

/** `tsc` does not rewrite imports, so this script leads each of them to the compiled file. */
const CALL_COMPILED = `const { prototype } = require('node:module');
const original = prototype.require;
prototype.require = function (name) {
  return original.call(this, name.replace('@/', './').replace('/src/', '/dist/'));
};
for (const row of JSON.parse(process.argv[1]).flatMap(require('./app/dist').measure))
  console.log(JSON.stringify(row));`;

/**
 * Compiles the monorepo below `root` with `tsc`, and returns the results of its `measure` as JSON
 * lines.
 */
export function measureWithTsc(root: string, orders: readonly object[]): string {
  const node = (...args: string[]): string =>
    execFileSync(process.execPath, args, { cwd: join(root, 'repo'), encoding: 'utf8' });
  const tsc = fileURLToPath(new URL('bin/tsc', import.meta.resolve('typescript/package.json')));
  for (const project of ['pricing', 'app']) node(tsc, '-p', project, '--noCheck', '--noResolve');
  return node('-e', CALL_COMPILED, JSON.stringify(orders));
}
