/** Sequential models of common objects, for the linearizability checker. */
import { LispingError } from '@lisping/core';
import type { SequentialModel } from './linearizable.ts';
import { isEqual } from './plain-data.ts';
import { formatValue } from './timeline/values.ts';

/** A call on a register. Values are plain data, and are compared by content. */
export type RegisterCall<Value = unknown> =
  /** The output is the value. */
  | { readonly kind: 'read' }
  /** The output is ignored. */
  | { readonly kind: 'write'; readonly value: Value }
  /**
   * Compare-and-set. It writes `value` if the register holds `expected`, and the output is whether
   * it did.
   */
  | { readonly kind: 'cas'; readonly expected: Value; readonly value: Value };

/**
 * A call on one key of a store. A key that is absent has the value null, and the output of `delete`
 * is ignored.
 */
export type KeyValueCall<Value = unknown> = { readonly key: string | number } & (
  RegisterCall<Value | null> | { readonly kind: 'delete' }
);

/**
 * The model of a register that holds `initial` at first.
 *
 * @example
 * const input = { kind: 'cas', expected: 0, value: 1 } as const;
 * linearizable(
 *   [{ client: 'a', input, output: true, began: 0, ended: 10 }],
 *   registerModel(0),
 * );
 * // true
 */
export function registerModel(
  initial: unknown = null,
): SequentialModel<{ readonly value: unknown }, RegisterCall, unknown> {
  return { initial: { value: initial }, after: afterRegisterCall };
}

/**
 * The model of a key-value store that is empty at first. Each key is a register.
 *
 * @example
 * const input = { kind: 'read', key: 'color' } as const;
 * linearizable(
 *   [{ client: 'a', input, output: null, began: 0, ended: 10 }],
 *   keyValueModel(),
 * );
 * // true
 */
export function keyValueModel(): SequentialModel<
  { readonly value: unknown },
  KeyValueCall,
  unknown
> {
  const absent = { value: null };
  return {
    initial: absent,
    keyOf: ({ key }) => key,
    after: (state, call, output) =>
      call.kind === 'delete' ? absent : afterRegisterCall(state, call, output),
  };
}

/** The value is wrapped because it can be null, which a model returns for an impossible output. */
interface Register {
  readonly value: unknown;
}

function afterRegisterCall(state: Register, call: RegisterCall, output: unknown): Register | null {
  const canReturn = (value: unknown): boolean => output === undefined || isEqual(output, value);
  switch (call.kind) {
    case 'read':
      return canReturn(state.value) ? state : null;
    case 'write':
      return { value: call.value };
    case 'cas': {
      const matches = isEqual(state.value, call.expected);
      if (!canReturn(matches)) return null;
      return matches ? { value: call.value } : state;
    }
    default:
      // An untyped client can record anything.
      throw new LispingError(
        'LISPING_E_USAGE',
        `The model has no call ${formatValue(call satisfies never)}. Use the kind "read", "write" or "cas", or "delete" for a key`,
      );
  }
}
