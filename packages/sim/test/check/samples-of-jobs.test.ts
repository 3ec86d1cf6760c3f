// What the check of a job says about its sample: the hints of a failure, the share of the input,
// and the reason why it has run out of time.
import { gzipSync } from 'node:zlib';
import { checkProgram, type CheckResult } from '@lisping/sim/check';
import { job, type InputFormat } from '@lisping/core';
import { resolveSettings } from '@lisping/runtime/driver';
import { csv, lines } from '@lisping/core/formats';
import { compileExport } from '@lisping/runtime/host';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Meter } from '../../src/check/budget.ts';
import type { CheckSettings } from '../../src/check/request.ts';

function check(
  program: unknown,
  source: { path: string; bytes: Uint8Array },
  settings: Partial<CheckSettings> = {},
): Promise<CheckResult> {
  return checkProgram(compileExport(program, {}, {}) ?? expect.unreachable(), {
    inputs: [{ name: '', source }],
    seed: 's',
    run: resolveSettings({}),
    limit: { seconds: 3600 },
    taskTimeoutMs: 120_000,
    ...settings,
  });
}

function fileOf(records: readonly unknown[], path = 'input') {
  return { path, bytes: Buffer.from(`${records.join('\n')}\n`) };
}

describe('a job whose output depends on the order of values', () => {
  async function hintFor(reduce: (values: string[]) => unknown, records: string[]) {
    const program = job({
      map: (line: string, emit) => emit('key', line),
      reduce: (key: string, values: Iterable<string>, emit) => emit(key, reduce([...values])),
    });
    const { error } = await check(program, fileOf(records), { only: ['value-order'] });
    return error?.hint;
  }

  test('is told of exactSum if it rounds a sum', async () => {
    const roundedSum = (values: string[]) =>
      `${values.reduce((total, value) => total + Number(value), 0).toFixed(1)}ms`;
    expect(await hintFor(roundedSum, ['0.05', '0.1', '0.2'])).toContain('exactSum');
  });

  test.each<[string, (values: string[]) => unknown, string[]]>([
    ['names', ([first]) => first, ['p1', 'p2']],
    ['the order of a list', (values) => values.map(Number), ['1', '2']],
  ])('is not told of exactSum if only %s can differ', async (_, reduce, records) => {
    const hint = await hintFor(reduce, records);
    expect(hint).toContain('any order');
    expect(hint).not.toContain('exactSum');
  });

  test('is told if only the order of properties differs', async () => {
    const toObject = (values: string[]) => Object.fromEntries(values.map((name) => [name, 1]));
    expect(await hintFor(toObject, ['a', 'b'])).toMatch(/order of .*properties/);
  });
});

describe('the share of a sample', () => {
  const RECORDS = 3000;
  const rows = Array.from({ length: RECORDS }, (_, id) => `${10_000 + id},${'x'.repeat(100)}`);
  const sampleOf = async (input: InputFormat<unknown>, source: Parameters<typeof check>[1]) => {
    const program = job({ input, map: (_, emit) => emit('key') });
    return (await check(program, source, { only: [], keepsFirstSample: true })).sample;
  };

  test('is that of the file, although parsed rows are larger', async () => {
    const columns = ['a'.repeat(100), 'b'.repeat(100)];
    const many = Array.from({ length: 4 }, () => rows).flat();
    const { share, records } = await sampleOf(csv({ columns }), fileOf(many));
    expect(share).toBeCloseTo(records / many.length, 3);
  });

  test('is that of the records if the file is compressed', async () => {
    const bytes = gzipSync(fileOf(rows).bytes);
    const { share, records } = await sampleOf(lines(), { path: 'input.gz', bytes });
    expect(records).toBeLessThan(RECORDS);
    expect(share).toBe(records / RECORDS);
  });

  const longLines = `${'x'.repeat(30_000)}\n`.repeat(100);

  const numbering: InputFormat<string> = {
    name: 'numbering',
    splittable: false,
    open(split, emit, context) {
      let number = 0;
      return lines().open(split, (line) => emit(line, number++), context);
    },
  };

  test.each([
    ['a file without offsets', numbering, 'input', () => Buffer.from(longLines)],
    ['a compressed file', lines(), 'input.gz', () => gzipSync(longLines)],
    ['UTF-16', lines({ encoding: 'utf-16le' }), 'input', () => Buffer.from(longLines, 'utf16le')],
  ])('is unknown if only a part of %s was read', async (_, input, path, encode) => {
    expect((await sampleOf(input, { path, bytes: encode() })).share).toBeNull();
  });
});

test.each([
  ['mapSetup', true],
  ['map', false],
] as const)('a check that runs out of time in %s blames the setup: %s', async (slow, isBlamed) => {
  let ms = 0;
  const spy = vi.spyOn(Meter.prototype, 'spent', 'get').mockImplementation(() => ms);
  onTestFinished(() => spy.mockRestore());
  const costs = { mapSetup: 1, map: 1, [slow]: 1000 };
  const program = job({
    mapSetup: () => void (ms += costs.mapSetup),
    map(line: string, emit) {
      ms += costs.map;
      emit(line);
    },
  });
  const { verdict, error } = await check(program, fileOf(['a', 'b']), { limit: { seconds: 5 } });
  expect(verdict).toBe('inconclusive');
  expect(error?.message.includes('setup functions took')).toBe(isBlamed);
  expect(error?.hint.includes('side file')).toBe(isBlamed);
});

describe('a job whose records link to their parents and siblings', () => {
  interface Node {
    readonly text: string;
    readonly parent: Node | null;
    readonly children: Node[];
    readonly siblings: Node[];
  }

  function parse(line: string): Node {
    const root: Node = { text: line, parent: null, children: [], siblings: [] };
    for (const text of line.split(' '))
      root.children.push({ text, parent: root, children: [], siblings: root.children });
    return root;
  }

  const input: InputFormat<Node> = {
    name: 'tree',
    splittable: true,
    open: (split, emit, context) =>
      lines().open(split, (line, offset) => emit(parse(line), offset), context),
  };
  const file = fileOf(Array.from({ length: 5 }, (_, id) => `${id} a b c d e f g h i j k l m n`));

  test('passes if it is right', async () => {
    const program = job({
      input,
      map: ({ children }, emit) => emit(children[0]?.parent?.text ?? ''),
    });
    expect((await check(program, file)).verdict).toBe('passed');
  });

  test('fails if it is wrong', async () => {
    const program = job({
      input,
      map: ({ text }, emit) => emit('key', text),
      reduce: (key: string, [first]: Iterable<string>, emit) => emit(key, first),
    });
    expect((await check(program, file)).error?.code).toBe('LISPING_E_VALUE_ORDER');
  });
});

test('a graph to which all records link counts only once toward the size of the sample', async () => {
  class Vertex {
    readonly graph: Vertex[];

    constructor(graph: Vertex[]) {
      this.graph = graph;
    }
  }
  const graph: Vertex[] = [];
  for (let id = 0; id < 1200; id++) graph.push(new Vertex(graph));
  const program = job({ source: graph, map: (_, emit) => emit('key') });
  const { sample } = await check(program, fileOf([]), { inputs: [], only: [] });
  expect(sample).toMatchObject({ records: graph.length, isWhole: true });
});
