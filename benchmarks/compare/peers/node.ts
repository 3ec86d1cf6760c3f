// The workloads as most people would write them in Node: on one core, in memory, for ASCII input.
// Usage: node node.js WORKLOAD INPUT
import { createReadStream, writeFileSync } from 'node:fs';

const [workload, input = ''] = process.argv.slice(2);

/** Splitting whole chunks is several times faster than `readline`. Every line must end in LF. */
async function forEachLine(onLine: (line: string) => void): Promise<void> {
  let rest = '';
  for await (const chunk of createReadStream(input, 'utf8') as AsyncIterable<string>) {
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
  await forEachLine((line) => {
    for (const word of line.split(' ')) if (word) add(word, 1);
  });
} else if (workload === 'sort') {
  await forEachLine((line) => void rows.push(line));
} else {
  await forEachLine((line) => {
    const { city, cents } = JSON.parse(line) as { city: string; cents: number };
    add(city, cents);
  });
}
if (numbers.size > 0) printSorted([...numbers.keys()], (key) => `${key}\t${numbers.get(key)}`);
else printSorted(rows);
