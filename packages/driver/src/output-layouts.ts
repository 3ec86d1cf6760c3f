// Describes the outputs of a program to the committer.
import type { PassOutline } from '@lisping/core';
import type { OutputLayout } from '@lisping/io';

/** Describes the directories that the passes of a program write. */
export function outputLayouts(passes: readonly PassOutline[]): OutputLayout[] {
  return passes.flatMap(({ destination, partitionBy = [], fileSchema, kind }) =>
    destination.kind !== 'output'
      ? []
      : [
          {
            directory: destination.directory,
            partitionBy,
            schema: fileSchema,
            isOfJob: kind === 'job',
          },
        ],
  );
}
