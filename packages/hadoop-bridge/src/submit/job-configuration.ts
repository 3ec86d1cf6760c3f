// Combines the three sources of a job's configuration. `--property` wins over the client's files in
// HADOOP_CONF_DIR, and the ResourceManager's /conf fills the gaps.
//
// For example, the client's files set `mapreduce.job.tags` to `${env.TEAM}`. The client expands
// that for the submission. job.xml gets the value as it is written, as with Hadoop's own client, so
// no variable copies a secret into that file.
//
// A job inherits the client's files because cluster managers put the settings of jobs there, and
// the daemons may lack them. A reserved property is left out without a warning, since the files
// serve all jobs of a site. The ResourceManager's /conf is not copied into job.xml, since it has a
// daemon's paths and redacted values.
import {
  expandConfiguration,
  parseCommaList,
  resourceManagerUrls,
  sharesNameNode,
  defaultAuthority,
  localConfiguration,
  unexpandedConfiguration,
  type Configuration,
} from '@lisping/storage/hdfs';
import { assertOneSpelling, overrideSiteSizes } from './container-sizes.ts';
import type { Properties } from './http/job-xml.ts';
import { isInheritable } from './reserved-properties.ts';
import { createSecretTest } from './secret-properties.ts';

interface ConfigurationOptions {
  /** The ResourceManagers that the job goes to, or null if the client's files choose them. */
  readonly resourceManager: string | null;
  readonly properties: Properties;
  readonly environment: NodeJS.ProcessEnv;
}

export interface JobConfiguration {
  /** The values of all three sources, with their variables expanded. The client acts on these. */
  readonly configuration: Configuration;
  /** The properties of the client's files that go into job.xml. */
  readonly inherited: Properties;
  /**
   * A warning if the client's files describe another cluster and are left out, and otherwise null.
   */
  readonly warning: string | null;
}

/** `remote` is the ResourceManager's configuration, or null if its /conf is not accessible. */
export function resolveJobConfiguration(
  remote: Configuration | null,
  options: ConfigurationOptions,
): JobConfiguration {
  const { environment } = options;
  const warning = otherClusterWarning(remote, options);
  const client = new Map(warning === null ? unexpandedConfiguration(environment) : null);
  assertOneSpelling(client, options.properties);
  const given = Object.entries(options.properties);
  const variables = new Map([...(remote ?? []), ...client, ...given]);
  const expanded = [...expandConfiguration(client, environment, variables)].filter(
    ([name, value]) => !(needsSystemProperty(name, value) && remote?.has(name)),
  );
  const site = new Map([...(remote ?? []), ...expanded]);
  const sizes = Object.entries(overrideSiteSizes(site, options.properties));
  const configuration = new Map([...site, ...given, ...sizes]);
  const isSecret = createSecretTest(configuration);
  const inherited = [...client].filter(([name]) => isInheritable(name) && !isSecret(name));
  return { configuration, inherited: Object.fromEntries(inherited), warning };
}

/**
 * Returns true if the client cannot use a value, because it has a variable that only a JVM knows,
 * such as `${hdp.version}`. A variable without a dot is left to the container's shell, and the
 * application master expands the tasks' JVM options.
 */
function needsSystemProperty(name: string, value: string): boolean {
  return /\$\{\w+\.[^}]*\}/.test(value) && !name.endsWith('.java.opts');
}

/** With the files of another cluster, a job would read and write that cluster's HDFS. */
function otherClusterWarning(
  remote: Configuration | null,
  { resourceManager, environment }: ConfigurationOptions,
): string | null {
  const local = localConfiguration(environment);
  if (resourceManager === null || remote === null || local === null) return null;
  const configured = resourceManagerUrls(local);
  if (parseCommaList(resourceManager).some((url) => configured.includes(url))) return null;
  if (!local.has('fs.defaultFS') || defaultAuthority(remote) === null) return null;
  if (sharesNameNode(remote, local)) return null;
  return `The job does not get the settings in ${environment['HADOOP_CONF_DIR']} (HADOOP_CONF_DIR), which name neither the given ResourceManager nor its NameNode. Point HADOOP_CONF_DIR at this cluster's configuration, or unset it`;
}
