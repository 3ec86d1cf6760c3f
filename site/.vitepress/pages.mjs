// Finds the pages of the site, and arranges them in the sidebar. Paths are relative to the
// repository.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const read = (path) => readFileSync(`${ROOT}/${path}`, 'utf8');

const INDEX = 'docs/README.md';

const linksIn = (text) =>
  Array.from(text.matchAll(/\]\(([^)#]+)/g), ([, link]) => posix.join('docs', link));
const [introduction, ...chapters] = read(INDEX).split(/^## /m);

/**
 * The sections of the sidebar: those of the index, and then the other pages. A page is on the site
 * if one has it.
 */
const SECTIONS = [
  { text: 'Start', pages: [INDEX, ...linksIn(introduction)] },
  ...chapters.map((text) => ({ text: text.split('\n')[0], pages: linksIn(text) })),
  { text: 'Examples', pattern: /^examples\/.*README/, collapsed: true },
  { text: 'Project', pattern: /^(?!README)[A-Z]+\.md|^benchmarks\/README/, collapsed: true },
  { text: 'Decision records', pattern: /^docs\/internals\/adr\//, collapsed: true },
  { text: 'Packages', pattern: /^packages\/[^/]+\/(src\/[^/]+\/)?README/, collapsed: true },
];

const sectionOf = (page) =>
  SECTIONS.find((section) => section.pages?.includes(page) ?? section.pattern.test(page));

const LIST_FILES = ['ls-files', '--cached', '--others', '--exclude-standard'];
const files = execFileSync('git', LIST_FILES, { cwd: ROOT, encoding: 'utf8' })
  .split('\n')
  .filter((path) => existsSync(`${ROOT}/${path}`));
const images = files.filter((path) => /\.(png|svg|webp)$/.test(path));
const pages = files.filter(
  (path) => path === 'README.md' || (path.endsWith('.md') && sectionOf(path)),
);

export const isPage = (path) => pages.includes(path);

/** A README is the index of its folder. */
export const routeOf = (page) => page.replace(/README\.md$/, 'index.md');

/** Copies the pages to where they can import this folder's packages, and returns that directory. */
export function copyPages() {
  const copy = `${ROOT}site/.pages`;
  rmSync(copy, { recursive: true, force: true });
  for (const path of [...pages, ...images]) cpSync(`${ROOT}/${path}`, `${copy}/${routeOf(path)}`);
  return copy;
}

const readingOrder = SECTIONS.flatMap((section) => section.pages ?? []);

/** Pages follow the order of the links in the index. The rest come last, after their README. */
function rankOf(page) {
  if (readingOrder.includes(page)) return readingOrder.indexOf(page);
  return readingOrder.length + (page.endsWith('README.md') ? 0 : 1);
}

function itemOf(page) {
  const title = /^# (.*)/m.exec(read(page))?.[1] ?? page;
  return {
    text: page === INDEX ? 'Contents' : title.replaceAll('`', ''),
    link: `/${routeOf(page)}`,
  };
}

export function sidebar() {
  const sorted = pages.toSorted((a, b) => rankOf(a) - rankOf(b));
  return SECTIONS.map((section) => ({
    text: section.text,
    collapsed: section.collapsed ?? false,
    items: sorted.filter((page) => sectionOf(page) === section).map(itemOf),
  }));
}
