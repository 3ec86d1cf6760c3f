// Tests the fast paths of CSV and JSON Lines under flags of Node: without code generation, and for
// retained memory.
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';

describe('in a process of its own', () => {
  /** Runs `body` with the formats. It can call `read(format, text, onRecord)`. */
  function run(flag: string, body: string): string {
    const script = `
      import { decodeUtf8 } from '${new URL('../../src/records/index.ts', import.meta.url).href}';
      import { csv, jsonLines } from '${new URL('../../src/formats/index.ts', import.meta.url).href}';
      function read(format, text, onRecord) {
        const split = { file: 'f', fileSize: Infinity, start: 0, length: Infinity };
        const parser = format.open(split, onRecord, { decode: decodeUtf8 });
        parser.write(Buffer.from(text));
        parser.end();
      }
      ${body}`;
    const args = [flag, '--input-type=module', '--eval', script];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(stderr).toBe('');
    return stdout;
  }

  test('both formats work without code generation', () => {
    const line = '{"__proto__":"1","b":"2"}\n';
    const stdout = run(
      '--disallow-code-generation-from-strings',
      `const print = (record) => console.log(JSON.stringify(record));
      read(csv({ header: true }), '__proto__,b\\n1,2\\n', print);
      read(csv({ schema: { ['__proto__']: 'string', b: 'string' } }), '1,2\\n'.repeat(9), print);
      read(jsonLines(), ${JSON.stringify(line)}.repeat(100), print);`,
    );
    expect(stdout).toBe(line.repeat(110));
  });

  test('a dropped parser is freed before the task yields', () => {
    const retained = run(
      '--expose-gc',
      `const block = '5" disk\\n' + ('x'.repeat(99) + '\\n').repeat(30);
      const file = Buffer.alloc(2000 * block.length, block);
      gc();
      const before = process.memoryUsage().heapUsed;
      read(csv({ relaxQuotes: true }), file, () => {});
      gc();
      console.log((process.memoryUsage().heapUsed - before) / 2000);`,
    );
    expect(Number.parseFloat(retained)).toBeLessThan(1000);
  });

  test.each([
    ['csv()', 'a-field-that-is-sliced,b'],
    ['csv({ quotedNewlines: false })', 'a-field-that-is-sliced,b'],
    ['jsonLines()', '{"0":"a-field-that-is-sliced"}'],
  ])('a field of %s does not retain its chunk', (format, line) => {
    const retained = run(
      '--expose-gc',
      `const text = '${line}\\n'.repeat(2000);
      const kept = [];
      gc();
      const before = process.memoryUsage().heapUsed;
      for (let i = 0; i < 100; i++) read(${format}, text, (record) => (kept[i] = record[0]));
      gc();
      console.log((process.memoryUsage().heapUsed - before) / (kept.length * text.length));`,
    );
    expect(Number.parseFloat(retained)).toBeLessThan(0.5);
  });
});
