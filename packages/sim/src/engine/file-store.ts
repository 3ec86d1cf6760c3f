// The input and the intermediate output of a simulation. The driver plans with references to these
// files, and the simulator reads their bytes.
import type { InputBytes } from '@lisping/core';
import {
  isSource,
  type PassPlan,
  type ResolvedInputs,
  type TaskPart,
} from '@lisping/runtime/driver';
import type { FileRef, FileSystems } from '@lisping/storage/io';
import type { PreparedSimulation } from './prepare.ts';
import { sideFileName } from './single-pass.ts';

export class FileStore {
  readonly inputs: ResolvedInputs;
  /**
   * If one pass runs without the rest of its program: the side files that earlier passes would have
   * written.
   */
  readonly earlierOutputs: Record<string, FileRef> = {};
  readonly #memory: FileSystems['memory'];
  readonly #contents = new Map<string, Pick<InputBytes, 'bytes' | 'compressedSize'>>();

  constructor({ fileSystems, inputs, sideFiles }: PreparedSimulation) {
    this.#memory = fileSystems.memory;
    const files = new Map<string, FileRef[]>();
    for (const { name, blockSize, ...input } of inputs) {
      const file = { ...this.#add(input), ...(blockSize !== undefined && { blockSize }) };
      const sideFile = sideFileName(name);
      if (sideFile !== null) this.earlierOutputs[sideFile] = file;
      else files.getOrInsert(name, []).push(file);
    }
    const named = Object.entries(sideFiles).map(([name, { file }]) => [name, file] as const);
    this.inputs = { bound: new Map(), files, sideFiles: Object.fromEntries(named) };
  }

  addPart(bytes: Uint8Array): TaskPart {
    return { file: this.#add({ path: '', bytes }) };
  }

  /** Returns no bytes for the placeholder of a `source`. */
  contentOf({ location }: Pick<FileRef, 'location'>): Pick<InputBytes, 'bytes' | 'compressedSize'> {
    return this.#contents.get(location) ?? { bytes: new Uint8Array(0) };
  }

  /** Returns the files that a pass reads, in the form that the simulator takes. */
  contentsFor(plan: PassPlan): InputBytes[] {
    const hasSeveralInputs = plan.inputs.length > 1;
    return plan.files
      .filter((file) => hasSeveralInputs || !isSource(file))
      .map(({ path, base, location, input }) => ({
        path,
        base,
        ...this.contentOf({ location }),
        ...(hasSeveralInputs && { input }),
      }));
  }

  /**
   * Stores a file, and returns its reference. That has the compressed size, by which the driver
   * plans splits.
   */
  #add({ path, base, bytes, compressedSize }: InputBytes): FileRef {
    const file = this.#memory.add(path, bytes);
    this.#contents.set(file.location, {
      bytes,
      ...(compressedSize !== undefined && { compressedSize }),
    });
    return { ...file, ...(base && { base }), size: compressedSize ?? file.size };
  }
}
