// The pipeline's output in memory, and the query that finds connections in it.
import type { Output } from './job.ts';

type Stop = Extract<Output, { kind: 'stop' }>;
type Route = Extract<Output, { kind: 'route' }>;

/** A ride on one route. `stops` runs from where the rider boards to where they get off. */
export interface Leg {
  readonly route: string;
  readonly stops: readonly string[];
}

export class Network {
  readonly stops = new Map<string, Stop>();
  readonly routes = new Map<string, Route>();
  readonly warnings: readonly string[];
  readonly #transfers = new Map<string, string[]>();

  constructor(records: readonly Output[], warnings: readonly string[]) {
    this.warnings = warnings;
    for (const record of records) {
      if (record.kind === 'stop') this.stops.set(record.id, record);
      else if (record.kind === 'route') this.routes.set(record.id, record);
      else {
        const key = pairKey(...record.routes);
        if (!this.#transfers.has(key)) this.#transfers.set(key, []);
        this.#transfers.get(key)!.push(record.stop);
      }
    }
  }

  /**
   * Returns the direct connections and those with one transfer, ordered by number of stops. A pair
   * of routes appears once, with its best transfer stop. It is left out if one of its routes gets
   * there directly in as few stops. On a ring, a transfer can be far shorter than the direct ride.
   */
  connections(from: Stop, to: Stop): Leg[][] {
    if (from === to) return [];
    const direct = from.routes.flatMap((route) => this.#ride(route, from.id, to.id) ?? []);
    const savesStops = (legs: Leg[]) =>
      direct
        .filter((ride) => legs.some((leg) => leg.route === ride.route))
        .every((ride) => length(legs) < length([ride]));
    const indirect = from.routes.flatMap((first) =>
      to.routes.flatMap((second) => {
        const options = (this.#transfers.get(pairKey(first, second)) ?? []).flatMap((stop) => {
          const [a, b] = [this.#ride(first, from.id, stop), this.#ride(second, stop, to.id)];
          return a && b ? [[a, b]] : [];
        });
        return options.sort(byLength).slice(0, 1).filter(savesStops);
      }),
    );
    // The sort is stable, so a direct ride precedes a transfer of the same length.
    return [...direct.map((leg) => [leg]), ...indirect].sort(byLength);
  }

  /** Returns the shortest ride on a trip of `route` that calls at `from`, and later at `to`. */
  #ride(route: string, from: string, to: string): Leg | undefined {
    let best: string[] | undefined;
    for (const pattern of this.routes.get(route)?.patterns ?? []) {
      let start = -1; // a loop can pass a stop twice, so this is the latest visit
      for (const [index, stop] of pattern.entries()) {
        if (stop === from) start = index;
        else if (stop === to && start >= 0 && index - start + 1 < (best?.length ?? Infinity)) {
          best = pattern.slice(start, index + 1);
        }
      }
    }
    return best && { route, stops: best };
  }
}

const pairKey = (a: string, b: string) => JSON.stringify(a < b ? [a, b] : [b, a]);
const length = (legs: Leg[]) => legs.reduce((sum, leg) => sum + leg.stops.length - 1, 0);
const byLength = (a: Leg[], b: Leg[]) => length(a) - length(b);
