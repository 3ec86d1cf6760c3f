// Stand-ins for data. A segment or part is a short string, and its checksum is that string's index
// in a table, so a transcript can print which map outputs went into a part.
import { assert } from '@lisping/core';
import type { ContentChecksum } from '../../../../src/protocol/index.ts';

/** A two-way table of strings and their checksums. */
export class Contents {
  private readonly checksums = new Map<string, ContentChecksum>();
  private readonly texts: string[] = [];

  checksum(text: string): ContentChecksum {
    const known = this.checksums.get(text);
    if (known !== undefined) return known;
    this.texts.push(text);
    this.checksums.set(text, this.texts.length);
    return this.texts.length;
  }

  text(checksum: ContentChecksum): string {
    const text = this.texts[checksum - 1];
    assert(text !== undefined, `unknown checksum ${checksum}`);
    return text;
  }
}

/** The content of a segment. The letter stands for the map's output: equal letters, equal bytes. */
export function segmentText(map: number, partition: number, letter: string): string {
  return `map-${map}.${partition}=${letter}`;
}

/** Extracts the letter from {@link segmentText}. */
export function letterOf(segment: string): string {
  return segment.slice(segment.indexOf('=') + 1);
}
