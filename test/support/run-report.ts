// Reads the data of a report that `lisping run --report` wrote, without a browser.
import { readFileSync } from 'node:fs';
import type { Report } from '@lisping/sim/report';

export function readReport(path: string): Report {
  const [, json = ''] =
    /<script id="report".*?>(.*?)<\/script>/.exec(readFileSync(path, 'utf8')) ?? [];
  return JSON.parse(json) as Report;
}

/** Returns the details of each attempt of a pass, in the order of their start. */
export function attemptDetails(report: Report, pass = 0): Record<string, string>[] {
  return (report.runs[pass]?.details?.bars ?? []).map((rows) => Object.fromEntries(rows));
}
