// The positions of a file's deleted rows, in the compact text in which they reach a task. The text is Base64 of varints:
// the length of a gap, the length of a run of deleted rows, the next gap, and so on.

const VARINT_BASE = 128;

/** Encodes positions, which count from the start of the file. They may be in any order, and may repeat. */
export function encodeDeletedRows(positions: readonly number[]): string {
  const bytes: number[] = [];
  const writeVarint = (value: number): void => {
    let rest = value;
    for (; rest >= VARINT_BASE; rest = Math.floor(rest / VARINT_BASE))
      bytes.push(VARINT_BASE + (rest % VARINT_BASE));
    bytes.push(rest);
  };
  let previousEnd = 0;
  for (const { start, end } of runsOf(Float64Array.from(positions).sort())) {
    writeVarint(start - previousEnd);
    writeVarint(end - start);
    previousEnd = end;
  }
  return Buffer.from(bytes).toString('base64');
}

interface Run {
  readonly start: number;
  end: number;
}

function* runsOf(ascending: Iterable<number>): Generator<Run> {
  let run: Run | undefined;
  for (const position of ascending) {
    if (run !== undefined && position > run.end) yield run;
    if (run === undefined || position > run.end) run = { start: position, end: position };
    run.end = position + 1;
  }
  if (run !== undefined) yield run;
}

/** The decoded form of `encodeDeletedRows`. */
export class DeletedRows {
  /** The start and the end of each run, in ascending order. */
  readonly #edges: number[] = [];

  constructor(encoded: string) {
    let edge = 0;
    let unit = 1;
    for (const byte of Buffer.from(encoded, 'base64')) {
      edge += (byte % VARINT_BASE) * unit;
      unit = byte < VARINT_BASE ? 1 : unit * VARINT_BASE;
      if (byte < VARINT_BASE) this.#edges.push(edge);
    }
  }

  /** Returns 1 for each deleted row among the `count` rows from `first` on, or null if none of them is deleted. */
  maskOf(first: number, count: number): Uint8Array | null {
    const edges = this.#edges;
    let mask: Uint8Array | null = null;
    for (let at = 0; at + 1 < edges.length; at += 2) {
      const start = edges[at]! - first;
      const end = edges[at + 1]! - first;
      if (start >= count) break;
      if (end > 0) (mask ??= new Uint8Array(count)).fill(1, Math.max(0, start), end);
    }
    return mask;
  }
}
