// Plugins for markdown-it that render the repository's conventions.
import { posix } from 'node:path';
import { isPage, routeOf } from './pages.mjs';

/** Returns the anchor that GitHub gives to a heading, since that is what the pages link to. */
export const githubSlug = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\d_ -]/gu, '')
    .replaceAll(' ', '-');

/**
 * Draws diagrams, and captions a block by its info string, which tools/test/markdown.ts describes.
 */
export function codeBlocks(md) {
  const { escapeHtml } = md.utils;
  const { fence, code_inline: inlineCode } = md.renderer.rules;

  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    const [language, ...words] = info.trim().split(/ +/);
    if (language === 'mermaid') return `<Diagram source="${escapeHtml(content)}" />`;
    const file = words.find((word) => word.startsWith('file='))?.slice('file='.length);
    const caption = words.includes('output') ? 'Output' : file;
    // VitePress would take a number among the words, as in `exit=1`, for a line to highlight.
    tokens[index].info = language;
    tokens[index].attrs = null;
    const block = fence(tokens, index, ...rest);
    if (caption === undefined) return block;
    return `<figure class="code"><figcaption>${escapeHtml(caption)}</figcaption>${block}</figure>`;
  };

  // Vue would evaluate {{ }} in inline code.
  md.renderer.rules.code_inline = (...args) => inlineCode(...args).replace('<code', '<code v-pre');
}

/**
 * Points a link at the route of its page. A link to a file that is not on the site becomes text.
 */
export function repositoryLinks(md) {
  md.core.ruler.push('repository-links', ({ tokens, env }) => {
    const folder = posix.dirname(env.relativePath ?? '.');
    const inline = tokens.flatMap(({ children }) => children ?? []);
    inline.forEach((token, index) => {
      if (token.type !== 'link_open' || /^(#|\w+:)/.test(token.attrGet('href'))) return;
      const [file, anchor] = token.attrGet('href').split('#');
      const target = posix.join(folder, file);
      const page = [target, posix.join(target, 'README.md')].find(isPage);
      if (page !== undefined) {
        token.attrSet('href', `/${routeOf(page)}${anchor === undefined ? '' : `#${anchor}`}`);
        return;
      }
      const close = inline.slice(index).find(({ type }) => type === 'link_close');
      const attrs = [
        ['class', 'source'],
        ['title', `In the repository: ${target}`],
      ];
      Object.assign(token, { type: 'span_open', tag: 'span', attrs });
      Object.assign(close, { type: 'span_close', tag: 'span' });
    });
  });
}
