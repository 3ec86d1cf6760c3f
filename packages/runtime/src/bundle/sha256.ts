// The hash that identifies bundles, cache entries and uploads.
import { createHash } from 'node:crypto';

/** Returns the SHA-256 of `data` in hexadecimal. */
export function sha256Of(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex');
}
