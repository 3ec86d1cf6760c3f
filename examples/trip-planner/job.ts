// The pipeline. It turns four tables of a GTFS feed into the stops, routes and transfers of a
// network.
import { csv, outputs, read, type Dataset, type RowContext } from 'lisping/job';

const DIALECT = { header: true, trim: true, relaxQuotes: true, relaxColumnCount: true } as const;
/** Reads columns of a table as text. A feed should have the `keys`, and may lack the `rest`. */
function table<K extends string, R extends string>(name: string, keys: K[], rest: R[]) {
  const columns = [...keys, ...rest].map((column) => [column, 'string?']);
  const schema = Object.fromEntries(columns) as Record<K | R, 'string?'>;
  return read(name, csv({ ...DIALECT, schema, optional: rest }));
}

const stops = table('stops', ['stop_id'], ['stop_name', 'stop_lat', 'stop_lon', 'parent_station']);
const routes = table(
  'routes',
  ['route_id'],
  ['route_short_name', 'route_long_name', 'route_color'],
);
const trips = table('trips', ['trip_id', 'route_id'], []);
const stopTimes = table('stop_times', ['trip_id', 'stop_id', 'stop_sequence'], []);

// A station represents its platforms, and their boarding areas.
const stations = stops
  .leftJoin(stops, 'parent_station', 'stop_id')
  .leftJoin(stops, ([, parent]) => parent?.parent_station ?? null, 'stop_id')
  .map(([[stop, parent], grandparent], { counter }) => {
    const station = grandparent ?? parent ?? stop;
    if (station.parent_station) counter('Stops with an unknown or circular parent_station');
    return { ...station, id: station.stop_id ?? '', member: stop.stop_id };
  });

// A pattern is a sequence of stops that at least one trip of a route follows.
const patterns = stopTimes
  .leftJoin(stations, 'stop_id', 'member')
  .flatMap(([{ trip_id, stop_sequence }, station], { counter }) => {
    const sequence = Number(stop_sequence ?? NaN);
    if (station && Number.isFinite(sequence)) return [{ trip_id, sequence, stop: station.id }];
    if (station) counter('Stop times skipped for an invalid stop_sequence');
    else counter('Stop times skipped for an unknown stop_id');
    return [];
  })
  .leftJoin(trips, 'trip_id', 'trip_id')
  .groupBy(([time]) => time.trip_id)
  .sortBy(([time]) => time.sequence)
  .flatMapGroups(function* (_, group, context) {
    const [rows, trip] = dedupe(group, 'Trips', context);
    const calls = new Map(rows.map(({ sequence, stop }) => [sequence, stop]));
    if (!trip?.route_id) context.counter('Trips skipped because trips.txt lacks them');
    else if (rows.some(({ sequence, stop }) => calls.get(sequence) !== stop))
      context.counter('Trips skipped for two stops with the same stop_sequence');
    else if (calls.size > 1) yield { route: trip.route_id, stops: [...calls.values()] };
  })
  .distinct();

const routesWithPatterns = patterns
  .leftJoin(routes, 'route', 'route_id')
  .groupBy(([pattern]) => pattern.route)
  .flatMapGroups(function* (id, group, context) {
    const [rows, row] = dedupe(group, 'Routes', context);
    if (!row) context.counter('Routes named by their id because routes.txt lacks them');
    const name = row?.route_short_name ?? row?.route_long_name ?? id;
    const description = (row?.route_short_name && row.route_long_name) ?? '';
    const color = /^[\da-f]{6}$/i.test(row?.route_color ?? '') ? `#${row?.route_color}` : null;
    const stopLists = rows.map((pattern) => pattern.stops);
    yield { kind: 'route', id, name, description, color, patterns: stopLists } as const;
  });

const stopsAndTransfers = patterns
  .flatMap((pattern) => pattern.stops.map((stop) => ({ stop, route: pattern.route })))
  .join(stations, 'stop', 'member')
  .groupBy(([{ stop }]) => stop)
  .flatMapGroups(function* (id, group, context) {
    const [rows, row] = dedupe(group, 'Stops', context);
    const served = rows.map(({ route }) => route);
    const name = (row.stop_name ?? id).replaceAll(/\s+/g, ' ');
    const [lat, lon] = [Number(row.stop_lat ?? NaN), Number(row.stop_lon ?? NaN)];
    // Some feeds write 0,0 for a position that they do not know.
    const isPlaced = Math.abs(lat) <= 90 && Math.abs(lon) <= 180 && (lat !== 0 || lon !== 0);
    const position = isPlaced ? [lat, lon] : null;
    yield { kind: 'stop', id, name, position, routes: served } as const;
    // A route is also paired with itself, since a rider can change between its branches.
    for (const a of served)
      for (const b of served)
        if (a <= b) yield { kind: 'transfer', routes: [a, b], stop: id } as const;
  });

export default outputs({ routes: routesWithPatterns, stops: stopsAndTransfers });
type RowIn<D> = D extends Dataset<infer Row> ? Row : never;
export type Output = RowIn<typeof routesWithPatterns | typeof stopsAndTransfers>;

/** Splits joined pairs into their distinct left rows and one right row. A feed may repeat rows. */
function dedupe<L, R>(group: Iterable<[L, R]>, name: string, { counter }: RowContext): [L[], R] {
  const pairs = [...group];
  const lefts = new Map(pairs.map(([left]) => [JSON.stringify(left), left]));
  const versions = new Set(pairs.map(([, right]) => JSON.stringify(right)));
  if (versions.size > 1) counter(`${name} with conflicting rows (one row is used)`);
  return [[...lefts.values()], pairs[0]![1]];
}
