// Types for iconv-lite's tables of single-byte encodings. It ships none for this module.
declare module 'iconv-lite/encodings/sbcs-data-generated.js' {
  /** An alias, or the characters of the bytes from 0x80 (of all bytes, if there are 256). */
  const tables: Readonly<Record<string, string | { readonly chars: string }>>;
  export default tables;
}
