// Recognizes the properties that hold passwords and keys. They must stay out of job.xml, which the
// history server keeps and shows, and which Streaming copies into the environment of each task.
//
// Secrets are recognized only by name. One under an unusual name, or within a list of variables or
// JVM options, does reach job.xml.
import { LispingError } from '@lisping/core';
import { parseCommaList, type Configuration } from '@lisping/storage/hdfs';

const SECRET_NAMES: readonly RegExp[] = [
  /(password|passwd|passphrase|secret|credentials?|token)$/i,
  /[._-](pass|pwd)$/i,
  /([._-]|access|secret|private|api)key([._-]?id)?$/i,
  /(zk|zookeeper)[.-]auth$/,
  // In Azure's properties, the name of an account follows.
  /^fs\.azure\.(.*\.)?(key|sas|secret|password|token)\./,
];

const SENSITIVE_KEYS = 'hadoop.security.sensitive-config-keys';

/**
 * Returns a test for the name of a secret. It also covers the names that the site has Hadoop
 * redact.
 *
 * @throws LISPING_E_CONFIG if one of the site's patterns is invalid.
 */
export function createSecretTest(configuration: Configuration): (name: string) => boolean {
  const listed = parseCommaList(configuration.get('mapreduce.job.redacted-properties'));
  const ofSite = parseCommaList(configuration.get(SENSITIVE_KEYS)?.replaceAll('\n', ','));
  // The default list matches its own name, so /conf reports a placeholder such as `******` for it.
  const patterns = [...SECRET_NAMES, ...ofSite.filter((each) => !/^\*+$/.test(each)).map(compile)];
  return (name) => listed.includes(name) || patterns.some((pattern) => pattern.test(name));
}

function compile(pattern: string): RegExp {
  try {
    return new RegExp(pattern.replaceAll('(?i)', ''), 'i'); // JavaScript has no inline flags
  } catch (cause) {
    throw new LispingError(
      'LISPING_E_CONFIG',
      `Unsupported pattern "${pattern}" in ${SENSITIVE_KEYS}`,
      {
        hint: `Pass the patterns in JavaScript's syntax, with --property ${SENSITIVE_KEYS}=PATTERN,PATTERN.`,
        cause,
      },
    );
  }
}
