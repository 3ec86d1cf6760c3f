// Parses the address of an HTTP server.

/** Returns the base URL without a trailing slash, or undefined if `input` is not one. */
export function parseServerUrl(input: string): string | undefined {
  return /^(https?:\/\/[^/?#\s]+)\/?$/.exec(input)?.[1];
}
