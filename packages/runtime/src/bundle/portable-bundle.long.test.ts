// A portable bundle must contain the libraries that Lisping otherwise reads from node_modules.
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { buildHostBundle } from './portable-bundle.ts';

test('decodes zstd without node_modules', async () => {
  const { code } = await buildHostBundle({
    file: fileURLToPath(import.meta.url),
    jobApi: new URL('../../../cli/src/job.ts', import.meta.url).href,
    entry: `import { decompressAll } from '@lisping/core/formats/decompress';
      export const text = String(Buffer.from(decompressAll('f', 'zstd', Buffer.from('28b52ffd200109000078', 'hex'))));`,
  });
  const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
  expect(await import(url)).toHaveProperty('text', 'x');
});

test('has the table of a multi-byte encoding only if a pass reads it', async () => {
  const { code } = await buildHostBundle({
    file: fileURLToPath(import.meta.url),
    jobApi: new URL('../../../cli/src/job.ts', import.meta.url).href,
    passes: [{ inputs: [{ encoding: 'big5' }] }] as never, // nothing else of a pass matters
    entry: `import { lines } from 'lisping';
      export function firstLine(encoding) {
        const found = [];
        const decode = (bytes, start, end) => String(Buffer.from(bytes.subarray(start, end)));
        const parser = lines({ encoding }).open({ start: 0 }, (line) => found.push(line), { decode });
        parser.write(Buffer.from('a55c0a', 'hex'));
        return found[0];
      }`,
  });
  const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
  const { firstLine } = (await import(url)) as { firstLine: (encoding: string) => string };
  expect(firstLine('big5')).toBe('功');
  expect(() => firstLine('gbk')).toThrow('lacks the table');
});
