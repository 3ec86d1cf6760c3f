// Warns about the settings that local tasks inherit from the calling process and cannot change.
import { createWarning, type Warning } from '@lisping/core';
import type { RunSettings } from '@lisping/driver';
import { hasStandardLocale, jobEnvironment, otherTimeZone } from '@lisping/host';

/** Compares the process's time zone and locale with those that a cluster would use. */
export function processWarnings(job: unknown, { env }: RunSettings): Warning[] {
  const { TZ } = jobEnvironment(env, {}).passed;
  const warnings: Warning[] = [];
  const zone = otherTimeZone(TZ);
  if (zone !== null) {
    const message = `The tasks run in this process's time zone, ${zone}, instead of ${TZ}`;
    warnings.push(timeZoneWarning(message));
  }
  if (typeof job !== 'string' && !hasStandardLocale(process.env)) {
    const { locale } = new Intl.Collator().resolvedOptions();
    const message = `A job object runs in this process's locale, ${locale}, instead of en-US`;
    const hint =
      "Start Node with LC_ALL=en_US.UTF-8, and name other locales in the job, as in toLocaleString('sv').";
    warnings.push(createWarning('LISPING_W_LOCALE', message, hint));
  }
  return warnings;
}

export function timeZoneWarning(message: string): Warning {
  const hint =
    'Start Node with TZ=UTC. For another zone, set TZ both for Node and in the `env` option.';
  return createWarning('LISPING_W_LOCALE', message, hint);
}
