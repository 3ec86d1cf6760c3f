// Turns one pass of a dataset program into a MapReduce job, which any engine can run.
//
// A pass has one or more "branches", each a source of rows with the row-by-row "steps" that follow
// it. It may then have one shuffle, and more steps after that. For example,
// `read(…).filter(f).groupBy(k).aggregate(a).map(g)` runs as
//
//   map task      read → filter(f) → the map side of the aggregate
//   reduce task   the reduce side of the aggregate → map(g) → write
//
// Each operator is a function that takes a row, and pushes its results to the next. A task "opens"
// its operators, that is, creates this chain, in its setup function. In an "audit", `lisping check`
// observes the user's functions, so the shortcuts that would hide rows from it are off.
import {
  AS_SPAN,
  AS_STRING,
  asJob,
  assert,
  ByteWriter,
  instructionsOf,
  packedCodec,
  RowCounts,
  shorten,
  showEncodedRow,
  type AnyJob,
  type Auditor,
  type Codec,
  type Context,
  type Encoded,
  type InputFormat,
  type MapContext,
  type Mapper,
  type PassChains,
  type Projection,
  type RowCodec,
  WHOLE,
  type Statistic,
} from '@lisping/core';
import { forgetCompiledCode } from '@lisping/core/formats';
import { restateInvalid, type MethodCall } from '../logical/call.ts';
import { nameOfPass } from '../logical/describe.ts';
import { groupsOf, hasOneReduce, reducesEmptyInput } from '../logical/properties.ts';
import {
  branchesOf,
  mainNodeOf,
  type Branch,
  type FusedStep,
  type MapOnlyPass,
  type Pass,
  type ShufflePass,
  type Source,
} from '../planner/pass.ts';
import { describeChains, type CountingOptions } from './chains.ts';
import { asWriter, hashOf, textOf } from './encoding.ts';
import { createShuffle, createStep } from './index.ts';
import { tableBytesOf } from './joins/broadcast-table-size.ts';
import { Operator, type CreateOperator, type Push } from './operator.ts';
import { createOutput } from './output.ts';
import { assertSameConstants, ReaderTests } from './reader-tests.ts';
import { countingOut, RowCounter, type Consumer } from './row-counter.ts';
import { RunningTask } from './running-task.ts';
import { createRangePartitioner } from './sort.ts';
import { endingAtError, formatOf } from './source-format.ts';
import { openChain } from './step-chain.ts';
import { report, TaskFactory, type TaskOptions } from './task-factory.ts';
import type { Emit, MapSide, Reduce, Shuffle } from './task.ts';
import { withTriedRows } from './tried-rows.ts';

const NAME_LENGTH_MAX = 60;
/**
 * After a map task with this many rows, the cache of generated functions is cleared. Such a
 * function is fastest in the first task that uses it, and the next task is probably long enough to
 * repay compiling it again.
 */
const LONG_TASK_ROWS = 1_000_000;

export interface JobOptions extends TaskOptions, CountingOptions {
  /** False with `--no-optimize`. */
  readonly isOptimized: boolean;
  /** As in `Analysis`. */
  readonly findOtherConstant: (() => string | undefined) | undefined;
  /**
   * Returns true if a join may broadcast the output of `pass` directly. The pass must then measure
   * its rows.
   */
  readonly isMeasured: (pass: Pass) => boolean;
}

/**
 * The job of a pass, with one mapper per branch, in order. If the pass `reducesEmptyInput`, `SEED`
 * is its last mapper.
 */
export interface PassJob {
  readonly job: AnyJob;
  readonly mappers: readonly Mapper[];
  /** The calls of the operators whose rows the job counts, by their positions. */
  readonly counted: readonly MethodCall[];
  readonly chains: PassChains;
}

export function createJob(pass: Pass, options: JobOptions): PassJob {
  return new JobBuilder(pass, options).build();
}

