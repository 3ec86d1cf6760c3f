// Generates the GTFS feed of a fictional city, for when no feed is given.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Each route's name, color, and corners on a grid of city blocks. It stops at every block. */
const ROUTES = [
  ['M1', 'E5484D', '0,9 3,9 5,7 13,7 16,4 19,4'],
  ['M2', '2F7DE1', '6,0 6,2 9,5 9,10 12,13 12,15'],
  ['M3', '22A06B', '2,2 4,2 7,5 7,6 10,9 15,9 18,12'],
  ['T4', 'F2A20C', '7,4 11,4 13,6 13,9 11,11 7,11 5,9 5,6 7,4'],
  ['T5', '9B5DE5', '3,14 6,11 6,9 12,3 12,0'],
  ['11', '12A5B8', '0,5 2,5 3,6 3,11 5,13 10,13 11,12 14,12'],
  ['12', 'E86AA6', '3,0 5,2 14,2 16,4 16,10 14,12 14,14'],
  ['13', 'EE7330', '1,12 5,8 7,8 8,9 8,15'],
  ['14', '7FA82B', '9,0 9,1 11,3 11,8 12,8 14,8 15,7 19,7'],
  ['15', '7C8AA5', '1,7 4,4 6,4 8,6 12,6 17,1'],
] as const;
const STREETS =
  'Abbey Alder Anchor Baker Birch Canal Castle Cedar Chapel Market Union Elm Harbor Hazel King Linden Mill Orchard River Willow'.split(
    ' ',
  );
const PLACES =
  'Heights Hill Green Park Road Gate Street Square Cross Bridge Lane Gardens Fields Yard Wharf Point'.split(
    ' ',
  );

/** Writes the feed into `directory`. Every route has `departures` trips in each direction. */
export function generateFeed(directory: string, departures = 100): void {
  const stops = new Set(['stop_id,stop_name,stop_lat,stop_lon']);
  const routes = ['route_id,route_short_name,route_long_name,route_color'];
  const trips = ['route_id,trip_id'];
  const stopTimes = ['trip_id,stop_id,stop_sequence'];
  for (const [route, color, corners] of ROUTES) {
    const way = blocksAlong(corners).map(stopAt);
    for (const { id, name, lat, lon } of way) stops.add(`${id},${name},${lat},${lon}`);
    routes.push(`${route},${route},${way[0]?.name} – ${way.at(-1)?.name},${color}`);
    for (let n = 0; n < 2 * departures; n++) {
      trips.push(`${route},${route}-${n}`);
      way.reverse().forEach(({ id }, i) => stopTimes.push(`${route}-${n},${id},${i + 1}`));
    }
  }
  for (const [name, rows] of Object.entries({ stops, routes, trips, stop_times: stopTimes })) {
    writeFileSync(join(directory, `${name}.txt`), `${[...rows].join('\n')}\n`);
  }
}

function blocksAlong(corners: string): [number, number][] {
  const blocks: [number, number][] = [];
  for (const corner of corners.split(' ')) {
    const [toX = 0, toY = 0] = corner.split(',').map(Number);
    if (blocks.length === 0) blocks.push([toX, toY]);
    for (let [x, y] = blocks.at(-1)!; x !== toX || y !== toY; blocks.push([x, y])) {
      [x, y] = [x + Math.sign(toX - x), y + Math.sign(toY - y)];
    }
  }
  return blocks;
}

function stopAt([x, y]: [number, number]) {
  // The sines bend the grid, as the streets of an old city are bent.
  const lat = (48.2 - 0.004 * (y + 0.35 * Math.sin(x / 2.5))).toFixed(5);
  const lon = (11.5 + 0.006 * (x + 0.35 * Math.sin(y / 2))).toFixed(5);
  return {
    id: `${x}-${y}`,
    name: `${STREETS[(x + 7 * y) % STREETS.length]} ${PLACES[y]}`,
    lat,
    lon,
  };
}
