/**
 * Knobs are per-schedule overrides of the cluster's configuration, network and workload. Like
 * faults, they are plain data that can be generated, shrunk and replayed.
 */
import { plural } from '@lisping/core';
import {
  DEFAULT_TIMING,
  LIVE_SHUFFLE_TIMEOUT,
  timingForLease,
  type Microseconds,
  type Timing,
} from '@lisping/core/protocol';
import type { ClusterConfig } from './config.ts';

/**
 * Overrides for one schedule. An absent knob keeps its default, or is off if it has none. Times are
 * in microseconds.
 */
export interface Knobs {
  /** The maximum length of any list in one message. [default: 128] */
  readonly page?: number | undefined;
  /** The number of attempts that each replica can run concurrently. [default: 2] */
  readonly slots?: number | undefined;
  /**
   * Shrinks the cluster to at most this many replicas, so that reduces outnumber the slots.
   * [default: no limit]
   */
  readonly maxReplicas?: number | undefined;
  /** The maximum number of concurrent fetch requests of one reduce. [default: 5] */
  readonly fetchesInFlight?: number | undefined;
  /**
   * Uses the timeouts of a live cluster with a lease of this length. `lisping primary` has a lease
   * of 10,000,000. [default: the simulator's own timeouts, with a lease of 3,000,000]
   */
  readonly lease?: Microseconds | undefined;
  /** The interval between a replica's heartbeats. [default: 1,000,000] */
  readonly heartbeat?: Microseconds | undefined;
  /** The number of failed attempts at one task after which the job fails. [default: 4] */
  readonly attemptsPerTask?: number | undefined;
  /** The minimum network latency. [default: 300] */
  readonly latency?: Microseconds | undefined;
  /** The maximum random addition to `latency`. [default: 1,200] */
  readonly jitter?: Microseconds | undefined;
  /** Lengthens every transfer of segments or of a part. [default: 0] */
  readonly extraTransferTime?: Microseconds | undefined;
  /** Passes every control message through the wire codec. */
  readonly roundTripsMessages?: true | undefined;
  /** Submits a copy of the job this long after the first, so that the two can overlap. */
  readonly secondJob?: Microseconds | undefined;
  /** About half of the map attempts produce equivalent output with different bytes. */
  readonly nondeterministicMaps?: true | undefined;
  /** Planning fails with `LISPING_E_INPUT_MISSING`. */
  readonly noInput?: true | undefined;
  /**
   * A foreign job owns the first job's output directory (`whole`) or writes a part of it (`part`).
   */
  readonly outputExists?: 'whole' | 'part' | undefined;
  /** Turns speculation off, so that a speculative attempt cannot hide a stuck one. */
  readonly noSpeculation?: true | undefined;
  /** The primary compacts its journal as often as it can, and remembers only one ended job. */
  readonly compaction?: true | undefined;
  /** Faults of a minority of the replicas stay active until the jobs have finished. */
  readonly livenessMode?: true | undefined;
  /**
   * A partition that never heals divides the replicas into this many groups, by their index modulo
   * that number. All reach the primary, but fetch only within their group, so the job may fail.
   */
  readonly permanentPartition?: number | undefined;
}

/** The information that a {@link KnobGenerator} receives. */
export interface KnobContext {
  /** The duration of the job with no faults and no knobs. */
  readonly makespan: Microseconds;
  /** The job's number of reduce tasks. */
  readonly reduces: number;
}

/** Generates the knobs of one schedule. It must be a pure function of its arguments. */
export type KnobGenerator = (seed: string, context: KnobContext) => Knobs;

/** The default configuration. */
export const NO_KNOBS: Knobs = {};

/** A speculation delay that no schedule reaches: one year. */
export const NEVER: Microseconds = 365 * 86_400_000_000;

/** Returns the timing of a live cluster, with the values in which `timing` is not the default. */
function liveTiming(timing: Timing, lease: Microseconds): Timing {
  const defaults = new Map(Object.entries(DEFAULT_TIMING));
  const overrides = Object.entries(timing).filter(([name, value]) => value !== defaults.get(name));
  return { ...timingForLease(lease), ...Object.fromEntries(overrides) };
}

