// Runs a staged job in this process, as Hadoop Streaming would. The job's properties decide how
// lines are read, partitioned, sorted and written, so a wrong property gives a wrong output. The
// tasks are the bridge's own.
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { instructionsIn, isOutputFormat, partName } from '@lisping/core';
import { captureResults, compileExport } from '@lisping/runtime/host';
import { createFileWriter, splitFiles, splitOrigin, type FileRef } from '@lisping/storage/io';
import { assert } from 'vitest';
import { uploadPart, uploadResults } from '../../src/streaming/hdfs-access.ts';
import { readSettings } from '../../src/streaming/program.ts';
import { runDelegatedTask, type DelegatedTask } from '../../src/streaming/task.ts';
import type { HadoopCounter } from '../../src/submit/output/counters.ts';
import { FILE_SYSTEM, pathOnCluster, type StagedJob, type StagedSplit } from './staged-job.ts';
import type { StubHdfs } from './stub-hdfs.ts';
import { temporaryDirectory } from './temporary-directory.ts';

export const TASK_COUNTERS = 'org.apache.hadoop.mapreduce.TaskCounter';

/** Returns what `write` writes to the file descriptor that it gets. */
export function captureWrites(write: (fd: number) => void): Buffer {
  const path = join(temporaryDirectory(), 'written');
  const fd = openSync(path, 'w');
  try {
    write(fd);
  } finally {
    closeSync(fd);
  }
  return readFileSync(path);
}

/**
 * Parses the counters in a task's standard error. Like Hadoop, it cuts groups to 127 characters,
 * and names to 63.
 */
export function parseCounters(log: string, prefix = 'lisping:order:'): HadoopCounter[] {
  const lines = log.matchAll(new RegExp(`^${prefix}counter:([^,\n]*),([^,\n]*),(-?\\d+)$`, 'gm'));
  return [...lines].map(([, group = '', name = '', total]) => ({
    group: group.slice(0, 127),
    name: name.slice(0, 63),
    total: Number(total),
  }));
}

/** A line of a mapper, divided at the key's end. The strings hold one byte in each character. */
interface Pair {
  readonly key: string;
  readonly value: string;
}

export class StubStreaming {
  readonly #hdfs: StubHdfs;
  readonly #job: StagedJob;
  readonly #exported: unknown;
  readonly #output: string;
  readonly #directory = temporaryDirectory();
  readonly #counters = new Map<string, HadoopCounter>();

  /**
   * `exported` is the default export of the job file, which stands for the code of the shipped
   * bundle.
   */
  constructor(hdfs: StubHdfs, job: StagedJob, exported: unknown) {
    this.#hdfs = hdfs;
    this.#job = job;
    this.#exported = exported;
    this.#output = pathOnCluster(job.properties['mapreduce.output.fileoutputformat.outputdir']);
  }

