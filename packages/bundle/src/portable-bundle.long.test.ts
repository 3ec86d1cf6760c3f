// A portable bundle must contain the libraries that Lisping otherwise reads from node_modules.
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { buildHostBundle } from './portable-bundle.ts';

test('decodes zstd without node_modules', async () => {
  const { code } = await buildHostBundle({
    file: fileURLToPath(import.meta.url),
    jobApi: new URL('../../cli/dist/job.js', import.meta.url).href,
    entry: `import { decompressAll } from '@lisping/formats/decompress';
      export const text = String(decompressAll('f', 'zstd', Buffer.from('28b52ffd200109000078', 'hex')));`,
  });
  const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
  expect(await import(url)).toHaveProperty('text', 'x');
});
