// The web application. It serves the last network that was built while it builds the next one.
import { fileURLToPath } from 'node:url';
import express, { type Response } from 'express';
import { isLispingError, type RunProgress } from 'lisping';
import { build, withoutScratch, type BuildOptions } from './build.ts';
import type { Network } from './network.ts';

type Status =
  | { state: 'building'; progress?: RunProgress | undefined; notice?: string }
  | { state: 'ready' | 'canceled' }
  | { state: 'failed'; error: string };

/** Returns the request handler, and the functions that start and cancel a build. */
export function createPlanner(feed: string, options: Pick<BuildOptions, 'on' | 'secretFile'>) {
  let network: Network | undefined;
  let builtAt: number | undefined;
  let status: Status = { state: 'building' };
  let running: { abort: AbortController; done: Promise<void> } | undefined;
  const subscribers = new Set<Response>();

  const event = () => `data: ${JSON.stringify({ ...status, builtAt, on: options.on })}\n\n`;
  function publish(next: Status) {
    status = next;
    for (const response of subscribers) response.write(event());
  }

  async function rebuild(signal: AbortSignal) {
    const started = Date.now();
    publish({ state: 'building' });
    try {
      let progress: RunProgress | undefined;
      const onProgress = (next: RunProgress) => {
        if (JSON.stringify(next) === JSON.stringify(progress)) return;
        progress = next;
        publish({ state: 'building', progress });
      };
      // A notice says why the build waits. It stays on the page until the build progresses.
      const onNotice = (notice: string) => {
        console.error(notice);
        publish({ state: 'building', progress, notice });
      };
      network = await build(feed, { ...options, signal, onProgress, onNotice });
      builtAt = Date.now();
      console.log(
        `Indexed ${network.stops.size} stops and ${network.routes.size} routes in ${((builtAt - started) / 1000).toFixed(1)} s`,
      );
      for (const warning of network.warnings) console.error(`Warning: ${warning}`);
      publish({ state: 'ready' });
    } catch (cause) {
      const error = cause instanceof Error ? withoutScratch(cause.message) : String(cause);
      console.error(`${signal.aborted ? 'Canceled' : 'Error'}: ${error}`);
      if (isLispingError(cause) && cause.hint) console.error(cause.hint);
      publish(signal.aborted ? { state: 'canceled' } : { state: 'failed', error });
    }
  }
  function start() {
    const abort = new AbortController();
    running ??= { abort, done: rebuild(abort.signal).finally(() => (running = undefined)) };
  }
  /** Resolves once the build has stopped and its files are removed. */
  async function cancel() {
    running?.abort.abort();
    await running?.done;
  }

  const app = express();
  app.use((request, response, next) => {
    // Other sites must not reach this server by pointing their own name at 127.0.0.1.
    if (['127.0.0.1', 'localhost'].includes(request.hostname)) next();
    else response.sendStatus(403);
  });
  app.use(express.static(fileURLToPath(new URL('public', import.meta.url))));
  app.use('/leaflet', express.static(fileURLToPath(new URL('.', import.meta.resolve('leaflet')))));
  app.get('/api/build', (_request, response) => {
    response.type('text/event-stream').write(event());
    subscribers.add(response.on('close', () => subscribers.delete(response)));
  });
  app.put('/api/build', (_request, response) => {
    start();
    response.sendStatus(202);
  });
  app.delete('/api/build', async (_request, response) => {
    await cancel();
    response.sendStatus(204);
  });
  app.get('/api/network', (_request, response) => {
    if (!network) return response.status(503).json({ error: 'No feed has been indexed yet.' });
    const { stops, routes, warnings } = network;
    return response.json({ stops: [...stops.values()], routes: [...routes.values()], warnings });
  });
  app.get('/api/connections', ({ query }, response) => {
    if (typeof query.from !== 'string' || typeof query.to !== 'string')
      return response.status(400).json({ error: 'Pass one stop id each as "from" and "to".' });
    const [from, to] = [network?.stops.get(query.from), network?.stops.get(query.to)];
    if (network && from && to) return response.json(network.connections(from, to));
    return response
      .status(404)
      .json({ error: `No stop has the id "${from ? query.to : query.from}".` });
  });
  return { app, start, cancel };
}
