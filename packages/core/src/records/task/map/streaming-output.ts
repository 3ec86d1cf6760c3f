// The interface between a streaming map task and its host.

/** The destination of a streaming map attempt. */
export interface StreamingOutput {
  /** Receives complete lines in `bytes[0, length)`. Must not retain `bytes`. */
  lines(bytes: Uint8Array, length: number): void;
  /** The equal-length key prefix for each partition, or null if the host partitions by itself. */
  readonly tokens: readonly Uint8Array[] | null;
  /** The approximate number of bytes that may be buffered for the combiner. */
  readonly combineBytes: number;
}
