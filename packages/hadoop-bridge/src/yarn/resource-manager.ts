// A client for the parts of the ResourceManager's REST API that Lisping uses.
import { LispingError } from '@lisping/core';
import {
  asksForPassword,
  passwordError,
  redactUrl,
  resourceManagerUrls,
} from '@lisping/storage/hdfs';
import * as v from 'valibot';
import type { ContainerRef } from './container-log.ts';
import { Failover, type FailoverCall, type YarnOptions } from './failover.ts';
import { listOf } from './list-of.ts';
import {
  request,
  errorText,
  parseResponse,
  type RestResponse,
  type RestCall,
  type Service,
} from './rest.ts';

const STATES = [
  'NEW',
  'NEW_SAVING',
  'SUBMITTED',
  'ACCEPTED',
  'RUNNING',
  'FINISHED',
  'FAILED',
  'KILLED',
] as const;

/** The status of a YARN application. */
const Application = v.object({
  state: v.picklist(STATES),
  finalStatus: v.picklist(['UNDEFINED', 'SUCCEEDED', 'FAILED', 'KILLED', 'ENDED']),
  diagnostics: v.optional(v.string(), ''),
  queue: v.string(),
  /** The number of its containers, including that of the application master. */
  runningContainers: v.optional(v.number()),
  /** The total size of these containers. */
  allocatedMB: v.optional(v.number()),
  /** In percent. */
  progress: v.optional(v.number()),
});
export type Application = Readonly<v.InferOutput<typeof Application>>;

/** An application id that YARN has allocated for a submission. */
export interface NewApplication {
  /** `application_1700000000000_0001` */
  readonly id: string;
  /** The maximum container size, in MB. */
  readonly memoryMax: number;
}

/** A leaf queue of the scheduler. */
export interface Queue {
  readonly name: string;
  readonly path: string;
  readonly isRunning: boolean;
  /** Only the Capacity Scheduler reports it (CapacitySchedulerLeafQueueInfo.java). */
  readonly defaultPriority?: number | undefined;
}

/** Finds a queue by its name or path. Without a name, YARN uses the queue `default`. */
export function findQueue(queues: readonly Queue[] | null, name: string | null): Queue | undefined {
  return queues?.find((each) => [each.name, each.path].includes(name ?? 'default'));
}

export interface ResourceManager {
  /** The ResourceManager that answered last. It changes with a failover. */
  readonly service: Service;
  /** The other ResourceManagers that are known so far. */
  readonly peers: readonly Service[];
  /** Sends a request to the active ResourceManager. */
  request(call: RestCall): Promise<RestResponse>;
  /** The active one's configuration, or null if /conf is not accessible. Also learns its peers. */
  configuration(): Promise<ReadonlyMap<string, string> | null>;
  /** The leaf queues, or null if the scheduler does not report them. */
  queues(): Promise<readonly Queue[] | null>;
  newApplication(): Promise<NewApplication>;
  /**
   * Submits an application. Returns null if YARN received it (poll `application` to see whether it
   * was accepted), or the error if YARN rejected it. If this throws, the outcome is unknown.
   */
  submit(submission: object): Promise<LispingError | null>;
  /** Returns null if YARN does not know the id. */
  application(id: string): Promise<Application | null>;
  /** The containers of the application master's attempts, in order. Empty for an unknown id. */
  masters(id: string): Promise<readonly ContainerRef[]>;
  /** Returns whether the application has ended. Until then, a failover can undo the kill. */
  kill(id: string): Promise<boolean>;
}

/** Fetches a Hadoop daemon's configuration from /conf. Returns null if that is not accessible. */
export async function fetchConfiguration(
  service: Service,
): Promise<ReadonlyMap<string, string> | null> {
  return parseConfiguration(await request(service, { path: '/conf' }));
}

/**
 * Lisping has its own default for this property, so a configuration has it only if the site sets
 * it.
 */
export const COMPRESS_MAP_OUTPUT = 'mapreduce.map.output.compress';

function parseConfiguration(response: RestResponse): ReadonlyMap<string, string> | null {
  const conf = parseResponse(CONFIGURATION, response);
  if (conf === null) return null;
  const properties = conf.properties.filter(
    ({ key, resource }) => key !== COMPRESS_MAP_OUTPUT || resource !== 'mapred-default.xml',
  );
  return new Map(properties.map(({ key, value }) => [key, value]));
}

/**
 * Creates the client. `stop` ends a wait for a failover, except in the calls that follow or kill an
 * application.
 */