/** The fields of a job that differ between a map-only pass and a shuffle pass. */
interface Phases extends Pick<
  AnyJob,
  | 'combine'
  | 'key'
  | 'value'
  | 'sortValues'
  | 'partition'
  | 'reduces'
  | 'reduceSetup'
  | 'reduce'
  | 'reduceCleanup'
  | 'showKey'
> {
  readonly mappers: readonly Mapper[];
}

/** What the steps of a map task know of the reader whose rows they get. */
interface Reader {
  readonly context: MapContext;
  readonly tests: ReaderTests | undefined;
}

/**
 * A mapper that only emits the empty key without a value, which the fold skips. It makes the
 * reducer of a global aggregate or an `expectCount()` run: an empty input must still give a result,
 * but Hadoop does not run a reducer without input.
 */
const SEED: Mapper = {
  input: null,
  source: [],
  map() {},
  mapSetup: null,
  mapCleanup: (emit) => emit(''),
};

class JobBuilder {
  readonly #pass: Pass;
  readonly #options: JobOptions;
  readonly #createOperator: CreateOperator;
  readonly #chains: PassChains;
  readonly #rows: RowCounter;
  readonly #tasks: TaskFactory;
  /** The callbacks to run after the last row of the current task. */
  #endActions: (() => void)[] = [];

