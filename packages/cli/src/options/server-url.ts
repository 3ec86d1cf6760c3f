// Parses the addresses of HTTP servers.

/**
 * Returns the comma-separated base URLs without trailing slashes, or undefined if one is invalid.
 */
export function parseServerUrls(input: string): string | undefined {
  const urls = input.split(',').map((url) => /^(https?:\/\/[^/?#\s]+)\/?$/.exec(url.trim())?.[1]);
  return urls.every((url) => url !== undefined && URL.canParse(url)) ? urls.join(',') : undefined;
}
