// Finds the pages of the site, and arranges them in the sidebar. Paths are relative to the repository.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const read = (path) => readFileSync(`${ROOT}/${path}`, 'utf8');

/** The sections of the sidebar. A page is on the site if it matches one, or is the home page. */
const SECTIONS = [
  { text: 'Guide', pattern: /^docs\/(guide\/|README)/ },
  { text: 'Hand-written jobs', pattern: /^docs\/jobs\// },
  { text: 'Deployment', pattern: /^docs\/deploy\// },
  { text: 'Reference', pattern: /^docs\/reference\// },
  { text: 'Examples', pattern: /^examples\/.*README/, collapsed: true },
  { text: 'Project', pattern: /^(?!README)[A-Z]+\.md|^benchmarks\/README/, collapsed: true },
  { text: 'Decision records', pattern: /^docs\/internals\/adr\//, collapsed: true },
  { text: 'Internals', pattern: /^docs\/|^packages\/[^/]+\/README/, collapsed: true },
];

const sectionOf = (page) => SECTIONS.find(({ pattern }) => pattern.test(page));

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

const INDEX = 'docs/README.md';
const readingOrder = [
  INDEX,
  ...Array.from(read(INDEX).matchAll(/\]\(([^)#]+)/g), ([, link]) => posix.join('docs', link)),
];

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
