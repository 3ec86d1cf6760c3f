// Types for the synchronous block decoder of unbzip2-stream, which ships none.
declare module 'unbzip2-stream/lib/bzip2.js' {
  /** Returns the next `count` bits. Null skips to the next byte boundary. */
  type ReadBits = (count: number | null) => number;
  const bzip2: {
    /** Returns the block size in units of 100,000 bytes. */
    header(bits: ReadBits): number;
    /** Decodes a block. Returns the updated CRC of the stream, or null at its end. */
    decompress(
      bits: ReadBits,
      write: (byte: number) => void,
      work: Int32Array,
      blockBytes: number,
      streamCrc: number,
    ): number | null;
  };
  export default bzip2;
}
