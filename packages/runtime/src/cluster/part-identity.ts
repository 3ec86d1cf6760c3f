// Converts a part on disk to the identity that the protocol journals and compares.
import type { Part } from '@lisping/storage/io';
import type { PartIdentity } from '@lisping/core/protocol';

/**
 * Returns a part's length and checksum. The checksum is the first 52 bits of its SHA-256, which fit
 * in a number.
 */
export function identityOf({ bytes, sha256 }: Pick<Part, 'bytes' | 'sha256'>): PartIdentity {
  return { length: bytes, checksum: Number.parseInt(sha256.slice(0, 13), 16) };
}
