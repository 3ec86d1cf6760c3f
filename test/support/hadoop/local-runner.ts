// A `hadoop` command that runs a job on Hadoop's LocalJobRunner, where the cluster's own would
// submit it to YARN.
//
// The job still reads and writes the cluster's HDFS, and goes through Streaming, Hadoop's sort and
// its committer. But it needs one JVM, where YARN starts one for the application master and one for
// each task. It gets no second attempt, and `local-history.ts` writes its history file.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LOG4J } from './configuration.ts';
import { javaHome } from './jdk.ts';
import { inputFormatSource } from './paths.ts';
import type { HadoopCluster } from './state.ts';

const HISTORY_WRITER = join(import.meta.dirname, 'local-history.ts');

/**
 * Writes `bin/hadoop` in the directory `home`. With that as HADOOP_HOME, `lisping submit --via cli`
 * uses it.
 */
export function installLocalRunner(
  { command, library, nameNode }: HadoopCluster,
  home: string,
): void {
  if (existsSync(join(home, 'bin/hadoop'))) return;
  const jar = buildInputFormat(library, home);
  const script = `#!/usr/bin/env bash
# The local runner links a job's files into the working directory, so each job gets its own.
cd "$(mktemp -d -p "${home}")" || exit
words=()
for word in "$@"; do
  if [ "$word" = mapreduce.framework.name=yarn ]; then
    words+=(mapreduce.framework.name=local -D "hadoop.tmp.dir=$PWD/tmp")
    words+=(-D "mapreduce.jobtracker.staging.root.dir=$PWD/staging")
    words+=(-D mapreduce.client.progressmonitor.pollinterval=50 -D mapreduce.task.io.sort.mb=4)
    words+=(-libjars "${jar}")
    # Lisping reports a pass as Hadoop's only if it has an application, which YARN's client announces like this.
    echo "Submitted application application_0_$$" >&2
  elif [[ "$word" = yarn.app.mapreduce.am.staging-dir=* ]]; then
    user=\${HADOOP_USER_NAME:-$(id -un)}
    history="\${word#*=}/$user/.staging/job_0_$$/job_0_$$_1.jhist"
    words+=("$word")
  elif [[ "$word" = mapreduce.job.maps=* ]]; then
    words+=("requested.$word")
  elif [[ "$word" = /*,hdfs://* ]]; then
    # The local runner cannot stage a file of HDFS under another name, so such -files go straight to the cache.
    words+=("\${word%%,hdfs://*}" -D "mapreduce.job.cache.files=hdfs://\${word#*,hdfs://}")
  elif [[ "$word" = -output && " $* " != *" -inputformat "* ]]; then
    words+=(-inputformat RequestedSplitsInputFormat "$word")
  else
    words+=("$word")
  fi
done
# Each task would log its own counters, which YARN's client never shows.
export JDK_JAVA_OPTIONS="-Dlog4j.configuration=file:${home}/log4j.properties"
[ -n "$history" ] || exec "${command}" "\${words[@]}"
set -o pipefail
"${command}" "\${words[@]}" 2>&1 | tee log || exit
"${process.execPath}" "${HISTORY_WRITER}" "${nameNode}" "$user" "$history" < log
`;
  mkdirSync(join(home, 'bin'), { recursive: true });
  writeFileSync(join(home, 'bin/hadoop'), script, { mode: 0o755 });
  writeFileSync(
    join(home, 'log4j.properties'),
    `${LOG4J}log4j.logger.org.apache.hadoop.mapred=WARN\n`,
  );
}

/** Compiles the input format into a jar in `home`, and returns the jar's path. */
function buildInputFormat(library: string, home: string): string {
  const classes = join(home, 'classes');
  const jar = join(home, 'input-format.jar');
  execFileSync(`${javaHome()}/bin/javac`, [
    '-proc:none',
    '-cp',
    `${library}/*`,
    '-d',
    classes,
    inputFormatSource,
  ]);
  execFileSync(`${javaHome()}/bin/jar`, ['cf', jar, '-C', classes, '.']);
  return jar;
}
