// Builds the site from the repository's Markdown, which is written to be read on GitHub too.
import { defineConfig } from 'vitepress';
import { codeBlocks, githubSlug, repositoryLinks } from './markdown.mjs';
import { copyPages, sidebar } from './pages.mjs';

export default defineConfig({
  title: 'Lisping',
  description: 'Lisping is MapReduce that you can test before you ship it.',
  srcDir: copyPages(),
  outDir: 'dist',
  cacheDir: 'node_modules/.cache',
  transformPageData({ relativePath, frontmatter }) {
    if (relativePath.startsWith('docs/reference/')) frontmatter.pageClass = 'reference';
  },
  markdown: {
    // Prose has types such as Dataset<T> and objects such as {a: 1}, which are not markup.
    attrs: { disable: true },
    anchor: { slugify: githubSlug },
    config: (md) => md.use(codeBlocks).use(repositoryLinks),
  },
  themeConfig: {
    nav: [
      { text: 'Documentation', link: '/docs/' },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true } },
  },
  vite: {
    build: { chunkSizeWarningLimit: 2000 },
  },
});
