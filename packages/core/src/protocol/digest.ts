/**
 * Order-independent 32-bit digests, which let two nodes compare large sets by exchanging one
 * integer. A digest is the sum of its elements' hashes modulo 2^32, so adding or removing an
 * element takes constant time.
 */
import { hashText, mix32 } from '@lisping/core';
import type { AttemptId, ContentChecksum, JobId } from './ids.ts';
import type { PartIdentity } from './plan.ts';

/** Hashes a job id to 32 bits. */
export function jobHash(job: JobId): number {
  return hashText(job);
}

/** Hashes an attempt for a digest of attempts. `hash` is the {@link jobHash} of its job. */
export function attemptElement(attempt: AttemptId, hash: number): number {
  let h = mix32(hash ^ Math.imul(attempt.task + 1, 0x9e3779b1));
  h = mix32(h ^ Math.imul(attempt.epoch, 0x85ebca77) ^ (attempt.kind === 'map' ? 0 : 0x5bd1e995));
  return mix32(h ^ Math.imul(attempt.number + 1, 0xc2b2ae3d));
}

/** Hashes a map output version for the digest of the versions that a reduce consumed. */
export function versionElement(map: number, version: number): number {
  return mix32(Math.imul(map + 1, 0x9e3779b1) ^ Math.imul(version, 0x85ebca77));
}

/** Hashes the per-partition checksums of a map output to 32 bits. Their order matters. */
export function checksumsDigest(checksums: readonly ContentChecksum[]): number {
  let h = 0x2f0b4f27 ^ checksums.length;
  for (const checksum of checksums) {
    // Checksums have 53 bits, and `^` uses only the low 32. Mix in the high bits separately.
    h = mix32(h ^ checksum);
    h = mix32(h ^ Math.floor(checksum / 0x1_0000_0000));
  }
  return h;
}

/**
 * Hashes the lengths and checksums of a job's parts, in order, for a reader to verify its output.
 */
export function partsDigest(parts: readonly PartIdentity[]): number {
  return checksumsDigest(parts.flatMap(({ length, checksum }) => [length, checksum]));
}

/** A map output in a replica's snapshot: its attempt and its {@link checksumsDigest}. */
export interface MapOutputSummary {
  readonly attempt: AttemptId;
  readonly checksums: number;
}
