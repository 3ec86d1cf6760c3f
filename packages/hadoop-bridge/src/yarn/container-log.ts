// Fetches a container's log. The NodeManager has it until log aggregation, and the history server
// afterward. The NodeManager's redirect is then broken, so this module tries both servers itself.
import { nullOnLispingError } from '@lisping/storage/io';
import { request, type RestResponse, type Service } from './rest.ts';

/** An error report is short and comes last, but the job may have printed a lot before it. */
const TAIL_BYTES = 64 * 1024;

export interface ContainerRef {
  /** `host:port` of the NodeManager's web server. */
  readonly node: string;
  readonly container: string;
}

/**
 * The NodeManager at `node` (`host:port`), with the protocol and user of another cluster service.
 */
export function nodeManagerAt(node: string, { url, user }: Service): Service {
  return { name: 'NodeManager', url: `${new URL(url).protocol}//${node}`, user };
}

export function historyServerAt(url: string, user: string): Service {
  const property = `mapreduce.jobhistory.webapp.${url.startsWith('https:') ? 'https.' : ''}address`;
  const unreachableHint = `Start it on that host with \`mapred --daemon start historyserver\` (in Hadoop 2, \`mr-jobhistory-daemon.sh start historyserver\`). If it runs elsewhere, pass --property ${property}=HOST:PORT.`;
  return { name: 'history server', url, user, unreachableHint };
}

/** Returns the last lines of a log, or none if it is no longer available. */
export async function fetchLog(
  { node, container }: ContainerRef,
  log: 'stderr' | 'syslog',
  historyServer: Service,
): Promise<string[]> {
  if (container === '') return [];
  const sources: [Service, string][] = [
    [
      nodeManagerAt(node, historyServer),
      `/ws/v1/node/containers/${container}/logs/${log}?size=-${TAIL_BYTES}`,
    ],
    [historyServer, `/ws/v1/history/containerlogs/${container}/${log}?size=-${TAIL_BYTES}`],
  ];
  for (const [service, path] of sources) {
    const response = await requestOrNull(service, path);
    if (response !== null) return linesOf(response.text);
  }
  return [];
}

/** Returns null instead of throwing: a lost node may be the very reason that the task failed. */
async function requestOrNull(service: Service, path: string): Promise<RestResponse | null> {
  const response = await nullOnLispingError(request(service, { path, accept: 'text/plain' }));
  return response?.status === 200 ? response : null;
}

/** Strips the header and footer that both servers add to the log. */
function linesOf(text: string): string[] {
  const lines = text.split('\n');
  const begin = lines.findIndex((line) => /^Log ?Contents:/.test(line));
  const end = lines.findLastIndex((line) => line.startsWith('End of LogType'));
  const log = lines.slice(begin + 1, end < 0 ? lines.length : end);
  return log.map((line) => line.trimEnd()).filter((line) => line !== '');
}
