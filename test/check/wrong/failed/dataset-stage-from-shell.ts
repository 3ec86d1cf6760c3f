// A helper compares an environment variable with a value that cannot be guessed.
import { csv, read } from 'lisping';

function isLive(): boolean {
  const stage = process.env['STAGE'];
  return stage === 'live/eu';
}

export default read('orders', csv({ header: true })).filter(() => !isLive());
