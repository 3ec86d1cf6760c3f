// Reads a submitted job from its staging directory, as YARN and the application master do. Like
// them, it rejects a file whose size or time is not the declared one. It shares no code with the
// bridge.
import type { StubHdfs } from './stub-hdfs.ts';

export const FILE_SYSTEM = 'hdfs://nn:8020';

interface Entries<Value> {
  readonly entry: readonly { readonly key: string; readonly value: Value }[];
}

interface LocalResource {
  readonly resource: string;
  readonly size: number;
  readonly timestamp: number;
}

/** The body of POST /ws/v1/cluster/apps. */
export interface SubmissionBody {
  readonly 'application-id': string;
  readonly priority?: number;
  readonly 'am-container-spec': {
    readonly 'local-resources': Entries<LocalResource>;
    readonly credentials: { readonly tokens?: Entries<string>; readonly secrets: Entries<string> };
  };
}

export interface StagedSplit {
  readonly path: string;
  readonly start: number;
  readonly length: number;
  readonly hosts: readonly string[];
}

export interface StagedJob {
  readonly properties: Readonly<Record<string, string>>;
  /** In the order of the map tasks. */
  readonly splits: readonly StagedSplit[];
  /**
   * The files and archives of the distributed cache, by their names in a task's working directory.
   */
  readonly cache: ReadonlyMap<string, Buffer>;
}

/** Returns the path of an unescaped URI, which must be on the cluster. */
export function pathOnCluster(uri = ''): string {
  if (!uri.startsWith(`${FILE_SYSTEM}/`)) throw new Error(`Wrong FS: ${uri}`);
  return uri.slice(FILE_SYSTEM.length);
}

export function readStagedJob(hdfs: StubHdfs, body: SubmissionBody): StagedJob {
  const { entry } = body['am-container-spec']['local-resources'];
  const local = new Map(entry.map(({ key, value }) => [key, localize(hdfs, value)]));
  const open = (name: string): Buffer => {
    const bytes = local.get(name);
    if (bytes === undefined) throw new Error(`FileNotFoundException: ${name}`);
    return bytes;
  };
  const properties = parseJobXml(open('job.xml').toString());
  const splits = parseSplits(
    open('jobSubmitDir/job.splitmetainfo'),
    open('jobSubmitDir/job.split'),
  );
  const cache = ['files', 'archives'].flatMap((kind) => {
    const listAt = (suffix: string): string[] =>
      properties[`mapreduce.job.cache.${kind}${suffix}`]?.split(',') ?? [];
    return listAt('').map((uri, at) => {
      if (listAt('.visibilities')[at] !== 'false') throw new Error(`${uri} is not private`);
      const [resource = '', name = ''] = uri.split('#');
      const size = Number(listAt('.filesizes')[at]);
      const timestamp = Number(listAt('.timestamps')[at]);
      return [name, localize(hdfs, { resource, size, timestamp })] as const;
    });
  });
  return { properties, splits, cache: new Map(cache) };
}

function localize(hdfs: StubHdfs, { resource, size, timestamp }: LocalResource): Buffer {
  if (resource.includes(' ')) throw new Error(`URISyntaxException: ${resource}`);
  const path = pathOnCluster(decodeURI(resource));
  const bytes = hdfs.read(path);
  if (bytes.length === size && hdfs.stat(path)?.modificationTime === timestamp) return bytes;
  throw new Error(`Resource ${resource} changed on src filesystem`);
}

function parseJobXml(xml: string): Record<string, string> {
  const elements = xml.matchAll(/<property><name>([^<]*)<\/name><value>([^<]*)<\/value>/g);
  return Object.fromEntries([...elements].map(([, name = '', value = '']) => [name, value]));
}

function parseSplits(metaInfo: Buffer, splits: Buffer): StagedSplit[] {
  const meta = new WritableReader(metaInfo, 'META-SPL'.length + 1);
  return Array.from({ length: meta.vlong() }, () => {
    const hosts = Array.from({ length: meta.vlong() }, () => meta.text());
    const split = new WritableReader(splits, meta.vlong());
    meta.vlong(); // the length of the split
    split.text(); // the class of the split
    return { path: pathOnCluster(split.text()), start: split.long(), length: split.long(), hosts };
  });
}

/** Reads Hadoop's Writable encodings of numbers that are not negative, and of text. */
class WritableReader {
  #rest: Buffer;

  constructor(bytes: Buffer, offset: number) {
    this.#rest = bytes.subarray(offset);
  }

  vlong(): number {
    const first = this.#take(1).readInt8();
    const width = -112 - first;
    return width <= 0 ? first : this.#take(width).readUIntBE(0, width);
  }

  long(): number {
    return Number(this.#take(8).readBigInt64BE());
  }

  text(): string {
    return this.#take(this.vlong()).toString();
  }

  #take(length: number): Buffer {
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }
}
