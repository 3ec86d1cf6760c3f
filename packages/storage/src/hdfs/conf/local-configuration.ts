// Reads the configuration in HADOOP_CONF_DIR by Hadoop's rules: later files override earlier ones
// except for final properties, ${...} is expanded, and deprecated names map to current ones.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { LispingError } from '@lisping/core';
import type { Configuration } from './configuration.ts';
import { readSiteXml } from './site-xml.ts';
import { localUser } from './user.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const FILES = ['core-site.xml', 'hdfs-site.xml', 'yarn-site.xml', 'mapred-site.xml'];

const ACL_NAME = /[.-](acl|administrators)\b(?!.enable)/;

/**
 * Deprecated names of the properties that Lisping reads or passes to a job, and their replacements.
 */
const DEPRECATED_NAMES = new Map([
  ['fs.default.name', 'fs.defaultFS'],
  ['dfs.federation.nameservices', 'dfs.nameservices'],
  ['dfs.http.address', 'dfs.namenode.http-address'],
  ['dfs.https.address', 'dfs.namenode.https-address'],
  ['mapred.compress.map.output', 'mapreduce.map.output.compress'],
  ['mapred.map.output.compression.codec', 'mapreduce.map.output.compress.codec'],
  ['mapred.job.queue.name', 'mapreduce.job.queuename'],
  ['mapred.job.priority', 'mapreduce.job.priority'],
  ['mapred.job.map.memory.mb', 'mapreduce.map.memory.mb'],
  ['mapred.job.reduce.memory.mb', 'mapreduce.reduce.memory.mb'],
  ['mapred.map.child.java.opts', 'mapreduce.map.java.opts'],
  ['mapred.reduce.child.java.opts', 'mapreduce.reduce.java.opts'],
  ['mapred.task.timeout', 'mapreduce.task.timeout'],
  ['io.sort.mb', 'mapreduce.task.io.sort.mb'],
  ['dfs.umaskmode', 'fs.permissions.umask-mode'],
]);

/**
 * Returns null if HADOOP_CONF_DIR is not set. As in Hadoop, a missing file counts as empty.
 *
 * @throws LISPING_E_CONFIG if a file cannot be parsed, or includes one that cannot be read.
 */
export function localConfiguration(environment: Environment): Configuration | null {
  const raw = unexpandedConfiguration(environment);
  return raw && expandConfiguration(raw, environment);
}

/** Like {@link localConfiguration}, but with the values as they are written. */
export function unexpandedConfiguration(environment: Environment): Configuration | null {
  const directory = environment['HADOOP_CONF_DIR'];
  if (directory === undefined || directory === '') return null;
  return readProperties(FILES.map((name) => join(directory, name)));
}

/** Like {@link localConfiguration}, for any files in Hadoop's format. */
export function readConfiguration(
  files: readonly string[],
  environment: Environment,
): Configuration {
  return expandConfiguration(readProperties(files), environment);
}

function readProperties(files: readonly string[]): Configuration {
  const raw = new Map<string, string>();
  const isFinal = new Set<string>();
  for (const property of files.flatMap((file) => readSiteXml(file) ?? [])) {
    const name = DEPRECATED_NAMES.get(property.name) ?? property.name;
    if (isFinal.has(name)) continue;
    // An ACL is "USERS GROUPS", so a leading space makes the names those of groups.
    raw.set(name, ACL_NAME.test(name) ? property.value : property.value.trim());
    if (property.isFinal) isFinal.add(name);
  }
  // Hadoop still accepts the old form `host:port`, without a scheme.
  const fileSystem = raw.get('fs.defaultFS') ?? '';
  if (/^[\w.-]+:\d+$/.test(fileSystem)) raw.set('fs.defaultFS', `hdfs://${fileSystem}`);
  return raw;
}

/** Expands the variables in the values of `raw`. A `${name}` is looked up in `variables`. */
export function expandConfiguration(
  raw: Configuration,
  environment: Environment,
  variables: Configuration = raw,
): Configuration {
  const entries = [...raw].map(([name, value]): [string, string] => [
    name,
    expandVariables(value, variables, environment),
  ]);
  return new Map(entries.filter(([, value]) => value !== '')); // an empty value means unset
}

/** A daemon that a command needs, and the ways to name it. */
interface MissingDaemon {
  readonly name: string;
  /** The flag, with an example of its value. */
  readonly flag: string;
  /** The property and its file. */
  readonly setting: string;
}

/** Returns the error for a daemon that neither a flag nor the configuration names. */
export function notConfiguredError(
  { name, flag, setting }: MissingDaemon,
  { HADOOP_CONF_DIR: directory = '' }: Environment,
): LispingError {
  const createError = (detail: string, remedy: string): LispingError =>
    new LispingError('LISPING_E_CONFIG', `No ${name} is configured${detail}`, {
      hint: `Pass ${flag}, or ${remedy}.`,
    });
  if (directory === '') return createError('', 'set HADOOP_CONF_DIR');
  if (FILES.some((file) => existsSync(join(directory, file))))
    return createError(` in ${directory} (HADOOP_CONF_DIR)`, `set ${setting}`);
  const problem = existsSync(directory) ? 'has no core-site.xml' : 'does not exist';
  return createError(
    `: ${directory} (HADOOP_CONF_DIR) ${problem}`,
    'correct that path, which is usually /etc/hadoop/conf or $HADOOP_HOME/etc/hadoop',
  );
}

/** Hadoop's defaults for the properties that addresses often refer to. */
const VARIABLE_DEFAULTS = new Map([['yarn.resourcemanager.hostname', '0.0.0.0']]);

const SUBSTITUTIONS_MAX = 20; // Hadoop's limit, which ends circular references

/**
 * Expands `${name}`, `${env.NAME}` and `${env.NAME:-default}`. Unknown names are left as they are.
 */
function expandVariables(value: string, raw: Configuration, environment: Environment): string {
  let text = value;
  for (let i = 0; i < SUBSTITUTIONS_MAX; i++) {
    const next = text.replaceAll(
      /\$\{([^${}\s]+)\}/g,
      (whole, name: string) => lookUpVariable(name, raw, environment) ?? whole,
    );
    if (next === text) break;
    text = next;
  }
  return text;
}

function lookUpVariable(
  name: string,
  raw: Configuration,
  environment: Environment,
): string | undefined {
  const [, variable, colon, fallback] = /^env\.(\w+)(?:(:?)-(.*))?$/s.exec(name) ?? [];
  if (variable !== undefined) {
    const set = environment[variable];
    return set === undefined || (colon === ':' && set === '') ? fallback : set;
  }
  if (name === 'user.name') return localUser(environment);
  if (name === 'user.home') return homedir();
  return raw.get(DEPRECATED_NAMES.get(name) ?? name) ?? VARIABLE_DEFAULTS.get(name);
}
