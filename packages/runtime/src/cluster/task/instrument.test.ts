// What counts as the progress of a task.
import { job, type AnyJob, type Emit, type MapContext } from '@lisping/core';
import { afterEach, expect, test, vi } from 'vitest';
import { instrument, Pacer } from './instrument.ts';

afterEach(() => vi.restoreAllMocks());

type Action = (
  emit: Emit<unknown, unknown>,
  context: MapContext,
  values: Iterator<unknown>,
) => void;

const ACTIONS: Record<string, Action> = {
  emit: (emit) => emit('key', 1),
  counter: (_emit, context) => context.counter('name'),
  status: (_emit, context) => context.status('text'),
  value: (_emit, _context, values) => void values.next(),
  nothing: () => undefined,
};

test.each([
  ['map', 'emit', 10],
  ['map', 'counter', 10],
  ['map', 'status', 10],
  ['map', 'nothing', 0],
  ['reduce', 'emit', 10],
  ['reduce', 'counter', 10],
  ['reduce', 'status', 10],
  ['reduce', 'value', 10],
  ['reduce', 'nothing', 0],
])(
  'one slow call of %s with ten times %s reports progress %i more times',
  (phase, action, expected) => {
    let now = 1000;
    vi.spyOn(performance, 'now').mockImplementation(() => now);
    const values = Array.from({ length: 10 }).values();
    const work = (emit: Emit<unknown, unknown>, context: MapContext): void => {
      for (let i = 0; i < 10; i++) {
        now += 1000;
        ACTIONS[action]!(emit, context, values);
      }
    };
    const slow: AnyJob = {
      ...job({ map: () => undefined }),
      map: (_record, emit, context) => work(emit, context),
      reduce: (_key, _values, emit, context) => work(emit, context as MapContext),
    };
    const report = vi.fn<() => void>();
    const { map, reduce } = instrument(slow, new Pacer(report), null);
    const context = { counter: () => undefined, status: () => undefined } as unknown as MapContext;
    if (phase === 'map') map('record', () => undefined, context);
    else reduce!('key', values, () => undefined, context);
    expect(report).toHaveBeenCalledTimes(1 + expected); // the call itself counts
  },
);
