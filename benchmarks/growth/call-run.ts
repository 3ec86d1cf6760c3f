// Passes one program of the benchmark `growth` to `run()` as an object, and prints its parts as
// `lisping run --json` does. The arguments are a job file, and the options as JSON.
import { pathToFileURL } from 'node:url';
import { run } from 'lisping';
import type { Workload } from './features.ts';

const [jobFile = '', options = ''] = process.argv.slice(2);
// main.ts has written both arguments.
const module = (await import(pathToFileURL(jobFile).href)) as { default: Workload['program'] };
const { parts } = await run(module.default, JSON.parse(options) as object);
console.log(JSON.stringify({ parts }));
