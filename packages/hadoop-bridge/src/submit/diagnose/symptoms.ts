// Known patterns in Hadoop's diagnostics and logs, each with its cause and fix. The first matching
// pattern wins, so specific patterns must come before general ones.
import type { ErrorCode } from '@lisping/core';
import { NODE_MAJOR_MIN, OLD_NODE_EXIT_CODE } from '../../streaming/node-check.ts';

interface Symptom {
  readonly code: ErrorCode;
  /** The cause, in plain words. `MISSING` is replaced by the pattern's group `missing`. */
  readonly cause: string;
  /**
   * The fix. `JVM_PROPERTY` and `SIZE_PROPERTY` are replaced by the properties that set the failed
   * container's JVM options and size, and `MORE_MEMORY` and `MORE_VIRTUAL_MEMORY` by flags for that
   * container. Defaults to the hint of the error code.
   */
  readonly hint?: string;
  /** The texts for a job that already has `--ship-node`, if they differ. */
  readonly ifShipped?: Partial<Pick<Symptom, 'cause' | 'hint'>>;
}

type Row = readonly [RegExp, Symptom];

const SHIP_NODE = `Pass --ship-node from a Linux machine, or install Node ${NODE_MAJOR_MIN} on every cluster node.`;
const INSTALL_LIBATOMIC =
  'Install the package libatomic (RHEL, Amazon Linux) or libatomic1 (Debian, Ubuntu, SUSE) on every cluster node.';
const SHIP_OFFICIAL_NODE =
  'run Lisping with an official build of Node from nodejs.org, and submit with --ship-node';
const USE_LESS_MEMORY =
  'Use less memory: smaller splits (--split-bytes), a fold as the combiner, and no array of all values. Or request more: MORE_MEMORY.';

