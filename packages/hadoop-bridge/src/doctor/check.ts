// Runs the doctor's checks and tracks their dependencies. A failure skips only the checks that
// depend on it, so one run reports as many problems as possible.
import { isLispingError, type LispingError } from '@lisping/core';
import { isKerberosError, sessionPrincipal } from '@lisping/storage/hdfs';

/** The result of one check. */
export type Check = {
  /** For example `namenode`. */
  readonly name: string;
  /** The finding, on one line. */
  readonly message: string;
} & (
  | { readonly state: 'ok' }
  /** A job can still run. */
  | { readonly state: 'warning'; readonly hint: string }
  | { readonly state: 'failed'; readonly error: LispingError }
  /** A prerequisite failed, or the check was not requested. */
  | { readonly state: 'skipped' }
);

/** What a check that did not fail returns: a message, or a message and a hint for a warning. */
export type Finding = string | { readonly message: string; readonly hint: string };

export interface CheckRunner {
  /** Runs a check unless one of `needs` failed or was skipped. A thrown LispingError fails it. */
  readonly check: (
    name: string,
    needs: readonly string[],
    inspect: () => Finding | Promise<Finding>,
  ) => Promise<Check['state']>;
  readonly skip: (names: readonly string[], message: string) => void;
}

/**
 * The name of the Kerberos check. That check sends no request of its own, and is reported when a
 * server first asks another check for a ticket.
 */
export const KERBEROS = 'kerberos';

export function createCheckRunner(onCheck: (check: Check) => void): CheckRunner {
  const missing = new Set<string>();
  const report = (check: Check): Check['state'] => {
    if (check.state === 'failed' || check.state === 'skipped') missing.add(check.name);
    onCheck(check);
    return check.state;
  };
  let hasReportedKerberos = false;
  const reportWithKerberos = (check: Check): Check['state'] => {
    if (hasReportedKerberos) return report(check);
    const principal = sessionPrincipal();
    if (principal !== null) {
      hasReportedKerberos = true;
      report({ name: KERBEROS, state: 'ok', message: `Authenticated as ${principal}` });
    } else if (check.state === 'failed' && isKerberosError(check.error)) {
      hasReportedKerberos = true;
      report({ ...check, name: KERBEROS });
      return report(skipped(check.name, KERBEROS));
    }
    return report(check);
  };
  return {
    check: async (name, needs, inspect) => {
      const lacking = needs.find((need) => missing.has(need));
      if (lacking === undefined) return reportWithKerberos(await runCheck(name, inspect));
      return report(skipped(name, lacking));
    },
    skip: (names, message) => {
      for (const name of names) report({ name, state: 'skipped', message });
    },
  };
}

function skipped(name: string, lacking: string): Check {
  return { name, state: 'skipped', message: `Skipped: requires ${lacking}` };
}

async function runCheck(name: string, inspect: () => Finding | Promise<Finding>): Promise<Check> {
  try {
    const found = await inspect();
    return typeof found === 'string'
      ? { name, state: 'ok', message: found }
      : { name, state: 'warning', ...found };
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return { name, state: 'failed', message: error.message, error };
  }
}
