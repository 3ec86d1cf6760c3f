// Observes the calls of a built-in function.
import { syncImports } from './sync-imports.ts';

/**
 * Calls `before` ahead of each call of `owner[name]`, with or without `new`. It may change the
 * arguments. Returns a function that undoes this.
 */
export function intercept(
  owner: object,
  name: string,
  before: (args: unknown[], self: unknown) => void,
): () => void {
  return wrap(owner, name, {
    apply: (target, self, args) => (before(args, self), Reflect.apply(target, self, args)),
    construct: (target, args, type) => (
      before(args, undefined),
      Reflect.construct(target, args, type) as object
    ),
  });
}

/** Handles a call in place of the function `target`. */
type Apply = (target: (...args: unknown[]) => unknown, self: unknown, args: unknown[]) => unknown;

/** Passes each call of `owner[name]` to `apply`. Returns a function that undoes this. */
export function replaceCalls(owner: object, name: string, apply: Apply): () => void {
  return wrap(owner, name, { apply });
}

/** Passes each read of the getter `owner[name]` to `apply`. Returns a function that undoes this. */
export function replaceGetter(owner: object, name: string, apply: Apply): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  if (original === undefined) return () => {};
  const replaced = { ...original };
  replaceCalls(replaced, 'get', apply);
  Object.defineProperty(owner, name, replaced);
  return () => Object.defineProperty(owner, name, original);
}

function wrap(
  owner: object,
  name: string,
  handler: ProxyHandler<Parameters<Apply>[0]>,
): () => void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return () => {};
  const isOwn = Object.hasOwn(owner, name);
  const wrapper = new Proxy(original, handler);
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
