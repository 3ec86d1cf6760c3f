// Implements `--trace FILE`. It writes one JSON object per line, or Chrome's trace event format
// (which Perfetto opens) if the file name ends in `.json`.
import type { TraceEvent } from '@lisping/sim';
import { chromeEvents } from '@lisping/sim/report';
import { createAtomicFile } from '@lisping/storage/io';

export interface TraceFile {
  write(event: TraceEvent): void;
  /** Starts the next pipeline pass. */
  nextPass(): void;
  finish(): void;
}

/** Opens the file immediately. @throws LISPING_E_FILE, LISPING_E_DISK_FULL */
export function createTraceFile(path: string): TraceFile {
  return path.toLowerCase().endsWith('.json') ? chromeFile(path) : lineFile(path);
}

function lineFile(path: string): TraceFile {
  const file = createAtomicFile(path, 'trace');
  return {
    write: (event) => file.write(`${JSON.stringify(event)}\n`),
    nextPass: () => {},
    finish: () => file.finish(),
  };
}

/** Buffers all events, because a slice cannot be written until its end is known. */
function chromeFile(path: string): TraceFile {
  const file = createAtomicFile(path, 'trace');
  const passes: TraceEvent[][] = [[]];
  return {
    write: (event) => void passes.at(-1)?.push(event),
    nextPass: () => void passes.push([]),
    finish: () => {
      file.write('{"traceEvents":[');
      let separator = '\n';
      for (const event of chromeEvents(passes)) {
        file.write(`${separator}${JSON.stringify(event)}`);
        separator = ',\n';
      }
      file.write('\n],"displayTimeUnit":"ms"}\n');
      file.finish();
    },
  };
}
