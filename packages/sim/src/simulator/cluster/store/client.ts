/**
 * Sends requests to the output store, without retries. After a timeout the status is `unknown`: the
 * operation may have been applied, or may still be applied later, even if its issuer has crashed.
 */
import { hashText, mixKey } from '@lisping/runtime/host/instruments';
import type { Microseconds, Store, StoreOperation } from '@lisping/core/protocol';
import { dataTransferTime } from '../config.ts';
import { STORE } from '../nodes.ts';
import { attemptKey } from '../keys.ts';
import type { HostContext } from '../context.ts';
import { ClusterOperation, type ClusterProcess, type Payload } from '../protocol.ts';
import { sizeOfPart, type PartContent } from '../task-result.ts';

export function requestStore(
  context: HostContext,
  now: Microseconds,
  process: ClusterProcess,
  effect: Store,
  content: PartContent | null,
): ClusterOperation {
  const { world, config } = context;
  const name = operationKey(effect.operation);
  const key = mixKey(name, world.occurrence(name, process.node));
  const operation = new ClusterOperation(effect, process, key, now);
  operation.content = content;
  const duration = dataTransferTime(config, content === null ? 0 : sizeOfPart(content));
  world.request(operation, STORE, duration, config.storeTimeout);
  return operation;
}

export function storeAnswered(operation: ClusterOperation, payload: Payload | null): void {
  const status = typeof payload === 'string' ? payload : 'unknown';
  operation.result = { kind: 'store', status };
}

export function storeTimedOut(operation: ClusterOperation): void {
  operation.result = { kind: 'store', status: 'unknown' };
}

function operationKey(operation: StoreOperation): number {
  const kind = hashText(operation.kind);
  switch (operation.kind) {
    case 'upload':
    case 'publish':
      return mixKey(kind, attemptKey(operation.attempt));
    case 'make-output':
    case 'make-temporary':
    case 'make-success':
    case 'delete-temporary':
    case 'delete-output':
      return mixKey(kind, hashText(operation.job));
  }
}
