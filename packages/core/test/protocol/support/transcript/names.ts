// Node names and time formats used in transcripts.
import { assert } from '@lisping/core';
import { nodeId, type Microseconds, type NodeId } from '../../../../src/protocol/index.ts';

export const CLIENT: NodeId = nodeId(0);
export const PRIMARY: NodeId = nodeId(1);
export const SUCCESSOR: NodeId = nodeId(2);

/** `replica-N` has node id `REPLICA_ID_OFFSET + N`, with N starting at 1. */
const REPLICA_ID_OFFSET = 10;

export function replicaNode(index: number): NodeId {
  return nodeId(REPLICA_ID_OFFSET + index);
}

export function nodeName(node: NodeId): string {
  if (node === CLIENT) return 'client';
  if (node === PRIMARY) return 'primary';
  if (node === SUCCESSOR) return 'successor';
  return `replica-${node - REPLICA_ID_OFFSET}`;
}

export function parseNode(name: string): NodeId {
  if (name === 'client') return CLIENT;
  if (name === 'primary') return PRIMARY;
  if (name === 'successor') return SUCCESSOR;
  const index = /^replica-(\d+)$/.exec(name)?.[1];
  assert(index !== undefined, `unknown node "${name}"`);
  return replicaNode(Number(index));
}

export function isPrimaryNode(node: NodeId): boolean {
  return node === PRIMARY || node === SUCCESSOR;
}

/** Parses a duration such as `2s` or `500ms` into microseconds. */
export function parseDuration(text: string): Microseconds {
  const match = /^(\d+)(s|ms)$/.exec(text);
  assert(match !== null, `invalid duration "${text}". Use a form such as 2s or 500ms`);
  return Number(match[1]) * (match[2] === 's' ? 1_000_000 : 1_000);
}

export function formatTime(at: Microseconds): string {
  return (at / 1_000_000).toFixed(3).padStart(7);
}
