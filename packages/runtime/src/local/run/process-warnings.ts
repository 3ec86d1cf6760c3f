// Warns about the settings that local tasks inherit from the calling process and cannot change.
import { createWarning, type Warning } from '@lisping/core';
import type { RunSettings } from '@lisping/runtime/driver';
import { hasStandardLocale, jobEnvironment, otherTimeZone } from '@lisping/runtime/host';

/** Compares the process's time zone and locale with those that a cluster would use. */
export function processWarnings(job: unknown, { env }: RunSettings): Warning[] {
  const { TZ } = jobEnvironment(env, {}).passed;
  const zone = otherTimeZone(TZ);
  if (zone === null) return localeWarnings(job);
  const message = `The tasks run in this process's time zone, ${zone}, instead of ${TZ}`;
  return [timeZoneWarning(message), ...localeWarnings(job)];
}

/** Compares only the locale. That is enough for `run()`, whose tasks report a use of local time. */
export function localeWarnings(job: unknown): Warning[] {
  if (typeof job === 'string' || hasStandardLocale(process.env)) return [];
  const { locale } = new Intl.Collator().resolvedOptions();
  const message = `A job object runs in this process's locale, ${locale}, instead of en-US`;
  const hint =
    "Start Node with LC_ALL=en_US.UTF-8, and name other locales in the job, as in toLocaleString('sv').";
  return [createWarning('LISPING_W_LOCALE', message, hint)];
}

export function timeZoneWarning(message: string): Warning {
  const hint =
    'Start Node with TZ=UTC. For another zone, set TZ both for Node and in the `env` option.';
  return createWarning('LISPING_W_LOCALE', message, hint);
}
