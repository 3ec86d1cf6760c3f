// Parses sizes such as `64MB`.

const SIZE = /^(\d+(?:\.\d+)?) ?(?:b|([kmgt])(?:i?b)?)?$/i;

/**
 * Returns the number of bytes, or undefined unless `text` is a positive whole number of bytes.
 *
 * Units are case-insensitive powers of 1,024, as in Hadoop's and Spark's configuration: `64m`,
 * `64MB` and `64MiB` all mean 67,108,864 bytes. So `128MB` is exactly one default HDFS block.
 */
export function parseSize(text: string): number | undefined {
  const [, amount, prefix] = SIZE.exec(text) ?? [];
  const exponent = prefix === undefined ? 0 : 'kmgt'.indexOf(prefix.toLowerCase()) + 1;
  const bytes = Number(amount) * 1024 ** exponent;
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
}
