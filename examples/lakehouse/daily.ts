// Usage: daily.ts LAKE FILE. Loads one delivery, whose name starts with its day. It is safe to
// repeat.
import { basename } from 'node:path';
import { outputs, read, run, tryRead } from 'lisping';
import { basketsOf, clean, inbox, problemOf, quarantine, raw, report } from './tables.ts';

const [lake = 'lake', file = ''] = process.argv.slice(2);
const arrived = basename(file).slice(0, 10);

const { rows, rejected } = tryRead('inbox', inbox, { maxRejected: 0.25 });
const events = rows
  .map((event) => ({ ...event, arrived }))
  .expect('valid events', (event) => problemOf(event) === null, { maxFailed: 0.25 });
const bad = events
  .map((event) => ({ reason: problemOf(event) ?? '', text: JSON.stringify(event), arrived }))
  .filter(({ reason }) => reason !== '')
  .union(rejected.map(({ reason, text }) => ({ reason, text, arrived })));
const delivery = outputs({ raw: events.write(raw), quarantine: bad.write(quarantine) });
await run(delivery, { input: file, output: lake, delta: true, append: basename(file) });

const changes = basketsOf(read('raw', raw).filter((event) => event.arrived >= arrived));
const baskets = read('clean', clean)
  .merge(changes, 'id', 'id', (old, change) => (old && old.sent >= change.sent ? old : change))
  .write(clean, { partitionBy: ['day'] });
const input = { raw: `${lake}/raw`, clean: `${lake}/clean` };
await run(baskets, { input, output: input.clean, delta: true, update: true });
await run(report, { input: input.clean, output: `${lake}/report`, delta: true, overwrite: true });
