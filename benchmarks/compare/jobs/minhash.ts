// Finds pairs of similar documents with MinHash and banding (Leskovec et al., "Mining of Massive
// Datasets", chapter 3).
import { crc32 } from 'node:zlib';
import { jsonLines, read } from 'lisping/job';
import { asText } from './as-text.ts';

const [SHINGLE_WORDS, BANDS, ROWS] = [3, 16, 8];
/** An odd factor permutes the 32-bit integers. */
const FACTORS = Array.from({ length: BANDS * ROWS }, (_, n) => crc32(String(n)) | 1);

/** Two documents share one of these keys if they have about 70% of their shingles in common. */
function bucketsOf(text: string): string[] {
  const words = text.split(' ');
  const shingles = words
    .slice(SHINGLE_WORDS - 1)
    .map((_, at) => crc32(words.slice(at, at + SHINGLE_WORDS).join(' ')) | 0);
  const signature = FACTORS.map((factor) => {
    let least = Infinity;
    for (const shingle of shingles) least = Math.min(least, Math.imul(factor, shingle) >>> 0);
    return least;
  });
  return Array.from({ length: BANDS }, (_, band) =>
    [band, ...signature.slice(band * ROWS, (band + 1) * ROWS)].join(),
  );
}

export default asText(
  read('documents', jsonLines({ schema: { id: 'int', text: 'string' } }))
    .flatMap(({ id, text }) => bucketsOf(text).map((bucket) => ({ bucket, id })))
    .groupBy('bucket')
    .flatMapGroups((_, members) => {
      const ids = Array.from(members, ({ id }) => id);
      return ids.flatMap((a) => ids.filter((b) => a < b).map((b) => ({ a, b })));
    })
    .distinct()
    .sortBy('a', 'b'),
);
