// Formats the rows that reached each function of a dataset program.
import type { CheckResult } from '@lisping/sim/check';
import { plural, shorten } from '@lisping/core';
import { escapeLine } from '../terminal/escape.ts';
import type { Output } from '../terminal/output.ts';

const SOURCE_WIDTH_MIN = 16;

export function functionLines(functions: CheckResult['functions'], output: Output): string[] {
  const cells = functions.map(({ name, where, rows, unit, source }) => ({
    isReached: rows > 0,
    count: plural(rows, unit),
    place: where === undefined ? '' : escapeLine(`${where.file}:${where.line}`),
    call: escapeLine(`${name}(${source})`),
  }));
  const countWidth = Math.max(...cells.map(({ count }) => count.length));
  const placeWidth = Math.max(...cells.map(({ place }) => place.length));
  return cells.map(({ isReached, count, place, call }) => {
    const start = `  ${count.padStart(countWidth)}  ${place.padEnd(placeWidth)}  `;
    const shown = shorten(call, Math.max(SOURCE_WIDTH_MIN, output.width - start.length - 1));
    return isReached ? start + output.style('dim', shown) : output.style('yellow', start + shown);
  });
}
