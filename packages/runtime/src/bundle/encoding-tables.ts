// Keeps iconv-lite's tables of multi-byte encodings, 210 kB in all, out of a portable bundle that
// does not need them. The encodings come from the evaluated program, so a name may be computed.
import { basename } from 'node:path';
import type { PassOutline } from '@lisping/core';
import type { Plugin } from 'esbuild';

/** The tables of each encoding, by the name that @lisping/core/formats gives it. */
const TABLES: Readonly<Record<string, readonly string[]>> = {
  big5: ['cp950', 'big5-added'],
  cp950: ['cp950'],
  shift_jis: ['shiftjis'],
  'euc-jp': ['eucjp'],
  gbk: ['cp936', 'gbk-added'],
  gb18030: ['cp936', 'gbk-added', 'gb18030-ranges'],
  'euc-kr': ['cp949'],
};

const MISSING_TABLE =
  'The bundle lacks the table of this encoding. A custom input format must have the `encoding` of the format that it wraps';

/** Returns the multi-byte encodings that the passes read, in a fixed order. */
export function listMultiByteEncodings(passes: readonly PassOutline[]): string[] {
  const named = new Set(passes.flatMap(({ inputs }) => inputs.map(({ encoding }) => encoding)));
  return Object.keys(TABLES).filter((encoding) => named.has(encoding));
}

/** Replaces each table that `encodings` do not need by a module that throws. */
export function encodingTablesPlugin(encodings: readonly string[]): Plugin {
  const needed = new Set(encodings.flatMap((encoding) => TABLES[encoding] ?? []));
  return {
    name: 'encoding-tables',
    setup(build) {
      build.onLoad({ filter: /iconv-lite[\\/]encodings[\\/]tables[\\/].+\.json$/ }, ({ path }) =>
        needed.has(basename(path, '.json'))
          ? undefined
          : { contents: `throw new Error(${JSON.stringify(MISSING_TABLE)});`, loader: 'js' },
      );
    },
  };
}
