/**
 * The latency that a user chooses with `--latency`. It is a property of the simulated network, and
 * not a fault. So it also applies to the runs without faults, and shrinking does not remove it.
 */
import { shorten, usageError } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import type { NetworkConfig } from '../kernel/network.ts';
import { DEFAULT_CLUSTER_CONFIG } from './config.ts';

/** The range, including both ends, from which each message draws its one-way latency. */
export interface Latency {
  readonly minMicroseconds: Microseconds;
  readonly maxMicroseconds: Microseconds;
}

const MILLISECOND: Microseconds = 1_000;
const SECOND: Microseconds = 1_000_000;

const { fetchTimeout, diskRead, network } = DEFAULT_CLUSTER_CONFIG;

/**
 * The largest whole number of milliseconds at which a fetch succeeds. The request, the read from
 * disk and the response must together take less than the timeout.
 */
export const LATENCY_MAX: Microseconds =
  Math.floor((fetchTimeout - diskRead - 1) / 2 / MILLISECOND) * MILLISECOND;

/**
 * Parses a latency such as `50ms`, `0.2s` or `20ms..80ms`.
 *
 * @throws LISPING_E_USAGE if it is malformed, is a reversed range, or exceeds `LATENCY_MAX`.
 */
export function parseLatency(text: string): Latency {
  // A time may start with a dot, so `20ms...80ms` would otherwise end at 0.8 ms.
  if (text.includes('...')) {
    const range = text.replaceAll(/\.{3,}/g, '..');
    parseLatency(range); // Reports any other mistake first, so that the hint below works.
    throw usageError(
      `The range of the latency ${shorten(text, 40)} has too many dots`,
      `Put two dots between the ends: ${range}`,
    );
  }
  const [from = '', to = from, ...rest] = text.split('..');
  const minMicroseconds = parseTime(from);
  const maxMicroseconds = parseTime(to);
  if (minMicroseconds === undefined || maxMicroseconds === undefined || rest.length > 0) {
    throw usageError(
      `Invalid latency ${JSON.stringify(shorten(text, 40))}`,
      'Pass a time such as 50ms or 0.2s, or a range such as 20ms..80ms. Each number needs its unit.',
    );
  }
  if (Math.max(minMicroseconds, maxMicroseconds) > LATENCY_MAX) {
    throw usageError(
      `A latency of ${text} is too high, since a fetch of map output has a timeout of ${fetchTimeout / SECOND} s for its round trip`,
      `The largest latency that works is ${formatTime(LATENCY_MAX)}. To slow the network down further for a while, inject a "delay" fault, as the guide "Injecting faults" shows.`,
    );
  }
  if (minMicroseconds > maxMicroseconds) {
    throw usageError(
      `The range of the latency ${text} is reversed`,
      `Put the lower end first: ${formatTime(maxMicroseconds)}..${formatTime(minMicroseconds)}`,
    );
  }
  return { minMicroseconds, maxMicroseconds };
}

function parseTime(text: string): Microseconds | undefined {
  const [, amount, unit] = /^(\d+(?:\.\d+)?|\.\d+)(ms|s)$/.exec(text) ?? [];
  if (amount === undefined) return undefined;
  return Math.round(Number(amount) * (unit === 's' ? SECOND : MILLISECOND));
}

/** Returns the text that `parseLatency` reads, such as `50ms` or `20ms..80ms`. */
export function formatLatency({ minMicroseconds, maxMicroseconds }: Latency): string {
  if (minMicroseconds === maxMicroseconds) return formatTime(minMicroseconds);
  return `${formatTime(minMicroseconds)}..${formatTime(maxMicroseconds)}`;
}

function formatTime(time: Microseconds): string {
  return `${time / MILLISECOND}ms`;
}

/** Returns the default network with this latency. */
export function networkWithLatency({ minMicroseconds, maxMicroseconds }: Latency): NetworkConfig {
  // The network adds a random amount below `jitter`, so the upper end needs one microsecond more.
  return { ...network, latency: minMicroseconds, jitter: maxMicroseconds - minMicroseconds + 1 };
}
