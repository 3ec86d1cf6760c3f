// Runs the preview of `lisping head` on files in memory.
import { preview, type Preview, type Source } from '../../../src/formats/preview/preview.ts';
import { complete } from './complete.ts';

export function createSource(content: string | Uint8Array, path = 'f'): Source {
  const bytes = Buffer.from(content);
  return {
    file: { path, size: bytes.length },
    run: (reader) => Promise.resolve(complete(bytes, reader)),
  };
}

export function previewSources(...sources: [Source, ...Source[]]): Promise<Preview> {
  return preview(sources, 1, () => {});
}
