// Recognizes a file in memory among the values of the option `input`.
import type { InMemoryFile } from '@lisping/driver';

/** It has `lines` or `content`, perhaps a `name`, and nothing else. */
export function isInMemoryFile(value: unknown): value is InMemoryFile {
  if (typeof value !== 'object' || value === null) return false;
  const { name = '', lines, content, ...others }: Record<string, unknown> = { ...value };
  if (typeof name !== 'string' || Object.keys(others).length > 0) return false;
  if ('lines' in value)
    return !('content' in value) && Array.isArray(lines) && !lines.includes(undefined);
  return typeof content === 'string' || content instanceof Uint8Array;
}
