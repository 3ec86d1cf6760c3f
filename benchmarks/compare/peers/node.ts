// The workloads as most people would write them in Node: on one core, in memory, for ASCII input.
// Usage: node node.js WORKLOAD INPUT...
import { createReadStream, writeFileSync } from 'node:fs';

const [workload, first = '', second = ''] = process.argv.slice(2);

/** Splitting whole chunks is several times faster than `readline`. Every line must end in LF. */
async function forEachLine(path: string, onLine: (line: string) => void): Promise<void> {
  let rest = '';
  for await (const chunk of createReadStream(path, 'utf8') as AsyncIterable<string>) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop()!;
    for (const line of lines) onLine(line);
  }
}

function printSorted(keys: string[], lineOf = (key: string): string => key): void {
  let text = '';
  // oxlint-disable-next-line typescript/require-array-sort-compare -- byte order, for ASCII
  for (const key of keys.sort()) {
    text += `${lineOf(key)}\n`;
    if (text.length < 0x1_0000) continue;
    writeFileSync(1, text);
    text = '';
  }
  writeFileSync(1, text);
}

const numbers = new Map<string, number>();
const rows: string[] = [];
function add(key: string, number: number): void {
  numbers.set(key, (numbers.get(key) ?? 0) + number);
}

if (workload === 'word-count') {
  await forEachLine(first, (line) => {
    for (const word of line.split(' ')) if (word) add(word, 1);
  });
} else if (workload === 'group-by') {
  await forEachLine(first, (line) => {
    const comma = line.indexOf(',');
    const key = line.slice(0, comma);
    const number = Number(line.slice(comma + 1));
    if (number > (numbers.get(key) ?? -Infinity)) numbers.set(key, number);
  });
} else if (workload === 'sort') {
  await forEachLine(first, (line) => void rows.push(line));
} else if (workload === 'csv') {
  // This is not a CSV parser: it relies on only the last column being quoted.
  await forEachLine(first, (line) => {
    const fields = line.split(',');
    if (fields[0] !== 'id') add(fields[3]!, Number(fields[6]));
  });
} else if (workload === 'json-lines') {
  await forEachLine(first, (line) => {
    const { city, cents } = JSON.parse(line) as { city: string; cents: number };
    add(city, cents);
  });
} else {
  const users = new Map<string, string>();
  await forEachLine(first, (line) => void users.set(line.slice(0, line.indexOf('\t')), line));
  await forEachLine(second, (line) => {
    const tab = line.indexOf('\t');
    const user = users.get(line.slice(0, tab));
    if (user !== undefined) rows.push(user + line.slice(tab));
  });
}
if (numbers.size > 0) printSorted([...numbers.keys()], (key) => `${key}\t${numbers.get(key)}`);
else printSorted(rows);
