import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import type { SourceMapPayload } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { bundleJob } from './bundle.ts';

test('the source map leads to the job file, wherever the bundle is written', async () => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'lisping #map-')));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'job.ts');
  writeFileSync(file, 'export default () => 1;');
  const { sourceMap } = await bundleJob(file, { lisping: '', 'lisping/job': '' });
  const { sourceRoot, sources } = JSON.parse(sourceMap) as SourceMapPayload;
  expect(sources.map((source) => sourceRoot + source)).toContain(pathToFileURL(file).href);
});
