import * as fc from 'fast-check';
import libraryWidth from 'string-width';
import { expect, test } from 'vitest';
import libraryWrap from 'wrap-ansi';
import { stringWidth, wrapAnsi } from './width.ts';

test('the shortcuts give the same results as the libraries', async () => {
  const unit = fc.constantFrom(
    'a',
    ' ',
    '  ',
    '·',
    '×',
    '–',
    '…',
    '→',
    '✓',
    '✗',
    '世',
    '\x1b[2m',
    '\n',
  );
  await fc.assert(
    fc.property(
      fc.string({ unit, maxLength: 6 }),
      fc.integer({ min: 1, max: 9 }),
      (text, columns) => {
        expect(stringWidth(text)).toBe(libraryWidth(text));
        expect(wrapAnsi(text, columns)).toBe(libraryWrap(text, columns));
      },
    ),
    { numRuns: 1000 },
  );
});
