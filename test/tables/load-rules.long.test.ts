// The rules of a load, on a directory and on Iceberg with a REST catalog in memory.
import { describe } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import { useSandbox } from '../support/lisping.ts';
import { testLakeRules, testRules } from './support/load-rules.ts';

const sandbox = useSandbox({});
let tables = 0;

describe('a directory', () => {
  testRules(() => ({ output: sandbox.file(`ann@home/${tables++}`) }));
});

describe('Iceberg', () => {
  serveCatalog(sandbox.path);
  testLakeRules(() => ({ output: `table://shop.t${tables++}` }));
});
