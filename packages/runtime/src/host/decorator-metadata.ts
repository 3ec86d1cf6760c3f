// Notices when a library asks for the type metadata that `tsc` would have emitted for a decorator.
// The bundler emits none, so `Reflect.getMetadata('design:type', Order.prototype, 'cents')` gives
// undefined, and a library such as class-transformer then leaves the field unconverted.
//
// We watch the calls, because a search of the bundle's text would refuse every NestJS project.
import { type Locate } from './stack.ts';
import { describeLine } from '@lisping/core';
import { replaceCalls } from './intercept.ts';
import type { HostWarning } from './stops.ts';

/** The global function to which a bundle reports each class or member that it decorates. */
export const DECORATE_HOOK = 'lisping.decorate';

const TYPE_KEY = /^design:(type|paramtypes|returntype)$/;

/**
 * Watches for the rest of this thread's life. The returned function gives a warning for the first
 * read of missing metadata since its last call.
 */
export function watchDecoratorMetadata(): (locate: Locate) => HostWarning[] {
  /** The decorated members of each class or prototype. Undefined stands for the class itself. */
  const decorated = new WeakMap<object, Set<unknown>>();
  const watchedReaders = new WeakSet<object>();
  let first: { readonly key: string; readonly error: Error } | undefined;

  const wouldHaveMetadata = (target: unknown, member: unknown): boolean => {
    if (typeof target !== 'function' && (typeof target !== 'object' || target === null))
      return false;
    // The metadata of a class lists the parameters of its constructor, which may have none.
    const hasTypes = member !== undefined || (typeof target === 'function' && target.length > 0);
    if (hasTypes && decorated.get(target)?.has(member) === true) return true;
    return wouldHaveMetadata(Reflect.getPrototypeOf(target), member);
  };

  const watchReader = (name: string): void => {
    const reader: unknown = Reflect.get(Reflect, name);
    if (typeof reader !== 'function' || watchedReaders.has(reader)) return;
    replaceCalls(Reflect, name, (read, self, args) => {
      const result = Reflect.apply(read, self, args);
      const [key, target, member] = args;
      const isMissing = result === undefined && typeof key === 'string' && TYPE_KEY.test(key);
      if (isMissing && wouldHaveMetadata(target, member)) first ??= { key, error: new Error() };
      return result;
    });
    watchedReaders.add(Reflect.get(Reflect, name) as object);
  };

  Reflect.set(globalThis, DECORATE_HOOK, (target: object, member: unknown) => {
    decorated.set(target, (decorated.get(target) ?? new Set()).add(member));
    // Node lacks these functions. The program installs them, usually with reflect-metadata.
    watchReader('getMetadata');
    watchReader('getOwnMetadata');
  });

  return (locate) => {
    if (first === undefined) return [];
    const { key, error } = first;
    first = undefined;
    const where = locate(error);
    const reader = where === undefined ? 'A library' : `The code at ${describeLine(where)}`;
    const message = `${reader} reads the decorator metadata "${key}", which the bundler does not emit`;
    return [{ kind: 'LISPING_W_DECORATOR_METADATA', message }];
  };
}
