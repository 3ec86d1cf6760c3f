// Keeps requests away from an observer NameNode. Unlike a standby, it answers reads, from a state
// that may be a minute old. Hadoop protects its RPC clients from that (GlobalStateIdContext), but
// not those of WebHDFS.
import { parseJson } from '@lisping/core';
import * as v from 'valibot';
import { HdfsFailure } from '../failure.ts';
import { authorityOf, type Server } from './server.ts';

/** An administrator may turn the active NameNode into an observer while a client is connected. */
const RECHECK_MS = 30_000;

const STATUS_BEAN = '/jmx?qry=Hadoop:service=NameNode,name=NameNodeStatus';
const NotActive = v.object({
  beans: v.tuple([v.object({ State: v.picklist(['observer', 'standby']) })]),
});

/** The response for a page of the NameNode, or null if there is none. */
export type Page = { readonly status: number; readonly text: string } | null;

/**
 * Returns a function that throws unless a NameNode is active. It asks Hadoop's IsActiveServlet,
 * which answers 405 for a standby or an observer. Hadoop 2.10 and 3.1 have observers but lack the
 * servlet, so after a 404 the state comes from JMX. Any other answer passes, since a gateway has
 * neither page. `fetchPage` sends a GET request.
 */
export function createActiveCheck(
  fetchPage: (server: Server, target: string) => Promise<Page>,
): (server: Server) => Promise<void> {
  const checks = new Map<Server, { readonly result: Promise<void>; readonly expiresAt: number }>();
  const ask = async (server: Server): Promise<void> => {
    const status = (await fetchPage(server, `${server.base}/isActive`))?.status;
    const bean = status === 404 ? await fetchPage(server, server.base + STATUS_BEAN) : null;
    if (status !== 405 && !v.is(NotActive, parseJson(bean?.text ?? ''))) return;
    const message = `The NameNode ${authorityOf(server)} is a standby or an observer`;
    throw new HdfsFailure('LISPING_E_HDFS_STANDBY', message, { retryAction: 'failover' });
  };
  return (server) => {
    const known = checks.get(server);
    if (known !== undefined && performance.now() < known.expiresAt) return known.result;
    const result = ask(server);
    checks.set(server, { result, expiresAt: performance.now() + RECHECK_MS });
    result.catch(() => checks.delete(server));
    return result;
  };
}
