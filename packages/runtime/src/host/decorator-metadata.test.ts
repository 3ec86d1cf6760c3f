import { expect, onTestFinished, test } from 'vitest';
import { DECORATE_HOOK, watchDecoratorMetadata } from './decorator-metadata.ts';

class Order {
  cents = 0;
}
class Refund extends Order {}

test.each([
  ['a decorated field', ['design:type', Order.prototype, 'cents'], 1],
  ['an inherited field', ['design:type', new Refund(), 'cents'], 1],
  ['a field without a decorator', ['design:type', Order.prototype, 'note'], 0],
  ['a constructor without parameters', ['design:paramtypes', Order], 0],
  ["a library's own key", ['columns', Order.prototype, 'cents'], 0],
])('a read of the metadata of %s, with %j, gives %i warnings', (_, args, count) => {
  const reflect = Object.assign(Reflect, { getMetadata: (..._args: unknown[]) => undefined });
  onTestFinished(() => {
    Reflect.deleteProperty(Reflect, 'getMetadata');
    Reflect.deleteProperty(globalThis, DECORATE_HOOK);
  });
  const takeWarnings = watchDecoratorMetadata();
  const decorate = Reflect.get(globalThis, DECORATE_HOOK) as (...args: unknown[]) => void;
  decorate(Order.prototype, 'cents');
  decorate(Order);
  reflect.getMetadata(...args);
  expect(takeWarnings(() => undefined)).toHaveLength(count);
});
