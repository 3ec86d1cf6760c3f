// The package has no types.
declare module 'proxy-from-env' {
  /** Returns the URL of the proxy, or '' for a direct connection. */
  export function getProxyForUrl(url: string): string;
}
