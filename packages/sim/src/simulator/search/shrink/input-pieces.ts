/**
 * Divides input files into the pieces that a minimizer may remove, and puts the rest together
 * again. A piece is a record if the file is a header followed by its records, as in a text format.
 * Any other file, such as one in Parquet, is a single piece.
 */
import { isDeepStrictEqual } from 'node:util';
import { isLispingError, withInput, type AnyJob, type InputBytes } from '@lisping/core';
import { inputFormatOf, layoutOf } from '@lisping/core/formats';
import { readRecords } from '../../oracle/read.ts';

/** A range of bytes. `start` is the offset of its first record, or 0 for a whole file. */
export interface Piece {
  /** The index of the file. */
  readonly file: number;
  readonly start: number;
  readonly end: number;
}

/** The input files of a job, and their pieces. */
export class InputPieces {
  /** In the order of the files and their bytes. */
  readonly all: readonly Piece[];
  private readonly inputs: readonly InputBytes[];
  /** The offsets at which each file can be cut, or null if it must stay whole. */
  private readonly cuts: readonly (readonly number[] | null)[];

  constructor(job: AnyJob, inputs: readonly InputBytes[], parameters: PassParameters = {}) {
    this.inputs = inputs;
    this.cuts = inputs.map((input) => findCuts(job, input, parameters));
    this.all = inputs.flatMap(({ bytes }, file) =>
      rangesBetween(this.cuts[file] ?? [0], bytes.length).map((range) => ({ file, ...range })),
    );
  }

  /** Returns the pieces that hold the records at these offsets of each file. */
  holding(offsets: (file: number) => ReadonlySet<number>): Piece[] {
    const ofFiles = this.inputs.map((_, file) => offsets(file));
    return this.all.filter(({ file, start }) =>
      this.cuts[file] === null ? ofFiles[file]!.size > 0 : ofFiles[file]!.has(start),
    );
  }

  /**
   * Builds an input from some of the pieces, or returns the same array if that removes nothing. It
   * drops the files without a piece, but keeps one for each input of the job.
   */
  assemble(pieces: readonly Piece[]): readonly InputBytes[] {
    const inputs = this.inputs;
    const ofFiles = inputs.map((): Piece[] => []);
    for (const piece of pieces) ofFiles[piece.file]!.push(piece);
    const covered = new Set(pieces.map(({ file }) => inputs[file]!.input));
    const kept = inputs.flatMap((input, file) => {
      const own = ofFiles[file]!;
      if (own.length === 0 && covered.has(input.input)) return [];
      covered.add(input.input);
      const cuts = this.cuts[file];
      return [cuts ? cutTo(input, cuts[0] ?? input.bytes.length, own) : input];
    });
    const isSame =
      kept.length === inputs.length &&
      kept.every(({ bytes }, file) => bytes.length === inputs[file]!.bytes.length);
    return isSame ? inputs : kept;
  }
}

type PassParameters = Readonly<Record<string, string>>;
type Range = Pick<Piece, 'start' | 'end'>;

/** Returns the offsets of a file's records, or null if it cannot be cut there. */
function findCuts(job: AnyJob, input: InputBytes, parameters: PassParameters): number[] | null {
  const mapper = withInput(job, input.input);
  // A format that plans its own splits has blocks or an index.
  if (
    mapper.source !== null ||
    layoutOf(inputFormatOf(mapper), input.path).planSplits !== undefined
  )
    return null;
  const records = readRecords(job, [input], parameters);
  const offsets = records.map(({ offset }) => offset);
  const [first = input.bytes.length] = offsets;
  const isAscending = offsets.every(
    (offset, at) => offset < (offsets[at + 1] ?? input.bytes.length),
  );
  if (!isAscending) return null;
  // A JSON array or a user's own format may not allow cuts. So remove the even records and then the
  // odd ones, and check that the rest parse as before.
  const parsesHalf = (parity: number): boolean => {
    const isKept = (_: unknown, index: number): boolean => index % 2 === parity;
    const trial = cutTo(input, first, rangesBetween(offsets, input.bytes.length).filter(isKept));
    const [found, expected] = [readRecords(job, [trial], parameters), records.filter(isKept)].map(
      (list) => list.map(({ value }) => value),
    );
    return isDeepStrictEqual(found, expected);
  };
  try {
    return parsesHalf(1) && parsesHalf(0) ? offsets : null;
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}

function rangesBetween(starts: readonly number[], size: number): Range[] {
  return starts.map((start, index) => ({ start, end: starts[index + 1] ?? size }));
}

/** Returns the file with only its header and these ranges. It no longer counts as compressed. */
function cutTo(
  { compressedSize: _compressedSize, bytes, ...file }: InputBytes,
  headerBytes: number,
  ranges: readonly Range[],
): InputBytes {
  const parts = [{ start: 0, end: headerBytes }, ...ranges].map(({ start, end }) =>
    bytes.subarray(start, end),
  );
  return { ...file, bytes: new Uint8Array(Buffer.concat(parts)) };
}
