// Plans the last pass of an output. The order of its rows must be the same on every engine.
import {
  inDirectories,
  isLispingError,
  withOverrides,
  withSite,
  type OutputFormat,
  type PartitionColumn,
} from '@lisping/core';
import { createPartitionNamer } from '@lisping/formats';
import { limit } from '../operators/groups.ts';
import { KeyCache } from '../operators/key-cache.ts';
import { getterOf, hashOf, sortable } from '../operators/keys.ts';
import type { Node, Step } from '../operators/node.ts';
import { Operator } from '../operators/operator.ts';
import { stepOf } from '../operators/steps.ts';
import type { Block, Pass } from './pass.ts';
import { inByteOrder, mapOnlyPass, Planner, sortShuffle } from './planner.ts';

export interface Sink {
  /** It is blamed for a row that the format rejects. */
  readonly operator: Operator;
  readonly node: Node;
  readonly format: OutputFormat;
  readonly partitionBy: readonly string[];
  /** Relative to the output of the run. */
  readonly directory: string;
}

type Sort = Node & { readonly kind: 'sort' };

/** The number of keys from which a total sort chooses its ranges, as in TeraSort. */
const SAMPLE_KEYS = 10_000;

export function planSinks(sinks: readonly Sink[]): Block {
  const orders = sinks.map(({ node }) => sortChainOf(node));
  const planner = new Planner(sinks.map(({ node }, at) => orders[at]?.sort ?? node));
  sinks.forEach((sink, at) => {
    const { node, operator, format, partitionBy, directory } = sink;
    if (node.variables.size > 0) {
      const message = 'A dataset from inside iterate() is used after the loop';
      throw [...node.variables][0]!.operator.error(
        'LISPING_E_JOB_SHAPE',
        message,
        'Use only the dataset that iterate() returns.',
      );
    }
    const order = orders[at]!;
    const written = partitionBy.length > 0 ? partitioned(sink) : format;
    const output = {
      directory,
      partitionBy: partitionColumnsOf(sink),
      format: withErrorsAt(operator, written),
      text: format.builtIn ?? 'custom',
    };
    const pass = order === null ? unsorted(planner, node) : sorted(planner, order);
    planner.add(node, { ...pass, output });
  });
  return planner.program;
}

/** A sort, and the steps through which its order reaches an output. */
interface SortChain {
  readonly sort: Sort;
  readonly steps: readonly Node<Step>[];
}

export function sortChainOf(node: Node): SortChain | null {
  if (node.kind === 'sort') return { sort: node, steps: [] };
  if (node.kind !== 'step' || node.side !== undefined) return null;
  const order = sortChainOf(node.parent);
  return order && { ...order, steps: [...order.steps, node] };
}

function unsorted(planner: Planner, node: Node): Pass {
  if (planner.isInReduce(node) && planner.isUsedOnce(node)) return planner.reducePass(node);
  const branches = planner.branches(node);
  if (branches.every(({ source }) => source.kind === 'input')) return mapOnlyPass(branches);
  return { inputs: [branches], shuffle: inByteOrder('write', node), steps: [] };
}

function sorted(planner: Planner, { sort, steps }: SortChain): Pass {
  const pass =
    sort.isInOrder && planner.isUsedOnce(sort)
      ? planner.reducePass(sort)
      : totalSort(planner, sort);
  return { ...pass, steps: steps.map((step) => planner.fuse(step)) };
}

function totalSort(planner: Planner, { operator, parent, ordering }: Sort): Pass {
  const pass = planner.reducePass(sortShuffle(operator, parent, ordering.keyOf, ordering.text));
  // The keys with the smallest hashes are a sample that does not depend on the splits.
  const sampling = new Operator('sample', operator.site);
  const keys = stepOf(
    new Operator('sort key', operator.site),
    parent,
    (push) => (row) => push(sortable(ordering.keyOf(row), row)),
  );
  const byHash = {
    text: 'hash',
    keyOf: (key: unknown) => (2 ** 32 + hashOf(String(key))).toString(16),
  };
  const shuffle = {
    ...limit(sampling, keys, byHash, SAMPLE_KEYS),
    text: `sample for sortBy ${ordering.text}`,
  };
  const step = { node: keys, isRepeated: true, side: null };
  const branches = planner
    .branches(parent)
    .map(({ source, steps }) => ({ source, steps: [...steps, step] }));
  return { ...pass, sample: planner.add(parent, { inputs: [branches], shuffle, steps: [] }) };
}

function partitionColumnsOf({ format, partitionBy }: Sink): PartitionColumn[] {
  return partitionBy.map((name) => ({ name, type: format.typeOf?.(name) }));
}

function directoryGetter(sink: Sink): (row: unknown) => string {
  const { operator, partitionBy } = sink;
  const namers = partitionColumnsOf(sink).map(createPartitionNamer);
  const getters = partitionBy.map((column) => getterOf(operator, column));
  const cache = new KeyCache<string>();
  const directoryOf = (row: unknown): string => {
    try {
      return getters.map((get, at) => namers[at]!(get(row))).join('/');
    } catch (error) {
      throw operator.invalid('value', error);
    }
  };
  return (row) => {
    let entry = cache.root();
    for (const get of getters) entry = cache.follow(entry, get(row));
    return entry === null ? directoryOf(row) : (entry.value ??= directoryOf(row));
  };
}

/** Each task writes its own file in each directory, so partitions need no shuffle. */
function partitioned(sink: Sink): OutputFormat {
  const { format, partitionBy } = sink;
  const rest = (row: unknown): unknown =>
    Object.fromEntries(
      Object.entries(row as object).filter(([name]) => !partitionBy.includes(name)),
    );
  // A format with a schema takes only its own columns from a row.
  const inner =
    format.without?.(partitionBy) ?? aroundWrite(format, (write, row) => write(rest(row)));
  return inDirectories(inner, directoryGetter(sink));
}

function withErrorsAt(operator: Operator, format: OutputFormat): OutputFormat {
  return aroundWrite(format, (write, row) => {
    try {
      return write(row);
    } catch (error) {
      const invalid = operator.invalid('row', error);
      throw isLispingError(invalid) ? withSite(invalid, operator.site) : invalid;
    }
  });
}

type Write = (row: unknown) => string | Uint8Array;

function aroundWrite(
  format: OutputFormat,
  around: (write: Write, row: unknown) => ReturnType<Write>,
): OutputFormat {
  return withOverrides(format, {
    openOutput() {
      const part = format.openOutput();
      const write: Write = (row) => part.format(row, undefined);
      return withOverrides(part, { format: (row) => around(write, row) });
    },
  });
}
