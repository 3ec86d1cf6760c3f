// A client for the parts of the ResourceManager's REST API that Lisping uses.
import { LispingError } from '@lisping/core';
import * as v from 'valibot';
import { redactUrl } from '../conf/redact-url.ts';
import type { ContainerRef } from './container-log.ts';
import { listOf } from './list-of.ts';
import {
  request,
  errorText,
  parseResponse,
  type RestResponse,
  type RestCall,
  type Service,
} from './rest.ts';

export interface YarnOptions {
  /** `http://host:port` */
  readonly resourceManager: string;
  readonly user: string;
}

/** The status of a YARN application. */
export interface Application {
  readonly state: ApplicationState;
  readonly finalStatus: 'UNDEFINED' | 'SUCCEEDED' | 'FAILED' | 'KILLED' | 'ENDED';
  readonly diagnostics: string;
  readonly queue: string;
}

type ApplicationState = (typeof STATES)[number];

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
}

export interface ResourceManager {
  readonly service: Service;
  /** The ResourceManager's configuration, or null if /conf is not accessible. */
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
  kill(id: string): Promise<void>;
}

/** Fetches a Hadoop daemon's configuration from /conf. Returns null if that is not accessible. */
export async function fetchConfiguration(
  service: Service,
): Promise<ReadonlyMap<string, string> | null> {
  const conf = parseResponse(CONFIGURATION, await request(service, { path: '/conf' }));
  return conf === null ? null : new Map(conf.properties.map(({ key, value }) => [key, value]));
}

export function createResourceManager({ resourceManager, user }: YarnOptions): ResourceManager {
  const url = resourceManager.replace(/\/+$/, '');
  const service: Service = { name: 'ResourceManager', url, user, hasStandby: true };
  const call = (given: RestCall): Promise<RestResponse> => request(service, given);
  return {
    service,
    configuration: () => fetchConfiguration(service),
    queues: async () => {
      const response = parseResponse(SCHEDULER, await call({ path: '/ws/v1/cluster/scheduler' }));
      return response === null ? null : leavesOf(response.scheduler.schedulerInfo);
    },
    newApplication: async () => {
      const path = '/ws/v1/cluster/apps/new-application';
      const response = await call({ method: 'POST', path });
      const created = parseResponse(NEW_APPLICATION, response);
      if (created === null)
        throw responseError(service, response, 'did not allocate an application id');
      const memoryMax = created['maximum-resource-capability'].memory;
      return { id: created['application-id'], memoryMax };
    },
    submit: async (body) => {
      const response = await call({
        method: 'POST',
        path: '/ws/v1/cluster/apps',
        body,
      });
      if (response.status === 202) return null;
      const error = responseError(service, response, 'rejected the application');
      if (response.status >= 400 && response.status < 500) return error;
      throw error; // a gateway can return 5xx after it has forwarded the request
    },
    application: async (id) => {
      const response = await call({ path: `/ws/v1/cluster/apps/${id}` });
      if (response.status === 404) return null;
      const found = parseResponse(APPLICATION, response);
      if (found === null)
        throw responseError(service, response, `did not return the status of ${id}`);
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
        throw responseError(service, response, `did not kill ${id}`);
      }
    },
  };
}

function responseError({ name, url }: Service, response: RestResponse, what: string): LispingError {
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

const CONFIGURATION = v.object({
  properties: listOf(v.object({ key: v.string(), value: v.string() })),
});

const NEW_APPLICATION = v.object({
  'application-id': v.pipe(v.string(), v.regex(/^application_\d+_\d+$/)),
  'maximum-resource-capability': v.object({ memory: v.number() }),
});

const APPLICATION = v.object({
  app: v.object({
    state: v.picklist(STATES),
    finalStatus: v.picklist(['UNDEFINED', 'SUCCEEDED', 'FAILED', 'KILLED', 'ENDED']),
    diagnostics: v.optional(v.string(), ''),
    queue: v.string(),
  }),
});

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
  readonly queues?: { readonly queue: readonly QueueInfo[] } | null | undefined;
}

const QUEUE: v.GenericSchema<unknown, QueueInfo> = v.object({
  queueName: v.optional(v.string()),
  queuePath: v.optional(v.string()),
  state: v.optional(v.string()),
  queues: v.nullish(v.object({ queue: listOf(v.lazy(() => QUEUE)) })),
});

const SCHEDULER = v.object({ scheduler: v.object({ schedulerInfo: QUEUE }) });

function leavesOf(info: QueueInfo): Queue[] {
  const below = info.queues?.queue ?? [];
  if (below.length > 0) return below.flatMap(leavesOf);
  const { queueName = '', queuePath = queueName, state = 'RUNNING' } = info;
  return queueName === ''
    ? []
    : [{ name: queueName, path: queuePath, isRunning: state === 'RUNNING' }];
}