export function timingWithKnobs(base: Timing, knobs: Knobs): Timing {
  const timing = knobs.lease === undefined ? base : liveTiming(base, knobs.lease);
  const { page = timing.pageSize, heartbeat = timing.heartbeatInterval } = knobs;
  const { fetchesInFlight = timing.fetchesInFlight } = knobs;
  const { attemptsPerTask = timing.attemptsPerTask } = knobs;
  const speculationDelay = knobs.noSpeculation === true ? NEVER : timing.speculationDelay;
  return {
    ...timing,
    pageSize: page,
    heartbeatInterval: heartbeat,
    fetchesInFlight,
    attemptsPerTask,
    speculationDelay,
    ...(knobs.permanentPartition !== undefined && { shuffleTimeout: LIVE_SHUFFLE_TIMEOUT }),
    ...(knobs.compaction && { checkpointEntries: 1, retainedJobs: 1 }),
  };
}

export function configWithKnobs(config: ClusterConfig, knobs: Knobs): ClusterConfig {
  const { network } = config;
  const { latency = network.latency, jitter = network.jitter } = knobs;
  const { extraTransferTime = config.extraTransferTime } = knobs;
  const { roundTripsMessages = config.roundTripsMessages } = knobs;
  return {
    ...config,
    network: { ...network, latency, jitter },
    extraTransferTime,
    roundTripsMessages,
    replicaGroups: knobs.permanentPartition ?? config.replicaGroups,
  };
}

export function replicasWithKnobs(replicas: number, { maxReplicas = replicas }: Knobs): number {
  return Math.min(replicas, maxReplicas);
}

/**
 * Returns a short phrase for each knob that is set.
 *
 * @example
 * describeKnobs({ slots: 1, latency: 300 }); // ['1 slot per replica', 'network latency 0.3 ms']
 */
export function describeKnobs(knobs: Knobs): string[] {
  const { page, slots, fetchesInFlight, heartbeat, attemptsPerTask, latency, jitter } = knobs;
  const phrases: string[] = [];
  const time = (microseconds: Microseconds): string => `${microseconds / 1000} ms`;
  if (page !== undefined) phrases.push(`page size ${page}`);
  if (slots !== undefined) phrases.push(`${plural(slots, 'slot')} per replica`);
  if (knobs.maxReplicas !== undefined)
    phrases.push(`at most ${plural(knobs.maxReplicas, 'replica')}`);
  if (fetchesInFlight !== undefined) phrases.push(`concurrent fetch limit ${fetchesInFlight}`);
  if (knobs.lease !== undefined) phrases.push(`live timeouts with a lease of ${time(knobs.lease)}`);
  if (heartbeat !== undefined) phrases.push(`heartbeat interval ${time(heartbeat)}`);
  if (attemptsPerTask !== undefined) phrases.push(`attempt limit ${attemptsPerTask}`);
  if (latency !== undefined) phrases.push(`network latency ${time(latency)}`);
  if (jitter !== undefined) phrases.push(`network jitter ${time(jitter)}`);
  if (knobs.extraTransferTime !== undefined) {
    phrases.push(`transfers take ${time(knobs.extraTransferTime)} longer`);
  }
  if (knobs.roundTripsMessages === true) phrases.push('messages pass through the wire codec');
  if (knobs.secondJob !== undefined)
    phrases.push(`a copy of the job (…-again) submitted after ${time(knobs.secondJob)}`);
  if (knobs.noInput === true) phrases.push('missing input');
  if (knobs.outputExists === 'whole') phrases.push('existing output directory');
  if (knobs.outputExists === 'part') phrases.push('another job writes an output part');
  if (knobs.nondeterministicMaps === true)
    phrases.push('map attempts write equivalent output with different bytes');
  if (knobs.noSpeculation === true) phrases.push('speculation off');
  if (knobs.compaction === true) phrases.push('frequent journal compaction');
  if (knobs.livenessMode === true) phrases.push('a minority of the replicas never heals');
  if (knobs.permanentPartition !== undefined) {
    phrases.push(`up to ${knobs.permanentPartition} groups of replicas never reach each other`);
  }
  return phrases;
}

/** Returns a copy of `knobs` without each knob in turn, as candidates for shrinking. */
export function withoutOneKnob(knobs: Knobs): Knobs[] {
  const names = Object.keys(knobs);
  return names.map((name) =>
    Object.fromEntries(Object.entries(knobs).filter(([other]) => other !== name)),
  );
}
