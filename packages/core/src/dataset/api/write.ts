// Checks the arguments of `write()`.
import { assertKnownOptions, describeNonOutput, isOutputFormat } from '@lisping/core';
import { isWithoutColumns } from '@lisping/core/formats';
import { callError, type MethodCall } from '../logical/call.ts';
import type { Node, WriteNode } from '../logical/nodes.ts';
import { asPartitionColumns } from './arguments.ts';

/** Returns the node that writes the rows of `parent`. */
export function asWrite(
  call: MethodCall,
  parent: Node,
  format: unknown,
  options: { readonly partitionBy?: unknown },
): WriteNode {
  if (!isOutputFormat(format)) {
    const message = `write() expects an output format, got ${describeNonOutput(format)}`;
    const hint = 'Use jsonLines(), csv(), parquet(), hive() or lines().';
    throw callError(call, 'LISPING_E_JOB_SHAPE', message, { hint });
  }
  assertKnownOptions('write', options, { code: 'LISPING_E_JOB_SHAPE', names: ['partitionBy'] });
  const partitionBy = asPartitionColumns(call, options.partitionBy);
  // Such a format gets its columns when the program is compiled. Any will do for this test.
  const complete = isWithoutColumns(format) ? format.withColumns([['column', 'string']]) : format;
  const stored = partitionBy.length > 0 ? format.without?.(partitionBy) : undefined;
  (stored ?? complete).openOutput(); // throws if its options are not for output
  return { kind: 'write', call, parent, format, partitionBy, directory: '' };
}
