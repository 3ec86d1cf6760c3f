// Compiles a program to the jobs that the driver and the engines run. They know nothing of datasets.
import {
  archivedIfBinary,
  asJob,
  decodeRow,
  encodeRow,
  graph,
  packedCodec,
  shorten,
  stringCodec,
  text,
  type Codec,
  type Packing,
  withOverrides,
} from '@lisping/core';
import type { Context, InputFormat, MapContext, Mapper, OperatorRef, Origin } from '@lisping/core';
import type { OutputFormat, PassDefinition, PassLoop, Pipeline, ProgramHost } from '@lisping/core';
import type { RowContext } from '../api/types.ts';
import { compareUtf8, hashOf } from '../operators/keys.ts';
import type { Emit, Node, Task } from '../operators/node.ts';
import { Operator, type Push } from '../operators/operator.ts';
import { findIgnoredSorts } from './ignored-sorts.ts';
import type { Block, Branch, FusedStep, Loop, Pass } from './pass.ts';
import { planSinks, type Sink } from './sinks.ts';

const NAME_LENGTH_MAX = 60;

/** Intermediate output has one encoded row per line. */
const ENCODED_ROWS: OutputFormat = {
  openOutput: () => ({ header: '', format: (row) => `${String(row)}\n` }),
};

interface Compilation {
  readonly host: ProgramHost;
  readonly indexOf: (pass: Pass) => number;
  readonly declared: readonly string[];
  readonly ignoredSorts: readonly string[];
}

/** `declared` has the names that `read()` was called with, also for datasets that no output uses. */
export function compile(
  sinks: readonly Sink[],
  host: ProgramHost,
  declared: readonly string[],
): Pipeline {
  const loops: Loop[] = []; // inner loops first
  const flatten = (block: Block): Pass[] =>
    block.flatMap((each) => {
      if (!('body' in each)) return [each];
      const body = flatten(each.body);
      loops.push(each);
      return body;
    });
  const passes = flatten(planSinks(sinks));
  const ignoredSorts = findIgnoredSorts(sinks);
  const indexOf = (pass: Pass): number => passes.indexOf(pass);
  const edgeOf = (block: Block, at: 0 | -1): Pass => {
    const edge = block.at(at)!;
    return 'body' in edge ? edgeOf(edge.body, at) : edge;
  };
  const describeLoop = ({ node, body, next, changes }: Loop): PassLoop => ({
    first: indexOf(edgeOf(body, 0)),
    next: indexOf(next!),
    changes: changes === undefined ? null : indexOf(changes),
    rounds: node.rounds,
    site: node.operator.site,
  });
  return graph(
    passes.map((pass) => ({
      ...definitionOf(
        pass,
        { host, indexOf, declared, ignoredSorts },
        passes.some(({ sample }) => sample === pass),
      ),
      loops: loops.filter(({ body }) => edgeOf(body, -1) === pass).map(describeLoop),
    })),
  );
}

