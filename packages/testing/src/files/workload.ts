// Reads `--workload FILE`. The simulator parses its content.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { errorCode, LispingError } from '@lisping/core';
import { parseWorkload, type ModelWorkload } from '@lisping/sim';
import { contentHash } from './content-hash.ts';

export interface WorkloadFile {
  readonly model: ModelWorkload;
  readonly hash: string;
}

/** @throws LISPING_E_WORKLOAD_FILE */
export function readWorkloadFile(path: string): WorkloadFile {
  const bytes = bytesOf(path);
  const { jobs } = parseWorkload(bytes.toString('utf8'), path);
  return { model: { name: basename(path), jobs }, hash: contentHash(bytes) };
}

function bytesOf(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    const message = `Cannot read the workload file ${path} (${errorCode(error)})`;
    throw new LispingError('LISPING_E_WORKLOAD_FILE', message, {
      hint: '--workload accepts a SWIM job table or a YARN SLS JSON file.',
      cause: error,
    });
  }
}
