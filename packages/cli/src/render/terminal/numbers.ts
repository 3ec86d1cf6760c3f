// Formats durations and sizes, independently of the locale.
import { formatCount, splitSeconds } from '@lisping/core';

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** Formats a duration as `41.118s`, `2m 03s` or `3h 05m`. */
export function formatDuration(milliseconds: number): string {
  if (milliseconds < 59_999.5) return `${(milliseconds / 1000).toFixed(3)}s`;
  const { hours, minutes, seconds } = splitSeconds(Math.round(milliseconds / 1000));
  const pad = (value: number): string => String(value).padStart(2, '0');
  return hours > 0 ? `${formatCount(hours)}h ${pad(minutes)}m` : `${minutes}m ${pad(seconds)}s`;
}

/** Formats a size as `12 B`, `1.5 KiB` or `200 MiB`. */
export function formatBytes(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < BYTE_UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value.toFixed(unit === 0 || value >= 100 ? 0 : 1)} ${BYTE_UNITS[unit]}`;
}
