// The credentials of a YARN application. Its containers have no Kerberos ticket, so on a kerberized
// cluster they use one HDFS delegation token, which the ResourceManager renews and cancels.
import { randomBytes } from 'node:crypto';
import { LispingError } from '@lisping/core';
import {
  defaultAuthority,
  getToken,
  principalAt,
  stripDefaultRpcPort,
  type Configuration,
  type HdfsOptions,
} from '@lisping/storage/hdfs';
import { S3_SECRET_NAME } from '../../streaming/plan.ts';

const PRINCIPAL = 'yarn.resourcemanager.principal';

/**
 * The extra job properties on a kerberized cluster. Without this filter, the application master
 * answers YARN's proxy with 401.
 */
export const SECURE_JOB_PROPERTIES: Readonly<Record<string, string>> = {
  'hadoop.http.filter.initializers':
    'org.apache.hadoop.yarn.server.webproxy.amfilter.AmFilterInitializer',
};

/**
 * Returns true if the cluster uses Kerberos. If the configuration does not say, returns whether
 * this session has authenticated to `server` with Kerberos.
 */
export function isKerberized(configuration: Configuration, server: string): boolean {
  const fallback = principalAt(server) === null ? 'simple' : 'kerberos';
  return (
    (configuration.get('hadoop.security.authentication') ?? fallback).toLowerCase() === 'kerberos'
  );
}

/**
 * Returns a new HDFS delegation token for one application, or null if the cluster has no Kerberos.
 * `resourceManager` is the ResourceManager's web URL.
 *
 * @throws LISPING_E_CONFIG if the configuration lacks the ResourceManager's principal.
 */
export async function getApplicationToken(
  hdfs: HdfsOptions,
  configuration: Configuration,
  resourceManager: string,
): Promise<string | null> {
  if (!isKerberized(configuration, resourceManager)) return null;
  const principal = configuration.get(PRINCIPAL);
  if (principal === undefined) {
    throw new LispingError('LISPING_E_CONFIG', `The cluster's configuration has no ${PRINCIPAL}`, {
      hint: `Pass --property ${PRINCIPAL}=PRINCIPAL, with the value in the ResourceManager's yarn-site.xml.`,
    });
  }
  const nameservice = stripDefaultRpcPort(defaultAuthority(configuration) ?? '');
  return await getToken(hdfs, {
    kind: 'HDFS_DELEGATION_TOKEN', // the default kind is valid only for WebHDFS
    renewer: principal.replace('_HOST', new URL(resourceManager).hostname),
    // Containers look the token up by this name. A single NameNode fills in its own address.
    service: configuration.has(`dfs.ha.namenodes.${nameservice}`)
      ? `ha-hdfs:${nameservice}`
      : undefined,
  });
}

/**
 * Returns the `credentials` of a submission: the delegation token, the key with which reducers sign
 * their shuffle fetches, and the credentials for S3. YARN gives them to the containers in a private
 * file.
 *
 * Every job needs the shuffle key. Without it, a restarted application master repeats all finished
 * tasks of a job with reducers (`shouldAttemptRecovery` in Hadoop's MRAppMaster.java).
 */
export function credentialsOf(token: string | null, s3: string | undefined): object {
  const secrets = [{ key: 'MapReduceShuffleToken', value: randomBytes(8).toString('base64url') }];
  if (s3 !== undefined)
    secrets.push({ key: S3_SECRET_NAME, value: Buffer.from(s3).toString('base64url') });
  return {
    // No empty list is sent, since Hadoop 2.7 fails on one for the ACLs.
    ...(token !== null && { tokens: { entry: [{ key: 'hdfs', value: token }] } }),
    secrets: { entry: secrets },
  };
}
