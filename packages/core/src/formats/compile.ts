// The one module that generates code. An object literal is an order of magnitude faster than
// assigning properties by name. Names from the input or the program enter the source only through
// `escapeAll`, and values never do. Every caller also works if code cannot be generated.
//
// V8 optimizes a closure for all its uses at once, so generic code between a Parquet page and an
// accumulator is slow everywhere. Generated code gives each schema and each use its own machine
// code. Each fast path has a plain one beside it, which reports the errors.

/**
 * Writes every UTF-16 code unit as `\uXXXX`, which is inert in a string literal and in a RegExp.
 */
export function escapeAll(text: string): string {
  return text.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Returns the source of an object literal. Each entry is a property name and an expression. */
export function objectLiteral(entries: readonly (readonly [string, string])[]): string {
  const properties = entries.map(([name, expression]) => {
    const literal = `"${escapeAll(name)}"`;
    // Unless it is computed, this key sets the prototype.
    return `${name === '__proto__' ? `[${literal}]` : literal}: ${expression}`;
  });
  return `{ ${properties.join(', ')} }`;
}

type Compiled<T, V> = (values: readonly V[]) => T;

const CACHED_MAX = 1024;
/**
 * The compiled functions. Each task evaluates the program again, and finds here the code that V8
 * has optimized.
 */
const cache = new Map<string, unknown>();
let compilations = 0;

/**
 * Compiles an expression in the variable `values`. Returns null if Node runs with
 * `--disallow-code-generation-from-strings`. Calls with the same expression and `use` share one
 * function, and so its machine code. `use` affects only speed, and never becomes code.
 */
export function compile<T, V = string>(expression: string, use = ''): Compiled<T, V> | null {
  const key = `${expression.length} ${expression} ${use}`;
  if (cache.size >= CACHED_MAX) cache.clear();
  if (!cache.has(key)) cache.set(key, newFunction(expression));
  return cache.get(key) as Compiled<T, V> | null; // the caller states the type of its expression
}

/**
 * Makes later calls of `compile` return new functions. V8 treats the variables of a closure as
 * constants only while it is the only closure of its function. So generated code is fastest in the
 * first task that uses it, and a long task gains more from new code than it loses by compiling.
 */
export function forgetCompiledCode(): void {
  cache.clear();
}

function newFunction(expression: string): unknown {
  try {
    // Without the number, V8's own cache would return an earlier function's code.
    // oxlint-disable-next-line typescript/no-implied-eval -- see the top of the file
    return new Function('values', `return ${expression}; // ${compilations++}`);
  } catch (error) {
    if (error instanceof EvalError) return null;
    throw error;
  }
}

/** Bounds the size of the generated code. */
export const COMPILED_COLUMNS_MAX = 4096;
/**
 * V8 stores a larger object as a hash table, and filling one is five times as fast as copying it.
 */
const COPIED_COLUMNS_MAX = 1020;

/**
 * Returns a function that names the first fields of a row. With more than `compiledMax` names, it
 * generates no code.
 */
export function createToObject<T>(
  names: readonly string[],
  compiledMax: number = COMPILED_COLUMNS_MAX,
): (fields: readonly T[]) => Record<string, T> {
  if (names.length <= compiledMax) {
    const literal = objectLiteral(names.map((name, i) => [name, `values[${i}]`]));
    const compiled = compile<Record<string, T>, T>(literal);
    if (compiled !== null) return compiled;
  }
  if (names.length > COPIED_COLUMNS_MAX) {
    return (fields) => {
      // Without a prototype, `__proto__` is a name like any other.
      const record = Object.create(null) as Record<string, T>; // it is empty
      names.forEach((name, i) => (record[name] = fields[i]!));
      Reflect.setPrototypeOf(record, Object.prototype);
      return record;
    };
  }
  // Copying a blank record is faster than adding properties, and is safe for `__proto__`.
  const blank: Record<string, T> = Object.fromEntries(names.map((name) => [name, null as T]));
  return (fields) => {
    const record = { ...blank };
    names.forEach((name, i) => (record[name] = fields[i]!));
    return record;
  };
}

/**
 * Returns a function that creates an object with these names. It calls `getters` in order for their
 * values.
 */
export function createFromGetters<A = void>(
  names: readonly string[],
  getters: readonly ((argument: A) => unknown)[],
): (argument: A) => Record<string, unknown> {
  if (names.length <= COMPILED_COLUMNS_MAX) {
    const parameters = names.map((_, at) => `get${at}`).join(', ');
    const literal = objectLiteral(names.map((name, at) => [name, `get${at}(argument)`]));
    const bind = compile<(argument: A) => Record<string, unknown>, unknown>(
      `((${parameters}) => (argument) => (${literal}))(...values)`,
    );
    if (bind !== null) return bind(getters);
  }
  const toObject = createToObject<unknown>(names);
  return (argument) => toObject(getters.map((get) => get(argument)));
}

/**
 * Returns a copy of `factory` for one `use`, so that its closures get their own machine code. V8
 * keeps one record of types and call targets for all closures of a function, so a helper such as
 * `(row) => row[name]` sees every column of a program, and is optimized for none.
 *
 * The copy is compiled from the source text, so `factory` must refer only to its parameters.
 */
export function specialize<F extends (...args: never[]) => unknown>(use: string, factory: F): F {
  return compile<F>(String(factory), use)?.([]) ?? factory;
}