  constructor(pass: Pass, options: JobOptions) {
    this.#pass = pass;
    this.#options = options;
    this.#createOperator = (call) => new Operator(call, options.registry);
    this.#chains = describeChains(pass, options);
    this.#rows = new RowCounter(this.#chains, options.operatorCalls);
    this.#tasks = new TaskFactory(options, this.#rows, (action) => {
      this.#endActions.push(action);
    });
  }

  build(): PassJob {
    const pass = this.#pass;
    const { mappers, ...phases } =
      pass.kind === 'shuffle' ? this.#withShuffle(pass) : this.#mapOnly(pass);
    const [firstMapper] = mappers;
    assert(firstMapper !== undefined, 'a pass has a branch');
    if (this.#options.registry !== undefined) this.#registerSteps();
    const { output } = pass;
    const job = asJob({
      ...firstMapper,
      ...phases,
      name: nameOf(pass),
      output: output ? createOutput(this.#createOperator(output.call), output) : AS_SPAN,
      ...(!output && { showLine: (line: string) => showEncodedRow(line, this.#options.codec) }),
      rowColumns: this.#options.codec.columns,
      final: null,
      kind: 'dataset',
      independentOfSplits: true,
    });
    return { job, mappers, counted: this.#rows.calls, chains: this.#chains };
  }

  /**
   * Creates each step once, only to register its functions. An audit needs them before any task
   * creates its steps.
   */
  #registerSteps(): void {
    const pass = this.#pass;
    const inMap = branchesOf(pass).flatMap(({ steps }) => steps);
    const inReduce = pass.kind === 'shuffle' ? pass.steps : [];
    for (const { node } of [...inMap, ...inReduce]) createStep(node, this.#createOperator);
  }

  #mapOnly({ branches }: MapOnlyPass): Phases {
    return {
      mappers: branches.map((branch) => {
        const { steps, projection } = fuseLastCopy(branch.steps, this.#writerEncodes());
        return this.#mapper({ ...branch, steps }, (emit, context) =>
          uncounted(this.#openWriter(emit, context, projection)),
        );
      }),
      combine: { kind: 'none' },
      key: AS_SPAN,
      value: AS_SPAN,
      sortValues: false,
      partition: null,
      reduces: 0,
      reduceSetup: null,
      reduce: null,
      reduceCleanup: null,
    };
  }

  #withShuffle({ shuffle: node, inputs, steps: inReduce, sample }: ShufflePass): Phases {
    const { codec, isOptimized, registry } = this.#options;
    // A shuffle may use faster keys that change the order of its rows (key-blocks.ts). It must not
    // if the pass writes an output, whose order is fixed, or in an audit, which must see the usual
    // key of each row.
    const mayReorder = isOptimized && registry === undefined && this.#pass.output === null;
    const shuffle = createShuffle(node, this.#createOperator, codec, { mayReorder });
    assert(shuffle.mapSides.length === inputs.length, 'a shuffle has a map side for each parent');
    // A map task of a total sort replaces it with its own ranges.
    let partOf = (key: ByteWriter, parts: number): number =>
      shuffle.partOf?.(key, parts) ?? hashPartOf(key, parts);
    const mappers = shuffle.mapSides.flatMap(({ open, encodes }, parent) =>
      (inputs[parent] ?? []).map((branch) => {
        const { steps, projection } = fuseLastCopy(branch.steps, encodes);
        return this.#mapper({ ...branch, steps }, (emit, context) => {
          if (sample !== null && node.kind === 'totalSort')
            partOf = createRangePartitioner(() => this.#tasks.readAll(sample, context));
          const hasSample = sample !== null && this.#tasks.hasOutput(sample, context);
          const task = this.#tasks.create(node.call, context, { side: hasSample ? sample : null });
          const auditor = groupsOf(node) !== null ? this.#options.registry?.auditor : undefined;
          const push = auditor
            ? reportingRows(auditor, (to) => open(to, task, projection), emit)
            : open(emit, task, projection);
          return this.#rows.beforeShuffle(node, parent, push);
        });
      }),
    );
    const { steps, projection } = fuseLastCopy(inReduce, this.#writerEncodes());
    const scratch = new ByteWriter();
    const reducer = new RunningTask((emit: Emit, context: Context): Reduce => {
      const next = shuffle.givesEncodedRows
        ? uncounted((span) => emit(span as Encoded, undefined))
        : this.#openSteps(steps, uncounted(this.#openWriter(emit, context, projection)), context);
      const rows = this.#rows.countsOf(node);
      this.#endActions = [() => next.end(rows.out)];
      const task = this.#tasks.create(node.call, context, { rows });
      return shuffle.openReduce(countingOut(node, rows, next.push), task);
    });
    return {
      mappers: reducesEmptyInput(node) ? [...mappers, SEED] : mappers,
      combine: shuffle.fold ? { kind: 'fold', ...shuffle.fold } : { kind: 'none' },
      key: shuffle.hasRowsInKeys ? AS_SPAN : AS_STRING,
      value: valueCodec(node.call, shuffle, codec),
      sortValues: shuffle.sortsValues === true,
      // A sort into one part needs no key ranges, so the driver has not sampled them, and `partOf`
      // must not run.
      partition: (key, parts) =>
        parts === 1 ? 0 : partOf(asWriter(key as Encoded, scratch), parts),
      reduces: hasOneReduce(node) ? 1 : null,
      reduceSetup: (context) => {
        this.#rows.beginTask();
        reducer.open(context);
      },
      reduceCleanup: (_, context) => {
        this.#endTask(context);
        reducer.close();
      },
      // The casts are safe: the `key` and `value` codecs above decode to the types that the shuffle
      // expects.
      reduce: (key, values, emit) => reducer.to(emit)(key as never, values as Iterable<never>),
      showKey: shuffle.showKey,
    };
  }

  /**
   * Creates the mapper of a branch. `openLast` opens the operator that consumes the rows of the
   * branch's last step.
   */
  #mapper(branch: Branch, openLast: (emit: Emit, context: Context) => Consumer): Mapper {
    const { source, steps } = branch;
    const node = source.kind === 'input' ? source.node : null;
    const tests = this.#readerTestsOf(source, steps);
    let records = 0;
    let dropped = 0;
    const task = new RunningTask((emit: Emit, context: MapContext): Push => {
      tests?.beginTask();
      const reader = node?.kind === 'read' ? { context, tests } : undefined;
      const first = this.#openSteps(steps, openLast(emit, context), context, reader);
      this.#endActions.push(() => first.end(records + dropped));
      return first.push;
    });
    const blamed = mainNodeOf(this.#pass)?.call;
    const isCounted = this.#options.isCounted(source);
    const ofRead = isCounted && node !== null ? this.#rows.countsOf(node) : new RowCounts();
    const exact = formatOf(source, isCounted ? { counts: ofRead, rows: this.#rows } : null);
    let isProbing = false;
    const isSample = mainNodeOf(this.#pass)?.kind === 'joinSample';
    const format = exact && isSample ? endingAtError(exact, () => isProbing) : exact;
    const countDropped = (rows: number): void => {
      ofRead.in += rows;
      dropped += this.#rows.addDropped(tests?.skippedSteps ?? [], rows);
    };
    const counted: Statistic[] = isCounted
      ? ['mapInputRecords', 'inputRecords']
      : ['mapInputRecords'];
    return {
      input:
        format &&
        this.#withTriedRows(tests?.passTo(format, counted, countDropped) ?? format, branch),
      readsRows: node === null,
      source: node?.kind === 'rows' ? node.rows : null,
      mapSetup: (context) => {
        assertSameConstants(this.#options.findOtherConstant, context);
        isProbing = isSample && instructionsOf(context).keySample?.tasks !== undefined;
        records = 0;
        dropped = 0;
        this.#rows.beginTask();
        if (isCounted && node !== null) this.#rows.countsOf(node); // this task reports `ofRead`
        this.#endActions = isCounted ? [() => report(context, 'inputRecords', records)] : [];
        task.open(context);
      },
      map(row, emit) {
        records++;
        try {
          task.to(emit)(row);
        } catch (error) {
          // The join itself reports the error of a real row. A probe may have got a false one.
          if (isProbing) return;
          throw blamed ? restateInvalid(blamed, 'row', error) : error;
        }
      },
      mapCleanup: (emit, context) => {
        tests?.endTask();
        task.emitTo(emit);
        ofRead.in += records;
        if (node?.kind === 'rows') ofRead.out += records;
        this.#endTask(context);
        task.close();
        if (records >= LONG_TASK_ROWS) forgetCompiledCode();
      },
    };
  }

  #withTriedRows(format: InputFormat<unknown>, branch: Branch): InputFormat<unknown> {
    return withTriedRows(format, branch, this.#options.host, (node, push, reader) => {
      const step = createStep(node, (call) => new Operator(call, undefined));
      return step(push, this.#tasks.create(node.call, reader, { reader }));
    });
  }

  #endTask(context: Context): void {
    // The actions are removed, because they refer to the task's operators and their memory.
    for (const action of this.#endActions.splice(0)) action();
    this.#rows.endTask(context);
  }

  /**
   * Returns the tests with which a branch's file reader drops rows early, or undefined if it must
   * deliver all.
   */
  #readerTestsOf(source: Source, steps: readonly FusedStep[]): ReaderTests | undefined {
    // An audit must see every call of a filter with its whole row.
    if (!this.#options.isOptimized || this.#options.registry !== undefined) return undefined;
    const readsTable = source.kind === 'input' && source.node.kind === 'read';
    return readsTable ? new ReaderTests(steps, this.#options.host) : undefined;
  }

  /**
   * Chains the steps in front of `last`, and returns the consumer of the input rows. `reader` is
   * present if those rows come straight from a file.
   */
  #openSteps(
    steps: readonly FusedStep[],
    last: Consumer,
    context: Context,
    reader?: Reader,
  ): Consumer {
    this.#options.host.onTask?.(context);
    const endOfReader = steps.findIndex(replacesPass);
    const openStep = (step: FusedStep, at: number, next: Consumer): Consumer => {
      const { node, isRepeated, side } = step;
      const task = this.#tasks.create(node.call, context, {
        isRepeated,
        side,
        reader: endOfReader >= 0 && at > endOfReader ? undefined : reader?.context,
        offerTests: reader?.tests?.receiverFor(node),
        rows: this.#rows.countsOf(node, isRepeated),
      });
      return this.#rows.aroundStep(
        step,
        (push) => createStep(node, this.#createOperator)(push, task),
        next,
      );
    };
    const chained = steps.map((step, at) => ({
      node: step.node,
      open: (next: Consumer) => openStep(step, at, next),
    }));
    return openChain(chained, last);
  }

  /**
   * Returns 'projected' if the pass's writer can prune rows as it encodes them. It cannot if the
   * pass writes an output, whose format has its own encoding, or measures its rows, which must be
   * pruned first.
   */
  #writerEncodes(): MapSide['encodes'] {
    const isPlain = this.#pass.output === null && !this.#options.isMeasured(this.#pass);
    return isPlain ? 'projected' : undefined;
  }

  /**
   * Returns the function that emits the pass's result rows: to its output format, or encoded for a
   * later pass.
   */
  #openWriter(emit: Emit, context: Context, projection: Projection): Push {
    // The output format takes any row as its key.
    if (this.#pass.output !== null) return (row) => emit(row as string, undefined);
    const isMeasured = this.#options.isMeasured(this.#pass);
    const writer = this.#options.codec.createWriter({ projection });
    const out = new ByteWriter();
    return (row) => {
      out.length = 0;
      writer.write(out, row);
      emit(out, undefined);
      if (isMeasured) report(context, 'tableBytes', tableBytesOf(row));
    };
  }
}

/** Returns the consumer for a pass's writer, whose records the engine counts. */
function uncounted(push: Push): Consumer {
  return { push, end() {} };
}

/**
 * Removes a final `copy` from `steps` if the next operator prunes and validates rows anyway as it
 * encodes them. Returns the remaining steps, and the projection that the operator must apply.
 */
function fuseLastCopy(
  steps: readonly FusedStep[],
  encodes: MapSide['encodes'],
): { readonly steps: readonly FusedStep[]; readonly projection: Projection } {
  const last = steps.at(-1)?.node;
  const isNeedless =
    last?.kind === 'copy' &&
    (encodes === 'projected' || (encodes === 'whole' && last.projection === WHOLE));
  return isNeedless
    ? { steps: steps.slice(0, -1), projection: last.projection }
    : { steps, projection: WHOLE };
}

/** Opens the map side of a shuffle, so that the auditor gets each row with its key. */
function reportingRows(auditor: Auditor, open: (emit: Emit) => Push, emit: Emit): Push {
  let current: unknown;
  const push = open((key, value) => {
    auditor.onGrouped(textOf(key), current);
    emit(key, value);
  });
  return (row) => push((current = row));
}

/**
 * Returns true if the step stands where another plan would store the rows and start a new pass.
 * After a stored pass, rows have no `context.input`. Later steps get none here either, so that a
 * program behaves alike under both plans.
 */
function replacesPass({ node }: FusedStep): boolean {
  if (node.kind === 'broadcastJoin') return node.measured !== undefined;
  return node.kind === 'copy' && node.replacesCache === true;
}

function nameOf(pass: Pass): string {
  const node = mainNodeOf(pass);
  const name = node === undefined ? 'copy' : nameOfPass(node);
  return shorten(name.replaceAll(/\p{Cc}|\p{Surrogate}/gu, ' '), NAME_LENGTH_MAX);
}

/**
 * Hash-partitions an encoded key. The empty key goes to partition 0. Hadoop's own hash is not used
 * because it multiplies by 31: with 31 partitions, it would place short keys by their last
 * character alone.
 */
function hashPartOf(key: ByteWriter, parts: number): number {
  return key.length === 0 ? 0 : hashOf(key) % parts;
}

/**
 * Returns the codec for a shuffle's values: the accumulators of its fold, or else bytes that its
 * operator encoded.
 */
function valueCodec(
  call: MethodCall,
  { fold, packing, foldsEncodedValues }: Shuffle,
  codec: RowCodec,
): Codec<unknown> {
  if (fold === undefined || foldsEncodedValues) return AS_SPAN;
  const asRows = codec.forValues((error) => restateInvalid(call, 'value', error));
  return packing === undefined ? asRows : packedCodec(packing, asRows);
}
