/**
 * Compact storage for the entries of one journal file. A workload with a million tasks journals a
 * million commits, which would exhaust the heap as objects. Commits without counters are therefore
 * packed into a few 64-bit words and rebuilt on reading. Other entries are kept as they are.
 *
 * For example, the commit of a part takes five words: a tag, the job and epoch, the task and
 * attempt number, the part's length, and its checksum.
 */
import type {
  AttemptId,
  ContentChecksum,
  Epoch,
  JobId,
  JournalEntry,
  MapCommitted,
  PartCommitted,
  TaskCounters,
} from '@lisping/core/protocol';

// The tag in the first word of each entry. A map commit adds 4 times its version.
const UNPACKED = 0;
const MAP_COMMITTED = 1;
const MAP_PART_COMMITTED = 2;
const REDUCE_PART_COMMITTED = 3;

const WORDS_PER_CHUNK = 1 << 14;
/**
 * The first chunk starts this small and doubles, because most journals need far less than 128 KiB.
 */
const INITIAL_WORDS = 1 << 7;
/** The multiplier that packs a second integer above a 32-bit one. */
const HIGH = 2 ** 32;
const NO_COUNTERS: TaskCounters = {};

/** A read position in the packed words and in the unpacked entries. */
interface Cursor {
  word: number;
  object: number;
}

export class PackedEntries {
  length = 0;
  private readonly chunks: Float64Array[] = [];
  private words = 0;
  private readonly objects: JournalEntry[] = [];
  private readonly jobs: JobId[] = [];
  private readonly jobIndexes = new Map<JobId, number>();

  push(entry: JournalEntry): void {
    this.length++;
    if (entry.kind === 'map-committed' && isEmpty(entry.counters)) this.pushMap(entry);
    else if (entry.kind === 'part-committed' && isEmpty(entry.counters)) this.pushPart(entry);
    else {
      this.write(UNPACKED);
      this.objects.push(entry);
    }
  }

  private pushMap({ attempt, version, checksums, lengths }: MapCommitted): void {
    this.write(MAP_COMMITTED + 4 * version);
    this.pushAttempt(attempt);
    this.write(checksums.length);
    for (const checksum of checksums) this.write(checksum);
    for (const length of lengths) this.write(length);
  }

  private pushPart({ attempt, part }: PartCommitted): void {
    this.write(attempt.kind === 'map' ? MAP_PART_COMMITTED : REDUCE_PART_COMMITTED);
    this.pushAttempt(attempt);
    this.write(part.length);
    this.write(part.checksum);
  }

  private pushAttempt({ job, task, epoch, number }: AttemptId): void {
    let jobIndex = this.jobIndexes.get(job);
    if (jobIndex === undefined) {
      jobIndex = this.jobs.push(job) - 1;
      this.jobIndexes.set(job, jobIndex);
    }
    this.write(jobIndex + epoch * HIGH);
    this.write(task + number * HIGH);
  }

  private write(word: number): void {
    const at = this.words++ % WORDS_PER_CHUNK;
    if (at === 0) this.addChunk();
    let chunk = this.chunks[this.chunks.length - 1]!;
    if (at === chunk.length) chunk = this.grow(chunk);
    chunk[at] = word;
  }

  private addChunk(): void {
    const isFirst = this.chunks.length === 0;
    this.chunks.push(new Float64Array(isFirst ? INITIAL_WORDS : WORDS_PER_CHUNK));
  }

  private grow(chunk: Float64Array): Float64Array {
    const grown = new Float64Array(2 * chunk.length);
    grown.set(chunk);
    this.chunks[this.chunks.length - 1] = grown;
    return grown;
  }

  /** Returns all entries, in order. */
  read(): JournalEntry[] {
    const cursor: Cursor = { word: 0, object: 0 };
    return Array.from({ length: this.length }, () => this.next(cursor));
  }

  private next(cursor: Cursor): JournalEntry {
    const tag = this.word(cursor);
    if (tag === UNPACKED) return this.objects[cursor.object++]!;
    const kind = tag === REDUCE_PART_COMMITTED ? 'reduce' : 'map';
    const jobAndEpoch = this.word(cursor);
    const taskAndNumber = this.word(cursor);
    const attempt: AttemptId = {
      job: this.jobs[jobAndEpoch % HIGH]!,
      kind,
      task: taskAndNumber % HIGH,
      // The cast restores the brand that the number had when it was packed.
      epoch: Math.floor(jobAndEpoch / HIGH) as Epoch,
      number: Math.floor(taskAndNumber / HIGH),
    };
    if (tag % 4 !== MAP_COMMITTED) {
      const part = { length: this.word(cursor), checksum: this.word(cursor) };
      return { kind: 'part-committed', attempt, part, counters: NO_COUNTERS };
    }
    const version = (tag - MAP_COMMITTED) / 4;
    const partitions = this.word(cursor);
    const checksums: ContentChecksum[] = [];
    for (let i = 0; i < partitions; i++) checksums.push(this.word(cursor));
    const lengths = checksums.map(() => this.word(cursor));
    return { kind: 'map-committed', attempt, version, checksums, lengths, counters: NO_COUNTERS };
  }

  private word(cursor: Cursor): number {
    const at = cursor.word++;
    return this.chunks[Math.floor(at / WORDS_PER_CHUNK)]![at % WORDS_PER_CHUNK]!;
  }
}

function isEmpty(counters: TaskCounters): boolean {
  for (const _ in counters) return false;
  return true;
}
