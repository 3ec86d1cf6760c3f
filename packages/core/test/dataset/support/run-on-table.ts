// Runs a program whose input `t` is a tree of directories in memory, and notes those that it skips.
import { compareStrings, compileProgram } from '@lisping/core';
import { programOf, resolveInputs, resolveSettings } from '@lisping/runtime/driver';
import { FileSystems, localFileSystem, readAll, toLocation } from '@lisping/storage/io';
import { vi } from 'vitest';
import { analyzer, HOST_WITHOUT_FILES, runInMemory } from './run-in-memory.ts';

/** The content of each file, by its path. */
export type Table = Readonly<Record<string, string | Uint8Array>>;

const ROOT = 'lisping-memory:///t';

export interface RunOptions {
  readonly input?: string;
  readonly recursive?: boolean;
}

/** Plans with or without the analyzer. As on every engine, the tasks have none. */
export async function runOnTable(
  program: unknown,
  table: Table,
  optimizes: boolean,
  options: RunOptions = {},
) {
  const { input = '', recursive } = options;
  const fileSystems = new FileSystems(localFileSystem);
  for (const [path, content] of Object.entries(table)) {
    await fileSystems.create(`${ROOT}/${path}`, async function* () {
      yield Buffer.from(content);
    });
  }
  const list = vi.spyOn(fileSystems, 'list');
  const compiled = compileProgram(program, {
    ...HOST_WITHOUT_FILES,
    analyzer: optimizes ? analyzer : undefined,
  });
  const request = {
    command: 'run',
    inputs: [toLocation(`t=${ROOT}${input}`)],
    settings: resolveSettings({ recursive }),
  };
  const resolved = await resolveInputs(programOf(compiled, fileSystems), request, fileSystems);
  const files = await Promise.all(
    (resolved.files.get('t') ?? []).map(async (file) => ({
      ...file,
      bytes: await readAll(fileSystems, file),
    })),
  );
  const { parts, summary } = await runInMemory(program, { t: files }, { optimize: optimizes });
  const relative = (location: string): string => location.slice(ROOT.length + 1);
  return {
    answer: {
      rows: Object.entries(parts)
        .flatMap(([name, text]) =>
          text
            .split('\n')
            .slice(0, -1)
            .map((row) => name.replace(/part-\d+/, '') + row),
        )
        .sort(compareStrings),
      counters: Object.entries(summary.counters).filter(([name]) => !name.startsWith('lisping.')),
    },
    skipped: (resolved.skipped?.[0]?.locations ?? []).map(relative),
    listed: list.mock.calls.map(([location]) => relative(location)),
  };
}