  /** Runs all tasks, commits the output, and returns the totals of the counters. */
  async run(): Promise<HadoopCounter[]> {
    const { properties, splits } = this.#job;
    const reduces = Number(properties['mapreduce.job.reduces'] ?? 1);
    const pairs: Pair[] = [];
    const umask = Number.parseInt(properties['fs.permissions.umask-mode'] ?? '022', 8);
    this.#hdfs.mkdirs(this.#output, (0o777 & ~umask).toString(8));
    for (const [task, split] of splits.entries()) {
      const out = await this.#runTask('map', task, this.#readLines(split), split.path);
      // The values of a key do not reach a reducer in the order in which they were emitted.
      if (reduces > 0) pairs.unshift(...this.#parsePairs(out).reverse());
    }
    pairs.sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
    for (let task = 0; task < reduces; task++) {
      const own = pairs.filter(({ key }) => this.#partition(key, reduces) === task);
      const lines = own.map(({ key, value }) => `${key}\t${value}\n`);
      await this.#runTask('reduce', task, lines);
    }
    this.#hdfs.delete(`${this.#output}/_temporary`);
    if (properties['mapreduce.fileoutputcommitter.marksuccessfuljobs'] !== 'false')
      this.#hdfs.write(`${this.#output}/_SUCCESS`, '');
    return [...this.#counters.values()];
  }

  /**
   * A split that starts within a file drops its first line. Each split has the lines that start up
   * to its end.
   */
  #readLines({ path, start, length }: StagedSplit): string[] {
    const isCompressed = path.endsWith('.gz');
    const bytes = isCompressed ? gunzipSync(this.#hdfs.read(path)) : this.#hdfs.read(path);
    const hasOffsets = this.#job.properties['stream.map.input.ignoreKey'] === 'false';
    return [...bytes.toString('latin1').matchAll(/([^\n]*)\n|([^\n]+)$/g)]
      .filter(
        ({ index }) => isCompressed || ((start === 0 || index > start) && index <= start + length),
      )
      .map(({ index, 1: ended, 2: last }) => `${hasOffsets ? `${index}\t` : ''}${ended ?? last}\n`);
  }

  #parsePairs(out: Buffer): Pair[] {
    const keyFields = Number(this.#job.properties['stream.num.map.output.key.fields'] ?? 1);
    const lines = out.toString('latin1').split('\n').slice(0, -1);
    return lines.map((line) => {
      const fields = line.split('\t');
      const key = fields.slice(0, keyFields).join('\t');
      return { key, value: fields.slice(keyFields).join('\t') };
    });
  }

  /**
   * HashPartitioner hashes the key, and starts at 1. KeyFieldBasedPartitioner hashes a field, and
   * starts at 0.
   */
  #partition(key: string, reduces: number): number {
    const { properties } = this.#job;
    const isByField =
      properties['mapred.partitioner.class'] ===
        'org.apache.hadoop.mapred.lib.KeyFieldBasedPartitioner' &&
      properties['mapreduce.partition.keypartitioner.options'] === '-k1,1';
    const bytes = Int8Array.from(Buffer.from(isByField ? key.split('\t')[0]! : key, 'latin1'));
    const hash = bytes.reduce((sum, byte) => (Math.imul(sum, 31) + byte) | 0, isByField ? 0 : 1);
    return (hash & 0x7fffffff) % reduces;
  }

  async #runTask(
    side: 'map' | 'reduce',
    task: number,
    lines: readonly string[],
    inputPath = '',
  ): Promise<Buffer> {
    const { properties, cache } = this.#job;
    const command = properties[`stream.${side}.streamprocessor`] ?? '';
    const [program = '', kind] = command.split('+').slice(-2);
    assert(kind === side, `the command starts a ${side} task`);
    const settings = readSettings(cache.get(program) ?? Buffer.alloc(0));
    const { parameters, hdfs } = settings;
    const optimizer = { analysis: instructionsIn(parameters).analysis, isRebundled: true };
    const job = compileExport(this.#exported, parameters, optimizer)?.passes[settings.pass];
    assert(job !== undefined, 'the program has the pass');
    const hasHdfs = hdfs !== undefined && cache.has('lisping-hdfs.mjs');
    const read: DelegatedTask['read'] = (request) => {
      assert(hasHdfs, 'a task that reads its split can reach HDFS');
      return splitFiles({ ...request, open: (file) => this.#open(file) });
    };
    const env = {
      mapreduce_task_partition: String(task),
      // A JVM without a locale encodes its variables as ASCII.
      mapreduce_map_input_file: FILE_SYSTEM + inputPath.replaceAll(/[^ -~]/g, '?'),
    };
    const results = join(this.#directory, 'results');
    const capture = job.final && captureResults(createFileWriter(results, results));
    const { out, log } = this.#runWithInput(
      {
        kind: side,
        job,
        settings: JSON.stringify(settings),
        env,
        read,
        ...(capture && { onResult: capture.add }),
      },
      lines.join(''),
    );
    capture?.finish();
    const name = `${side.toUpperCase()}_INPUT_RECORDS`;
    this.#count({ group: TASK_COUNTERS, name, total: lines.length });
    const prefix = properties['stream.stderr.reporter.prefix'] ?? 'reporter:';
    for (const counter of parseCounters(log, prefix)) this.#count(counter);
    if (side === 'map' && settings.reduces > 0) return out;

    if (settings.writesFiles) {
      assert(hasHdfs, 'a task that writes its files can reach HDFS');
      const path = join(this.#directory, 'stdout');
      const writesArchives = isOutputFormat(job.output) && job.output.archived !== undefined;
      const { naming, s3Output } = settings;
      const upload = { path, task, writesArchives, naming, s3Output, onProgress() {} };
      await uploadPart(
        { hdfs, tokenFile: undefined },
        { ...upload, directory: FILE_SYSTEM + this.#output },
      );
    }
    if (capture !== null) {
      assert(hasHdfs, 'a task that captures its pairs can reach HDFS');
      await uploadResults(
        { hdfs, tokenFile: undefined },
        { path: results, task, directory: FILE_SYSTEM + this.#output },
      );
    }
    this.#writePart(side, task, settings.writesFiles ? '' : out.toString('latin1'));
    return out;
  }

  /** Runs a task on `input`, and returns its standard output and standard error. */
  #runWithInput(task: Omit<DelegatedTask, 'streams'>, input: string) {
    const stdin = join(this.#directory, 'stdin');
    const stdout = join(this.#directory, 'stdout');
    const stderr = join(this.#directory, 'stderr');
    writeFileSync(stdin, input, 'latin1');
    const streams = [openSync(stdin, 'r'), openSync(stdout, 'w'), openSync(stderr, 'w')] as const;
    try {
      runDelegatedTask({ ...task, streams });
    } finally {
      for (const fd of streams) closeSync(fd);
    }
    return { out: readFileSync(stdout), log: readFileSync(stderr, 'utf8') };
  }

  /**
   * Writes what a task has printed. Unless it is told otherwise, Hadoop adds a TAB to a line that
   * has none.
   */
  #writePart(side: 'map' | 'reduce', task: number, printed: string): void {
    const { properties } = this.#job;
    const format = properties['mapred.output.format.class'];
    if (format === 'org.apache.hadoop.mapred.lib.NullOutputFormat') return;
    const isVerbatim = properties[`stream.${side}.output`] === 'keyonlytext';
    const text = isVerbatim ? printed : printed.replaceAll(/^([^\t\n]*)\n/gm, '$1\t\n');
    const bytes = Buffer.from(text, 'latin1');
    const path = `${this.#output}/${partName(task)}`;
    if (properties['mapreduce.output.fileoutputformat.compress'] !== 'true')
      this.#hdfs.write(path, bytes);
    else if (properties['mapreduce.output.fileoutputformat.compress.codec']?.endsWith('.GzipCodec'))
      this.#hdfs.write(`${path}.gz`, gzipSync(bytes));
    else this.#hdfs.write(`${path}.deflate`, bytes);
  }

  #open({ location }: FileRef) {
    const bytes = this.#hdfs.read(splitOrigin(location)[1]);
    return {
      size: bytes.length,
      read: (target: Uint8Array, position: number) => bytes.copy(target, 0, position),
      close() {},
    };
  }

  #count({ group, name, total }: HadoopCounter): void {
    const key = `${group},${name}`;
    this.#counters.set(key, { group, name, total: total + (this.#counters.get(key)?.total ?? 0) });
  }
}
