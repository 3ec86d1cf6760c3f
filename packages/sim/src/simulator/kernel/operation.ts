/**
 * An effect that is waiting for its result. All events that concern it point to the same object, so
 * nothing is looked up by id. The first of its result, its timeout and its issuer's crash closes
 * it.
 */
import type { NodeId } from '@lisping/core/protocol';
import type { Protocol } from './machine.ts';

/** The part of the issuing process that an operation needs. */
export interface Issuer {
  readonly node: NodeId;
  readonly up: boolean;
  readonly incarnation: number;
}

/** Hosts that need more state per operation subclass this and name it in `Protocol.operation`. */
export class Operation<P extends Protocol> {
  readonly request: P['request'];
  readonly issuer: Issuer;
  /** The incarnation of the issuer that made the request. */
  readonly incarnation: number;
  /** True for disk I/O, which continues while the process is paused or dead. */
  readonly onDisk: boolean;
  /** Identifies the operation in draws and in the trace hash. */
  readonly key: number;
  /** True until the result is delivered or the operation is abandoned. */
  open = true;
  /** If true, the operation takes effect but its result is never delivered. */
  dropResult = false;
  /** True once the serving node has postponed the request. */
  postponed = false;
  /** Set by the host. Delivery may come later if the issuer is paused. */
  result: P['result'] | null = null;
  /** True once the operation has changed durable state, or never will. */
  applied = false;
  readonly issued: number;
  /** When a local operation completes. */
  due = 0;
  /** Transfer time by which the timeout has yet to be extended. */
  transferTime = 0;
  /** The idle timeout of a remote operation. */
  timeout = 0;
  /** True once a fault has cut the transfer of the request or response. No response arrives. */
  interrupted = false;

  constructor(
    request: P['request'],
    issuer: Issuer,
    key: number,
    issued: number,
    onDisk: boolean = false,
  ) {
    this.request = request;
    this.issuer = issuer;
    this.incarnation = issuer.incarnation;
    this.key = key;
    this.issued = issued;
    this.onDisk = onDisk;
  }

  /** True if the incarnation that made the request has ended. */
  get orphaned(): boolean {
    return !this.issuer.up || this.issuer.incarnation !== this.incarnation;
  }
}

/** An operation as the hosts of protocol `P` create it. */
export type OperationOf<P extends Protocol> = Operation<P> & P['operation'];
