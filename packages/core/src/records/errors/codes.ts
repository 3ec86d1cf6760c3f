// Every error code that Lisping reports, with its exit code, title and default hint.
// `npm run docs` generates docs/reference/errors.md from this table.

/** Describes one error code. */
export interface ErrorEntry {
  /**
   * The process exit code: 1 the job failed or an invariant was violated; 2 usage, job file or
   * a path in any store; 3 no convergence; 4 HDFS, YARN, disk or network; 70 a bug in Lisping;
   * 130 interrupted.
   */
  readonly exit: 1 | 2 | 3 | 4 | 70 | 130;
  readonly title: string;
  /** How to fix the problem. Used when the error has no more specific hint. */
  readonly hint: string;
}

/**
 * The `exit` code, `title` and default `hint` of each error code.
 *
 * @example
 * ERRORS.LISPING_E_JOB_THREW.exit; // 1
 */
export const ERRORS = {
  // Evaluating the job file.
  LISPING_E_NO_JOB: {
    exit: 2,
    title: 'Job file not found',
    hint: 'Pass the path of a .ts, .mts, .js or .mjs file, or of a directory that contains job.ts.',
  },
  LISPING_E_JOB_COMPILE: {
    exit: 2,
    title: 'The job file does not compile',
    hint: 'Fix the syntax error or the import at the reported location.',
  },
  LISPING_E_TYPES: {
    exit: 1,
    title: 'The compiler found a type error in the job file',
    hint: 'Correct the code. If the line is right, write `// @ts-expect-error` above it, or pass `--no-types` to skip the compiler.',
  },
  LISPING_E_JOB_LOAD: {
    exit: 2,
    title: 'The job file threw while loading',
    hint: 'Fix the top-level code of the job file. It runs on import, before any task starts.',
  },
  LISPING_E_JOB_SHAPE: {
    exit: 2,
    title: 'Invalid or missing job definition',
    hint: 'A job is `job({ map, combine, reduce })`, where only `map` is required. See the doc comment of job() for all properties.',
  },

  // Running the job's functions.
  LISPING_E_JOB_THREW: {
    exit: 1,
    title: 'A function of a job or dataset threw an error',
    hint: 'Handle this row in the function, or filter it out before.',
  },
  LISPING_E_ROW: {
    exit: 1,
    title: 'A dataset has an invalid row',
    hint: 'A row is a string, number, bigint, Decimal, boolean, Date, Uint8Array or null, or an array or plain object of these.',
  },
  LISPING_E_ROW_MODIFIED: {
    exit: 1,
    title: 'A function of a dataset modified its row',
    hint: 'Other operators may see the same row. Return a copy instead, as in `{ ...row, total }` or `row.list.toSorted()`.',
  },
  LISPING_E_IMPURE: {
    exit: 1,
    title: 'A function of a dataset gave two results for one row',
    hint: 'Compute the result only from the row and parameters: not from the clock, Math.random() or a variable that changes. Use distinct(), aggregate() or flatMapGroups() for what spans rows.',
  },
  LISPING_E_INCONCLUSIVE: {
    exit: 1,
    title: 'A check read too little of the input to decide, or the compiler did not finish',
    hint: 'Raise `--time-limit`, pass `--sample all` to test the whole input, or check a smaller input that is complete.',
  },
  LISPING_E_JOIN_MEMORY: {
    exit: 1,
    title: 'One side of a join does not fit in memory',
    hint: 'Swap the two datasets, remove `broadcast`, or give the tasks more memory.',
  },
  LISPING_E_GROUP_MEMORY: {
    exit: 1,
    title: 'The values of one group do not fit in memory',
    hint: 'Use a.approxCountDistinct() or a.approxQuantile(), whose error is about 1% and whose memory is small, a.first(n) for a part of a list, groupBy() for a key that is too varied for a.pivot(), or give the tasks more memory.',
  },
  LISPING_E_EXPECTATION: {
    exit: 1,
    title: 'The rows break a rule of the program',
    hint: 'Correct the input. If the rule is too strict, change it.',
  },
  LISPING_E_MERGE: {
    exit: 1,
    title: 'A change of a merge cannot be applied',
    hint: 'Give merge() one change for each key, without a null in it. Its function must return a row or DELETE, or null if no row has the key. An inserted row must have the key of its change.',
  },
  LISPING_E_SHRINK: {
    exit: 1,
    title: 'A load would leave less than a tenth of a partition or a table',
    hint: 'Nothing was changed. Check that the input is complete, and that the parameters are right. To add rows to a partition, or to change some, use `--update`. To delete its old rows all the same, pass `--allow-shrink`.',
  },
  LISPING_E_LOOKUP: {
    exit: 1,
    title: 'A row of a lookup has several matches, or lacks a required one',
    hint: 'Give the other dataset exactly one row for each key. With `asOf`, the periods of a key must not overlap, and must cover each required time.',
  },
  LISPING_E_ITERATIONS: {
    exit: 1,
    title: 'A loop did not converge',
    hint: 'Raise maxIterations, or check that `changes` becomes empty. Compare numbers with a tolerance. In a join, a key with a null matches nothing, so antiJoin() reports such a row in every round. Use a key function that replaces the null, as in `(row) => [row.id, row.parent ?? -1]`.',
  },
  LISPING_E_ASYNC: {
    exit: 1,
    title: 'The job uses asynchronous code',
    hint: 'Job functions must be synchronous. Remove async functions, generators, timers and callbacks.',
  },
  LISPING_E_COMBINE_KEY: {
    exit: 1,
    title: 'combine() emitted a different key',
    hint: 'A combiner must emit the key it was called with. Change keys in map() or reduce() instead.',
  },
  LISPING_E_COMBINE_RETURNED: {
    exit: 1,
    title: 'combine() returned its result',
    hint: 'Its return value is ignored. Call `emit(key, result)`, or use a fold such as `combine: sum`.',
  },
  LISPING_E_FOLD_SHARED: {
    exit: 1,
    title: "A fold's accumulator shares an object",
    hint: 'Emit a new object each time, or copy it in add(). Do not put one object into the accumulators of several keys.',
  },
  LISPING_E_PARTITION: {
    exit: 1,
    title: 'partition() returned an invalid partition',
    hint: 'Return an integer from 0 to partitions - 1.',
  },
  LISPING_E_KEY: {
    exit: 1,
    title: 'A key cannot be encoded',
    hint: 'Keys are strings by default. For other types, set `key` to int(), sortableInt(), sortableNumber(), tuple(), json() or bytes().',
  },
  LISPING_E_VALUE: {
    exit: 1,
    title: 'A value cannot be encoded without loss',
    hint: 'Values are encoded as JSON by default. Emit plain JSON data, or set `value` to a codec for this type.',
  },
  LISPING_E_CODEC: {
    exit: 1,
    title: 'A custom codec failed',
    hint: 'encode() must return a Uint8Array or a string, and decode(encode(x)) must equal x.',
  },
  LISPING_E_SUM: {
    exit: 1,
    title: 'A sum overflowed, or sum() received a fraction',
    hint: 'Numbers hold every integer only up to 2^53. In a dataset, add bigints. In a job, write a custom fold over strings of digits.',
  },
  LISPING_E_VALUES_TWICE: {
    exit: 1,
    title: 'The values of a key were iterated twice, or after the function returned',
    hint: 'Values are streamed in a single pass. To reuse them, copy them first: `const all = [...values]`.',
  },
  LISPING_E_SIDE_FILE: {
    exit: 2,
    title: 'Missing or invalid side file',
    hint: 'Pass a file that exists with `--file NAME=PATH`, and read it at the path that context.file(NAME) returns.',
  },
  LISPING_E_PARAMETER: {
    exit: 2,
    title: 'Missing job parameter',
    hint: 'Pass it with `--param NAME=VALUE`, or give context.parameter() a default as its second argument.',
  },
  LISPING_E_COUNTER: {
    exit: 1,
    title: 'Invalid counter name or increment',
    hint: 'Increments must be integers. Names must be non-empty, well-formed text without commas or line breaks, and must not start with "lisping.".',
  },
  LISPING_E_TASK_MEMORY: {
    exit: 1,
    title: "A task's output does not fit in one buffer",
    hint: 'Lower `--split-bytes`, or use a fold as the combiner.',
  },
  LISPING_E_TASK_STUCK: {
    exit: 1,
    title: 'A job function timed out',
    hint: 'Check whether the reported record causes an infinite loop or a very slow call.',
  },
  LISPING_E_TASK_DIED: {
    exit: 1,
    title: 'The process died inside a job function',
    hint: 'Check how the job handles the reported record. The usual cause is running out of memory.',
  },
  LISPING_E_NONDETERMINISTIC_MAP: {
    exit: 1,
    title: 'map() is nondeterministic: its output changed on a re-run',
    hint: 'map() must depend only on its record. Avoid clocks and global state, and use context.random() instead of Math.random().',
  },
  LISPING_E_VALUE_ORDER: {
    exit: 1,
    title: 'Output depends on the order of values',
    hint: 'The values of a key arrive in any order. If their order matters, emit what decides it with each value, as in `emit(user, { time, page })`. Then sort by that in reduce(), as in `[...values].sort((a, b) => a.time - b.time)`, and break ties by the other fields. To pick one value, compare the values in the same way.',
  },
  LISPING_E_MISSING_COLUMN: {
    exit: 1,
    title: 'A function reads a column that its rows lack',
    hint: "Correct the column's name, or add the column to the schema and to any select() before the function.",
  },
  LISPING_E_REDUCE_COUNT: {
    exit: 1,
    title: 'Output depends on the number of reduce tasks',
    hint: 'Each reduce task sees only its own keys. If each key should start afresh, declare the variables that reduce() changes inside reduce(). If one key needs the result of another, give the job a partition() that sends both to the same task. For a result over all keys, such as a maximum, set `reduces: 1`, or merge the results of the tasks in a second pass.',
  },
  LISPING_E_SPLIT_BOUNDARIES: {
    exit: 1,
    title: 'Output depends on split boundaries',
    hint: 'Each map task sees only its own split. Keep no variables between calls of map(), and merge the results of all map tasks in reduce().',
  },
  LISPING_E_COMBINE_RESULT: {
    exit: 1,
    title: 'Output depends on how the combiner or fold is applied',
    hint: 'A combiner or fold may run on any grouping of the values. Make it associative and commutative, and finish its partial results only in reduce().',
  },

  // Input.
  LISPING_E_INPUT_MISSING: {
    exit: 2,
    title: 'Input not found',
    hint: 'Check the path. A glob pattern must match at least one file.',
  },
  LISPING_E_INPUT_IS_DIRECTORY: {
    exit: 2,
    title: 'An input directory contains a subdirectory',
    hint: 'If each subdirectory is a table, name one of them. Otherwise pass `--recursive` to read them all, or select files with a pattern such as `dir/**/*.csv`.',
  },
  LISPING_E_INPUT_COMPRESSED: {
    exit: 2,
    title: 'Unsupported compression format',
    hint: 'Supported: .gz, .deflate, .bz2, .snappy and .zst. Decompress the file first, or rename it if it is not compressed.',
  },
  LISPING_E_INPUT_NOT_TEXT: {
    exit: 2,
    title: 'An input is not text in the expected encoding',
    hint: 'Convert the file to text, or set the `encoding` option of the input format.',
  },
  LISPING_E_INPUT_CHANGED: {
    exit: 4,
    title: 'A file changed while it was in use',
    hint: 'Wait until the file is no longer being written, then run the job again.',
  },
  LISPING_E_INPUT_READ: {
    exit: 4,
    title: 'A file or directory cannot be read',
    hint: "Check the file's permissions and the disk.",
  },
  LISPING_E_RECORD: {
    exit: 1,
    title: 'Malformed input record',
    hint: 'Fix the input at the reported offset, or read it with lines() and handle bad records in map().',
  },
  LISPING_E_LIMIT: {
    exit: 1,
    title: 'An input file exceeds a limit',
    hint: 'The file may be valid, but a part of it is too large or nested too deeply. Write it again with smaller parts, or raise `maxRecordBytes` for a long record of text.',
  },
  LISPING_E_FORMAT: {
    exit: 2,
    title: 'Invalid option for an input format or codec',
    hint: 'Check the options against the doc comment of the format.',
  },

  // Output.
  LISPING_E_OUTPUT_EXISTS: {
    exit: 2,
    title: 'The output directory already exists',
    hint: 'Choose another directory, or remove the existing one.',
  },
  LISPING_E_OUTPUT_MISSING: {
    exit: 2,
    title: 'The table to load or repair does not exist',
    hint: 'Correct its name, or create the table first.',
  },
  LISPING_E_OUTPUT_TAKEN: {
    exit: 1,
    title: 'Another writer has changed the output',
    hint: 'Give each job its own output directory.',
  },
  LISPING_E_TABLE_LOCKED: {
    exit: 4,
    title: 'Another process is committing to the table',
    hint: 'Wait for it. If it has ended, run the `lisping repair` command that the error prints.',
  },
  LISPING_E_TABLE_INCOMPLETE: {
    exit: 4,
    title: 'A commit to the table has not ended',
    hint: 'Run `lisping repair TABLE`, which completes or undoes an interrupted commit.',
  },
  LISPING_E_LATER_FORMAT: {
    exit: 2,
    title: 'A later release of Lisping has written a stored file',
    hint: 'Upgrade Lisping to that release or a later one, and repeat the command. Do not edit or delete the file.',
  },
  LISPING_E_TABLE_FORMAT: {
    exit: 2,
    title: 'A table is corrupt or has an unsupported feature, or a path lies within a table',
    hint: "Name a whole Delta Lake or Iceberg table. For any other, export or load the data with the table's own tools.",
  },
  LISPING_E_TABLE_MISMATCH: {
    exit: 2,
    title: 'The output does not fit the table',
    hint: 'Give the output the format and the schema that `lisping head TABLE` prints.',
  },
  LISPING_E_NOT_APPENDED: {
    exit: 2,
    title: 'A range of versions has changes other than appends',
    hint: 'The new rows alone would not show that change. Compute the result again from the whole table, and continue from its current version. `lisping table history TABLE` lists the versions.',
  },
  LISPING_E_OTHER_PARTITION: {
    exit: 1,
    title: 'A row belongs to a partition that --overwrite-partitions does not name',
    hint: 'Filter out the rows of other partitions, or write them to an output of their own.',
  },
  LISPING_E_OUTPUT_DELETED: {
    exit: 4,
    title: 'The output was deleted while the job ran',
    hint: 'Stop whatever deletes from the output directory, and run the job again. No partial output was left.',
  },
  LISPING_E_OUTPUT_WRITE: {
    exit: 4,
    title: 'The output cannot be written',
    hint: "Check the directory's permissions and the disk. No partial output was left.",
  },
  LISPING_E_IO: {
    exit: 4,
    title: 'A system call failed',
    hint: 'Check the disk, the permissions and the limit on open files, and run the command again.',
  },
  LISPING_E_DISK_FULL: {
    exit: 4,
    title: 'The disk is full',
    hint: 'Free some disk space and run the job again. No partial output was left.',
  },
  LISPING_E_SEGMENT_CORRUPT: {
    exit: 4,
    title: 'Temporary map output was corrupted on disk',
    hint: 'Run the job again. If the error recurs, check the disk, and that no other program changes the temporary files.',
  },

  // Running and simulating.
  LISPING_E_JOB_EXPIRED: {
    exit: 4,
    title: 'The primary no longer knows how the job ended',
    hint: 'Too many other jobs ended while this client was disconnected. The job is not running, but it may have run. Run it again if that is safe.',
  },
  LISPING_E_JOB_UNKNOWN: {
    exit: 2,
    title: 'No such job',
    hint: 'Check the job id. `lisping status` lists the running and recently ended jobs.',
  },
  LISPING_E_TASK_FAILED: {
    exit: 1,
    title: 'A task failed on every attempt',
    hint: 'Fix the cause of the last failure, then run the job again.',
  },
  LISPING_E_CANCELLED: {
    exit: 1,
    title: 'The job was canceled',
    hint: 'Run the job again.',
  },
  LISPING_E_NOT_LINEARIZABLE: {
    exit: 1,
    title: 'A history is not linearizable',
    hint: 'Compare the response of the named call with the calls that had returned before it began.',
  },
  LISPING_E_INVARIANT: {
    exit: 1,
    title: 'A protocol invariant was violated',
    hint: 'Reproduce it with `lisping replay ID PROGRAM`, and please report it as a bug.',
  },
  LISPING_E_OUTPUT_DIFFERS: {
    exit: 1,
    title: 'The output differs from the sequential reference run',
    hint: 'Make the output independent of `context.attempt`. `lisping check` tests for other causes. If the job is correct, please report this as a bug in Lisping, with the replay id.',
  },
  LISPING_E_NO_CONVERGENCE: {
    exit: 3,
    title: 'The simulated job did not finish',
    hint: 'The message says whether the job has missed its deadline, or the run has reached its limit on events. The failed check says what the job was waiting for. Reproduce the run with `lisping replay ID PROGRAM`.',
  },
  LISPING_E_REPLAY_FORMAT: {
    exit: 2,
    title: 'Invalid replay id',
    hint: 'Copy the complete id, or pass the path of the file that contains it.',
  },
  LISPING_E_REPLAY_MISMATCH: {
    exit: 2,
    title: 'The job, its input or Lisping has changed since the replay id was recorded',
    hint: 'Restore what has changed, or pass `--anyway`.',
  },
  LISPING_E_REPLAY_TRACE: {
    exit: 1,
    title: 'The replay diverged from the recorded run',
    hint: 'Check whether the job depends on anything besides its input, such as a clock, a file or global state. Check that each `--env` has the value that it had in the recorded run.',
  },
  LISPING_E_NONDETERMINISTIC: {
    exit: 1,
    title: 'The job is nondeterministic: `lisping sim` saw a different result on a re-run',
    hint: 'Check whether the job depends on anything besides its input, such as a clock, a file or global state. Use context.random() instead of Math.random(): it returns the same sequence in every attempt.',
  },
  LISPING_E_SIDE_EFFECT: {
    exit: 1,
    title: 'A task writes a file, opens a socket or starts a process',
    hint: 'Emit the data instead, and act on the output after the job. A task may run several times, on any machine.',
  },
  LISPING_E_FAULTS_FILE: {
    exit: 2,
    title: 'Invalid faults file',
    hint: 'Fix the reported entry in the file passed to `--faults`.',
  },

  // Clusters and Hadoop.
  LISPING_E_NETWORK: {
    exit: 4,
    title: 'Cannot reach the server',
    hint: 'Check the address, and that the service is running.',
  },
  LISPING_E_HDFS: {
    exit: 4,
    title: 'HDFS rejected an operation',
    hint: "See the NameNode's or DataNode's log for details, or check the cluster with `lisping doctor`.",
  },
  LISPING_E_HDFS_MISSING: {
    exit: 2,
    title: 'No such file or directory in HDFS',
    hint: 'Check the path and the NameNode address. HDFS paths are case-sensitive and start with /.',
  },
  LISPING_E_HDFS_EXISTS: {
    exit: 2,
    title: 'The HDFS path already exists',
    hint: 'Choose another path, or remove the existing one with `lisping hdfs rm PATH`.',
  },
  LISPING_E_HDFS_NOT_EMPTY: {
    exit: 2,
    title: 'The HDFS directory is not empty',
    hint: 'To delete it with its contents, run `lisping hdfs rm --recursive PATH`.',
  },
  LISPING_E_HDFS_PATH: {
    exit: 2,
    title: 'Invalid HDFS path',
    hint: 'A path must start with /. Each component is limited to 255 bytes and must not contain a colon or a lone surrogate.',
  },
  LISPING_E_HDFS_DENIED: {
    exit: 4,
    title: 'Permission denied by HDFS',
    hint: 'Check the user (your Kerberos ticket, or HADOOP_USER_NAME), the delegation token, and the permissions of the path and its parents.',
  },
  LISPING_E_METASTORE: {
    exit: 4,
    title: 'A call to the Hive metastore failed',
    hint: "Check the network and the metastore's log, and run the command again. hive.metastore.client.socket.timeout in hive-site.xml sets the time limit.",
  },
  LISPING_E_KERBEROS: {
    exit: 4,
    title: 'Kerberos authentication failed',
    hint: 'Check your ticket with `klist`, and get a new one with `kinit`. For details, set KRB5_TRACE=/dev/stderr.',
  },
  LISPING_E_HDFS_QUOTA: {
    exit: 4,
    title: 'HDFS quota exceeded',
    hint: "Delete files you no longer need, or ask an administrator to raise the directory's quota.",
  },
  LISPING_E_HDFS_SPACE: {
    exit: 4,
    title: 'No DataNode can store the data',
    hint: 'The DataNodes may be full or down. Check with `hdfs dfsadmin -report`.',
  },
  LISPING_E_HDFS_SAFE_MODE: {
    exit: 4,
    title: 'The NameNode is still in safe mode',
    hint: 'HDFS is read-only until enough blocks have been reported. Check with `hdfs dfsadmin -safemode get`.',
  },
  LISPING_E_HDFS_STANDBY: {
    exit: 4,
    title: 'No NameNode is active',
    hint: 'List all NameNodes of the nameservice, separated by commas. Check their states with `hdfs haadmin -getAllServiceState`.',
  },
  LISPING_E_HDFS_INTERRUPTED: {
    exit: 4,
    title: 'An HDFS transfer was interrupted repeatedly',
    hint: 'Check the DataNode, and any proxy or firewall in front of it. No partial data was kept.',
  },
  LISPING_E_HDFS_BAD_RESPONSE: {
    exit: 4,
    title: "The server's response is not WebHDFS",
    hint: "Use the NameNode's HTTP port (9870, 9871 for HTTPS, 50070 in Hadoop 2, or 14000 for HttpFS), and check for a proxy in between.",
  },
  LISPING_E_HDFS_OUTCOME_UNKNOWN: {
    exit: 4,
    title: 'The outcome of an HDFS operation is unknown',
    hint: 'The response was lost. Check the path with `lisping hdfs ls` before you retry.',
  },
  LISPING_E_HDFS_UNSUPPORTED: {
    exit: 4,
    title: 'The HDFS client does not support this operation',
    hint: 'Use the built-in WebHDFS client.',
  },
  LISPING_E_S3: {
    exit: 4,
    title: 'S3 rejected an operation',
    hint: "Look up the reported code in the server's documentation, and check AWS_ENDPOINT_URL and AWS_REGION.",
  },
  LISPING_E_S3_BUCKET: {
    exit: 2,
    title: 'The S3 bucket does not exist',
    hint: "Check the bucket's name and AWS_ENDPOINT_URL. Lisping does not create buckets.",
  },
  LISPING_E_S3_DENIED: {
    exit: 4,
    title: 'Access denied by S3',
    hint: "Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or your login with the AWS CLI. Then check AWS_REGION and the bucket's policy.",
  },
  LISPING_E_YARN: {
    exit: 4,
    title: 'YARN rejected or terminated the application',
    hint: "See the application's diagnostics in the ResourceManager, or check the cluster with `lisping doctor`.",
  },
  LISPING_E_HADOOP_JOB: {
    exit: 1,
    title: 'The job failed on Hadoop',
    hint: 'See the logs of the failed attempt: `yarn logs -applicationId ID`.',
  },
  LISPING_E_CLUSTER_SECRET: {
    exit: 4,
    title: "The server does not have the cluster's secret",
    hint: "Check the address, and that --secret-file is a copy of the primary's secret file.",
  },
  LISPING_E_CLUSTER_VERSION: {
    exit: 4,
    title: 'The primary runs another version of Lisping or Node, or on another architecture',
    hint: "Install the primary's version of Lisping on every machine of the cluster.",
  },
  LISPING_E_CLUSTER_MISMATCH: {
    exit: 4,
    title: 'The primary belongs to another cluster',
    hint: "Check the primary's address and data directory. To move a replica to this cluster, give it an empty --data-dir.",
  },
  LISPING_E_CLUSTER_LIMIT: {
    exit: 2,
    title: 'The job exceeds a limit of the cluster',
    hint: 'Use fewer tasks, parameters or counters. A job may have 5,000 reduce tasks, 100 KB of parameters and 100 KB of counters.',
  },
  LISPING_E_CLUSTER_CORRUPT: {
    exit: 4,
    title: "A file was corrupted on the primary's disk",
    hint: "Run the job again, which replaces the file. If the error recurs, check the disk of the primary's data directory.",
  },
  LISPING_E_CLUSTER_UNREACHABLE: {
    exit: 4,
    title: 'Cannot reach a node of the cluster',
    hint: 'Check the address, that `lisping primary` is running there, and that no firewall blocks the port.',
  },
  LISPING_E_SHUFFLE_STALLED: {
    exit: 4,
    title: 'The replicas cannot fetch map output from each other',
    hint: 'Every replica must reach every other. Give each a fixed port with `lisping replica --listen 0.0.0.0:PORT`, and open it in the firewall. Behind NAT or in a container, also pass --advertise HOST:PORT. To wait longer for a network that recovers, raise `lisping primary --shuffle-timeout`. If a replica logs that segments were damaged in the transfer, check its memory.',
  },
  LISPING_E_PORT_IN_USE: {
    exit: 4,
    title: 'The port is already in use',
    hint: 'Stop the process that listens on it, or choose another port. Port 0 picks a free one.',
  },
  LISPING_E_DATA_DIR_IN_USE: {
    exit: 2,
    title: 'The data directory is in use by another process',
    hint: 'Stop that process, or give each primary and replica a --data-dir of its own.',
  },
  LISPING_E_JOURNAL: {
    exit: 4,
    title: 'The journal cannot be read or written',
    hint: 'Check the disk that holds the journal. No decision took effect without being journaled.',
  },

  // The command line.
  LISPING_E_USAGE: {
    exit: 2,
    title: 'Invalid command line',
    hint: 'Run `lisping --help` for usage.',
  },
  LISPING_E_CONFIG: {
    exit: 2,
    title: 'Invalid configuration',
    hint: 'Fix the reported setting. `lisping doctor` checks the Hadoop configuration.',
  },
  LISPING_E_FILE: {
    exit: 2,
    title: 'A path is missing or unusable',
    hint: 'Check the path, its parent directories and their permissions.',
  },
  LISPING_E_STOPPED: {
    exit: 1,
    title: 'A warning has stopped the run, since data would be lost or the output would be wrong',
    hint: 'Nothing was committed. Follow the hint of the warning that the message names, or accept that warning with `--allow CODE`.',
  },
  LISPING_E_STRICT: {
    exit: 1,
    title: 'The job has warnings, and --strict is set',
    hint: 'Fix the cause of each warning, or accept it with `--allow CODE`.',
  },
  LISPING_E_INTERRUPTED: {
    exit: 130,
    title: 'Interrupted',
    hint: 'No partial output was left. Run the command again to start over.',
  },
  LISPING_E_INTERNAL: {
    exit: 70,
    title: 'Internal error',
    hint: 'This is a bug in Lisping. Please report it with the command you ran and the output of a run with LISPING_DEBUG=1.',
  },
} as const; // codes.test-d.ts checks that every entry is an ErrorEntry

/** A key of {@link ERRORS}. */
export type ErrorCode = keyof typeof ERRORS;

/** Returns whether `code` is a failure of a disk, the network or Hadoop, rather than of the job. */
export function isInfrastructureError(code: ErrorCode): boolean {
  return ERRORS[code].exit === 4;
}

/**
 * Returns true for an error about all rows of a dataset. It names no record, task or attempt, so it
 * is the same on every host.
 */
export function isVerdict(code: ErrorCode): boolean {
  return code === 'LISPING_E_EXPECTATION';
}
