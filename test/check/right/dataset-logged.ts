// Reads a timer and an environment variable, but only to decide what to log.
import { csv, read } from 'lisping';

function logIfSlow(began: number): void {
  const isSlow = performance.now() - began > 1000;
  if (process.env['NODE_ENV'] !== 'production' && isSlow) process.stderr.write('slow row\n');
}

export default read('orders', csv({ header: true })).map((row) => {
  const began = performance.now();
  const text = JSON.stringify(row);
  logIfSlow(began);
  return text;
});
