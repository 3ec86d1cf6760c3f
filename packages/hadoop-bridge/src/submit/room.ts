// Fits a job's containers to a cluster with a single node. If a task does not fit there beside the
// application master, YARN starts the job, and then keeps it waiting forever.
//
// For example, a node has 3,072 MB. YARN rounds the master's 1,536 MB up to 2,048 MB, which leaves
// 1,024 MB. A default task then keeps that size, and a task that requests more is refused.
import { LispingError, shellQuote } from '@lisping/core';
import type { Configuration } from '@lisping/storage/hdfs';
import { roomBesideMaster, roundRequest, type SingleNode } from '../yarn/single-node.ts';
import { sizeProperty } from './container-sizes.ts';
import type { Properties } from './http/job-xml.ts';
import { masterMemory, parseMaxHeap, taskMemory, type Side, type TaskMemory } from './memory.ts';

/** What decides the sizes of a job's containers. */
export interface MemoryRequest {
  readonly configuration: Configuration;
  /** The maximum container size, in MB. */
  readonly containerMax: number;
  /** The user's properties before their variables were expanded. */
  readonly written: Properties;
  readonly node: SingleNode | null;
}

export interface PlannedMemory extends TaskMemory {
  /** Returns the error for a job with these kinds of task, if one of them can never run. */
  readonly findShortage: (sides: readonly Side[]) => LispingError | null;
}

const NODE_MEMORY = 'yarn.nodemanager.resource.memory-mb';
const MASTER_OPTIONS = 'yarn.app.mapreduce.am.command-opts';
/** The application master that hints suggest. Its heap also fits the limit on virtual memory. */
const SMALL_MASTER = { containerMb: 1024, heapMb: 700 };
/** Hints suggest no smaller task, since the JVM and Node need this much. */
const SMALL_TASK_MB = 512;
/** The part of a smaller task that hints give to the JVM's heap. Node needs the rest. */
const SMALL_HEAP_SHARE = 0.5;

/** Sizes a job's containers. On a single node, no task is enlarged beyond the room that it has. */
export function planMemory(request: MemoryRequest): PlannedMemory {
  const { configuration, containerMax, written, node } = request;
  const wanted = taskMemory(configuration, containerMax, written);
  if (node === null) return { ...wanted, findShortage: () => null };
  const { memory, roomMb } = fitToNode(request, node);
  const smallMaster = shrinkMaster(request);
  const flags =
    fitToNode(request, node, smallMaster).roomMb > roomMb ? formatFlags(smallMaster) : null;
  const containers = { ...memory.containers };
  for (const side of ['map', 'reduce'] as const) {
    if (containers[side].sizeMb < wanted.containers[side].sizeMb)
      containers[side] = { ...containers[side], limitedByNode: { nodeMb: node.memoryMb, flags } };
  }
  return { ...memory, containers, findShortage: (sides) => findShortage(request, node, sides) };
}

/** Sizes the containers as if the user had also passed `changes`. */
function fitToNode(
  { configuration, containerMax, written }: MemoryRequest,
  node: SingleNode,
  changes: Properties = {},
): { readonly memory: TaskMemory; readonly roomMb: number } {
  const changed = new Map([...configuration, ...Object.entries(changes)]);
  const roomMb = roomBesideMaster(node, masterMemory(changed, containerMax).container.sizeMb);
  // A job without any room can only wait for another node, so smaller tasks would gain nothing.
  return { memory: taskMemory(changed, containerMax, written, roomMb || Infinity), roomMb };
}

function findShortage(
  request: MemoryRequest,
  node: SingleNode,
  sides: readonly Side[],
): LispingError | null {
  if (!node.isCertain) return null;
  const findTooLarge = (changes: Properties): Side[] => {
    const { memory, roomMb } = fitToNode(request, node, changes);
    return sides.filter((side) => memory.containers[side].sizeMb > roomMb);
  };
  const [side] = findTooLarge({});
  if (side === undefined) return null;

  const withSmallerTasks = (changes: Properties): Properties => {
    const sizeMb = Math.max(fitToNode(request, node, changes).roomMb, SMALL_TASK_MB);
    const smaller = findTooLarge(changes).map((each) => shrinkTask(request, each, sizeMb));
    return smaller.reduce((all, each) => ({ ...all, ...each }), changes);
  };
  const smallMaster = shrinkMaster(request);
  // A smaller master comes first, since the tasks may need the memory that they request.
  const fix = [smallMaster, withSmallerTasks({}), withSmallerTasks(smallMaster)].find(
    (changes) => findTooLarge(changes).length === 0,
  );
  const { containers } = fitToNode(request, node).memory;
  const taskMb = roundRequest(node, containers[side].sizeMb);
  const masterMb = roundRequest(node, containers.master.sizeMb);
  const message = `A ${side} task does not fit beside the application master: YARN would give them ${taskMb} MB and ${masterMb} MB, but the cluster's only node has ${node.memoryMb} MB`;
  const grow = `Add a node, or raise ${NODE_MEMORY} to ${taskMb + masterMb}.`;
  return new LispingError('LISPING_E_YARN', message, {
    hint: fix === undefined ? grow : `${grow} Or request less:\n${formatFlags(fix)}`,
  });
}

/** Returns the properties that make the application master small, unless it already is. */
function shrinkMaster({ configuration, containerMax, written }: MemoryRequest): Properties {
  const isSmall = (changes: Properties): boolean =>
    masterMemory(new Map([...configuration, ...Object.entries(changes)]), containerMax).container
      .sizeMb <= SMALL_MASTER.containerMb;
  const container = { [sizeProperty(configuration, 'master')]: String(SMALL_MASTER.containerMb) };
  // Under a limit on virtual memory, Lisping would enlarge the container again for its heap.
  const options = written[MASTER_OPTIONS] ?? configuration.get(MASTER_OPTIONS) ?? '';
  const withHeap = { ...container, [MASTER_OPTIONS]: withMaxHeap(options, SMALL_MASTER.heapMb) };
  const heapFits = (parseMaxHeap(options) ?? 0) <= SMALL_MASTER.containerMb;
  const candidates: Properties[] = [{}, ...(heapFits ? [container] : []), withHeap];
  return candidates.find(isSmall) ?? {};
}

/** Returns the properties for a smaller task. A heap that the user has set must shrink with it. */
function shrinkTask(
  { configuration, written }: MemoryRequest,
  side: Side,
  sizeMb: number,
): Properties {
  const size = { [sizeProperty(configuration, side)]: String(sizeMb) };
  const name = `mapreduce.${side}.java.opts`;
  const options =
    written[name] ?? configuration.get(name) ?? configuration.get('mapred.child.java.opts') ?? '';
  const heapMb = Math.floor(SMALL_HEAP_SHARE * sizeMb);
  return (parseMaxHeap(options) ?? 0) <= heapMb
    ? size
    : { ...size, [name]: withMaxHeap(options, heapMb) };
}

function withMaxHeap(options: string, heapMb: number): string {
  return `${options.replaceAll(/-Xm[sx]\S+\s*/g, '').trim()} -Xmx${heapMb}m`.trim();
}

function formatFlags(properties: Properties): string {
  return Object.entries(properties)
    .map(([name, value]) => `--property ${shellQuote(`${name}=${value}`)}`)
    .join(' ');
}
