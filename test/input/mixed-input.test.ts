// A program with one input, which is bound to a directory of several tables.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratch } from '../support/cli.ts';
import { check, csv, isLispingError, read, run, simulate } from 'lisping';
import { describe, expect, test } from 'vitest';

const orders = read('orders', csv({ header: true, schema: { total: 'int' } }));

function directoryOf(files: Record<string, string>): string {
  const directory = scratch();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

type Command = (
  input: string,
) => Promise<{ warnings: readonly object[]; error?: { hint: string } | undefined }>;

describe.each<[string, Command]>([
  ['run', (input) => run(orders, { input, allow: ['LISPING_W_MIXED_INPUT'] })],
  ['check', (input) => check(orders, { input, seed: 1 })],
  ['simulate', (input) => simulate(orders, { input, seed: 1, replicas: 2 })],
])('%s', (_, command) => {
  async function hintFor(files: Record<string, string>): Promise<string | undefined> {
    const { error } = await command(directoryOf(files)).catch((thrown: unknown) => ({
      error: isLispingError(thrown) ? thrown : undefined,
    }));
    return error?.hint;
  }

  test.each([
    ['header', 'name\nada\n'],
    ['record', 'total\nada\n'],
  ])('says once how to bind the file, if the %s of another file fails', async (__, customers) => {
    const hint = await hintFor({ 'orders.csv': 'total\n1\n', 'customers.csv': customers });
    expect(hint?.match(/--input '?orders=\S*orders\.csv/g)).toHaveLength(1);
  });

  test('does not blame the binding for a record of the right file', async () => {
    const hint = await hintFor({ 'orders.csv': 'total\nada\n', 'customers.csv': 'total\n1\n' });
    expect(hint).toBeDefined();
    expect(hint).not.toContain('--input');
  });

  test('only warns if the other file fits the schema', async () => {
    const result = await command(
      directoryOf({ 'orders.csv': 'total\n1\n', 'old.csv': 'total\n2\n' }),
    );
    expect(result.error).toBeUndefined();
    expect(result.warnings).toContainEqual(
      expect.objectContaining({ code: 'LISPING_W_MIXED_INPUT' }),
    );
  });
});
