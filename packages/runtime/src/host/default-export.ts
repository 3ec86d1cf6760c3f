// Finds the default export of a job file, in the same way on every host.

/** Returns the default export of a module, or undefined if it has none. */
export function defaultOf(module: unknown): unknown {
  return typeof module === 'object' && module !== null && 'default' in module
    ? module.default
    : undefined;
}

/**
 * Returns the real export of a job that tsc compiled to CommonJS, which an ES module sees at
 * `default.default`.
 */
export function unwrapTranspiled(exported: unknown): unknown {
  const isTranspiled =
    typeof exported === 'object' && exported !== null && '__esModule' in exported;
  return isTranspiled ? defaultOf(exported) : exported;
}
