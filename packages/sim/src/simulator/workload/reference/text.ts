/**
 * Generates the input of the reference workload: English-like prose from a small grammar and a
 * fixed seed. The bytes are the same on every machine and Node version.
 */
import { encodeUtf8 } from '@lisping/core';
import { Draws } from '@lisping/runtime/host/instruments';
import { VERBS, ADJECTIVES, ADVERBS, PEOPLE, PLACES, SAYINGS, THINGS, TIMES } from './words.ts';

const LINE_WIDTH = 78;
const SENTENCES_IN_A_PARAGRAPH = 7;

/** Returns exactly `bytes` bytes of text, ending in a line feed. */
export function referenceText(bytes: number): Uint8Array {
  const generator = new ProseGenerator(new Draws('reference', 'text'));
  let text = '';
  while (text.length < bytes) text += generator.paragraph();
  return encodeUtf8(`${text.slice(0, bytes - 1)}\n`);
}

class ProseGenerator {
  private drawn = 0;
  private readonly draws: Draws;

  constructor(draws: Draws) {
    this.draws = draws;
  }

  paragraph(): string {
    const sentences: string[] = [];
    const count = 3 + this.below(SENTENCES_IN_A_PARAGRAPH);
    for (let i = 0; i < count; i++) sentences.push(this.sentence());
    return `${wrapped(sentences.join(' '))}\n\n`;
  }

  private below(limit: number): number {
    return this.draws.below(limit, this.drawn++);
  }

  /** Favors the front of the list, so that word frequencies are skewed as in real text. */
  private pick(list: readonly string[]): string {
    const at = Math.min(this.below(list.length), this.below(list.length));
    return list[at] ?? '';
  }

  private sentence(): string {
    const text = this.clauses();
    return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
  }

  private clauses(): string {
    switch (this.below(8)) {
      case 0:
        return `${this.pick(TIMES)} ${this.clause()}`;
      case 1:
        return `${this.clause()}, and ${this.clause()}`;
      case 2:
        return `${this.clause()}, for ${this.pick(SAYINGS)}`;
      case 3:
        return `${this.clause()}, but ${this.pick(SAYINGS)}`;
      case 4:
        return `near the ${this.pick(PLACES)} ${this.clause()} ${this.pick(TIMES)}`;
      case 5:
        return `it is said that ${this.clause()}`;
      default:
        return `${this.clause()} ${this.pick(TIMES)}`;
    }
  }

  private clause(): string {
    const subject = this.noun(PEOPLE);
    const verb = this.pick(VERBS);
    const object = this.noun(THINGS);
    switch (this.below(4)) {
      case 0:
        return `${subject} ${this.pick(ADVERBS)} ${verb} ${object}`;
      case 1:
        return `${subject} ${verb} ${object} by the ${this.pick(PLACES)}`;
      case 2:
        return `${subject} of the ${this.pick(PLACES)} ${verb} ${object}`;
      default:
        return `${subject} ${verb} ${object}`;
    }
  }

  private noun(list: readonly string[]): string {
    const described = this.below(3) === 0 ? `${this.pick(ADJECTIVES)} ` : '';
    return `the ${described}${this.pick(list)}`;
  }
}

function wrapped(text: string): string {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > LINE_WIDTH) {
      lines.push(line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return [...lines, line].join('\n');
}
