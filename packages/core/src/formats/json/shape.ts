// The fast path of JSON Lines without a schema. Most files repeat one shape, and a regular
// expression with a compiled object literal reads it faster than JSON.parse, which interns every
// key and every short string. The expression matches only lines for which both give the same value.
//
// A shape is the names and nesting of an object's properties. For example, the sample
// `{"id":1,"tag":"a"}` gives an expression for lines with a scalar `id` and then a scalar `tag`. A
// line that matches is a hit, and any other a miss.
import { detach } from '@lisping/core';
import { compile, escapeAll, objectLiteral } from '../compile.ts';

const STRING = String.raw`"([^"\\\0-\x1f]*)"`; // without escapes
const NUMBER = String.raw`-?(?:0|[1-9]\d{0,14})(?:\.\d+)?`; // finite, and safe if an integer
const SCALAR = `(?:${STRING}|(${NUMBER})|(true|false)|null)`;

/** Bounds the size and the depth of the regular expression. */
const SAMPLE_LENGTH_MAX = 2048;
/** The misses before the first sample, and the most by which misses may exceed hits after one. */
const MISSES_MAX = 64;
/** The misses between dropping a shape and the next sample, which amortize its compilation. */
const BACKOFF_MISSES = 16_384;

/** Returns the value of a line, or undefined if the line has another shape. */
type ParseShape = (line: string) => unknown;

/** Learns the shape of a split's lines, and drops it when most lines have another. */
export class ShapeCache {
  #parse: ParseShape | null = null;
  #missesLeft = MISSES_MAX; // until the shape is dropped, or a sample is taken if there is none

  /** Returns the value of a line, or undefined if the line needs `JSON.parse`. */
  parse(line: string): unknown {
    const value = this.#parse?.(line);
    if (value !== undefined && this.#missesLeft < MISSES_MAX) this.#missesLeft++;
    return value;
  }

  /** Records a valid line that `parse` did not read. Call it before the job can modify `value`. */
  miss(line: string, value: unknown): void {
    if (--this.#missesLeft > 0) return;
    const isSample = this.#parse === null && line.length <= SAMPLE_LENGTH_MAX;
    this.#parse = isSample ? compileShape(value) : null;
    this.#missesLeft = this.#parse === null ? BACKOFF_MISSES : MISSES_MAX;
  }
}

/** Compiles a parser for values with the keys of `sample`. Returns null if it has an array. */
function compileShape(sample: unknown): ParseShape | null {
  let groups = 0;
  const group = (): string => `values[${++groups}]`;
  const describe = (value: unknown): { pattern: string; code: string } | null => {
    if (Array.isArray(value)) return null;
    if (typeof value !== 'object' || value === null) {
      const string = group();
      const number = group();
      const boolean = group();
      const other = `${number} ? +${number} : ${boolean} ? ${boolean} === 'true' : null`;
      return { pattern: SCALAR, code: `${string} ?? (${other})` };
    }
    const patterns: string[] = [];
    const entries: [string, string][] = [];
    for (const [key, member] of Object.entries(value)) {
      const part = describe(member);
      if (part === null) return null;
      patterns.push(`${escapeAll(JSON.stringify(key))}: ?${part.pattern}`);
      entries.push([key, part.code]);
    }
    return { pattern: `\\{${patterns.join(', ?')}\\}`, code: objectLiteral(entries) };
  };
  const shape = describe(sample);
  const build = shape && compile(shape.code);
  if (!shape || !build) return null;
  const pattern = new RegExp(`^${shape.pattern}$`);
  return (line) => {
    const match = pattern.exec(detach(line));
    return match === null ? undefined : build(match);
  };
}
