/**
 * Importing this entry point adds the `matchers`, with their types, to vitest's `expect`.
 * Always `await` them.
 *
 * @example
 * import 'lisping/vitest';
 *
 * test('word count', { timeout: 60_000 }, async () => {
 *   await expect('word-count.ts').toPassCheck({ input: 'books' });
 *   await expect('word-count.ts').toSurviveFaults({ input: { lines: ['a b', 'b'] } });
 * });
 *
 * @module lisping/vitest
 */
/// <reference types="node" preserve="true" />
// This is the only entry point outside the bundle, since it imports vitest. The package's own name
// leads into the bundle.
import { matchers } from 'lisping/testing';
import { expect } from 'vitest';

expect.extend(matchers);

export { matchers };
