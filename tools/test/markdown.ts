// Parses the fenced blocks of a Markdown file. The info string says how to test each block:
//
//   ```ts file=PATH       written to PATH, and type-checked if it is TypeScript
//   ```diff file=PATH     replaces the text after `-` by that after `+`, in the last PATH
//   ```sh                 executed; `exit=N` sets the expected exit code
//   ```text output        what the previous block prints; output-pattern.ts says what may differ
//   ```sh background      one command that runs until the page ends; its output block waits for it
//   ```sh checkout        commands for a clone of the repository, which are not executed
//   ```sh hadoop          executed by docs.hadoop.test.ts, which expects `text output hadoop`
//   ```ts fragment        code in any language that cannot run by itself, and is not executed
//   ```text               text that is not code, and is ignored
import { readFileSync } from 'node:fs';

/** One fenced block. */
export interface Block {
  readonly language: string;
  /** The attributes after the language, as `name=value` or `name`. */
  readonly info: ReadonlyMap<string, string>;
  readonly text: string;
  /** The line of the opening fence, counted from 1. */
  readonly line: number;
}

/** Returns the blocks in order. Throws if a fence is not closed. */
export function blocksIn(path: string): Block[] {
  const blocks: Block[] = [];
  let open: { language: string; info: ReadonlyMap<string, string>; line: number } | null = null;
  let text: string[] = [];
  readFileSync(path, 'utf8')
    .split('\n')
    .forEach((line, index) => {
      if (open !== null && line === '```') {
        const block = { ...open, text: text.map((each) => `${each}\n`).join('') };
        blocks.push(block.language === 'diff' ? applyDiff(block, blocks) : block);
        open = null;
      } else if (open !== null) {
        text.push(line);
      } else if (line.startsWith('```')) {
        const [language = '', ...words] = line.slice(3).trim().split(/ +/);
        const info = new Map(words.map((word) => nameAndValue(word)));
        open = { language, info, line: index + 1 };
        text = [];
      }
    });
  if (open !== null) throw new Error(`${path}: the last block is not closed`);
  return blocks;
}

/** Returns a block with the whole changed file. */
function applyDiff({ info, text, line }: Block, earlier: readonly Block[]): Block {
  const old = earlier.findLast((block) => block.info.get('file') === info.get('file'));
  const [, removed, added = ''] = /^-(.*)\n\+(.*)\n$/.exec(text) ?? [];
  if (removed === undefined || !old?.text.includes(removed))
    throw new Error(`The diff in line ${line} does not apply`);
  return { ...old, line, text: old.text.replace(removed, () => added) };
}

function nameAndValue(word: string): [string, string] {
  const equals = word.indexOf('=');
  return equals === -1 ? [word, ''] : [word.slice(0, equals), word.slice(equals + 1)];
}
