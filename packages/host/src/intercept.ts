// Observes the calls of a built-in function.
import { syncImports } from './sync-imports.ts';

/**
 * Calls `before` ahead of each call of `owner[name]`, whose arguments it may change. Returns a
 * function that undoes this.
 */
export function intercept(
  owner: object,
  name: string,
  before: (args: unknown[]) => void,
): () => void {
  return replaceCalls(
    owner,
    name,
    (target, self, args) => (before(args), Reflect.apply(target, self, args)),
  );
}

/** Handles a call in place of the function `target`. */
type Apply = (target: (...args: unknown[]) => unknown, self: unknown, args: unknown[]) => unknown;

/** Passes each call of `owner[name]` to `apply`. Returns a function that undoes this. */
export function replaceCalls(owner: object, name: string, apply: Apply): () => void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return () => {};
  const isOwn = Object.hasOwn(owner, name);
  const wrapper = new Proxy(original, { apply });
  Reflect.set(owner, name, wrapper);
  return () => {
    if (isOwn) Reflect.set(owner, name, original);
    else Reflect.deleteProperty(owner, name);
  };
}

/**
 * Shares a patch of Node's modules among callers that nest or overlap. Each call of the result
 * returns a function that releases the patch. The first call installs the patch, and the last
 * release undoes it.
 */
export function sharePatch(install: () => readonly (() => void)[]): () => () => void {
  let users = 0;
  let restores: readonly (() => void)[] = [];
  return () => {
    if (users++ === 0) {
      restores = install();
      syncImports();
    }
    return () => {
      if (--users > 0) return;
      for (const restore of restores) restore();
      syncImports();
    };
  };
}
