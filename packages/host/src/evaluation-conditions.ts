// Gives a program the same time and the same random numbers whenever it is evaluated during one run (ADR 85). Each task
// evaluates the job file anew, so a top-level `const cutoff = Date.now()` would otherwise differ between tasks.
//
// It also records the last use of the clock or a random generator. The planner calls filters to skip partitions, and
// must know if a filter's result depends on more than its row.
import crypto, { createCipheriv, createHash, type Cipher } from 'node:crypto';
import type { ImpureSource } from '@lisping/core';
import { replaceClock } from './clock.ts';
import { replaceCalls } from './intercept.ts';
import { syncImports } from './sync-imports.ts';

/** What the clock and the random generators give while a program is evaluated. It is plain data. */
export interface EvaluationConditions {
  /** The start of the run, in milliseconds since 1970. */
  readonly time: number;
  /** The seed of the random numbers. It must be kept secret, since the program may use them as keys. */
  readonly seed: string;
}

const SEED_BYTES = 16;
/** The bytes of a random fraction. `readUIntBE` takes no more. */
const FRACTION_BYTES = 6;

/** Returns the conditions of a run that starts now. */
export function newEvaluationConditions(): EvaluationConditions {
  return { time: Date.now(), seed: crypto.randomBytes(SEED_BYTES).toString('hex') };
}

/** The evaluation that is in progress. The replaced functions ask for it on each call, since a program may keep them. */
let current: Evaluation | null = null;
let lastSource: ImpureSource | null = null;

/** One evaluation of a program: of its modules, and then of its exported function. */
export class Evaluation {
  /** True once the program has read the clock or drawn a random number. */
  hasUsedConditions = false;
  readonly #conditions: EvaluationConditions | undefined;
  #stream: Cipher | undefined;

  /** Without `conditions`, the program gets the real clock and real random numbers. */
  constructor(conditions: EvaluationConditions | undefined) {
    this.#conditions = conditions;
  }

  /** Applies the conditions until the returned function is called. `prepareHost` has already replaced `crypto`. */
  enter(): () => void {
    if (this.#conditions === undefined) return () => {};
    const restore = observeClockAndMath();
    // oxlint-disable-next-line typescript/no-this-alias -- the replaced functions find the evaluation here
    current = this;
    return () => {
      current = null;
      restore();
    };
  }

  /** Calls `evaluate` under the conditions. */
  run<T>(evaluate: () => T): T {
    const leave = this.enter();
    try {
      return evaluate();
    } finally {
      leave();
    }
  }

  now(): number | undefined {
    this.hasUsedConditions = true;
    return this.#conditions?.time;
  }

  /** Returns the next random bytes, from AES in counter mode. */
  bytes(length: number): Buffer {
    this.hasUsedConditions = true;
    const key = createHash('sha256').update(this.#conditions?.seed ?? '');
    this.#stream ??= createCipheriv('aes-256-ctr', key.digest(), Buffer.alloc(16));
    return this.#stream.update(Buffer.alloc(length));
  }

  fraction(): number {
    return this.bytes(FRACTION_BYTES).readUIntBE(0, FRACTION_BYTES) / 2 ** (8 * FRACTION_BYTES);
  }
}

/** Returns which of the clock and a random generator was used last since the previous call, or null if neither was. */
export function takeImpureSource(): ImpureSource | null {
  const source = lastSource;
  lastSource = null;
  return source;
}

/** Calls `work`, during which `takeImpureSource` sees every source, even if `prepareHost` has not run on this thread. */
export function observingImpureSources<T>(work: () => T): T {
  const restores = [observeClockAndMath(), observeCrypto()];
  syncImports();
  try {
    return work();
  } finally {
    for (const restore of restores) restore();
    syncImports();
  }
}

/** Replaces `Date` and `Math.random`, and returns a function that restores them. A replaced `Date` is slow. */
function observeClockAndMath(): () => void {
  const { now } = Date;
  const { random } = Math;
  const restoreClock = replaceClock(() => {
    lastSource = 'clock';
    return current?.now() ?? now();
  });
  Math.random = () => {
    lastSource = 'random';
    return current?.fraction() ?? random();
  };
  return () => {
    restoreClock();
    Math.random = random;
  };
}

/** Replaces the result of a real call, which has validated the arguments, by seeded random numbers. */
type Reseed = (evaluation: Evaluation, result: never, args: readonly unknown[]) => unknown;

const RESEEDS: Readonly<Record<string, Reseed>> = {
  randomBytes: (evaluation, bytes: Buffer) => evaluation.bytes(bytes.length),
  getRandomValues: (evaluation, array: ArrayBufferView) => refill(evaluation, array),
  randomFillSync: (evaluation, array: ArrayBufferView | ArrayBuffer, [, offset, size]) =>
    refill(evaluation, array, offset as number | undefined, size as number | undefined),
  randomInt(evaluation, _, [first, second]) {
    const min = second === undefined ? 0 : Number(first);
    return min + Math.floor(evaluation.fraction() * (Number(second ?? first) - min));
  },
  randomUUID(evaluation) {
    const hex = evaluation.bytes(16).toString('hex');
    const variant = '89ab'.charAt(Number.parseInt(hex.charAt(16), 16) % 4);
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
  },
};

/** Overwrites `size` elements of an array from `offset` on, and returns the array. */
function refill<A extends ArrayBufferView | ArrayBuffer>(
  evaluation: Evaluation,
  array: A,
  offset = 0,
  size?: number,
): A {
  const view = ArrayBuffer.isView(array) ? array : new Uint8Array(array);
  const width = 'BYTES_PER_ELEMENT' in view ? Number(view.BYTES_PER_ELEMENT) : 1;
  const length = size === undefined ? view.byteLength - offset * width : size * width;
  new Uint8Array(view.buffer, view.byteOffset + offset * width, length).set(
    evaluation.bytes(length),
  );
  return array;
}

/** Replaces the synchronous random functions of `crypto`, and returns a function that restores them. */
export function observeCrypto(): () => void {
  const restores = [crypto, crypto.webcrypto].flatMap((owner) =>
    Object.entries(RESEEDS).map(([name, reseed]) =>
      replaceCalls(owner, name, (target, self, args) => {
        lastSource = 'random';
        const result = Reflect.apply(target, self, args);
        // With a callback, there is no result.
        return current === null || result === undefined
          ? result
          : reseed(current, result as never, args);
      }),
    ),
  );
  return () => {
    for (const restore of restores) restore();
  };
}
