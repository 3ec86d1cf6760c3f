// The limit on the size of a table's metadata, which takes hundreds of megabytes to reach.
import { gzipSync } from 'node:zlib';
import { contentOf, MemoryFileSystem } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { JSON_BYTES_MAX } from '../../src/tables/metadata/budget.ts';
import { openTable } from '../../src/tables/read/open.ts';

test('a compressed metadata file is inflated only up to the limit', async () => {
  const member = gzipSync(Buffer.alloc(2 ** 20, ' '));
  const members = Array.from({ length: JSON_BYTES_MAX / 2 ** 20 + 1 }, () => member);
  const files = new MemoryFileSystem();
  const location = '/t/metadata/v1.gz.metadata.json';
  await files.create(location, contentOf(Buffer.concat(members)));
  await expect(openTable(files, { kind: 'iceberg-metadata', location })).rejects.toThrow(
    'inflates to more than',
  );
});