function definitionOf(pass: Pass, compilation: Compilation, isSample: boolean): PassDefinition {
  const { shuffle, steps, sample, output } = pass;
  const { host, indexOf, declared, ignoredSorts } = compilation;
  const openWriter =
    (emit: Emit): Push =>
    (row) =>
      emit((output ? row : encodeRow(row)) as string, undefined);
  const ranges = sample && new Ranges(compilation, sample);
  const branches = pass.inputs.flatMap((ofInput, at) =>
    ofInput.map((branch) => ({ branch, openLast: shuffle?.inputs[at]!.open ?? openWriter })),
  );
  const blamed = (shuffle ?? operatorsOf(branches[0]!.branch).at(-1)?.node)?.operator;
  const inputs = branches.map(({ branch, openLast }) => ({
    origin: originOf(branch, indexOf),
    mapper: mapperOf(branch, openLast, blamed, compilation, ranges),
  }));
  // An aggregate of no rows still gives a row, but Hadoop does not run a reducer without input. So a
  // source, which needs no input name, emits one pair.
  if (shuffle?.single === 'always') inputs.push({ origin: { input: '' }, mapper: SEED });

  const open = perTask((context: Context, emit: Emit) =>
    shuffle!.open(
      chain(steps, openWriter(emit), context, compilation),
      taskOf(context, compilation, { operator: shuffle!.operator }),
    ),
  );
  const refOf = ({ node, side }: { node: Node; side?: Pass | null | undefined }): OperatorRef => ({
    text: node.text,
    site: node.operator.site,
    side: side ? indexOf(side) : undefined,
  });
  const described = branches.map(({ branch }) => operatorsOf(branch).map(refOf));
  const name = shuffle?.text ?? described[0]!.at(-1)?.text ?? 'copy';
  const job = asJob({
    ...inputs[0]!.mapper,
    name: shorten(name.replaceAll(/\p{Cc}|\p{Surrogate}/gu, ' '), NAME_LENGTH_MAX),
    combine: shuffle?.fold
      ? {
          kind: 'fold',
          fold: shuffle.fold,
          isBounded: shuffle.fold.isBounded,
          packing: shuffle.fold.packing,
        }
      : { kind: 'none' },
    reduce:
      shuffle &&
      ((key, values, emit, context) =>
        open(context, emit)(key as string, values as Iterable<never>)),
    reduceSetup: null,
    reduceCleanup: null,
    partition:
      shuffle &&
      ((key, parts) => ranges?.partOf(key as string, parts) ?? hashPartOf(key as string, parts)),
    key: text(),
    value: shuffle?.fold ? accumulatorCodec(shuffle.operator, shuffle.fold.packing) : text(),
    sortValues: shuffle?.sortsValues === true,
    output: archivedIfBinary(output?.format ?? ENCODED_ROWS),
    reduces: shuffle === null ? 0 : shuffle.single ? 1 : null,
    final: null,
    operators: { showKey: shuffle?.showKey ?? String, audit: (action) => Operator.audit(action) },
  });
  const sides = [
    sample,
    ...[...steps, ...branches.flatMap(({ branch }) => branch.steps)].map(({ side }) => side),
  ];
  return {
    job,
    inputs,
    sideFiles: Object.fromEntries(
      sides.flatMap((side) => (side ? [[sideName(indexOf(side)), indexOf(side)]] : [])),
    ),
    directory: output?.directory ?? null,
    partitionBy: output?.partitionBy,
    dataset: {
      inputs: inputs.map((_, at) => described[at] ?? []),
      shuffle: shuffle && refOf({ node: shuffle, side: sample }),
      steps: steps.map(refOf),
      format: output?.text ?? null,
      isSample,
      ignoredSorts,
      parameters: host.parametersRead,
      declared,
    },
  };
}

/** Hadoop's hash would send all keys with the same last character to one of 31 partitions. */
function hashPartOf(key: string, parts: number): number {
  return key === '' ? 0 : hashOf(key) % parts;
}

function accumulatorCodec(operator: Operator, packing: Packing | undefined): Codec<unknown> {
  const encode = (totals: unknown): string => {
    try {
      return encodeRow(totals);
    } catch (error) {
      throw operator.invalid('value', error);
    }
  };
  const asRows = stringCodec('row', encode, decodeRow);
  return packing === undefined ? asRows : packedCodec(packing, asRows);
}

function operatorsOf({ source, steps }: Branch): { readonly node: Node }[] {
  return [...(source.kind === 'input' ? [source] : []), ...steps];
}

function originOf({ source }: Branch, indexOf: Compilation['indexOf']): Origin {
  if (source.kind === 'input')
    return { input: source.node.kind === 'read' ? source.node.name : '' };
  if (source.kind === 'pass') return { pass: indexOf(source.pass) };
  return { pass: indexOf(source.loop.initial), carried: indexOf(source.loop.next!) };
}

const SEED: Mapper = {
  input: null,
  source: [],
  map() {},
  mapSetup: null,
  mapCleanup: (emit) => emit(''),
};

