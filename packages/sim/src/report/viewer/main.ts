/** The viewer's entry point. It decodes the embedded report and mounts the page. */
import { App } from './app.ts';
import type { Report } from '../format/report.ts';
import { decodeRun } from './model.ts';

const data = document.getElementById('report')?.textContent ?? '';
// The cast is safe because the same build wrote this script and its data.
const report = JSON.parse(data) as Report;
new App(report, report.runs.map(decodeRun)).start();
