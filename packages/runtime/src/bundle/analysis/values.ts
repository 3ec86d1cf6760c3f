// What the interpreter knows about the value of an expression, and how such values combine.
import type { ColumnComparison, Condition } from '@lisping/core';

export interface Value {
  /** Evaluating the expression may change something, or read something that changes. */
  readonly hasEffect?: boolean;
  /** Returns the real code of the expression, if it depends only on the row and on constants. */
  readonly compile?: () => Computation | undefined;
  /** The value is that of a column, or the first `prefixLength` characters of it. */
  readonly column?: Pick<ColumnComparison, 'column' | 'prefixLength'>;
  /** The value is the row, or an object literal. */
  readonly object?: ObjectValue | undefined;
  /** Decides whether the value is truthy. */
  readonly condition?: Condition | undefined;
  /** The only truthy value that it can have is `true`. */
  readonly isBoolean?: boolean;
  /** The value is the result of `indexOf`, and at least 0 if this value is true. */
  readonly search?: Value;
  /** The value is a function of the program. This interprets a call of it. */
  readonly call?: (given: readonly Value[]) => Value;
  /** The value is a computed constant. This records that the part at these properties is used. */
  readonly onUse?: (properties: readonly string[]) => void;
  /** The value is a function of JavaScript or of Lisping, or an object such as `Math`. */
  readonly isBuiltIn?: boolean | undefined;
}

export interface Computation {
  readonly run: (row: object) => unknown;
  readonly usesRow: boolean;
}

export interface ObjectValue {
  readonly properties: ReadonlyMap<string, Value>;
  /** True if each other property is the column of that name. */
  readonly hasColumns: boolean;
}

export const UNKNOWN: Value = {};
export const EFFECT: Value = { hasEffect: true };
export const TRUE: Value = { condition: { kind: 'constant', isTrue: true }, isBoolean: true };
export const FALSE: Value = { condition: { kind: 'constant', isTrue: false }, isBoolean: true };

export function ofConstant(value: unknown): Value {
  return { compile: () => ({ run: () => value, usesRow: false }) };
}

/** Evaluates an expression that is the same for every row. Returns undefined for any other. */
export function findConstant({ compile, hasEffect }: Value): { value: unknown } | undefined {
  const computation = hasEffect ? undefined : compile?.();
  if (computation === undefined || computation.usesRow) return undefined;
  try {
    return { value: computation.run({}) };
  } catch {
    return undefined; // a task reports the error, if it ever gets there
  }
}

export function toCondition(value: Value): Condition {
  if (value.condition !== undefined) return value.condition;
  if (value.hasEffect) return { kind: 'effect' };
  const constant = findConstant(value);
  if (constant !== undefined) return { kind: 'constant', isTrue: Boolean(constant.value) };
  return createTest(value, toComparison(value, 'truthy', [], false));
}

/** `value` is that of the whole test. */
export function createTest(value: Value, comparison: ColumnComparison | undefined): Condition {
  return { kind: 'test', comparison, run: value.compile?.()?.run };
}

/**
 * Returns the value of code that uses its operands in a way that is not followed. It is unknown,
 * and has their effects, including those of an operand that is a function, since it may be called.
 */
export function combine(operands: readonly Value[]): Value {
  for (const { onUse } of operands) onUse?.([]);
  const hasEffect = (value: Value): boolean =>
    value.hasEffect === true || (value.call !== undefined && hasEffect(value.call([])));
  return operands.some(hasEffect) ? EFFECT : UNKNOWN;
}

/** Returns the value of `test ? whenTrue : whenFalse`. */
export function choose(test: Value, whenTrue: Value, whenFalse: Value): Value {
  const hasEffect = combine([test, whenTrue, whenFalse]).hasEffect === true;
  const [a, b] = hasEffect ? [] : [whenTrue.object, whenFalse.object];
  return {
    hasEffect,
    isBoolean: whenTrue.isBoolean === true && whenFalse.isBoolean === true,
    condition: {
      kind: 'if',
      test: toCondition(test),
      whenTrue: toCondition(whenTrue),
      whenFalse: toCondition(whenFalse),
    },
    object: a && b && intersect(a, b),
  };
}

