// Usage: erase.ts LAKE CUSTOMER. Deletes a customer for good, along with all earlier versions of
// the tables.
import { read, run, vacuumTable } from 'lisping';
import { clean, quarantine, raw, report } from './tables.ts';

const [lake, customer] = process.argv.slice(2);
if (!customer) throw new Error('Usage: erase.ts LAKE CUSTOMER');

const remaining = {
  raw: read('raw', raw)
    .deleteWhere((row) => row.customer.id === customer)
    .write(raw),
  quarantine: read('quarantine', quarantine)
    .deleteWhere((row) => row.text.includes(customer))
    .write(quarantine),
  clean: read('clean', clean)
    .deleteWhere((row) => row.customer === customer)
    .write(clean),
};
for (const [name, rows] of Object.entries(remaining)) {
  const table = `${lake}/${name}`;
  await run(rows, { input: table, output: table, update: true });
  await vacuumTable(table, { retain: '0s', force: true });
}
await run(report, { input: `${lake}/clean`, output: `${lake}/report`, overwrite: true });
