// Makes URLs safe to print.

/** Removes the user name and password, and the query, which may contain a delegation token. */
export function redactUrl(url: string): string {
  return url.replace(/(\/\/)[^/?#]*@/, '$1…@').replace(/\?.*$/s, '');
}

/** Removes the delegation tokens from any URLs in a server's response. */
export function redactTokens(text: string): string {
  return text.replaceAll(/\b(delegation|token)(=|%3D)[\w-]+/gi, '$1$2…');
}
