// The pipeline. It turns a GTFS feed into the stops, routes and transfers of a network:
//   by trip            joins trips.txt with stop_times.txt, and puts each trip's stops in order
//   by stop and route  joins those with stops.txt and routes.txt
//   by pair of routes  lists the stops that the two routes share
// Every pass writes one JSON object per line, and forwards the records that a later pass needs.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parse } from 'csv-parse/sync';
import { csv, job, json, jsonLines, pipeline, type Context } from 'lisping/job';

export type Stop = {
  kind: 'stop';
  id: string;
  name: string;
  position: [lat: number, lon: number] | null;
  routes: string[];
};
/** A pattern is a sequence of stops that at least one trip of the route follows. */
export type Route = {
  kind: 'route';
  id: string;
  name: string;
  description: string;
  color: string | null;
  patterns: string[][];
};
export type Transfer = { kind: 'transfer'; routes: [string, string]; stops: string[] };
export type Output = Stop | Route | Transfer;

type Trip = { kind: 'trip'; route: string };
type StopTime = { kind: 'stop-time'; sequence: number; stop: string };
type Pattern = { kind: 'pattern'; route: string; stops: string[] };
type Row = Partial<Record<string, string>>;

/** The CSV dialect of real feeds, for the files that are parsed outside Lisping. */
export const DIALECT = {
  bom: true,
  trim: true,
  relax_quotes: true,
  relax_column_count: true,
  skip_empty_lines: true,
  skip_records_with_error: true, // csv() reports them, with their file and offset
  record_delimiter: ['\r\n', '\n', '\r'],
};

/** Maps each platform to its station, and every other stop to itself. */
let stations = new Map<string, string>();

const byTrip = job({
  name: 'join-trips',
  // Without line breaks in fields, which GTFS forbids, several tasks can share one file.
  input: csv({
    header: true,
    quotedNewlines: false,
    trim: true,
    relaxQuotes: true,
    relaxColumnCount: true,
  }),
  value: json<Stop | Route | Trip | StopTime>(),
  // A map-side join: stops.txt is small, so every task loads it as a side file.
  mapSetup(context) {
    const rows = parse<Row>(readFileSync(context.file('stops')), { ...DIALECT, columns: true });
    const roots = new Set(rows.filter((row) => !row.parent_station).map((row) => row.stop_id));
    stations = new Map();
    for (const { stop_id: id, parent_station: parent } of rows) {
      if (id) stations.set(id, parent && roots.has(parent) && !roots.has(id) ? parent : id);
    }
  },
  map(row, emit, context) {
    const { trip_id: trip = '', route_id: route = '', stop_id: id = '' } = row;
    const stop = stations.get(id);
    switch (basename(context.input.file)) {
      case 'stop_times.txt': {
        const sequence = Number(row.stop_sequence || NaN);
        if (!stop) return context.counter('stop times skipped for an unknown stop_id');
        if (!Number.isFinite(sequence))
          return context.counter('stop times skipped for an invalid stop_sequence');
        return emit(`trip:${trip}`, { kind: 'stop-time', sequence, stop });
      }
      case 'trips.txt':
        return emit(`trip:${trip}`, { kind: 'trip', route });
      case 'routes.txt': {
        const { route_short_name: short, route_long_name: long, route_color: hex = '' } = row;
        const [name, description] = short ? [short, long ?? ''] : [long || route, ''];
        const color = /^[\da-f]{6}$/i.test(hex) ? `#${hex}` : null;
        return emit(`route:${route}`, {
          kind: 'route',
          id: route,
          name,
          description,
          color,
          patterns: [],
        });
      }
      case 'stops.txt': {
        // A platform is represented by its station. Type 4 is a part of a platform.
        if (stop !== id || row.location_type === '4') return;
        if (row.parent_station) context.counter('stops with an unknown parent_station');
        const [lat, lon] = [Number(row.stop_lat || NaN), Number(row.stop_lon || NaN)];
        // Some feeds write 0,0 for a position that they do not know.
        const isPlaced = Math.abs(lat) <= 90 && Math.abs(lon) <= 180 && (lat !== 0 || lon !== 0);
        return emit(`stop:${id}`, {
          kind: 'stop',
          id,
          name: row.stop_name || id,
          position: isPlaced ? [lat, lon] : null,
          routes: [],
        });
      }
    }
  },
  reduce(_key, values, emit, context) {
    const records = [...values];
    const [row, conflict] = distinct(records.filter((record) => record.kind !== 'stop-time'));
    if (!row) return context.counter('trips skipped because trips.txt lacks them');
    if (conflict) context.counter(`${row.kind}s with conflicting rows (one row is used)`);
    if (row.kind !== 'trip') return emit(row);
    const times = records
      .filter((record) => record.kind === 'stop-time')
      .sort((a, b) => a.sequence - b.sequence);
    if (times.some((time, i) => time.sequence === times[i - 1]?.sequence)) {
      return context.counter('trips skipped for a repeated stop_sequence');
    }
    const stops = times.map((time) => time.stop);
    if (stops.length > 1) emit({ kind: 'pattern', route: row.route, stops });
  },
});

