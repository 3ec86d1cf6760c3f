// Fits containers to YARN's limit on virtual memory. YARN kills a container whose processes have
// reserved more virtual memory than its size times a ratio, which is 2.1 by default, however little
// of it they use.
//
// For example, a task that copies Parquet would reserve over 20 GiB. With the flags of this file,
// it reserves at most 5,256 MB, so its container needs 2,503 MB.
//
// A user of a shared cluster cannot turn that check off, and Hadoop 3.1 has it on by default. So
// `lisping submit` assumes the limit unless the configuration shows otherwise. The garbage
// collector frees the virtual memory of a WebAssembly instance too late, so Lisping's own code must
// keep a fixed number of instances.
//
// The bound on glibc needs its version 2.26. On older nodes, only the NodeManager's own
// `MALLOC_ARENA_MAX` applies.
import type { Configuration } from '@lisping/storage/hdfs';

const IS_CHECKED = 'yarn.nodemanager.vmem-check-enabled';
const USES_CGROUPS = 'yarn.nodemanager.resource.memory.enforced';
const IS_ELASTIC = 'yarn.nodemanager.elastic-memory-control.enabled';
const RATIO = 'yarn.nodemanager.vmem-pmem-ratio';
const RATIO_DEFAULT = 2.1;

/** Without these flags, a JVM reserves 1 GiB for classes and 240 MiB for code. */
export const JVM_FLAGS = '-XX:CompressedClassSpaceSize=128m -XX:ReservedCodeCacheSize=64m';
/**
 * glibc reserves 64 MiB for each thread, up to eight per core. `MALLOC_ARENA_MAX` cannot be used,
 * since the NodeManager sets it.
 */
export const MALLOC_VARIABLE = 'GLIBC_TUNABLES=glibc.malloc.arena_max=2';

/**
 * The virtual memory that a process reserves besides its heap. An application master has a thread
 * for each node that it uses.
 *
 * Node 26 reserves up to 1,880 MB besides a full heap and its WebAssembly instances, as measured in
 * a task that copies Parquet. The rest of its budget is for buffers, which lie outside the heap.
 */
export const RESERVED_MB = { jvm: 900, master: 1400, node: 2256 } as const;
/**
 * Snappy takes one instance to read and one to write, and zstd a third. One more is for the job's
 * own code.
 */
const WASM_INSTANCES = 4;
const WASM_PAGES_PER_MB = 16;

/**
 * Returns the ratio of virtual to physical memory that YARN allows, or null if the configuration
 * shows that it has no limit.
 */
export function findVirtualRatio(configuration: Configuration | null): number | null {
  const get = (name: string): string | undefined => configuration?.get(name)?.trim().toLowerCase();
  // With these two values, a NodeManager checks nothing itself. Hadoop 3.1 checks anyway, and lacks
  // the second property.
  const leavesToCgroups = get(USES_CGROUPS) === 'true' && get(IS_ELASTIC) === 'false';
  if (get(IS_CHECKED) === 'false' || leavesToCgroups) return null;
  const ratio = Number.parseFloat(get(RATIO) ?? '');
  return ratio > 0 ? ratio : RATIO_DEFAULT;
}

/**
 * Returns the flags of `lisping submit` with which `findVirtualRatio` returns `ratio`. They do not
 * change YARN's own limit.
 */
export function flagsForRatio(ratio: number): string {
  return `--property ${IS_CHECKED}=true --property ${USES_CGROUPS}=false --property ${RATIO}=${ratio.toPrecision(2)}`;
}

/**
 * Returns the flags that bound Node's virtual memory, and that bound. Each WebAssembly instance
 * would reserve up to 10 GiB.
 */
export function limitNodeVirtualMemory(heapMb: number): {
  flags: string[];
  virtualMemoryMb: number;
} {
  const wasmMb = Math.min(Math.max(256, Math.ceil(heapMb / 10)), 4096);
  return {
    flags: ['--disable-wasm-trap-handler', `--wasm-max-mem-pages=${wasmMb * WASM_PAGES_PER_MB}`],
    virtualMemoryMb: RESERVED_MB.node + heapMb + WASM_INSTANCES * wasmMb,
  };
}
