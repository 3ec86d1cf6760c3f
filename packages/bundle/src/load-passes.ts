// Turns the default export of a job file into passes. It gives a dataset program what it cannot get
// by itself: the parameters, and the output of the passes that it broadcasts.
import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { getHeapStatistics } from 'node:v8';
import { isProgram, passesOf, readParameter, type AnyJob, type Context } from '@lisping/core';

const CHUNK_BYTES = 64 * 1024;

/**
 * Returns the passes of a job, a pipeline, a dataset or a function that returns one of these, and null
 * for anything else.
 */
export function loadPasses(
  exported: unknown,
  parameters: Readonly<Record<string, string>> = {},
): readonly AnyJob[] | null {
  const parametersRead: string[] = [];
  let task: Context | undefined;
  const parameter = (name: string, fallback?: string): string => {
    // A function of a row may call this too. Its task then reports the parameter as used.
    if (task === undefined) parametersRead.push(name);
    else task.parameter(name, '');
    return readParameter(parameters, name, fallback);
  };
  const program =
    typeof exported === 'function'
      ? (exported as (context: object) => unknown)({ parameter })
      : exported;
  if (!isProgram(program)) return null;
  return passesOf(program, {
    parametersRead,
    onTask: (context) => void (task = context),
    readLines,
    get memoryBytes() {
      return getHeapStatistics().heap_size_limit / 3;
    },
  });
}

function* readLines(path: string): Generator<string> {
  const [fd, buffer, decoder] = [
    openSync(path, 'r'),
    Buffer.allocUnsafe(CHUNK_BYTES),
    new StringDecoder(),
  ];
  try {
    let rest = '';
    for (let length; (length = readSync(fd, buffer)) > 0;) {
      const lines = decoder.write(buffer.subarray(0, length)).split('\n');
      lines[0] = rest + lines[0]!;
      rest = lines.pop()!;
      yield* lines;
    }
  } finally {
    closeSync(fd);
  }
}
