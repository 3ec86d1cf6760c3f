// Lets tests make the calls that Lisping itself never makes, such as `create_table`.
import { assert } from '@lisping/core';
import { RESULT, RpcClient } from './rpc.ts';
import { findSettings, type Environment } from './settings.ts';
import type { Value } from './thrift/values.ts';

export { COLUMN, PARTITION, SERDE, STORAGE, TABLE } from './structs.ts';
export * from './thrift/values.ts';

/**
 * Calls a method on a connection of its own, and returns its result, if it has one.
 *
 * @example
 * await call({ LISPING_CATALOG: url }, 'create_database', struct({ 1: text('shop') }));
 */
export async function call(
  environment: Environment,
  method: string,
  ...values: Value[]
): Promise<Value | undefined> {
  const settings = findSettings(environment);
  assert(settings !== null, 'the variables name a metastore');
  const rpc = new RpcClient(settings);
  const fields = Object.fromEntries(values.map((value, index) => [index + 1, value]));
  try {
    return await rpc.call([{ method, fields, read: (reply) => reply[RESULT] }]);
  } finally {
    rpc.close();
  }
}
