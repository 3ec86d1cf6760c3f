// The doctor's checks of a job's input and output paths.
import {
  asLocation,
  assertWritable,
  findFiles,
  type OnNotice,
  type WalkOptions,
} from '@lisping/storage/io';
import {
  createWriteProbe,
  hdfsFileSystem,
  parentOf,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/storage/hdfs';
import { CLUSTER } from '../submit/engine.ts';
import {
  toClusterInput,
  toClusterPath,
  toClusterPaths,
  type PathContext,
} from '../submit/hdfs-location.ts';
import { checkOutput } from '../submit/preflight.ts';
import { checkReadable, checkWritable } from './hdfs-checks.ts';

export interface DoctorPaths extends PathContext {
  /** The user's home directory. */
  readonly home: string;
  /** The user's staging directory. */
  readonly staging: string;
  /** The doctor's temporary directory. */
  readonly work: string;
  readonly hdfs: Omit<HdfsOptions, 'nameNodes' | 'user'>;
}

export async function checkInputPaths(
  hdfs: Hdfs,
  inputs: readonly string[],
  paths: DoctorPaths,
  options: WalkOptions & { readonly onNotice: OnNotice },
): Promise<string> {
  const urls = toClusterPaths(inputs.map(toClusterInput), paths).map((path) => CLUSTER + path);
  const files = await findFiles(hdfsFileSystem(hdfs), asLocation(urls.join()), options);
  await checkReadable(hdfs, files);
  const size = files.reduce((sum, file) => sum + file.size, 0);
  return `${files.length} ${files.length === 1 ? 'file' : 'files'}, ${size} bytes`;
}

/** Checks that the output does not exist, and can be created. */
export async function checkOutputPath(
  hdfs: Hdfs,
  output: string,
  paths: DoctorPaths,
): Promise<string> {
  const { nameNodes, user } = paths;
  const path = toClusterPath(output, paths);
  using probe = createWriteProbe({ ...paths.hdfs, nameNodes, user });
  await assertWritable(hdfsFileSystem(hdfs), CLUSTER + path, {
    mode: { kind: 'create' },
    lacksFlags: true,
  });
  await checkOutput(probe, path);
  await checkWritable(hdfs, parentOf(path));
  return `${path} can be created`;
}
