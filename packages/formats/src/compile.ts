// Generates functions that build records. An object literal is an order of magnitude faster than
// assigning properties by name. Text from the input enters the source only through `escapeAll`.

/** Writes every UTF-16 code unit as `\uXXXX`, which is inert in a string literal and in a RegExp. */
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

/**
 * Compiles an expression in the variable `values`. Returns null if Node runs with
 * `--disallow-code-generation-from-strings`.
 */
export function compile<T>(expression: string): ((values: readonly string[]) => T) | null {
  try {
    // The caller states the type of its expression.
    // oxlint-disable-next-line typescript/no-implied-eval -- see the top of the file
    return new Function('values', `return ${expression};`) as (values: readonly string[]) => T;
  } catch (error) {
    if (error instanceof EvalError) return null;
    throw error;
  }
}
