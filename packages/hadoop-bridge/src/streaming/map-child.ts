// The Streaming mapper: parses standard input into records and writes pairs to standard output.
//
// Hadoop normally sends the split's lines, each as `offset TAB line`. For input that is not lines,
// such as Parquet, it sends one line of a manifest, which names the byte ranges that the mapper
// then reads itself.
import {
  createStreamingMapTask,
  type Counters,
  type FileBase,
  type FormatContext,
  type MapConfig,
  type MapInput,
  type RecordRef,
  runMapTask,
} from '@lisping/core';
import { inputFormatOf, NUMBERED_LINES } from '@lisping/core/formats';
import type { CurrentRecord } from '@lisping/runtime/host';
import type { ReadSplit } from './hdfs-access.ts';
import type { ManifestLine } from './manifest.ts';
import { createPairOutput } from './pair-output.ts';
import type { ChildSettings } from './plan.ts';
import type { ReadProgress } from './read-progress.ts';
import type { ByteStream } from './standard-input.ts';
import type { ByteOutput } from './standard-output.ts';

const LF = 0x0a;

/** A split that the mapper reads itself. */
interface DirectSplit extends ManifestLine {
  readonly read: ReadSplit;
  readonly progress?: ReadProgress;
}

/** What a mapper and a reducer both get from their process. */
export interface ChildContext {
  readonly settings: ChildSettings;
  readonly input: ByteStream;
  readonly output: ByteOutput;
  /** Called before each record or group is processed, and before each read of a reducer. */
  readonly onProgress: () => void;
  readonly currentRecord?: CurrentRecord | undefined;
  /** Receives a function that returns the current record or key, for error reports. */
  readonly trackPosition: (where: () => RecordRef) => void;
}

/** The arguments of {@link runMapChild}. */
export interface MapChild extends ChildContext {
  readonly config: MapConfig;
  /**
   * Where the file lies in its table: the directory that the input path names, or what a lake
   * table's metadata says about the file.
   */
  readonly base?: FileBase | undefined;
  /**
   * The split that the task's line of the manifest describes. Absent if Hadoop sends the records.
   */
  readonly direct?: DirectSplit | undefined;
}

/** What a child reports when it finishes. */
export interface ChildResult {
  readonly counters: Counters;
  /** The number of Hadoop records (lines) read from standard input. */
  readonly recordsRead: number;
}

/** Runs a mapper. It always drains standard input, because Hadoop silently drops unread input. */
export function runMapChild(child: MapChild): ChildResult {
  const { config, settings, input, output, onProgress, currentRecord, direct } = child;
  const task = createStreamingMapTask(config, createPairOutput(settings, output));
  child.trackPosition(() => task.where());
  currentRecord?.begin(config.file);
  const onRecord = (offset: number | null): void => {
    currentRecord?.at(offset);
    direct?.progress?.onRecord(offset);
    onProgress();
  };
  const onFile = (path: string): void => {
    currentRecord?.begin(path);
    direct?.progress?.onFile();
    onProgress();
  };
  const onRead = (bytesRead: number): void => direct?.progress?.onRead(bytesRead);
  const split = settings.input === 'numbered-lines' ? numberedLines(child) : null;
  const bytes =
    direct === undefined || config.job.source !== null
      ? split
      : direct.read({ slices: direct.slices, format: inputFormatOf(config.job), onFile, onRead });
  const { counters } = runMapTask(task, bytes, onRecord);
  for (let chunk = input.next(); chunk !== null; chunk = input.next());
  output.flush();
  return { counters, recordsRead: direct === undefined ? (split?.recordsRead() ?? 0) : 1 };
}

/** Standard input as a split, which counts the Hadoop records that it receives. */
interface CountingInput extends MapInput {
  readonly mustBeDrained: true;
  recordsRead(): number;
}

/**
 * Presents the `offset TAB line` records on standard input as the task's split, and counts them, so
 * that the client can check that none was lost.
 */
function numberedLines({ config: { job, file }, base, input }: MapChild): CountingInput {
  const format = inputFormatOf(job);
  const openNumbered = format.openNumbered?.bind(format);
  if (openNumbered === undefined)
    throw new Error('The planned input mode does not match the input format');
  // The built-in formats count the lines they read. For a custom format, count them here.
  let countedByFormat = null as number | null;
  let lines = 0;
  return {
    base,
    open(record, taskContext) {
      const context: FormatContext = {
        ...taskContext,
        count(counter, n) {
          if (counter === NUMBERED_LINES) countedByFormat = (countedByFormat ?? 0) + n;
          else taskContext.count(counter, n);
        },
      };
      const parser = openNumbered(file, record, context);
      let isParserDone = false;
      return {
        write(chunk) {
          isParserDone ||= !parser.write(chunk);
          if (countedByFormat === null) lines += linesIn(chunk);
          return true; // keep counting after the parser is done
        },
        end: () => parser.end(),
      };
    },
    next: () => input.next(),
    mustBeDrained: true,
    recordsRead: () => countedByFormat ?? lines,
  };
}

function linesIn(chunk: Uint8Array): number {
  let count = 0;
  for (let at = chunk.indexOf(LF); at >= 0; at = chunk.indexOf(LF, at + 1)) count++;
  return count;
}
