// Interprets the names of the inputs in esbuild's metafile.

/** Returns whether an esbuild input name is a virtual module rather than a file. */
export function isVirtualModule(source: string): boolean {
  return /^(builtin|required|native|import-meta):|^<data:|(^|\/)lisping:(entry|api)$/.test(source);
}

/** Strips the suffix from input names such as `a.json with { type: 'json' }` and `a.txt?raw`. */
export function stripImportSuffix(source: string): string {
  return source.replace(/ with \{[^{}]*\}$/, '').replace(/(?<=\.\w+)[?#][^/]*$/, '');
}