export function negate(value: Value): Value {
  return choose(value, FALSE, TRUE);
}

/** Returns the property of an object, without its code. */
export function propertyOf({ properties, hasColumns }: ObjectValue, name: string): Value {
  return properties.get(name) ?? (hasColumns ? { column: { column: name } } : UNKNOWN);
}

/** Returns the column that a value copies whole, or null. */
export function sourceOf({ column }: Value): string | null {
  return column === undefined || column.prefixLength !== undefined ? null : column.column;
}

/** Keeps the properties that copy the same column in both objects. */
function intersect(a: ObjectValue, b: ObjectValue): ObjectValue | undefined {
  if (a.hasColumns !== b.hasColumns) return undefined;
  const properties = new Map<string, Value>();
  for (const name of [...a.properties.keys(), ...b.properties.keys()]) {
    const column = sourceOf(propertyOf(a, name));
    const isSame = column !== null && column === sourceOf(propertyOf(b, name));
    properties.set(name, isSame ? { column: { column } } : UNKNOWN);
  }
  return { properties, hasColumns: a.hasColumns };
}

const MIRRORED = { '<': '>', '<=': '>=', '>': '<', '>=': '<=' } as const;

/** Returns the comparison that `left OPERATOR right` makes, or for `!==` and `!=` its opposite. */
export function toOperatorTest(
  left: Value,
  operator: string,
  right: Value,
): ColumnComparison | undefined {
  const [subject, other] = left.column ? [left, right] : [right, left];
  const constant = subject.column && findConstant(other);
  if (constant === undefined) return undefined;
  const { value } = constant;
  if (isOrdering(operator)) {
    const bound = value instanceof Date ? value.getTime() : value;
    const ordering = subject === left ? operator : MIRRORED[operator];
    // JavaScript takes a null for 0, so a null fails `row.n > 5`. It passes `row.n < 5`, for which
    // a guard stops the run, and so that result is left open.
    const sign = Math.sign(Number(bound));
    const zeroFails = sign !== 0 && sign !== (ordering.startsWith('<') ? 1 : -1);
    const isStrictZero = sign === 0 && !ordering.endsWith('=');
    return toComparison(subject, ordering, [bound], zeroFails || isStrictZero ? false : undefined);
  }
  if (operator === '===' || operator === '!==') return toMembershipTest(subject, [value]);
  const isNullTest = (operator === '==' || operator === '!=') && (value ?? null) === null;
  return isNullTest ? toMembershipTest(subject, [null]) : undefined;
}

function isOrdering(operator: string): operator is keyof typeof MIRRORED {
  return Object.hasOwn(MIRRORED, operator);
}

/** Describes the test of whether a column has one of the `values`. */
export function toMembershipTest(subject: Value, values: unknown[]): ColumnComparison | undefined {
  // `includes` finds NaN, and `===` does not. Only the code itself can tell which is meant.
  if (values.includes(Number.NaN)) return undefined;
  return toComparison(
    subject,
    'in',
    values.filter((each) => each !== null),
    values.includes(null),
  );
}

/** Returns a comparison of a column with constants of one simple type, or else undefined. */
export function toComparison(
  { column }: Value,
  operator: ColumnComparison['operator'],
  constants: readonly unknown[],
  ifNull: boolean | undefined,
): ColumnComparison | undefined {
  const [first = 0] = constants;
  const type = typeof first;
  if (!column || (type !== 'string' && type !== 'number' && type !== 'bigint')) return undefined;
  const texts = constants.map(String);
  if (constants.some((each) => typeof each !== type)) return undefined;
  if (texts.some((text) => /[\uFFFD\p{Surrogate}]/u.test(text))) return undefined;
  // The prefix of a null throws.
  const forNull = column.prefixLength === undefined ? ifNull : undefined;
  return { ...column, operator, type, constants: texts, ifNull: forNull };
}
