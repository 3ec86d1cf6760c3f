import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Queue } from './queue.ts';

test('a queue behaves like an array, also when it compacts itself', async () => {
  const bursts = fc.array(fc.tuple(fc.nat(30), fc.nat(30)));
  await fc.assert(
    fc.property(bursts, (steps) => {
      const queue = new Queue<number>();
      const model: number[] = [];
      let next = 0;
      for (const [pushes, shifts] of steps) {
        for (let i = 0; i < pushes; i++) {
          queue.push(next);
          model.push(next++);
        }
        const taken = Array.from({ length: shifts }, () => queue.shift());
        expect(taken).toEqual(Array.from({ length: shifts }, () => model.shift()));
        expect(queue).toHaveLength(model.length);
        expect([queue.at(0), queue.at(3)]).toEqual([model[0], model[3]]);
      }
    }),
    { numRuns: 20 },
  );
});
