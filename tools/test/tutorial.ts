// Follows docs/guide/tutorial.md, with the port of its cluster replaced by a free one.
import { beforeAll } from 'vitest';
import { freePorts } from '@lisping/test-support/hadoop';
import { testPage, type PageOptions } from './snippets.ts';

/** Defines one test per block of the tutorial. */
export function testTutorial({ adapt = (text) => text, ...options }: PageOptions): void {
  let port: number | undefined;
  beforeAll(async () => {
    [port] = await freePorts(1);
  });
  testPage('docs/guide/tutorial.md', {
    ...options,
    adapt: (text) => adapt(text.replaceAll(':7070', `:${port}`)),
  });
}
