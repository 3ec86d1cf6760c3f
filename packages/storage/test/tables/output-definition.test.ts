// Which outputs a Delta Lake or Iceberg table can hold.
import { hive } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { definitionOf } from '../../src/tables/write/fit.ts';

test('a lake table refuses the Parquet of hive()', () => {
  const { fileSchema = { format: 'text' } } = hive({ schema: { id: 'int' } });
  const layout = { directory: '', partitionBy: [], schema: fileSchema };
  expect(() => definitionOf([layout], 'sales')).toThrow('cannot hold the output of hive()');
});
