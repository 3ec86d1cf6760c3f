// The steps that `submit()` and `lisping doctor` share: resolving the cluster's settings,
// preparing the job, and translating a submission's events.
import type { PortableBundle } from '@lisping/runtime/bundle';
import { describePass, LispingError, type Warning } from '@lisping/core';
import { reducesOf, type RunSettings, type WithSettings } from '@lisping/runtime/driver';
import { bundleForHadoop, type LocalPasses, type SubmitEvent } from '@lisping/hadoop-bridge';
import { hdfsEnvironment } from '@lisping/storage/hdfs';
import { jobEnvironment, otherTimeZone } from '@lisping/runtime/host';
import {
  timeZoneWarning,
  type EvaluatedJob,
  type JobEvaluator,
  type JobEvaluatorOptions,
} from '@lisping/runtime/local';
import { parseServerUrls } from '../../options/server-url.ts';
import { RUNNING_COPY, UNBUNDLED_JOB_API } from '../../running-copy.ts';
import type { ClusterOptions, SubmitOptions } from './options.ts';

const LOCAL_BYTES_DEFAULT = 32 * 1024 * 1024;

/**
 * Combines the cluster options with the environment. Credentials come only from the environment,
 * because other users of the machine can read a command line.
 *
 * @throws LISPING_E_CONFIG if HADOOP_PROXY_USER is set.
 */
export function clusterOptions(options: ClusterOptions, environment = process.env) {
  const { nameNodes, user, ...hdfs } = hdfsEnvironment(environment, options.nameNode);
  // HDFS would act as the proxy user and YARN would not, so the job could not read its own files.
  if (hdfs.doAs !== undefined) {
    const message = `Cannot submit as a proxy user (HADOOP_PROXY_USER is "${hdfs.doAs}")`;
    throw new LispingError('LISPING_E_CONFIG', message, {
      hint: 'Unset HADOOP_PROXY_USER; only `lisping hdfs` and `lisping run` support it. With simple authentication, set HADOOP_USER_NAME instead.',
    });
  }
  return {
    nameNodes,
    user,
    hdfs,
    resourceManager: parseServerUrls(options.resourceManager ?? '') ?? null,
    via: options.via ?? null,
    queue: options.queue ?? null,
    properties: options.properties ?? {},
    shipNode: options.shipNode ?? false,
  };
}

interface PreparedJob extends EvaluatedJob {
  readonly bundle: PortableBundle;
}

/**
 * Evaluates and bundles a job without contacting the cluster.
 *
 * @throws The errors of `JobEvaluator.evaluate`.
 */
export async function prepareJob(
  evaluator: JobEvaluator,
  path: string,
  options: JobEvaluatorOptions,
): Promise<PreparedJob> {
  const evaluated = await evaluator.evaluate(path, RUNNING_COPY, options);
  const {
    file,
    outline: { passes },
  } = evaluated;
  reducesOf(passes, options.settings.reduces); // throws if the flag does not fit the job
  const bundle = await bundleForHadoop({ file, jobApi: UNBUNDLED_JOB_API, passes });
  const warnings = [...bundle.warnings, ...evaluated.stops, ...timeZoneWarnings(options.settings)];
  return { ...evaluated, bundle: { ...bundle, warnings } };
}

/**
 * Warns if this process's time zone differs from that of the tasks. The commands set their own time
 * zone, but `submit()` must not change that of its caller.
 */
function timeZoneWarnings({ env }: RunSettings): Warning[] {
  const { TZ } = jobEnvironment(env, {}).passed;
  const zone = otherTimeZone(TZ);
  if (zone === null) return [];
  const message = `The passes were planned in this process's time zone, ${zone}, but the tasks run in ${TZ}`;
  return [timeZoneWarning(message)];
}

/** Returns how small passes run on this machine, unless its time zone could change their output. */
export function localPasses(
  { localEngine }: EvaluatedJob,
  { localBytes = LOCAL_BYTES_DEFAULT, settings }: WithSettings<SubmitOptions>,
): LocalPasses | undefined {
  return timeZoneWarnings(settings).length > 0
    ? undefined
    : { bytes: localBytes, engine: localEngine };
}

type Callbacks = Pick<SubmitOptions, 'onProgress' | 'onNotice'>;

/**
 * Returns a listener that passes the events of one submission to the callbacks of `submit()`. It
 * returns the callback's result, which may be a promise.
 */
export function reportSubmitEvents({
  onProgress,
  onNotice,
}: Callbacks): (event: SubmitEvent) => unknown {
  let application: string | null = null;
  return (event) => {
    switch (event.kind) {
      case 'route':
        return onNotice?.(`Submitting via ${event.via}: ${event.reason}`);
      case 'pass':
        application = null;
        if (event.total === 1) return undefined;
        return onNotice?.(
          `Pass ${describePass(event.pass, event.total)}${event.ranOn === 'client' ? ', on the client' : ''}`,
        );
      case 'submitted':
        return undefined;
      case 'accepted':
        application = event.application;
        return onNotice?.(`YARN accepted ${application}`);
      case 'adopted':
        application = event.application;
        return onNotice?.(`Checking ${application}, which the earlier client submitted`);
      case 'progress': {
        const { done, total } = event.progress.tasks;
        return onProgress?.({
          phaseFraction: done / Math.max(1, total),
          ...event.progress,
          application,
        });
      }
      case 'note':
        return onNotice?.(event.text);
    }
  };
}
