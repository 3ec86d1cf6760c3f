// Guards the reading of a path from a replay id. Reading a device or a pipe might never end.
import { existsSync, statSync } from 'node:fs';

export function isRegularFile(path: string): boolean {
  // Call `existsSync` first: `statSync` throws for text that cannot be a file name.
  return existsSync(path) && statSync(path).isFile();
}
