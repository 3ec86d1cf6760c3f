// Implements `lisping doctor`: runs the local checks and that of the metastore, then the bridge's
// cluster checks, and prints each result as it arrives.
import { isLispingError, plural } from '@lisping/core';
import { resolveSettings, type SettingOptions } from '@lisping/runtime/driver';
import { checkCluster, type Check, type DoctorOptions } from '@lisping/hadoop-bridge';
import { probeMetastore } from '@lisping/storage/metastore';
import { JobEvaluator, type JobEvaluatorOptions } from '@lisping/runtime/local';
import { prepareJob, reportSubmitEvents } from '../api/submit/prepare.ts';
import type { CommandIO } from '../lifecycle.ts';
import { interrupted, type Outcome } from '../outcome.ts';
import { formatDoctorCheck, formatDoctorSummary } from '../render/doctor.ts';
import { showSubmission } from '../render/submit.ts';
import { formatBytes } from '../render/terminal/numbers.ts';
import { enterTimeZone } from './time-zone.ts';

export async function runDoctor(
  jobPath: string | undefined,
  settings: SettingOptions,
  options: Omit<DoctorOptions, 'onCheck' | 'onEvent'>,
  io: CommandIO,
): Promise<Outcome> {
  const checks: Check[] = [];
  const onCheck = (check: Check): void => {
    checks.push(check);
    io.progress.clear();
    if (!io.json) io.stdout.write(formatDoctorCheck(check, io.stdout));
  };
  onCheck(checkNodeVersion());
  onCheck(
    await checkJob(jobPath, { settings: resolveSettings(settings), jobOutput: io.jobOutput }),
  );
  const metastore = await checkMetastore();
  if (metastore !== null) onCheck(metastore);
  const report = reportSubmitEvents(showSubmission(io.progress));
  const doctor = checkCluster({
    ...options,
    onCheck,
    // Omit the notice of how the job is submitted (REST API or `hadoop` command), since one of the
    // checks reports that.
    onEvent: (event) => event.kind !== 'route' && report(event),
  });
  io.onInterrupt(async () => {
    await doctor.stop();
    return interrupted(`after ${plural(checks.length, 'check')}`);
  });
  await doctor.done;

  const error = checks.find((check) => check.state === 'failed')?.error;
  return {
    exit: error?.exit ?? 0,
    json: { checks: checks.map(toJson), error: error?.toJSON() },
    text: formatDoctorSummary(checks, io.stdout),
  };
}

function checkNodeVersion(): Check {
  const { version, platform, arch } = process;
  const message = `${version} on this machine (${platform} ${arch})`;
  // The executable has already refused a Node that is too old.
  return { name: 'node', state: 'ok', message };
}

async function checkJob(path: string | undefined, options: JobEvaluatorOptions): Promise<Check> {
  const name = 'job';
  if (path === undefined) return { name, state: 'skipped', message: 'No PROGRAM argument given' };
  enterTimeZone(options.settings.env);
  await using evaluator = new JobEvaluator();
  try {
    const { outline, bundle } = await prepareJob(evaluator, path, options);
    const names = outline.passes.map((pass) => pass.name).join(' + ');
    return { name, state: 'ok', message: `${names} (${formatBytes(bundle.code.length)} bundled)` };
  } catch (error) {
    return toFailedCheck(name, error);
  }
}

/** Returns null if no Hive metastore is configured. */
async function checkMetastore(): Promise<Check | null> {
  const name = 'metastore';
  try {
    const message = await probeMetastore(process.env);
    return message === null ? null : { name, state: 'ok', message };
  } catch (error) {
    return toFailedCheck(name, error);
  }
}

function toFailedCheck(name: string, error: unknown): Check {
  if (!isLispingError(error)) throw error;
  return { name, state: 'failed', message: error.message, error };
}

/** `ok` is null for a skipped check. */
function toJson(check: Check): object {
  const { name, state } = check;
  const ok = state === 'skipped' ? null : state !== 'failed';
  const json = { name, ok, state, detail: check.message };
  if (check.state === 'warning') return { ...json, hint: check.hint };
  if (check.state === 'failed') return { ...json, hint: check.error.hint, code: check.error.code };
  return json;
}
