/** The dashboard's entry point. It polls `lisping status --web` and redraws the page. */
import type { ClusterSnapshot } from '../format/cluster.ts';
import { h, patch } from '../page/dom.ts';
import { renderPage } from './sections.ts';

const POLL_INTERVAL_MS = 1000;
const REQUEST_TIMEOUT_MS = 10_000;
const SERVER_GONE = {
  message: 'The server of this page does not answer',
  hint: 'Start `lisping status --web` again. The page reconnects by itself.',
};

const root = document.body.appendChild(h('div'));
let snapshot: ClusterSnapshot = { address: '', status: null, error: null };

/** The URL's fragment selects the job whose counters are shown. */
function draw(): void {
  const state = snapshot.error === null ? '' : 'Unreachable · ';
  document.title = `${state}Lisping cluster ${snapshot.address}`;
  patch(root, renderPage(snapshot, location.hash.slice(1)));
}

async function poll(): Promise<void> {
  try {
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const response = await fetch('status.json', { signal });
    // The cast is safe because the same build serves this script and its data.
    snapshot = (await response.json()) as ClusterSnapshot;
  } catch {
    snapshot = { ...snapshot, error: SERVER_GONE };
  }
  setTimeout(() => void poll(), POLL_INTERVAL_MS);
  draw();
}

addEventListener('hashchange', draw);
void poll();
