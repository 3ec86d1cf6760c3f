/**
 * Turns the events of a run into the intervals that the diagram draws: when each node is down or
 * paused, and which state each replica has on the scoreboard, the primary's record of its replicas.
 *
 * For example, `stopped` at 2 s and `started` at 5 s give the node a `down` interval from 2 s to 5
 * s. An interval lasts until `run.end` unless a later event closes it.
 */
import { shapeOf, type Run } from './model.ts';

export interface Interval {
  readonly from: number;
  to: number;
}

interface ScoreboardInterval extends Interval {
  readonly state: string;
}

export interface Spans {
  /** The intervals in which each node is down, indexed by node, as is `paused`. */
  readonly down: readonly (readonly Interval[])[];
  readonly paused: readonly (readonly Interval[])[];
  /** For each primary, the scoreboard history indexed by replica. */
  readonly scoreboards: readonly {
    readonly primary: number;
    readonly of: readonly (readonly ScoreboardInterval[])[];
  }[];
  /** When fault injection ended, if it did. Some faults stay active after that. */
  readonly healedAt: number | null;
  /**
   * The status that each node has after the last event, when all half-open intervals have ended.
   */
  readonly final: { readonly at: number; readonly statuses: ReadonlyMap<number, NodeStatus> };
}

const STATUS_AFTER: Readonly<Record<string, NodeStatus>> = {
  started: 'up',
  stopped: 'down',
  paused: 'paused',
  resumed: 'up',
};

export function spansOf(run: Run): Spans {
  // A simulated node is down until its process starts.
  const down = run.nodes.map((): Interval[] =>
    run.role === 'real' ? [] : [{ from: 0, to: run.end }],
  );
  const paused = run.nodes.map((): Interval[] => []);
  const scoreboards = new Map<number, ScoreboardInterval[][]>();
  const statuses = new Map<number, NodeStatus>();
  let healedAt: number | null = null;
  for (let record = 0; record < run.count; record++) {
    const [event, what] = shapeOf(run, record);
    const node = run.node[record] ?? 0;
    const at = run.at[record] ?? 0;
    const status = STATUS_AFTER[event];
    if (status !== undefined) statuses.set(node, status);
    switch (event) {
      case 'started':
        close(down[node], at);
        continue;
      case 'stopped':
        down[node]?.push({ from: at, to: run.end });
        close(paused[node], at);
        for (const list of scoreboards.get(node) ?? []) close(list, at);
        continue;
      case 'paused':
        paused[node]?.push({ from: at, to: run.end });
        continue;
      case 'resumed':
        close(paused[node], at);
        continue;
      case 'scoreboard': {
        const lists = scoreboards.get(node) ?? run.nodes.map((): ScoreboardInterval[] => []);
        scoreboards.set(node, lists);
        const list = lists[run.peer[record] ?? 0];
        if (list?.at(-1)?.state === what && list.at(-1)?.to === run.end) continue;
        close(list, at);
        list?.push({ from: at, to: run.end, state: what });
        continue;
      }
      case 'healed':
        healedAt = at;
        continue;
      default:
        continue;
    }
  }
  return {
    down: down.map((list) => list.filter(({ from, to }) => to > from)),
    paused,
    scoreboards: [...scoreboards].map(([primary, of]) => ({ primary, of })),
    healedAt,
    final: { at: run.end, statuses },
  };

  /** Ends the last interval of a list at `at`, if that interval is still open. */
  function close(list: Interval[] | undefined, at: number): void {
    const last = list?.at(-1);
    if (last !== undefined && last.to === run.end) last.to = at;
  }
}

/** Whether `at` lies in one of the half-open intervals. */
export function isWithin(intervals: readonly Interval[] | undefined, at: number): boolean {
  return intervals?.some(({ from, to }) => from <= at && at < to) ?? false;
}

export type NodeStatus = 'not-started' | 'up' | 'down' | 'paused';

export function statusAt(spans: Spans, node: number, at: number): NodeStatus {
  const final = spans.final.statuses.get(node);
  if (at >= spans.final.at && final !== undefined) return final;
  const [first] = spans.down[node] ?? [];
  if (first?.from === 0 && at < first.to) return 'not-started';
  if (isWithin(spans.down[node], at)) return 'down';
  return isWithin(spans.paused[node], at) ? 'paused' : 'up';
}