function mapperOf(
  { source, steps }: Branch,
  openLast: (emit: Emit) => Push,
  blamed: Operator | undefined,
  compilation: Compilation,
  ranges: Ranges | undefined,
): Mapper {
  const node = source.kind === 'input' ? source.node : null;
  const open = perTask((context: MapContext, emit: Emit) => {
    ranges?.open(context);
    return chain(steps, openLast(emit), context, compilation, node?.kind === 'read');
  });
  return {
    input:
      node?.kind === 'read'
        ? source.kind === 'input' && source.isRepeated
          ? silent(node.format)
          : node.format
        : null,
    readsRows: node === null,
    source: node?.kind === 'rows' ? node.rows : null,
    map(row, emit, context) {
      try {
        open(context, emit)(row);
      } catch (error) {
        throw blamed?.invalid('row', error) ?? error;
      }
    },
    mapSetup: null,
    mapCleanup: null,
  };
}

/** Calls `create` once per task. Tasks may share a job, and each call may bring another `emit`. */
function perTask<C extends Context, T>(
  create: (context: C, emit: Emit) => T,
): (context: C, emit: Emit) => T {
  let task: { readonly context: C; readonly created: T } | undefined;
  let current: Emit;
  return (context, emit) => {
    current = emit;
    if (task?.context !== context)
      task = { context, created: create(context, (key, value) => current(key, value)) };
    return task.created;
  };
}

function chain(
  steps: readonly FusedStep[],
  last: Push,
  context: Context,
  compilation: Compilation,
  hasFile = false,
): Push {
  compilation.host.onTask?.(context);
  return steps.reduceRight(
    (push, { node, ...step }) =>
      node.open(push, taskOf(context, compilation, { ...step, operator: node.operator, hasFile })),
    last,
  );
}

function taskOf(
  context: Context,
  compilation: Compilation,
  {
    operator,
    isRepeated,
    side,
    hasFile,
  }: { operator: Operator; hasFile?: boolean } & Partial<FusedStep>,
): Task {
  const forRows: RowContext = {
    parameter: (...args) => context.parameter(...args),
    counter: isRepeated ? () => {} : (...args) => context.counter(...args),
    get input() {
      if (hasFile) return { file: (context as MapContext).input.file };
      const message = `${operator.name}() uses context.input, but its rows do not come straight from a file`;
      throw operator.error(
        'LISPING_E_JOB_SHAPE',
        message,
        'Add the file to the row in a map() directly after read().',
      );
    },
  };
  return {
    context: forRows,
    memoryBytes: context.memoryBytes ?? compilation.host.memoryBytes,
    warn: context.warn,
    sideRows: () => linesOf(side!, context, compilation),
  };
}

function sideName(pass: number): string {
  return `lisping-pass-${pass}`;
}

function linesOf(pass: Pass, context: Context, { host, indexOf }: Compilation): Iterable<string> {
  return host.readLines(context.file(sideName(indexOf(pass))));
}

/** Keeps a format that reads its files a second time from counting and warning again. */
function silent(format: InputFormat<unknown>): InputFormat<unknown> {
  const quiet = { count() {}, warn() {} };
  const openNumbered = format.openNumbered?.bind(format);
  return withOverrides(format, {
    open: (split, emit, context) => format.open(split, emit, { ...context, ...quiet }),
    ...(openNumbered && {
      openNumbered: (file, emit, context) => openNumbered(file, emit, { ...context, ...quiet }),
    }),
  });
}

/** The ranges of keys that the parts of a total sort hold: equal shares of the sample. */
class Ranges {
  readonly #read: (context: Context) => string[];
  #context: Context | undefined;
  #keys: string[] | undefined;

  constructor(compilation: Compilation, sample: Pass) {
    this.#read = (context) =>
      Array.from(linesOf(sample, context, compilation), (line) => String(decodeRow(line))).sort(
        compareUtf8,
      );
  }

  open(context: Context): void {
    [this.#context, this.#keys] = [context, undefined];
  }

  /** With one part, the driver has skipped the sample. */
  partOf(key: string, parts: number): number {
    if (parts === 1) return 0;
    const keys = (this.#keys ??= this.#read(this.#context!));
    let [low, high] = [0, parts - 1];
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (compareUtf8(key, keys[Math.floor((middle * keys.length) / parts)] ?? '') < 0)
        high = middle - 1;
      else low = middle;
    }
    return low;
  }
}
