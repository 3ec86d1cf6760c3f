// The `values` argument of `reduce` and of a combine function.
import { LispingError } from '../errors/lisping-error.ts';
import type { FailureTracker } from './failure-tracker.ts';

/** Marks the end of the values, since `undefined` is a valid value. */
export const NO_VALUE: unique symbol = Symbol('no value');

/**
 * Makes the instances of an iterable class throw when they are used as arrays, where they would
 * silently look empty. A proxy ends their prototype chain, so their own members cost nothing extra.
 */
export function rejectArrayUse(prototype: object, what: string, name: string): void {
  const reject = (use: string): never => {
    throw new TypeError(
      `${what} are not an array, and do not support ${use}. Loop with for...of, or copy them with [...${name}].`,
    );
  };
  const last = new Proxy(Object.create(Reflect.getPrototypeOf(prototype)) as object, {
    ownKeys: () => reject('for...in'),
    get(target, key, receiver): unknown {
      if (key === Symbol.toPrimitive || key === 'toJSON') reject('conversion to text or a number');
      if (typeof key === 'string' && /^-?\d+$/.test(key)) reject(`[${key}]`);
      const isOfArrays = typeof key === 'string' && key in Array.prototype && !(key in target);
      return isOfArrays || key === 'size' ? reject(`.${key}`) : Reflect.get(target, key, receiver);
    },
  });
  Object.setPrototypeOf(prototype, last);
}

/**
 * Also rejects `Object.keys` and `{ ...values }`. A proxy is slow, so only a task's first key gets
 * one.
 */
export function rejectEnumeration<T extends object>(values: T): T {
  return new Proxy(values, {
    ownKeys() {
      throw new TypeError(
        'The values of a key are not an array, and have no indexes. Loop with for...of, or copy them with [...values].',
      );
    },
    get(target, key): unknown {
      const member: unknown = Reflect.get(target, key);
      return typeof member === 'function' && key !== 'constructor' ? member.bind(target) : member;
    },
  });
}

/** A single-pass iterable that is valid only while the function that received it runs. */
export class Values implements Iterable<unknown>, Iterator<unknown, undefined> {
  static {
    rejectArrayUse(this.prototype, 'The values of a key', 'values');
  }

  #state: 'fresh' | 'reading' | 'closed' = 'fresh';
  readonly #pull: () => unknown;
  readonly #failures: FailureTracker;

  /** @param pull - Returns the next value, or `NO_VALUE` at the end. */
  constructor(pull: () => unknown, failures: FailureTracker) {
    this.#pull = pull;
    this.#failures = failures;
  }

  [Symbol.iterator](): this {
    if (this.#state === 'reading') throw this.#fail('The values of a key were iterated twice');
    if (this.#state === 'closed') throw this.#late();
    this.#state = 'reading';
    return this;
  }

  next(): IteratorResult<unknown, undefined> {
    if (this.#state === 'closed') throw this.#late();
    const value = this.#pull();
    return value === NO_VALUE ? { done: true, value: undefined } : { done: false, value };
  }

  /** Invalidates the values once the job's function has returned. */
  close(): void {
    this.#state = 'closed';
  }

  #late(): LispingError {
    return this.#fail('The values of a key were iterated after the function had returned');
  }

  #fail(message: string): LispingError {
    return this.#failures.record(new LispingError('LISPING_E_VALUES_TWICE', message));
  }
}
