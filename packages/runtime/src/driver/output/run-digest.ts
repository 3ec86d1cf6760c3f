// Recognizes a repetition of a run that has changed its output: the same program, settings, flags
// and other inputs.
import { createHash } from 'node:crypto';
import type { ProgramOutline } from '@lisping/core';
import { createRelativizer, MEMORY, type FileRef, type WriteMode } from '@lisping/storage/io';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { identityOfSettings, type RunSettings } from '../settings.ts';

const DIGEST_LENGTH = 32;

interface DigestedRun {
  readonly program: ProgramOutline;
  readonly programHash: string | undefined;
  readonly settings: RunSettings;
  readonly mode: WriteMode;
  readonly inputs: ResolvedInputs;
}

/**
 * Returns a digest of a run, without the files in its output directory `root`. Returns null if two
 * such runs may still differ: if the program has no job file, reads the clock, or gets input from
 * memory or a stream.
 */
export function digestRun(run: DigestedRun, root: string): string | null {
  const { program, programHash, settings, mode, inputs } = run;
  if (programHash === undefined || program.facts.usesEvaluationConditions === true) return null;
  const sideFiles = Object.entries(inputs.sideFiles).map(([name, file]) => [name, [file]] as const);
  const byInput: (readonly [string, readonly FileRef[]])[] = [...inputs.files, ...sideFiles];
  const relativize = createRelativizer(root);
  const hash = createHash('sha256');
  hash.update(JSON.stringify([programHash, identityOfSettings(settings), mode]));
  for (const [name, files] of byInput) {
    for (const { location, size, version, base } of files) {
      const isStream = version === '';
      if (isStream || location.startsWith(MEMORY)) return null;
      if (relativize(location) === null)
        hash.update(
          JSON.stringify([name, location, size, version, base?.table ?? base?.directory]),
        );
    }
  }
  return hash.digest('hex').slice(0, DIGEST_LENGTH);
}
