// The replicas' local disks, which hold map outputs. A disk survives a crash unless it is wiped.
import { assert } from '@lisping/core';
import {
  attemptName,
  type AttemptId,
  type FetchStatus,
  type LocalMapOutput,
  type MapOutputLocation,
  type NodeId,
} from '../../../../src/protocol/index.ts';

interface Stored {
  readonly output: LocalMapOutput;
  /** The partitions whose segment is corrupt. */
  readonly corruptPartitions: Set<number>;
}

export class Disks {
  /** The replicas whose disk is full. */
  readonly full = new Set<NodeId>();
  private readonly disks = new Map<NodeId, Map<string, Stored>>();

  private of(node: NodeId): Map<string, Stored> {
    let disk = this.disks.get(node);
    if (disk === undefined) {
      disk = new Map();
      this.disks.set(node, disk);
    }
    return disk;
  }

  save(node: NodeId, output: LocalMapOutput): void {
    this.of(node).set(attemptName(output.attempt), { output, corruptPartitions: new Set() });
  }

  discard(node: NodeId, attempt: AttemptId): boolean {
    return this.of(node).delete(attemptName(attempt));
  }

  wipe(node: NodeId): void {
    this.of(node).clear();
  }

  /** Lists the map outputs on a replica's disk. */
  outputs(node: NodeId): LocalMapOutput[] {
    return [...this.of(node).values()].map((stored) => stored.output);
  }

  /** Corrupts one segment of a map's output. */
  corrupt(node: NodeId, map: number, partition: number): void {
    const stored = [...this.of(node).values()].find(({ output }) => output.attempt.task === map);
    assert(stored !== undefined, `the replica has no output of map-${map}`);
    stored.corruptPartitions.add(partition);
  }

  /** Returns the result of fetching one segment from a replica. */
  read(node: NodeId, location: MapOutputLocation, partition: number): FetchStatus {
    const stored = this.of(node).get(attemptName(location.attempt));
    if (stored === undefined) return 'missing';
    const isIntact = !stored.corruptPartitions.has(partition);
    const expected = stored.output.checksums[partition] === location.checksum;
    return isIntact && expected ? 'ok' : 'corrupt';
  }
}
