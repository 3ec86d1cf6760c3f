// Threads share their process's time zone, so a command that evaluates a job file sets it first.
import { jobEnvironment } from '@lisping/runtime/host';

/** Gives this process the time zone of the tasks. `env` has the variables of `--env`. */
export function enterTimeZone(env: Readonly<Record<string, string>> | undefined): void {
  process.env['TZ'] = jobEnvironment(env, {}).passed.TZ;
}
