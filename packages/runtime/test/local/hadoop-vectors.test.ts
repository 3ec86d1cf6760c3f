// Compares the local engine with outputs recorded on Hadoop: splits, line ownership, order,
// partitions, part numbering and rejected inputs. Running these tests does not need Hadoop.
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { job, json, text, type Emit, type Job } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import { bytes, csv, jsonLines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { run } from '../../src/local/run/run.ts';

type Content = string | { readonly base64: string } | readonly (readonly [string, number])[];

interface Vector {
  readonly title: string;
  readonly job: string;
  readonly files: Readonly<Record<string, Content | null>>;
  readonly inputs?: readonly string[];
  readonly splitBytes?: number;
  readonly reduces?: number;
  readonly parts?: readonly (string | { readonly base64: string } | { readonly sha256: string })[];
  readonly error?: string;
}

const path = new URL('../../testdata/local/hadoop-vectors.json', import.meta.url);
const { cases } = JSON.parse(readFileSync(path, 'utf8')) as { readonly cases: readonly Vector[] };

const TAB = 0x09;
type Pair = readonly [key: string, value?: unknown];

const jobs: Readonly<Record<string, Job>> = {
  lines: job({
    name: 'lines',
    input: bytes(),
    map(line, emit, { input }) {
      emit(new Uint8Array(Buffer.concat([Buffer.from(`${input.offset}\t`), line])));
    },
  }),
  group: job({
    name: 'group',
    input: bytes(),
    key: bytes(),
    value: bytes(),
    map(line, emit) {
      const tab = line.includes(TAB) ? line.indexOf(TAB) : line.length;
      emit(line.slice(0, tab), line.slice(tab + 1));
    },
    reduce(key, values, emit) {
      const texts = Array.from(values, (value) => Buffer.from(value).toString('latin1')).sort();
      emit(key, new Uint8Array(Buffer.from(texts.join(','), 'latin1')));
    },
  }),
  shapes: job({
    name: 'shapes',
    input: jsonLines<Pair>(),
    key: text(),
    value: json<unknown>(),
    map([key, value], emit) {
      emit(key, value);
    },
    reduce(key, values, emit) {
      const texts = Array.from(values, (value) =>
        value === undefined ? 'missing' : JSON.stringify(value),
      ).sort();
      emit(key, texts.join(','));
      emit(key);
      emit(key, '');
      emit(key, { k: key, n: texts.length });
      emit(key, `\r${key}\t\n\\`);
    },
  }),
  sorted: job({
    name: 'sorted',
    input: jsonLines<readonly [key: string, value?: string]>(),
    sortValues: true,
    map([key, value], emit: Emit<string, string | undefined>) {
      emit(key, value);
    },
    reduce(key, values, emit) {
      emit(
        key,
        Array.from(values, (value) => value ?? null),
      );
    },
  }),
  csv: job({
    name: 'csv',
    input: csv({ header: true }),
    map(row, emit) {
      emit(JSON.stringify(row));
    },
  }),
};

function bytesOf(content: Content): Buffer {
  if (typeof content === 'string') return Buffer.from(content);
  if ('base64' in content) return Buffer.from(content.base64, 'base64');
  return Buffer.from(content.map(([piece, times]) => piece.repeat(times)).join(''));
}

function writeFiles(directory: string, files: Vector['files']): void {
  for (const [name, content] of Object.entries(files)) {
    const file = join(directory, name);
    mkdirSync(content === null ? file : dirname(file), { recursive: true });
    if (content !== null) writeFileSync(file, bytesOf(content));
  }
}

/** Converts a part to the representation that the vector uses. */
function encodeLike(part: Buffer, like: unknown): unknown {
  if (typeof like === 'object' && like !== null) {
    if ('base64' in like) return { base64: part.toString('base64') };
    if ('sha256' in like) return { sha256: createHash('sha256').update(part).digest('hex') };
  }
  return part.toString();
}

/**
 * Hadoop reads a file as often as these paths reach it, and so repeats its part. Lisping does not.
 */
const REACHES_TWICE = /^(?:lists, trailing slashes|only braces that contain|in a character class)/;

describe('matches Hadoop 3.4.2', () => {
  test.each(cases)('$title', async (vector) => {
    const { title, job: name, files, inputs, error, reduces, splitBytes } = vector;
    const parts = REACHES_TWICE.test(title) ? [...new Set(vector.parts)] : vector.parts;
    const directory = mkdtempSync(join(tmpdir(), 'lisping-vectors-'));
    try {
      const [data, output] = [join(directory, 'data'), join(directory, 'out')];
      writeFiles(data, files);
      const input = (inputs ?? ['$/in']).map((given) => given.replaceAll('$/', `${data}/`));
      const allow = ['LISPING_W_EMPTY_INPUT', 'LISPING_W_OUTPUT_ESCAPED'] as const;
      const result = run(jobs[name]!, withSettings({ reduces, splitBytes, input, output, allow }));
      if (error !== undefined) {
        await expect(result).rejects.toMatchObject({ code: error });
        expect(readdirSync(directory)).toEqual(['data']);
        return;
      }
      await result;
      const names = parts!.map((_, number) => `part-${String(number).padStart(5, '0')}`);
      expect(readdirSync(output).sort()).toEqual(['_SUCCESS', ...names]);
      const given = names.map((part, i) => encodeLike(readFileSync(join(output, part)), parts![i]));
      expect(given).toEqual(parts);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