export function createResourceManager(options: YarnOptions, stop?: AbortSignal): ResourceManager {
  const failover = new Failover(options);
  const call = (given: FailoverCall): Promise<RestResponse> => failover.request(given);
  return {
    get service() {
      return failover.service;
    },
    get peers() {
      return failover.peers;
    },
    request: call,
    configuration: async () => {
      const first = parseConfiguration(await call({ path: '/conf', stop }));
      const members = resourceManagerUrls(first);
      if (members.length < 2) return first;
      for (const url of members) failover.learn(url);
      // A standby answers /conf itself, and without the HDFS settings if it was never active.
      await call({ path: '/ws/v1/cluster/metrics', stop });
      return parseConfiguration(await call({ path: '/conf', stop }));
    },
    queues: async () => {
      const path = '/ws/v1/cluster/scheduler';
      const response = parseResponse(SCHEDULER, await call({ path, stop }));
      return response === null ? null : leavesOf(response.scheduler.schedulerInfo);
    },
    newApplication: async () => {
      const path = '/ws/v1/cluster/apps/new-application';
      const response = await call({ method: 'POST', path, stop });
      const created = parseResponse(NEW_APPLICATION, response);
      if (response.status === 403 && response.text.includes('default static user'))
        throw restSubmissionError(failover.service);
      if (created === null)
        throw responseError(failover.service, response, 'did not allocate an application id');
      const memoryMax = created['maximum-resource-capability'].memory;
      return { id: created['application-id'], memoryMax };
    },
    submit: async (body) => {
      const response = await call({
        method: 'POST',
        path: '/ws/v1/cluster/apps',
        body,
        isSentOnce: true,
        stop,
      });
      if (response.status === 202) return null;
      const error = responseError(failover.service, response, 'rejected the application');
      if (response.status >= 400 && response.status < 500) return error;
      throw error; // a gateway can return 5xx after it has forwarded the request
    },
    application: async (id) => {
      const response = await call({ path: `/ws/v1/cluster/apps/${id}` });
      if (response.status === 404) return null;
      const found = parseResponse(APPLICATION, response);
      if (found === null)
        throw responseError(failover.service, response, `did not return the status of ${id}`);
      return found.app;
    },
    masters: async (id) => {
      const response = await call({ path: `/ws/v1/cluster/apps/${id}/appattempts` });
      const found = parseResponse(MASTERS, response)?.appAttempts.appAttempt ?? [];
      return found.map(({ nodeHttpAddress: node, containerId: container }) => ({
        node,
        container,
      }));
    },
    kill: async (id) => {
      const path = `/ws/v1/cluster/apps/${id}/state`;
      const response = await call({
        method: 'PUT',
        path,
        body: { state: 'KILLED' },
      });
      if (response.status !== 200 && response.status !== 202) {
        throw responseError(failover.service, response, `did not kill ${id}`);
      }
      return response.status === 200;
    },
  };
}

function responseError({ name, url }: Service, response: RestResponse, what: string): LispingError {
  if (asksForPassword(response)) return passwordError(url);
  const message =
    `The ${name} at ${redactUrl(url)} ${what}: HTTP ${response.status} ${errorText(response)}`.trim();
  // A web server that is not a ResourceManager also returns these codes.
  const isBlocked = [401, 403, 404, 405].includes(response.status);
  return new LispingError('LISPING_E_YARN', message, {
    hint: isBlocked
      ? "The REST API is blocked, or this is not the ResourceManager's web port (8088). Check the address, or use --via cli."
      : undefined,
  });
}

/** With Kerberos, YARN takes REST submissions only if its web server authenticates users too. */
function restSubmissionError({ name, url }: Service): LispingError {
  const message = `The ${name} at ${redactUrl(url)} does not accept REST submissions, because its web server does not authenticate users`;
  return new LispingError('LISPING_E_YARN', message, {
    hint: 'Submit with the hadoop command: set HADOOP_HOME or add hadoop to PATH, and omit --via http. Or ask an administrator to enable Kerberos for the web consoles.',
  });
}

const CONFIGURATION = v.object({
  properties: listOf(
    v.object({ key: v.string(), value: v.string(), resource: v.nullish(v.string()) }),
  ),
});

const NEW_APPLICATION = v.object({
  'application-id': v.pipe(v.string(), v.regex(/^application_\d+_\d+$/)),
  'maximum-resource-capability': v.object({ memory: v.number() }),
});

const APPLICATION = v.object({ app: Application });

const MASTERS = v.object({
  appAttempts: v.object({
    appAttempt: listOf(
      v.object({
        nodeHttpAddress: v.optional(v.string(), ''),
        containerId: v.optional(v.string(), ''),
      }),
    ),
  }),
});

/** The queue fields that Lisping reads from the scheduler's response. */
interface QueueInfo {
  readonly queueName?: string | undefined;
  readonly queuePath?: string | undefined;
  readonly state?: string | undefined;
  readonly defaultPriority?: number | undefined;
  readonly queues?: { readonly queue: readonly QueueInfo[] } | null | undefined;
}

const QUEUE: v.GenericSchema<unknown, QueueInfo> = v.object({
  queueName: v.optional(v.string()),
  queuePath: v.optional(v.string()),
  state: v.optional(v.string()),
  defaultPriority: v.optional(v.number()),
  queues: v.nullish(v.object({ queue: listOf(v.lazy(() => QUEUE)) })),
});

const SCHEDULER = v.object({ scheduler: v.object({ schedulerInfo: QUEUE }) });

function leavesOf(info: QueueInfo): Queue[] {
  const below = info.queues?.queue ?? [];
  if (below.length > 0) return below.flatMap(leavesOf);
  const { queueName = '', queuePath = queueName, state = 'RUNNING', defaultPriority } = info;
  return queueName === ''
    ? []
    : [{ name: queueName, path: queuePath, isRunning: state === 'RUNNING', defaultPriority }];
}
