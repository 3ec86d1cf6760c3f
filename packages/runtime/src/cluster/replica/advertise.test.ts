// Tests which endpoint a replica advertises to its peers.
import { expect, test } from 'vitest';
import { advertisedEndpoint } from './advertise.ts';

test.each([
  ['0.0.0.0:5', undefined, '10.0.0.2', '10.0.0.2:5', false],
  ['[::]:5', undefined, 'fd00::2', '[fd00::2]:5', false],
  ['10.0.0.3:5', undefined, '10.0.0.2', '10.0.0.3:5', false],
  ['0.0.0.0:5', 'worker:0', '127.0.0.1', 'worker:5', false],
  ['0.0.0.0:5', 'proxy:6', '10.0.0.2', 'proxy:6', false],
  ['127.0.0.1:5', undefined, '127.0.0.1', '127.0.0.1:5', false],
  ['0.0.0.0:5', undefined, '127.0.0.1', '127.0.0.1:5', true],
  ['127.0.0.1:5', undefined, '10.0.0.2', '127.0.0.1:5', true],
  ['0.0.0.0:5', '0.0.0.0:5', '10.0.0.2', '0.0.0.0:5', true],
  ['0.0.0.0:5', undefined, 'fd00::2', '[fd00::2]:5', true],
])(
  'listening on %s with --advertise %s from %s gives %s, warning: %s',
  (listening, advertise, local, expected, warns) => {
    const { endpoint, problem } = advertisedEndpoint(listening, advertise, local);
    expect([endpoint, problem !== null]).toEqual([expected, warns]);
  },
);