const seenPatterns = new Set<string>();

const byStopAndRoute = job({
  name: 'routes-at-stops',
  input: jsonLines<Stop | Route | Pattern>(),
  value: json<Stop | Route | Pattern | Trip>(),
  mapSetup: () => seenPatterns.clear(),
  map(record, emit) {
    if (record.kind !== 'pattern') return emit(`${record.kind}:${record.id}`, record);
    // Hundreds of trips follow the same pattern. Dropping them here removes most of the shuffle.
    const text = JSON.stringify(record);
    if (seenPatterns.has(text)) return;
    seenPatterns.add(text);
    emit(`route:${record.route}`, record);
    for (const stop of record.stops) emit(`stop:${stop}`, { kind: 'trip', route: record.route });
  },
  reduce(key, values, emit, context) {
    const records = distinct(values);
    if (key.startsWith('stop:')) {
      const routes = records.filter((record) => record.kind === 'trip').map((trip) => trip.route);
      if (routes.length > 0) emit({ ...records.find((record) => record.kind === 'stop'), routes });
    } else {
      const patterns = records
        .filter((record) => record.kind === 'pattern')
        .map(({ stops }) => stops);
      const route =
        records.find((record) => record.kind === 'route') ??
        unnamedRoute(key.slice('route:'.length), context);
      if (patterns.length > 0) emit({ ...route, patterns });
    }
  },
});

const byPairOfRoutes = job({
  name: 'transfer-stops',
  input: jsonLines<Stop | Route>(),
  key: json<[table: string, ...ids: string[]]>(),
  value: json<Stop | Route | string>(),
  map(record, emit) {
    emit([record.kind, record.id], record);
    if (record.kind !== 'stop') return;
    // A route is also paired with itself, since a rider can change between its branches.
    for (const a of record.routes) {
      for (const b of record.routes) if (a <= b) emit(['transfer', a, b], record.id);
    }
  },
  reduce([kind, ...routes], values, emit) {
    const records = distinct(values);
    emit(kind === 'transfer' ? { kind, routes, stops: records } : records[0]);
  },
});

export default pipeline([byTrip, byStopAndRoute, byPairOfRoutes]);

/** Removes duplicates, and sorts, because the values of a key arrive in no guaranteed order. */
function distinct<T>(values: Iterable<T>): T[] {
  const byText = new Map<string, T>();
  for (const value of values) byText.set(JSON.stringify(value), value);
  return [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
}

function unnamedRoute(id: string, context: Context): Route {
  context.counter('routes named by their id because routes.txt lacks them');
  return { kind: 'route', id, name: id, description: '', color: null, patterns: [] };
}
