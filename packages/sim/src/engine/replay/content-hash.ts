// The hash by which a replay id recognizes a file.
import { sha256Of } from '@lisping/runtime/bundle';

/** Returns the first 16 hex digits of the SHA-256 of `data`. */
export function contentHash(data: string | Uint8Array): string {
  return sha256Of(data).slice(0, 16);
}
