// Wraps both ways of opening an input format, so that they cannot disagree.
import { withOverrides } from '../with-overrides.ts';
import type { FormatContext, InputFormat, OnRecord } from './format.ts';

/** The arguments that `open` and `openNumbered` have in common. */
interface ParserArguments<R> {
  readonly emit: OnRecord<R>;
  readonly context: FormatContext;
}

/**
 * Returns a format whose parsers get the `emit` and `context` that `adapt` returns for their file.
 */
export function adaptParsers<R>(
  format: InputFormat<R>,
  adapt: (given: ParserArguments<R>, file: string) => ParserArguments<R>,
): InputFormat<R> {
  const openNumbered = format.openNumbered?.bind(format);
  return withOverrides(format, {
    open(split, emit, context) {
      const adapted = adapt({ emit, context }, split.file);
      return format.open(split, adapted.emit, adapted.context);
    },
    ...(openNumbered && {
      openNumbered(file, emit, context) {
        const adapted = adapt({ emit, context }, file);
        return openNumbered(file, adapted.emit, adapted.context);
      },
    }),
  });
}