const ROWS: readonly Row[] = [
  [
    /\bnode: .*version `(?<missing>GLIBC_[\d.]+)' not found(?!.*\/libatomic\.so)/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'Node needs a newer glibc than a cluster node has (MISSING)',
      hint: `If the nodes have glibc 2.28 or later (\`ldd --version\`), ${SHIP_OFFICIAL_NODE}. For RHEL 7, CentOS 7 or Amazon Linux 2, ship the build linux-x64-glibc-217 of Node's unofficial-builds project instead. It exists only for x64.`,
    },
  ],
  [
    // Node itself accepts this glibc, or the previous pattern would have matched.
    /\bnode: .*version `(?<missing>GLIBC_[\d.]+)' not found/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'A cluster node lacks libatomic.so.1, and the shipped copy needs MISSING',
      hint: `${INSTALL_LIBATOMIC} Or submit from a machine with the nodes' operating system.`,
    },
  ],
  [
    /\bnode: .*version `(?<missing>(GLIBCXX|CXXABI)_[\d.]+)' not found/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'Node needs a newer libstdc++ than a cluster node has (MISSING)',
      hint: `If the nodes have RHEL 8, Debian 10 or later, ${SHIP_OFFICIAL_NODE}. For older nodes, ship the build linux-x64-glibc-217 of Node's unofficial-builds project instead.`,
    },
  ],
  [
    /\bnode: error while loading shared libraries: \S*libatomic\.so/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'Node needs the shared library libatomic.so.1, which a cluster node cannot load',
      hint: `${INSTALL_LIBATOMIC} Or pass --ship-node from a Linux machine, which also uploads the library.`,
      ifShipped: { hint: INSTALL_LIBATOMIC },
    },
  ],
  [
    /\bnode: error while loading shared libraries: (?<missing>lib(stdc\+\+|gcc_s)[^:]+)/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'Node needs the shared library MISSING, which a cluster node cannot load',
      hint: 'Install the package libstdc++ (RHEL, Amazon Linux) or libstdc++6 (Debian, Ubuntu, SUSE) on every cluster node.',
    },
  ],
  [
    // The loader exits with 127, as a shell does if a command is missing.
    /\bnode: error while loading shared libraries: (?<missing>[^:]+)/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'Node needs the shared library MISSING, which a cluster node cannot load',
      hint: `Install the library on every cluster node. The official builds of Node do not need it, so you can also ${SHIP_OFFICIAL_NODE}.`,
    },
  ],
  [
    /Cannot run program .*error=2\b|subprocess failed with code 127\b/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'Node is not installed on a cluster node',
      hint: SHIP_NODE,
      ifShipped: {
        cause: 'The shipped Node needs a loader or a shared library that a cluster node lacks',
        hint: "Run Lisping with an official build of Node from nodejs.org, since a build for Alpine or Nix does not start elsewhere. That build needs glibc 2.28 and libstdc++ on the cluster's nodes.",
      },
    },
  ],
  [
    // Node 14 fails to parse the bundle, so it never reaches the version check. Its stack trace
    // identifies it, since later versions write `node:internal` in place of `internal`.
    new RegExp(
      String.raw`subprocess failed with code ${OLD_NODE_EXIT_CODE}\b|\(internal/modules/esm/translators\.js`,
    ),
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: `Node.js on a cluster node is older than version ${NODE_MAJOR_MIN}`,
      hint: SHIP_NODE,
    },
  ],
  [
    /Cannot run program .*error=13\b|\/bin\/node: (Permission denied|Is a directory)/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'The Node binary on a cluster node is not executable',
      hint: 'Give the container user permission to execute it, or pass --ship-node.',
      ifShipped: {
        hint: 'The container user needs permission to execute files in yarn.nodemanager.local-dirs. If those disks are mounted with noexec, install Node on every cluster node, and remove --ship-node.',
      },
    },
  ],
  [
    // If the kernel cannot run a binary, Java falls back to running it as a shell script.
    /Cannot run program .*error=8\b|Exec format error|cannot execute binary|node: \d+: (Syntax error|.*not found)/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: "The Node binary does not match the cluster node's architecture",
      hint: 'Use --ship-node only from a machine with the same architecture as the cluster. Otherwise install Node on the cluster.',
    },
  ],
  [
    /Cannot run program .*error=7\b|Argument list too long/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: "The job's properties exceed the size limit of a process environment",
      hint: 'Pass fewer or shorter properties (--property), and use a directory or a pattern instead of a list of files.',
    },
  ],
  [
    /heap out of memory/,
    { code: 'LISPING_E_TASK_DIED', cause: 'Node ran out of memory', hint: USE_LESS_MEMORY },
  ],
  [
    /Java heap space|GC overhead limit exceeded/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause:
        "The task's JVM ran out of memory, usually because of one very long line, key or value",
      hint: 'Shorten them, or give the JVM more memory: --property JVM_PROPERTY=-Xmx2g --property SIZE_PROPERTY=3072.',
    },
  ],
  [
    /subprocess failed with code 134\b/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: 'Node aborted (SIGABRT), usually because it ran out of memory',
      hint: USE_LESS_MEMORY,
    },
  ],
  [
    /beyond the '?VIRTUAL'? memory limit|running beyond virtual memory limits/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: 'YARN killed the container for exceeding its limit on virtual memory',
      hint: 'These flags make Lisping request containers that are large enough, and change nothing on the nodes: MORE_VIRTUAL_MEMORY.',
    },
  ],
  [
    /beyond the '?PHYSICAL'? memory limit|running beyond physical memory limits/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: 'YARN killed the container for exceeding its memory limit',
      hint: USE_LESS_MEMORY,
    },
  ],
  [
    /subprocess failed with code 137\b/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: 'Node was killed (SIGKILL), usually because the machine ran out of memory',
      hint: USE_LESS_MEMORY,
    },
  ],
  [
    /AM Container for \S+ exited with\s+exitCode: 1(37|43)\b/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'The application master was killed on every attempt',
      hint: 'The machine probably ran out of memory. Submit again, or request more: MORE_MEMORY.',
    },
  ],
  [
    /Container killed on request\. Exit code is 137/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: "The task's container was killed (SIGKILL)",
      hint: "Check the node's kernel log (dmesg) at that time for an out-of-memory kill. Otherwise another user or program killed it.",
    },
  ],
  [
    /subprocess failed with code 139\b/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: 'Node crashed (SIGSEGV)',
      hint: SHIP_NODE,
      ifShipped: {
        hint: `Submit again. If the crash recurs, run Lisping with the latest official build of Node ${NODE_MAJOR_MIN}.`,
      },
    },
  ],
  [
    /taskTimedOut: true|[Tt]imed out after \d+ secs/,
    {
      code: 'LISPING_E_TASK_STUCK',
      cause: 'The task timed out without reporting progress',
      hint: 'Lisping sends heartbeats for up to an hour per record, so the process was probably frozen or the machine overloaded. Submit again, or raise the timeout: --property mapreduce.task.timeout=MILLISECONDS.',
    },
  ],
  [
    /Too many counters/,
    {
      code: 'LISPING_E_COUNTER',
      cause: "The job exceeded Hadoop's counter limit",
      hint: 'Use fewer counter names. Emit high-cardinality counts as output instead. If the program uses many time zones, pass --ship-node.',
    },
  ],
  [
    /ClassNotFoundException.*hadoop\.streaming|Class org\.apache\.hadoop\.streaming\S* not found/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'The Hadoop Streaming jar is missing on the cluster nodes',
      hint: 'HADOOP_STREAMING_JAR must be the path of the jar, either on every node, or on this machine, from which Lisping uploads it. To find the jar, run `find / -name "hadoop-streaming*.jar"` on a node.',
    },
  ],
  [
    /native zStandard library not available/,
    {
      code: 'LISPING_E_INPUT_COMPRESSED',
      cause: 'Hadoop cannot read .zst input on this cluster, because it has no native zstd library',
      hint: 'Recompress the input with gzip or bzip2, or use `lisping run`, which reads zstd itself. `hadoop checknative` on a node shows whether the library is installed.',
    },
  ],
  [
    /bzip2\.CBZip2InputStream|BZip2 CRC error|unexpected end of stream|SnappyDecompressor|BlockDecompressorStream|Unexpected end of input stream|not a gzip file|incorrect (header|data) check|invalid (block type|distance)/,
    {
      code: 'LISPING_E_INPUT_READ',
      cause: 'A compressed input file is corrupt',
      hint: 'Test the file with `gzip -t` or `bzip2 -t`, and upload it again. Hadoop also rejects zero padding after gzip data: recompress such a file.',
    },
  ],
  [
    /Could not find or load main class \S*MRAppMaster/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: "MRAppMaster is not on the cluster's configured class path",
      hint: 'Use --via cli, or list the jars: --property mapreduce.application.classpath=…',
    },
  ],
  [
    /BlockMissingException|Could not obtain block|No live nodes contain/,
    {
      code: 'LISPING_E_HDFS',
      cause: 'An input block is missing from HDFS',
      hint: 'Run `hdfs fsck PATH -files -blocks` to find the missing blocks, and check for dead DataNodes.',
    },
  ],
  [
    /No space left on device|DiskOutOfSpaceException|DiskErrorException/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'A disk on a cluster node is full',
      hint: 'Free up space on the node or decommission it, then submit again.',
    },
  ],
  [
    /could only be (written|replicated) to 0 of/,
    { code: 'LISPING_E_HDFS_SPACE', cause: "No DataNode can store the job's output" },
  ],
  [
    /QuotaExceededException/,
    {
      code: 'LISPING_E_HDFS_QUOTA',
      cause: 'An HDFS directory quota was exceeded',
      hint: 'HDFS reserves a whole block (dfs.blocksize, 128 MB) times the replication factor for each open file. Delete unused files, ask for a larger quota, or use fewer reduces.',
    },
  ],
  [
    // Only the client commits, so the path is never the output itself.
    /FileAlreadyExistsException|ParentNotDirectoryException/,
    {
      code: 'LISPING_E_OUTPUT_WRITE',
      cause: 'A file is in the way of a temporary path of the job',
      hint: 'The output is unchanged. Submit again. If the error recurs, find out what creates the path that the message names.',
    },
  ],
  [
    /FileNotFoundException: (File|Path) does not exist/,
    {
      code: 'LISPING_E_INPUT_CHANGED',
      cause: 'A file was deleted after the job was submitted',
      hint: 'Restore the file and submit again.',
    },
  ],
  [
    // A task that opens a file in an encryption zone asks the KMS for its key, over HTTP.
    /authentication\.client\.AuthenticationException/,
    {
      code: 'LISPING_E_KERBEROS',
      cause: 'The job has no delegation token for a service, such as the KMS of an encryption zone',
      hint: 'Use --via cli. A job that is submitted over HTTP gets a token only for HDFS, which is not enough to read or write in an encryption zone.',
    },
  ],
  [
    /InvalidToken|Client cannot authenticate via/,
    {
      code: 'LISPING_E_KERBEROS',
      cause: "HDFS did not accept the job's delegation token",
      hint: 'It may have been canceled or have expired: run `kinit` and submit again. If the job reads a second file system or an encryption zone, use --via cli.',
    },
  ],
  [
    /AccessControlException|Permission denied/,
    {
      code: 'LISPING_E_HDFS_DENIED',
      cause: "The job's user lacks permission to read or write a path",
      hint: 'Jobs run as your Kerberos user, or else as HADOOP_USER_NAME or your local user. Check the permissions with `lisping hdfs ls`.',
    },
  ],
  [
    /SafeModeException|Name node is in safe mode/,
    {
      code: 'LISPING_E_HDFS_SAFE_MODE',
      cause: 'The NameNode entered safe mode and is read-only',
      hint: 'Wait until it leaves safe mode (`hdfs dfsadmin -safemode get`), then submit again.',
    },
  ],
  [
    /changed on src filesystem/,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'A staged job file changed after it was uploaded',
      hint: 'Submit again, and make sure that nothing modifies the staging directory.',
    },
  ],
  [
    /lost node|Node .* (is )?lost/i,
    {
      code: 'LISPING_E_HADOOP_JOB',
      cause: 'The nodes that ran the task were lost',
      hint: "Check the nodes in the ResourceManager's web UI, then submit again.",
    },
  ],
  [
    /Broken pipe|Stream closed/,
    {
      code: 'LISPING_E_TASK_DIED',
      cause: 'The task process exited before it had read all its input',
    },
  ],
];

/** A symptom and the line that matched it. */
export interface SymptomMatch {
  readonly symptom: Symptom;
  readonly line: string;
}

/**
 * Returns the first known symptom that matches any of the lines, or null. The loader prints a line
 * for each version of a library that it lacks, and the line with the latest version is returned.
 *
 * @example
 * findSymptom(['subprocess failed with code 127'])?.symptom.cause;
 * // 'Node is not installed on a cluster node'
 */
export function findSymptom(lines: readonly string[], shipsNode = false): SymptomMatch | null {
  for (const [pattern, general] of ROWS) {
    const [found] = lines
      .filter((line) => pattern.test(line))
      .map((line) => ({ line, missing: pattern.exec(line)?.groups?.['missing'] ?? '' }))
      .sort((a, b) => b.missing.localeCompare(a.missing, 'en', { numeric: true }));
    if (found === undefined) continue;
    const symptom = { ...general, ...(shipsNode && general.ifShipped) };
    const cause = symptom.cause.replace('MISSING', () => found.missing);
    return { symptom: { ...symptom, cause }, line: found.line };
  }
  return null;
}
