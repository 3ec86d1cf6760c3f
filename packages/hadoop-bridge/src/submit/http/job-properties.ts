// Computes the properties that Hadoop's own Streaming client would put in job.xml.
import type { ClusterConfig } from '../cluster-config.ts';
import type { Properties } from './job-xml.ts';
import type { Resource } from './staging.ts';
import type { StreamingJob } from '../streaming-job.ts';

export interface PropertiesOptions {
  readonly job: StreamingJob;
  readonly cluster: ClusterConfig;
  readonly user: string;
  /** The URI of the job's staging directory. */
  readonly directory: string;
  readonly maps: number;
  readonly files: readonly Resource[];
  readonly archives: readonly Resource[];
}

const STREAMING = 'org.apache.hadoop.streaming';

export function buildJobProperties(options: PropertiesOptions): Properties {
  const { job, cluster, user, directory, maps, files, archives } = options;
  const { framework } = cluster;
  return {
    'mapreduce.framework.name': 'yarn',
    'mapreduce.job.name': job.name,
    'mapreduce.job.user.name': user,
    ...(job.queue === null ? {} : { 'mapreduce.job.queuename': job.queue }),
    'mapreduce.job.dir': directory,
    'mapreduce.job.maps': String(maps),
    ...(framework === null
      ? {}
      : { 'mapreduce.application.framework.path': `${framework.path}#${framework.name}` }),
    'mapred.mapper.class': `${STREAMING}.PipeMapper`,
    'mapred.map.runner.class': `${STREAMING}.PipeMapRunner`,
    'stream.map.streamprocessor': formEncoded(job.mapper),
    ...(job.reducer === null
      ? {}
      : {
          'mapred.reducer.class': `${STREAMING}.PipeReducer`,
          'stream.reduce.streamprocessor': formEncoded(job.reducer),
        }),
    'mapreduce.output.fileoutputformat.outputdir': cluster.fileSystem + job.output,
    ...cacheProperties('files', files),
    ...cacheProperties('archives', archives),
    ...job.properties,
    // The tasks' class path extends the configured one, which may come from `--property`.
    'mapreduce.application.classpath': cluster.taskClassPath,
    // Lift the size limit: the file holds every planned split.
    'mapreduce.job.split.metainfo.maxsize': '-1',
  };
}

/** Form-encodes a command line, as Streaming expects. */
function formEncoded(line: string): string {
  return encodeURIComponent(line).replaceAll('%20', '+');
}

/**
 * The distributed cache properties. The application master crashes if `visibilities` is missing.
 */
function cacheProperties(kind: 'files' | 'archives', resources: readonly Resource[]): Properties {
  if (resources.length === 0) return {};
  const list = (of: (resource: Resource) => string): string => resources.map(of).join(',');
  const name = `mapreduce.job.cache.${kind}`;
  return {
    [name]: list(({ uri, name }) => `${uri}#${name}`),
    [`${name}.timestamps`]: list(({ timestamp }) => String(timestamp)),
    [`${name}.filesizes`]: list(({ size }) => String(size)),
    [`${name}.visibilities`]: list(() => 'false'),
  };
}
