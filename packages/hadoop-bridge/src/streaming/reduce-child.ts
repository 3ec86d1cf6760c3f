// The Streaming reducer: reads sorted lines from standard input and prints what `reduce` emits.
// Hadoop does not delimit groups, so the engine detects key changes as it does in a segment.
import {
  executeReduce,
  PairLineReader,
  type AnyJob,
  type SegmentSource,
  type TaskConfig,
} from '@lisping/core';
import { createLfSplitter } from '@lisping/core/formats';
import type { ChildContext, ChildResult } from './map-child.ts';
import type { ByteStream } from './standard-input.ts';

/** Runs a reducer. The engine consumes each group fully, even if `reduce` does not. */
export function runReduceChild(
  config: TaskConfig,
  { settings, input, output, onProgress, trackPosition, currentRecord }: ChildContext,
): ChildResult {
  const lines = new PairLineReader(settings.pairs === 'token');
  const job = withProgress(config.job, onProgress);
  const source = segmentOf(lines, input, onProgress);
  const write = (chunk: Uint8Array): void => output.write(chunk);
  const { counters } = executeReduce({ ...config, job }, [source], write, {
    trackPosition,
    onKey: currentRecord?.atKey,
  });
  output.flush();
  return { counters, recordsRead: lines.count };
}

/** Wraps `reduce` so that each call reports progress. */
function withProgress(job: AnyJob, onProgress: () => void): AnyJob {
  const { reduce } = job;
  if (reduce === null) return job;
  return {
    ...job,
    reduce(key, values, emit, context) {
      onProgress();
      return reduce(key, values, emit, context);
    },
  };
}

/** Presents standard input as one segment, buffering at most one chunk and one line. */
function segmentOf(
  lines: PairLineReader,
  input: ByteStream,
  onProgress: () => void,
): SegmentSource {
  const blocks = createLfSplitter((bytes, from, to) => lines.add(bytes, from, to));
  let hasEnded = false;
  return {
    next() {
      onProgress();
      while (!hasEnded) {
        const chunk = input.next();
        hasEnded = chunk === null;
        if (chunk === null) blocks.end();
        else blocks.write(chunk);
        const pairs = lines.take();
        if (pairs.length > 0) return pairs;
      }
      return null;
    },
  };
}
