// Explains why no server of the metastore has answered a call.
import { errorMessage, isLispingError, LispingError } from '@lisping/core';
import type { Connection } from './connection.ts';
import type { MetastoreSettings } from './settings.ts';
import { isLoginDemand } from './thrift/sasl.ts';
import { MalformedReply } from './thrift/values.ts';

export interface Failure extends Pick<Connection, 'server' | 'phase'> {
  readonly error: unknown;
}

/**
 * Returns one error for the failures of all servers. Unless Kerberos has failed, the connection
 * that came furthest decides.
 */
export function explainFailures(failures: readonly Failure[], settings: MetastoreSettings): Error {
  const reasons = [...new Set(failures.map(describeFailure))].join(', ');
  const loginError = failures.map(({ error }) => error).find(isLispingError);
  if (loginError !== undefined) return loginError;
  if (failures.some(({ phase }) => phase === 'open'))
    return new LispingError('LISPING_E_METASTORE', `A call to the metastore failed: ${reasons}`);
  const demand = failures.find(({ error }) => isLoginDemand(error));
  if (demand !== undefined) {
    return new LispingError(
      'LISPING_E_CONFIG',
      `${demand.server.href} requires a SASL login, but Kerberos is not configured for it`,
      {
        hint: "Set HIVE_CONF_DIR to the directory of the cluster's hive-site.xml, or LISPING_CATALOG_PRINCIPAL to the metastore's principal, such as hive/_HOST@REALM. If the cluster has no Kerberos, this port is probably HiveServer2's: the metastore's is usually 9083.",
      },
    );
  }
  if (failures.some(({ phase }) => phase === 'logging-in')) {
    return new LispingError('LISPING_E_METASTORE', `Cannot log in to the metastore: ${reasons}`, {
      hint: loginHint(settings),
    });
  }
  const tlsHint = settings.usesTls
    ? ' To trust a private certificate authority, set NODE_EXTRA_CA_CERTS to its PEM file.'
    : '';
  return new LispingError(
    'LISPING_E_CONFIG',
    `Cannot connect to the metastore that ${settings.source} names: ${reasons}`,
    {
      hint: `Check that the metastore is running, or set LISPING_CATALOG to its servers, as in thrift://HOST:9083.${tlsHint}`,
    },
  );
}

function loginHint({ source, login }: MetastoreSettings): string {
  const hint = `Check that ${source} names a metastore (usually port 9083) rather than HiveServer2, and that HIVE_CONF_DIR has its hive-site.xml, which says whether it uses Kerberos or TLS.`;
  if (login.kind === 'simple') return hint;
  return `${hint} A server without Kerberos does not answer this login: unset LISPING_CATALOG_PRINCIPAL and hive.metastore.sasl.enabled for it.`;
}

function describeFailure({ server, error }: Failure): string {
  // For a host with several addresses, Node reports an AggregateError without a message.
  const causes: unknown[] = error instanceof AggregateError ? error.errors : [error];
  const prefix = error instanceof MalformedReply ? 'malformed reply: ' : '';
  return `${server.href} (${prefix}${causes.map(errorMessage).join(', ')})`;
}
