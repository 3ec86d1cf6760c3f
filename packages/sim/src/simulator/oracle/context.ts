/**
 * The `context` argument that user functions get in the oracle, the sequential run with which a
 * simulation's output is compared. It validates counters but discards them.
 */
import type { MapContext } from '@lisping/core';
import { createRandom } from './random.ts';
import type { OracleInput } from './input.ts';

/** The value of `context.input`. The caller updates it for each record. */
export interface InputPosition {
  file: string;
  offset: number;
}

export function createContext(
  { job, files = {}, parameters }: OracleInput,
  kind: 'map' | 'reduce',
  task: number,
  position: InputPosition,
): MapContext {
  let draw: (() => number) | null = null;
  return {
    task,
    attempt: 0,
    input: position,
    counter(name, n = 1) {
      const isName = name !== '' && !/[,\r\n]/.test(name) && !name.startsWith('lisping.');
      if (!isName || !Number.isSafeInteger(n))
        throw new TypeError(`Invalid counter update: ${name} ${n}`);
    },
    status() {},
    random() {
      draw ??= createRandom([job.links?.index || '', job.name, kind, String(task)].join('\0'));
      return draw();
    },
    hasFile: (name) => Object.hasOwn(files, name),
    file(name) {
      const path = Object.hasOwn(files, name) ? files[name] : undefined;
      if (path === undefined) throw new TypeError(`Missing side file "${name}"`);
      return path;
    },
    parameter(name, fallback) {
      const value = Object.hasOwn(parameters, name) ? parameters[name] : fallback;
      if (value === undefined) throw new TypeError(`Missing parameter "${name}"`);
      return value;
    },
  };
}
