// Finds the system's Chromium. This module does not import vitest, so that vitest's configuration
// can use it.
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

/** Returns $CHROMIUM, or the first Chromium on the PATH, or `undefined`. */
export function findChromium(): string | undefined {
  const configured = process.env['CHROMIUM'];
  if (configured !== undefined && configured !== '') return configured;
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((directory) => NAMES.map((name) => join(directory, name)))
    .find((path) => existsSync(path));
}
