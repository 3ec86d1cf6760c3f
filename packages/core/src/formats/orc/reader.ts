// Reads the stripes of an ORC file, and fetches only the streams of the columns in use.
//
// The reader is our own, because npm had none that a task can use: norc is native code, and
// orcwasmjs needs the whole file in memory. A scalar is decoded to the physical values of the
// matching Parquet type, so both formats convert values with the same code. No length or count in a
// file is trusted.
//
// Row indexes and Bloom filters are not used. So a column test saves fetching a stripe's other
// columns only if it drops all rows of the stripe.
import type { FormatContext, InputFormat, RangeReader } from '@lisping/core';
import { binaryFormat } from '../binary/binary-format.ts';
import type { Project } from '../binary/table-input.ts';
import { GroupReader } from '../columnar/group-reader.ts';
import { GroupMemory, Reservation } from '../columnar/limits.ts';
import { COMPRESSION_RATIO, groupsInSplit, splitBetweenGroups } from '../columnar/row-groups.ts';
import { createToGregorian } from '../legacy-time/file-calendar.ts';
import { findTimeZone, type TimeZone } from '../legacy-time/time-zone.ts';
import { choosePageRows, StripeCursor } from './cursor.ts';
import { readFooter, type Footer, type Stripe } from './footer.ts';
import { openPages } from './pages.ts';
import { chooseParts, idsOf, type Part } from './parts.ts';
import { NO_BOUNDS, readStripeBounds } from './stripe-bounds.ts';
import { fetchStreams, findStreams, readStripeFooter, type StripeFooter } from './stripe.ts';
import type { OrcStruct } from './types.ts';
import { unsupportedError } from './unsupported.ts';

/** The number of stripes whose footers are read together, if the host reads ahead. */
const FOOTERS_AHEAD = 32;

/** How another format that reads ORC files differs from `orc()`. */
export interface OrcDialect {
  /**
   * Renames or removes fields at any depth, before they are matched with the schema. Each type
   * keeps its `id`.
   */
  readonly renameColumns?: (root: OrcStruct, file: string, context: FormatContext) => OrcStruct;
  /**
   * Names the writer's zone. It is called only to read a TIMESTAMP from a stripe that names none.
   * [default: UTC]
   */
  readonly defaultZone?: (file: string) => string;
}

interface OpenFile {
  readonly file: string;
  readonly footer: Footer;
  readonly dialect: OrcDialect;
  readonly context: FormatContext;
}

export function orcInput(project: Project, dialect: OrcDialect = {}): InputFormat<unknown> {
  return binaryFormat({
    name: 'orc',
    kind: 'ORC file',
    compressionRatio: COMPRESSION_RATIO,
    *planSplits({ path, size }, splitBytes) {
      return splitBetweenGroups((yield* readFooter(path, size)).stripes, size, splitBytes);
    },
    *read({ file, fileSize, start, length }, emit, context) {
      const footer = yield* readFooter(file, fileSize);
      // A file without rows, such as an empty bucket of Hive, may declare no columns.
      if (footer.stripes.length === 0) return;
      const root = dialect.renameColumns?.(footer.root, file, context) ?? footer.root;
      const names = root.fields.map(({ name }) => name);
      const projection = project(file, names, context);
      const columns = chooseParts(root, projection.columns, file);
      const reader = new GroupReader({ format: 'orc', file, projection, columns, emit, context });
      const findBounds = reader.usesStatistics ? yield* readStripeBounds(footer) : NO_BOUNDS;
      const inSplit = groupsInSplit(footer.stripes, { start, length });
      const stripes = reader.selectGroups(inSplit, findBounds);
      const count = context.willRead === undefined ? 1 : FOOTERS_AHEAD;
      for (let at = 0; at < stripes.length; at += count)
        yield* readStripes(stripes.slice(at, at + count), reader, {
          file,
          footer,
          dialect,
          context,
        });
    },
  });
}

/** Reads the footers of the stripes first, since only they say where the streams are. */
function* readStripes(
  stripes: readonly Stripe[],
  reader: GroupReader<Part>,
  open: OpenFile,
): RangeReader<void> {
  open.context.willRead?.(stripes.map(({ footer }) => footer));
  const footers = new Map<Stripe, StripeFooter>();
  for (const stripe of stripes)
    footers.set(stripe, yield* readStripeFooter(stripe, open.footer.codec));
  reader.expect(
    [...footers].map(([group, footer]) => ({
      group,
      chunksOf: (parts) => findStreams(footer, collectIds(parts)),
    })),
  );
  for (const [stripe, footer] of footers) yield* readStripe(stripe, footer, reader, open);
}

function collectIds(parts: readonly Part[]): Set<number> {
  return new Set(parts.flatMap(idsOf));
}

function* readStripe(
  stripe: Stripe,
  stripeFooter: StripeFooter,
  reader: GroupReader<Part>,
  open: OpenFile,
): RangeReader<void> {
  const { codec, calendar } = open.footer;
  const toGregorian = createToGregorian({ ...open, calendar });
  const { decodeText } = reader;
  const findZone = (): TimeZone => findWriterZone(stripeFooter.zone, open);
  const stripeMemory = new GroupMemory(stripe.length);
  yield* reader.read(stripe, function* (parts) {
    const ids = collectIds(parts);
    const { streamsOf, estimatedBytes } = yield* fetchStreams(stripeFooter, ids, codec);
    const pageRows = choosePageRows(stripe, estimatedBytes, ids.size);
    return parts.map((part) => {
      const memory = { dictionary: stripeMemory, page: new Reservation(stripeMemory) };
      const source = { streamsOf, decodeText, toGregorian, findZone, memory };
      return new StripeCursor(stripe, pageRows, openPages(part, source), memory.page);
    });
  });
}

function findWriterZone(
  recorded: string | undefined,
  { file, footer, dialect }: OpenFile,
): TimeZone {
  const name = recorded ?? dialect.defaultZone?.(file) ?? 'UTC';
  const zone = findTimeZone(name, footer.zoneRules);
  if (zone !== undefined) return zone;
  const hint = 'Leave out its TIMESTAMP columns. If the zone is new, use a later version of Node.';
  throw unsupportedError(file, `its times are in the zone ${JSON.stringify(name)}`, hint);
}
