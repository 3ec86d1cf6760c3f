// The doctor's YARN checks: the ResourceManager, the NodeManagers and the history server.
import { isLispingError, LispingError } from '@lisping/core';
import { asksForPassword, passwordError, redactUrl } from '@lisping/storage/hdfs';
import * as v from 'valibot';
import { resolveJobConfiguration } from '../submit/job-configuration.ts';
import { readMemoryLimits } from '../submit/memory.ts';
import { planMemory } from '../submit/room.ts';
import type { RouteOptions } from '../submit/route.ts';
import type { ResourceManager } from '../yarn/resource-manager.ts';
import {
  request,
  errorText,
  parseResponse,
  type RestResponse,
  type Service,
} from '../yarn/rest.ts';
import { findSingleNode } from '../yarn/single-node.ts';
import type { Finding } from './check.ts';
import { withPeers, type Peer } from './peers.ts';

const INFO_PATH = '/ws/v1/cluster/info';
const METRICS_PATH = '/ws/v1/cluster/metrics';

/** Reports the active ResourceManager, its Hadoop version, and the state of its peers. */
export async function checkResourceManager(yarn: ResourceManager): Promise<Finding> {
  await yarn.configuration();
  await yarn.request({ path: METRICS_PATH }); // finds the active one, which /info would not
  const response = await yarn.request({ path: INFO_PATH });
  const { url } = yarn.service;
  assertAuthenticated(yarn.service, response);
  const info = parseResponse(CLUSTER, response)?.clusterInfo;
  if (info === undefined) {
    const message =
      `${redactUrl(url)} is not a ResourceManager: HTTP ${response.status} ${errorText(response)}`.trim();
    throw new LispingError('LISPING_E_YARN', message, {
      hint: "Use the ResourceManager's web port: 8088 by default, or 8090 with TLS.",
    });
  }
  const all = await Promise.all(yarn.peers.map(peerState));
  const peers = all.filter(({ state }) => state !== 'active'); // the same one by another name
  return withPeers(`${redactUrl(url)}, Hadoop ${info.hadoopVersion}`, peers);
}

async function peerState(peer: Service): Promise<Peer> {
  const response = await request(peer, { path: INFO_PATH }).catch(() => null);
  const state = response && parseResponse(CLUSTER, response)?.clusterInfo.haState.toLowerCase();
  return { url: peer.url, state: state ?? null };
}

/** Reports the number of active NodeManagers and their free memory. */
export async function checkNodes(yarn: ResourceManager): Promise<Finding> {
  const metrics = parseResponse(
    METRICS,
    await yarn.request({ path: METRICS_PATH }),
  )?.clusterMetrics;
  if (metrics === undefined) {
    return {
      message: 'The ResourceManager does not report cluster metrics',
      hint: 'Check for active nodes in its web UI.',
    };
  }
  const { activeNodes, unhealthyNodes, lostNodes, availableMB, totalMB } = metrics;
  if (activeNodes === 0) {
    throw new LispingError('LISPING_E_YARN', 'No NodeManager is active, so jobs cannot start', {
      hint: 'Run `yarn node -list -all` to see their state. A full disk makes a node unhealthy.',
    });
  }
  const message = `${activeNodes} active, ${availableMB} of ${totalMB} MB free`;
  if (unhealthyNodes + lostNodes > 0) {
    const hint = 'Jobs will run on the active nodes. Run `yarn node -list -all` for details.';
    return { message: `${message}; ${unhealthyNodes} unhealthy, ${lostNodes} lost`, hint };
  }
  if (availableMB > 0) return message;
  return { message, hint: 'New jobs will wait until running jobs free some memory.' };
}

/**
 * Checks that a single node has room for a task beside the application master, and returns null if
 * it has. If only a reduce task does not fit, some jobs still run, so the result is a warning.
 *
 * @throws LISPING_E_YARN if a map task does not fit.
 */
export async function checkRoom(
  yarn: ResourceManager,
  options: RouteOptions,
): Promise<Finding | null> {
  const remote = await yarn.configuration();
  const node = await findSingleNode(yarn, remote);
  if (node === null) return null;
  const { configuration, inherited } = resolveJobConfiguration(remote, options);
  const { findShortage } = planMemory({
    configuration,
    containerMax: Math.min(node.memoryMb, readMemoryLimits(remote, configuration).schedulerMb),
    written: { ...inherited, ...options.properties },
    node,
  });
  const shortage = findShortage(['map', 'reduce']);
  if (shortage === null) return null;
  if (findShortage(['map']) !== null) throw shortage;
  return { message: shortage.message, hint: shortage.hint };
}

/**
 * Checks that the history server answers, and warns if it does not. Lisping asks it only for the
 * log of a failed task that YARN has already aggregated.
 */
export async function checkHistoryServer(historyServer: Service): Promise<Finding> {
  const { url } = historyServer;
  let response: RestResponse;
  try {
    response = await request(historyServer, { path: '/ws/v1/history/info' });
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_NETWORK') throw error;
    const loss =
      "Jobs run without it, but Lisping cannot show a task's error once YARN has aggregated the logs.";
    return { message: error.message, hint: `${loss} ${error.hint}` };
  }
  assertAuthenticated(historyServer, response);
  if (parseResponse(HISTORY, response) !== null) return redactUrl(url);
  const message =
    `${redactUrl(url)} is not a history server: HTTP ${response.status} ${errorText(response)}`.trim();
  throw new LispingError('LISPING_E_YARN', message, {
    hint: "Check mapreduce.jobhistory.webapp.address in the cluster's configuration.",
  });
}

/**
 * Throws for HTTP 401. `request` has already answered any Kerberos challenge, so the server wants
 * another kind of login.
 */
function assertAuthenticated({ name, url }: Service, response: RestResponse): void {
  if (response.status !== 401) return;
  if (asksForPassword(response)) throw passwordError(url);
  const message = `The ${name} at ${redactUrl(url)} requires authentication, but does not offer Kerberos (HTTP 401)`;
  throw new LispingError('LISPING_E_YARN', message, {
    hint: `Use the address of the ${name} itself, not that of a gateway with its own login.`,
  });
}

const CLUSTER = v.object({
  clusterInfo: v.object({ hadoopVersion: v.string(), haState: v.optional(v.string(), 'ACTIVE') }),
});

const METRICS = v.object({
  clusterMetrics: v.object({
    activeNodes: v.number(),
    unhealthyNodes: v.number(),
    lostNodes: v.number(),
    availableMB: v.number(),
    totalMB: v.number(),
  }),
});

const HISTORY = v.object({ historyInfo: v.object({ hadoopVersion: v.string() }) });
