// Writes rows to a file in memory.
import type { OutputFormat } from '@lisping/core';

export function writeFile(format: OutputFormat<never>, rows: readonly unknown[]): Buffer {
  const part = format.openOutput();
  const records = rows.map((row) => Buffer.from(part.format(row, undefined)));
  return Buffer.concat([Buffer.from(part.header), ...records, Buffer.from(part.footer?.() ?? '')]);
}
