// Implements `lisping doctor`. Checks the addresses, permissions and programs that a job needs on a
// cluster, and removes the files that it creates along the way.
import { randomBytes } from 'node:crypto';
import { LispingError } from '@lisping/core';
import {
  childOf,
  homeOf,
  localConfiguration,
  nameNodeUrls,
  resolveUser,
  resourceManagerList,
  webHdfs,
  type Configuration,
  type Hdfs,
  type RetryConfig,
} from '@lisping/storage/hdfs';
import { configuredQueue, readClusterConfig } from '../submit/cluster-config.ts';
import { findHadoopCommand } from '../submit/cli/hadoop-command.ts';
import { resolveJobConfiguration } from '../submit/job-configuration.ts';
import { checkQueue } from '../submit/yarn-checks.ts';
import {
  findRoute,
  canFallBackToCommand,
  type CommandRoute,
  type HttpRoute,
  type RouteOptions,
} from '../submit/route.ts';
import { userStagingDirectory } from '../submit/staging-directory.ts';
import type { SubmitEvent } from '../submit/options.ts';
import { historyServerAt } from '../yarn/container-log.ts';
import { createResourceManager } from '../yarn/resource-manager.ts';
import { createCheckRunner, KERBEROS, type Check, type CheckRunner } from './check.ts';
import { checkDataNode, checkWritable, checkNameNode } from './hdfs-checks.ts';
import { checkInputPaths, checkOutputPath, type DoctorPaths } from './path-checks.ts';
import { startTrial, type Trial } from './trial.ts';
import { checkHistoryServer, checkNodes, checkResourceManager, checkRoom } from './yarn-checks.ts';

/** Options of {@link checkCluster}. */
export interface DoctorOptions extends Omit<RouteOptions, 'environment'> {
  /** Input paths, as for `submit`. Empty to skip the input check. */
  readonly inputs: readonly string[];
  readonly recursive?: boolean;
  /** Null to skip the output check. */
  readonly output: string | null;
  readonly queue: string | null;
  readonly shipNode: boolean;
  /** Run a one-task job. Only that proves that the cluster nodes can run Lisping tasks. */
  readonly trial: boolean;
  /** Called when each check finishes. */
  readonly onCheck: (check: Check) => void;
  /** Receives the progress of the trial job. */
  readonly onEvent: (event: SubmitEvent) => void;
  /** Supplies HADOOP_CONF_DIR, HADOOP_HOME and PATH. Default: `process.env`. */
  readonly environment?: NodeJS.ProcessEnv;
}

export interface DoctorRun {
  /** Resolves when all checks have finished, whether or not they passed. */
  readonly done: Promise<void>;
  /** Stops early: kills the trial job and removes the temporary files. */
  stop(): Promise<void>;
}

/**
 * Checks a cluster's prerequisites. Failures go to `onCheck` and are not thrown.
 *
 * @example
 * await checkCluster({ ...options, onCheck: ({ name, state }) => console.log(name, state) }).done;
 */
export function checkCluster(options: DoctorOptions): DoctorRun {
  const doctor = new Doctor(options);
  const done = doctor.run();
  const stop = async (): Promise<void> => {
    if (await doctor.stop()) await done;
  };
  return { done, stop };
}

/** Short timeouts, because the doctor is run interactively. */
const UNAVAILABLE_TIMEOUT_MS = 5_000;
const DOCTOR_RETRY_CONFIG: Partial<RetryConfig> = {
  connectTimeoutMs: 5_000,
  responseTimeoutMs: 15_000,
  idleTimeoutMs: 15_000,
  unavailableTimeoutMs: UNAVAILABLE_TIMEOUT_MS,
  maxAttempts: 2,
};

class Doctor {
  readonly #options: DoctorOptions;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #checks: CheckRunner;
  readonly #local: Configuration | null;
  /** The ResourceManagers' web URLs, separated by commas. */
  readonly #url: string | null;
  #trial: Trial | null = null;
  /**
   * Whether the ResourceManager was asked for its nodes. The `hadoop` command works without that.
   */
  #hasCheckedNodes = false;
  #isStopped = false;
  #mayHaveFiles = false;

