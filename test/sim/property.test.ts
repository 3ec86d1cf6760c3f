// What one call of a property test simulates: a few rows in memory, and one schedule.
import { csv, job, outputs, parquet, read, run, simulate, type Emit } from 'lisping';
import { expect, test } from 'vitest';
import { variations } from '../support/cases.ts';

const schema = { customer: 'string', cents: 'int' } as const;
const fromCsv = read('orders', csv({ header: true, schema }));
const totalsOf = (orders: typeof fromCsv) =>
  orders.groupBy('customer').aggregate((a) => ({ cents: a.sum('cents') }));
const orders = ['bob', 'ada', 'eve', 'ada', 'joe'].map((customer, cents) => ({ customer, cents }));

test.each(
  variations([
    ['an aggregate', totalsOf(fromCsv), 2],
    ['an aggregate of Parquet', totalsOf(read('orders', parquet({ schema }))), 2],
    ['a sort', fromCsv.sortBy('customer'), 3], // one reduce is that of the sample,
    ['a conversion', fromCsv.write(parquet({ schema })), 0],
  ]),
)('%s gets several tasks, and reports the output of one', async (_name, program, reduces) => {
  const options = { input: { orders }, replicas: 3, seed: 1 };
  const divided = await simulate(program, options);
  const whole = await simulate(program, { ...options, splitBytes: 1_000_000 });
  expect(whole.tasks.map.total).toBe(1);
  expect(divided).toMatchObject({ verdict: 'passed', seed: '1', output: whole.output });
  expect(divided.tasks.map.total).toBeGreaterThan(1);
  expect(divided.tasks.reduce.total).toBe(reduces);
});

test('the reduces that the user has set stay', async () => {
  const result = await simulate(totalsOf(fromCsv), { input: { orders }, replicas: 3, reduces: 1 });
  expect(result.tasks.reduce.total).toBe(1);
});

test.each([
  ['a', 'b'],
  ['short', 'long'.repeat(10)],
  ['long'.repeat(10), 'short'],
])('the lines %s and %s reach different maps', async (...lines) => {
  const byTask = job({
    map(line, emit: Emit<string, number>, context) {
      context.counter(`task ${context.task}`);
      emit(line, 1);
    },
  });
  const { counters } = await simulate(byTask, { input: { lines }, replicas: 3, seed: 1 });
  expect(JSON.stringify(counters).match(/task \d+/g)).toHaveLength(2);
});

test.each([
  ['with', totalsOf(fromCsv)],
  ['without', fromCsv.select('cents')],
])(
  "the first schedule of a program %s a shuffle runs a task's code again",
  async (_name, program) => {
    for (const seed of variations([0, 1, 2, 3, 4])) {
      const options = { input: { orders }, replicas: 5, seed };
      const withFaults = await simulate(program, { ...options, faults: 'swarm' });
      const without = await simulate(program, options);
      expect(withFaults.output).toEqual(without.output);
      expect(withFaults.memo.misses).toBeGreaterThan(without.memo.misses);
    }
  },
);

test('a program object whose state stops changing after one run fails', async () => {
  const seen = new Set<string>();
  const firsts = fromCsv.filter(({ customer }) => seen.size < seen.add(customer).size);
  const { error } = await simulate(firsts, { input: { orders }, replicas: 3, seed: 1 });
  expect(error?.code).toBe('LISPING_E_IMPURE');
});

test.each([csv({ header: true, schema }), parquet({ schema })])(
  'a real run reads each row once from small splits of $name rows',
  async (format) => {
    const program = outputs({ rows: read('orders', format) });
    const result = await run(program, { input: { orders }, splitBytes: 20 });
    expect(result.outputs.rows).toEqual(orders);
  },
);
