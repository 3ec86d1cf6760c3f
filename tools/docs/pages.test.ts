// Checks the Markdown pages against the tree: their links, and the diagram in ARCHITECTURE.md.
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { blocksIn } from '../test/markdown.ts';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

function pagesIn(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (/^(\.|node_modules$|dist$)/.test(entry.name)) return [];
    return entry.isDirectory() ? pagesIn(path) : path.endsWith('.md') ? [path] : [];
  });
}

const proseOf = (page: string): string => read(page).replaceAll(/^ *```[^]*?^ *```/gm, '');

/** Returns the anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading = ''] of proseOf(page).matchAll(/^#+ (.*)/gm)) {
    const slug = heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\d_ -]/gu, '')
      .replaceAll(' ', '-');
    let anchor = slug;
    for (let n = 1; anchors.has(anchor); n++) anchor = `${slug}-${n}`;
    anchors.add(anchor);
  }
  return anchors;
}

const withoutCode = (page: string): string => proseOf(page).replaceAll(/`[^`]*`/g, '');

/** Returns the relative targets of `[text](target)` and of `[label]: target`. */
function linksOf(page: string): string[] {
  const links = withoutCode(page).matchAll(/(?<!\\)\]\(([^):]+)\)|^\[[^\]]+\]: ([^\s:]+)$/gm);
  return Array.from(links, ([, inline, defined]) => inline ?? defined ?? '');
}

test('every relative link leads to a file, and to a heading if it has an anchor', () => {
  const pages = new Map(pagesIn('.').map((page) => [page, anchorsOf(page)]));
  expect([...pages.keys()]).toContain('docs/reference/commands.md');
  const broken = [...pages.keys()].flatMap((page) =>
    linksOf(page)
      .filter((link) => {
        const [file, anchor] = link.split('#');
        const target = file ? join(dirname(page), file) : page;
        return anchor === undefined
          ? !existsSync(join(ROOT, target))
          : !pages.get(target)?.has(anchor);
      })
      .map((link) => `${page}: ${link}`),
  );
  expect(broken).toEqual([]);
});

test('a page with reference-style links defines the labels that it uses, and no others', () => {
  for (const page of pagesIn('.')) {
    const labelsOf = (pattern: RegExp): Set<string | undefined> =>
      new Set(Array.from(withoutCode(page).matchAll(pattern), ([, label]) => label));
    const defined = labelsOf(/^\[([^\]]+)\]: /gm);
    if (defined.size > 0) expect(labelsOf(/(?<!\\)\[([^\]]+)\](?![(:[])/g), page).toEqual(defined);
  }
});

test("the diagram has each package's dependencies, except those that a longer path implies", () => {
  const packages = readdirSync(join(ROOT, 'packages'));
  const sourcesOf = (name: string): string =>
    globSync(`packages/${name}/src/**/*.ts`, { cwd: ROOT, exclude: ['**/*.test*.ts'] })
      .map(read)
      .join('');
  const sources = new Map(packages.map((name) => [name, sourcesOf(name)]));
  const dependenciesOf = (name: string): string[] =>
    packages.filter(
      (other) => other !== name && sources.get(name)?.includes(`from '@lisping/${other}`),
    );
  const below = (name: string): string[] =>
    dependenciesOf(name).flatMap((each) => [each, ...below(each)]);
  const edges = packages.flatMap((name) => {
    const implied = dependenciesOf(name).flatMap(below);
    return dependenciesOf(name)
      .filter((each) => !implied.includes(each))
      .map((each) => `${name} --> ${each}`);
  });

  const diagram = blocksIn(join(ROOT, 'ARCHITECTURE.md')).find(
    ({ language }) => language === 'mermaid',
  );
  const drawn = [...(diagram?.text ?? '').matchAll(/(\w.*) --> (.*)/g)].flatMap(
    ([, from = '', to = '']) =>
      from.split(' & ').flatMap((a) => to.split(' & ').map((b) => `${a} --> ${b}`)),
  );
  expect(new Set(drawn)).toEqual(new Set(edges));
});
