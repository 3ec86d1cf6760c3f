// The pipeline. It turns a GTFS feed into the stops, routes and transfers of a network:
//   by trip            joins trips.txt with stop_times.txt, and puts each trip's stops in order
//   by stop and route  joins those with stops.txt and routes.txt, and pairs the routes at each stop
// Both passes write one JSON object per line. The first forwards the stops and routes to the second.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parse } from 'csv-parse/sync';
import { csv, job, json, jsonLines, pipeline, type Emit } from 'lisping/job';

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
type Transfer = { kind: 'transfer'; routes: [string, string]; stop: string };
export type Output = Stop | Route | Transfer;

type Trip = { kind: 'trip'; route: string };
type StopTime = { kind: 'stop-time'; sequence: number; stop: string };
type Pattern = { kind: 'pattern'; route: string; stops: string[] };
type Service = { kind: 'service'; route: string }; // the route serves the stop in the key
type Row = Partial<Record<string, string>>;

/** Maps each stop to its topmost parent: a boarding area is in a platform, which is in a station. */
let stations = new Map<string, string>();

function readStations(path: string): Map<string, string> {
  // csv-parse cannot combine `trim` with `relax_quotes`, so the ends of fields are trimmed here.
  const rows = parse<Row>(readFileSync(path, 'utf8').replaceAll(/"[ \t]+(?=,|$)/gm, '"'), {
    bom: true,
    columns: (names) => names.map((name) => name.trim()),
    ltrim: true,
    relax_quotes: true,
    relax_column_count: true,
    skip_records_with_error: true, // csv() reports them, with their file and offset
    record_delimiter: ['\r\n', '\n', '\r'],
  });
  const parents = new Map(
    rows.map((row) => [row.stop_id?.trim() ?? '', row.parent_station?.trim() ?? '']),
  );
  parents.delete('');
  const topmost = (id: string, below: string[]): string | undefined => {
    const parent = parents.get(id)!;
    if (!parents.has(parent)) return id;
    return below.includes(id) ? undefined : topmost(parent, [...below, id]);
  };
  // A stop whose parents form a cycle stands for itself.
  return new Map([...parents.keys()].map((id) => [id, topmost(id, []) ?? id]));
}

const byTrip = job({
  name: 'join-trips',
  input: csv({ header: true, trim: true, relaxQuotes: true, relaxColumnCount: true }),
  value: json<Stop | Route | Trip | StopTime>(),
  // A map-side join: stops.txt is small, so every task loads it as a side file.
  mapSetup(context) {
    stations = readStations(context.file('stops'));
  },
  map(row, emit, context) {
    const { trip_id: trip = '', route_id: route = '' } = row;
    const id = row.stop_id?.trim() ?? '';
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
      case 'routes.txt':
        return emit(`route:${route}`, toRoute(route, row));
      case 'stops.txt':
        if (stop !== id) return; // its station represents it
        if (row.parent_station) context.counter('stops with an unknown or circular parent_station');
        return emit(`stop:${id}`, toStop(id, row));
    }
  },
  reduce(_key, values, emit: Emit<Stop | Route | Pattern, undefined>, context) {
    const records = [...values];
    const [row, conflict] = distinct(records.filter((record) => record.kind !== 'stop-time'));
    if (!row) return context.counter('trips skipped because trips.txt lacks them');
    if (conflict) context.counter(`${row.kind}s with conflicting rows (one row is used)`);
    if (row.kind !== 'trip') return emit(row);
    const times = records
      .filter((record) => record.kind === 'stop-time')
      .sort((a, b) => a.sequence - b.sequence)
      .filter((a, i, all) => a.sequence !== all[i - 1]?.sequence || a.stop !== all[i - 1]?.stop);
    if (times.some((time, i) => time.sequence === times[i - 1]?.sequence)) {
      return context.counter('trips skipped for two stops with the same stop_sequence');
    }
    const stops = times.map((time) => time.stop);
    if (stops.length > 1) emit({ kind: 'pattern', route: row.route, stops });
  },
});

const seenPatterns = new Set<string>();

const byStopAndRoute = job({
  name: 'routes-at-stops',
  input: jsonLines<Stop | Route | Pattern>(),
  key: json<[kind: 'stop' | 'route', id: string]>(),
  value: json<Stop | Route | Pattern | Service>(),
  mapSetup: () => seenPatterns.clear(),
  map(record, emit) {
    if (record.kind !== 'pattern') return emit([record.kind, record.id], record);
    // Hundreds of trips follow the same pattern. Dropping them here removes most of the shuffle.
    const text = JSON.stringify(record);
    if (seenPatterns.has(text)) return;
    seenPatterns.add(text);
    emit(['route', record.route], record);
    for (const stop of record.stops) emit(['stop', stop], { kind: 'service', route: record.route });
  },
  reduce([kind, id], values, emit: Emit<Output, undefined>, context) {
    const records = distinct(values);
    const routes = records.flatMap((record) => (record.kind === 'service' ? record.route : []));
    const patterns = records.flatMap((record) => (record.kind === 'pattern' ? [record.stops] : []));
    if (routes.length + patterns.length === 0) return; // no trip uses it
    let row = records.find((record) => record.kind === 'stop' || record.kind === 'route');
    if (!row) context.counter(`${kind}s named by their id because ${kind}s.txt lacks them`);
    row ??= kind === 'stop' ? toStop(id, {}) : toRoute(id, {});
    emit(row.kind === 'stop' ? { ...row, routes } : { ...row, patterns });
    // A route is also paired with itself, since a rider can change between its branches.
    for (const a of routes) {
      for (const b of routes) if (a <= b) emit({ kind: 'transfer', routes: [a, b], stop: id });
    }
  },
});

export default pipeline([byTrip, byStopAndRoute]);

function toStop(id: string, row: Row): Stop {
  const [lat, lon] = [Number(row.stop_lat || NaN), Number(row.stop_lon || NaN)];
  // Some feeds write 0,0 for a position that they do not know.
  const isPlaced = Math.abs(lat) <= 90 && Math.abs(lon) <= 180 && (lat !== 0 || lon !== 0);
  const name = (row.stop_name || id).replaceAll(/\s+/g, ' ');
  return { kind: 'stop', id, name, position: isPlaced ? [lat, lon] : null, routes: [] };
}

function toRoute(id: string, row: Row): Route {
  const { route_short_name: short, route_long_name: long = '', route_color: hex = '' } = row;
  const [name, description] = short ? [short, long] : [long || id, ''];
  const color = /^[\da-f]{6}$/i.test(hex) ? `#${hex}` : null;
  return { kind: 'route', id, name, description, color, patterns: [] };
}

/** Removes duplicates, and sorts, because the values of a key arrive in no guaranteed order. */
function distinct<T>(values: Iterable<T>): T[] {
  const byText = new Map<string, T>();
  for (const value of values) byText.set(JSON.stringify(value), value);
  return [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
}
