// Explains why Kerberos authentication failed, and names the command that fixes it.
import { isLispingError, LispingError, shellCommand } from '@lisping/core';

/** MIT Kerberos itself waits for half a minute or more for a KDC that does not answer. */
export const KDC_TIMEOUT_MS = 15_000;

/** The reason to report after {@link KDC_TIMEOUT_MS}. */
export const KDC_TIMED_OUT: string = `No KDC answered within ${KDC_TIMEOUT_MS / 1000} s`;

/** Whether `error` is a LISPING_E_KERBEROS. */
export function isKerberosError(error: unknown): boolean {
  return isLispingError(error) && error.code === 'LISPING_E_KERBEROS';
}

/** An error about the server at `url`. `problem` is the end of a sentence. */
export function kerberosError(
  { protocol, host }: URL,
  problem: string,
  hint?: string,
): LispingError {
  return new LispingError(
    'LISPING_E_KERBEROS',
    `${protocol}//${host} requires Kerberos, but ${problem}`,
    {
      hint,
    },
  );
}

/** The server of a login, and the environment that locates the user's credentials. */
interface Login {
  readonly url: URL;
  readonly environment: NodeJS.ProcessEnv;
}

/**
 * Explains why there is no token for the server. `reason` is the message of GSSAPI for the
 * `requested` principal.
 */
export function noTokenError(
  { url, environment }: Login,
  reason: string,
  requested: string = `HTTP/${url.hostname}`,
): LispingError {
  const [service] = requested.split('/');
  const principal = /Server (\S+) not found/.exec(reason)?.[1] ?? requested;
  if (/expired/i.test(reason)) {
    return kerberosError(url, 'your ticket has expired', 'Run `kinit` to get a new one.');
  }
  if (/cannot find mechanisms|No (Kerberos )?credentials/i.test(reason)) {
    if (environment['HADOOP_TOKEN_FILE_LOCATION']) {
      return kerberosError(
        url,
        'you have no ticket, and Lisping cannot log in with the token file in HADOOP_TOKEN_FILE_LOCATION',
        'Run `kinit -kt KEYTAB PRINCIPAL` before the command. In Oozie, ship the keytab with the action. For HDFS alone, `hdfs` and `run` also accept a token in LISPING_HDFS_TOKEN.',
      );
    }
    return kerberosError(
      url,
      'you have no ticket',
      'Run `kinit`, or `kinit -kt KEYTAB PRINCIPAL` in a script. If `klist` shows a ticket, check KRB5CCNAME.',
    );
  }
  if (/not found in Kerberos database/.test(reason)) {
    return kerberosError(
      url,
      `the KDC does not know the service principal ${principal}`,
      `Use the server's full host name, not an IP address or alias. Check a name with ${shellCommand`kvno ${service ?? 'HTTP'}/HOST`}.`,
    );
  }
  if (reason === KDC_TIMED_OUT || /Cannot (contact any|find) KDC|Cannot resolve/.test(reason)) {
    return kerberosError(
      url,
      `the KDC is unreachable (${reason})`,
      `Check your network or VPN, and the realm's kdc in /etc/krb5.conf (or KRB5_CONFIG). ${shellCommand`KRB5_TRACE=/dev/stderr kvno ${principal}`} shows which addresses are tried.`,
    );
  }
  return kerberosError(url, `authentication failed (${reason})`);
}

/** The server did not accept a token that the KDC issued. */
export function rejectedError(url: URL): LispingError {
  return kerberosError(
    url,
    'it rejected your ticket',
    "Run `kinit` again, and check this machine's clock. Otherwise the server's log has the reason.",
  );
}
