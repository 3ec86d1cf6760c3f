// Finds out whether a program depends on `emitDecoratorMetadata`, which esbuild ignores. Many
// projects set that option and never read the metadata, so the option alone proves nothing.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { createWarning, type Warning } from '@lisping/core';
import { DECORATE_HOOK } from '@lisping/runtime/host';
import type { Metafile } from 'esbuild';
import { isVirtualModule } from './input-names.ts';
import { findProject } from './tsconfig.ts';

/** Matches a line with a decorator, unless the line is a comment. */
const DECORATOR = /^(?!\s*(\/\/|\/?\*))(.*[\s({,;])?@[\p{L}_$(]/mu;
/** esbuild calls this helper for each decorator of the kind that has metadata. */
const HELPER = 'var __decorateClass';
/** It is as long as `HELPER`, so that all source positions stay. */
const RENAMED_HELPER = 'var __decorateInner';
const REPORTING_HELPER = `${HELPER} = (...args) => (globalThis['${DECORATE_HOOK}']?.(args[1], args[2]), __decorateInner(...args));`;

/** The key of type metadata, except where code that `tsc` has compiled defines it. */
const TYPE_KEY = /(?<!_metadata\d*\)?\(\s*)["'`]design:(type|paramtypes|returntype)["'`]/;
const STANDARD_READER = /\bReflect\.get(Own)?Metadata\b/;

/**
 * Makes the bundle `code` report what it decorates, if `tsc` would emit metadata for that. The host
 * can then notice a read of the missing metadata.
 */
export function reportDecorators(code: string, metafile: Metafile, directory: string): string {
  if (filesWithoutMetadata(code, metafile, directory).length === 0) return code;
  // The first line is esbuild's banner, which has no source positions.
  return REPORTING_HELPER + code.replace(new RegExp(`${HELPER}\\b`), RENAMED_HELPER);
}

/**
 * Returns a warning if the bundle takes type metadata in a way that its host cannot watch, as a
 * library does that has its own `Reflect.metadata` and no `Reflect.getMetadata`.
 */
export function metadataWarnings(code: string, metafile: Metafile, directory: string): Warning[] {
  if (!code.includes(HELPER) || STANDARD_READER.test(code) || !TYPE_KEY.test(code)) return [];
  const files = filesWithoutMetadata(code, metafile, directory);
  if (files.length === 0) return [];
  const message = `The program reads the type metadata of decorators, which the bundler does not emit for ${files[0]}`;
  return [{ ...createWarning('LISPING_W_DECORATOR_METADATA', message), count: files.length }];
}

/** Returns the bundled files for whose decorators `tsc` would emit metadata. */
function filesWithoutMetadata(code: string, { inputs }: Metafile, directory: string): string[] {
  if (!code.includes(HELPER)) return [];
  return Object.keys(inputs).filter((name) => {
    if (isVirtualModule(name) || !/\.[cm]?tsx?$/.test(name)) return false;
    const path = resolve(directory, name);
    const hasDecorators = DECORATOR.test(readFileSync(path, 'utf8'));
    return (
      hasDecorators && findProject(path)?.config.compilerOptions?.emitDecoratorMetadata === true
    );
  });
}
