// Describes the outputs of a program to the committer.
import type { PassOutline, ProgramOutline } from '@lisping/core';
import type { OutputLayout } from '@lisping/storage/io';

/** Describes the directories that the passes of a program write. */
export function outputLayouts(passes: readonly PassOutline[]): OutputLayout[] {
  return passes.flatMap(({ destination, partitionBy = [], fileSchema, fileFormat, kind }) =>
    destination.kind !== 'output'
      ? []
      : [
          {
            directory: destination.directory,
            partitionBy,
            schema: fileSchema,
            ...(fileFormat.kind === 'text' &&
              partitionBy.length > 0 && { header: fileFormat.header }),
            isWrittenByJob: kind === 'job',
          },
        ],
  );
}

/** Like `outputLayouts`, with the inputs of each output, by which a load finds its siblings. */
export function loadLayouts({ passes, facts }: ProgramOutline): OutputLayout[] {
  return outputLayouts(passes).map((layout) => ({
    ...layout,
    inputs: facts.carried
      .filter(({ directory }) => directory === layout.directory)
      .map(({ input }) => input),
  }));
}
