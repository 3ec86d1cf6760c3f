// Times reading a file from HDFS, alternating with curl and comparing each pair of reads.
// Arguments: megabytes, rounds. Environment: LISPING_NAMENODE=http://host:port.
import { spawn } from 'node:child_process';
import { cpus } from 'node:os';
import { createInterface } from 'node:readline';
import { createHdfsResolver, webHdfs } from '@lisping/storage/hdfs';
import { median } from './median.ts';

const MEGABYTE = 1024 * 1024;

async function main(megabytes: number, rounds: number): Promise<void> {
  const placeOf = createHdfsResolver({ nameNode: undefined, environment: process.env });
  const { options, path } = placeOf('lisping-benchmark-read');
  const hdfs = webHdfs(options);
  const chunk = Buffer.alloc(MEGABYTE, 'the quick brown fox jumps over the lazy dog\n');
  const chunks = function* (): Generator<Buffer, void, undefined> {
    for (let i = 0; i < megabytes; i++) yield chunk;
  };
  await hdfs.create(path, chunks, { overwrite: true });
  const url = `${options.nameNodes[0]}/webhdfs/v1${path}?op=OPEN&user.name=${options.user}`;
  let peak = 0;
  const read = async (): Promise<void> => {
    let bytes = 0;
    for await (const part of hdfs.open(path)) {
      const isSample = bytes >> 24 !== (bytes + part.length) >> 24; // every 16 MB
      bytes += part.length;
      if (isSample) peak = Math.max(peak, process.memoryUsage.rss());
    }
    if (bytes !== megabytes * MEGABYTE) throw new Error(`Short read: ${bytes} bytes`);
  };
  const shell = openShell();
  const curl = (): Promise<void> => shell.run(`curl -sSfL -o /dev/null '${url}'`);
  await read(); // Warm up the DataNode's cache and both JIT compilers.
  await curl();
  await read();
  const before = process.memoryUsage.rss();
  peak = before;
  const times = { read: [] as number[], curl: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    times.curl.push(await timed(curl));
    times.read.push(await timed(read));
  }
  console.log(`${process.version}, ${cpus()[0]?.model ?? 'unknown'}, ${cpus().length} cores`);
  console.log(`${megabytes} MB, ${rounds} rounds, medians`);
  const [ours, theirs] = [median(times.read), median(times.curl)];
  console.log(`lisping   ${(megabytes / ours).toFixed(0)} MB/s`);
  console.log(`curl      ${(megabytes / theirs).toFixed(0)} MB/s`);
  const ratio = median(times.read.map((seconds, round) => times.curl[round]! / seconds));
  console.log(`ratio     ${(100 * ratio).toFixed(0)} % of curl's throughput`);
  const grown = (peak - before) / MEGABYTE;
  console.log(
    `memory    ${(peak / MEGABYTE).toFixed(0)} MB peak, ${grown.toFixed(0)} MB above the start`,
  );
  shell.close();
  await hdfs.delete(path);
  await hdfs.close();
}

/**
 * Starts a shell that launches curl. Forking from this process instead would mark its pages
 * copy-on-write and slow the next read by about 6%.
 */
function openShell(): { run(command: string): Promise<void>; close(): void } {
  const shell = spawn('sh', { stdio: ['pipe', 'pipe', 'inherit'] });
  const codes = createInterface({ input: shell.stdout })[Symbol.asyncIterator]();
  return {
    run: async (command) => {
      shell.stdin.write(`${command}; echo $?\n`);
      const code = await codes.next();
      if (code.value !== '0') throw new Error(`${command}: exit code ${code.value}`);
    },
    close: () => shell.stdin.end(),
  };
}

async function timed(action: () => Promise<void>): Promise<number> {
  const began = performance.now();
  await action();
  return (performance.now() - began) / 1000;
}

await main(Number(process.argv[2] ?? 256), Number(process.argv[3] ?? 9));