  constructor(options: DoctorOptions) {
    this.#options = options;
    this.#environment = options.environment ?? process.env;
    this.#local = localConfiguration(this.#environment);
    this.#url = options.resourceManager ?? resourceManagerList(this.#local);
    this.#checks = createCheckRunner((check) => {
      if (!this.#isStopped) options.onCheck(check);
    });
  }

  async run(): Promise<void> {
    await this.#checkYarn();
    const route = await this.#checkRoute();
    await this.#checkHistory(route);
    const paths = await this.#checkNameNode(route);
    if (paths === null || this.#isStopped) return;
    const { nameNodes, user, hdfs: settings } = paths;
    const hdfs = webHdfs({ ...settings, nameNodes, user });
    try {
      await this.#checkHdfs(hdfs, paths);
      if (!this.#isStopped) await this.#checkTrialJob(hdfs, paths);
    } finally {
      // The directory may not exist.
      if (this.#mayHaveFiles) await hdfs.delete(paths.work, { recursive: true }).catch(() => false);
      await hdfs.close();
    }
  }

  /** Kills the trial job. Returns whether `run` may still have temporary files to remove. */
  async stop(): Promise<boolean> {
    this.#isStopped = true;
    await this.#trial?.kill();
    return this.#mayHaveFiles;
  }

  async #checkYarn(): Promise<void> {
    const { user, via, queue } = this.#options;
    const { check, skip } = this.#checks;
    const url = this.#url;
    const hasCommand = via !== 'http' && findHadoopCommand(this.#environment) !== null;
    if (url === null)
      return skip(
        ['resource-manager', 'nodes', 'queue'],
        'Skipped: no ResourceManager is configured',
      );
    const yarn = createResourceManager({
      resourceManager: url,
      user,
      failoverTimeoutMs: UNAVAILABLE_TIMEOUT_MS,
    });
    let usesCommand = false;
    await check('resource-manager', [], async () => {
      try {
        return await checkResourceManager(yarn);
      } catch (error) {
        if (!hasCommand || !(error instanceof LispingError)) throw error;
        if (!canFallBackToCommand(this.#options, error)) throw error;
        usesCommand = true;
        return {
          message: error.message,
          hint: 'Jobs will be submitted through the hadoop command instead.',
        };
      }
    });
    if (usesCommand) return skip(['nodes', 'queue'], 'Skipped: requires resource-manager');
    this.#hasCheckedNodes = true;
    const options = { ...this.#options, environment: this.#environment };
    await check('nodes', ['resource-manager'], async () => {
      const finding = await checkNodes(yarn);
      return (await checkRoom(yarn, options)) ?? finding;
    });
    await check('queue', ['resource-manager'], async () => {
      const { configuration } = resolveJobConfiguration(await yarn.configuration(), options);
      const configured = configuredQueue(configuration);
      checkQueue(queue, await yarn.queues(), configured);
      return queue ?? configured ?? 'Chosen by the cluster';
    });
  }

  /** Returns null if there is no way to submit a job. */
  async #checkRoute(): Promise<HttpRoute | CommandRoute | null> {
    let route: HttpRoute | CommandRoute | null = null;
    const needs = this.#url === null ? [] : ['resource-manager'];
    await this.#checks.check('route', needs, async () => {
      route = await findRoute({
        ...this.#options,
        failoverTimeoutMs: UNAVAILABLE_TIMEOUT_MS,
        environment: this.#environment,
      });
      return `Submitting via ${route.via} (${route.reason})`;
    });
    return route;
  }

  async #checkHistory(route: HttpRoute | CommandRoute | null): Promise<void> {
    const { check, skip } = this.#checks;
    if (route === null) return skip(['history-server'], 'Skipped: requires route');
    const historyServer = historyServerAt(route.cluster.historyServer, this.#options.user);
    await check('history-server', [], () => checkHistoryServer(historyServer));
  }

  /** If no NameNode is known, reports the HDFS checks as skipped and returns null. */
  async #checkNameNode(route: HttpRoute | CommandRoute | null): Promise<DoctorPaths | null> {
    const { nameNodes: given, hdfs: settings = {} } = this.#options;
    const known = given.length > 0 ? given : nameNodeUrls(this.#local, null);
    const nameNodes = route?.nameNodes ?? known;
    if (nameNodes.length === 0) {
      this.#checks.skip(HDFS_CHECKS, 'Skipped: no NameNode is configured (pass --namenode)');
      return null;
    }
    const hdfs = { ...settings, retry: { ...DOCTOR_RETRY_CONFIG, ...settings.retry } };
    let { user } = this.#options;
    await this.#checks.check('namenode', [KERBEROS], async () => {
      const options = { ...hdfs, nameNodes, user };
      const message = await checkNameNode(options);
      user = await resolveUser(options);
      return message;
    });
    const cluster = route?.cluster ?? readClusterConfig(this.#local, this.#url ?? nameNodes[0]!);
    return {
      user,
      nameNodes,
      fileSystem: cluster.fileSystem,
      home: homeOf(user),
      staging: userStagingDirectory(cluster, user),
      work: childOf(homeOf(user), `.lisping-doctor-${randomBytes(8).toString('hex')}`),
      hdfs,
    };
  }

  async #checkHdfs(hdfs: Hdfs, paths: DoctorPaths): Promise<void> {
    const { inputs, recursive, output } = this.#options;
    const { check } = this.#checks;
    await check('permissions', ['namenode'], async () => {
      this.#mayHaveFiles = true;
      await checkWritable(hdfs, paths.home);
      await checkWritable(hdfs, paths.staging);
      return `${paths.user} can write to ${paths.home} and ${paths.staging}`;
    });
    await check('datanode', ['permissions'], () => checkDataNode(hdfs, paths.work));
    if (inputs.length > 0) {
      const onNotice = (text: string): void => this.#options.onEvent({ kind: 'note', text });
      await check('input', ['namenode'], () =>
        checkInputPaths(hdfs, inputs, paths, { depth: recursive ? 'all' : 'top', onNotice }),
      );
    }
    if (output !== null) {
      await check('output', ['namenode'], () => checkOutputPath(hdfs, output, paths));
    }
  }

  async #checkTrialJob(hdfs: Hdfs, paths: DoctorPaths): Promise<void> {
    const { check, skip } = this.#checks;
    if (!this.#options.trial) return skip([TRIAL], 'Skipped: the trial job is disabled');
    const nodes = this.#hasCheckedNodes ? ['nodes'] : [];
    await check(TRIAL, ['route', 'datanode', ...nodes], async () => {
      const environment = this.#environment;
      this.#trial = await startTrial(hdfs, paths.work, { ...this.#options, environment });
      if (this.#isStopped) await this.#trial.kill();
      return await this.#trial.message;
    });
  }
}

/**
 * The name of the check that runs the trial job: one task, which shows that the cluster's machines
 * can run Node.
 */
const TRIAL = 'node-on-cluster';
const HDFS_CHECKS = ['namenode', 'permissions', 'datanode', TRIAL];
