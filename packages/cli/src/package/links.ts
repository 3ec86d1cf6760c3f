// Rewrites links in the Markdown files of the npm tarball, which lacks the examples and sources
// that they point to. For example, "[a job](examples/a.ts)" becomes "a job (`examples/a.ts` in the
// repository)".
import { posix } from 'node:path';

/** `[label]: target`, on a line of its own. */
const DEFINITION = /^\[([^\]]+)\]: (\S+)\n/gm;
/** Code, which has no links; or `[text](target)`; or `[label]`. */
const CODE_OR_LINK = /```[^]*?```|`[^`]*`|(?<!\\)!?\[([^[\]]+)\](?:\(([^)\s]+)\))?/g;

/**
 * Replaces each link that would lead nowhere by its text and its target's path in the repository.
 * `page` and the `shipped` files are paths from the root.
 */
export function withoutDeadLinks(
  page: string,
  markdown: string,
  shipped: readonly string[],
): string {
  const missingPathOf = (target: string | undefined): string | undefined => {
    if (target === undefined || /^(#|\w+:)/.test(target)) return undefined;
    const path = posix.join(posix.dirname(page), target.replace(/\/?(#.*)?$/, ''));
    return shipped.some((file) => `${file}/`.startsWith(`${path}/`)) ? undefined : path;
  };
  const definitions = new Map(
    Array.from(markdown.matchAll(DEFINITION), ([, label, target]) => [label, target]),
  );
  return markdown
    .replace(DEFINITION, (line, _label, target: string) => (missingPathOf(target) ? '' : line))
    .replace(CODE_OR_LINK, (match, text: string | undefined, target: string | undefined) => {
      const path = missingPathOf(target ?? definitions.get(text));
      if (path === undefined || text === undefined) return match;
      const place = `\`${path}\` in the repository`;
      return path.includes(text.replaceAll('`', '')) ? place : `${text} (${place})`;
    });
}
