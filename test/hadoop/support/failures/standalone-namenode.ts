// A separate NameNode, for states such as safe mode that would block other tests on the shared
// cluster. It has no DataNode, so it can hold only directories and empty files.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { webHdfs } from '@lisping/storage/hdfs';
import { freePorts } from '../../../support/hadoop/index.ts';
import { poll, type Fixture } from './fixture.ts';

const NAME_NODE = 'org.apache.hadoop.hdfs.server.namenode.NameNode';
const DFS_ADMIN = 'org.apache.hadoop.hdfs.tools.DFSAdmin';

interface StandaloneNameNode {
  /** `http://host:port` */
  readonly address: string;
  /** Runs `hdfs dfsadmin` against this NameNode. */
  readonly admin: (...words: readonly string[]) => Promise<unknown>;
}

/** Starts a NameNode with an empty file at the fixture's input path. Cleanup stops it. */
export async function startStandaloneNameNode(fixture: Fixture): Promise<StandaloneNameNode> {
  const { command, user } = fixture.cluster;
  const directory = mkdtempSync(join(tmpdir(), 'lisping-namenode-'));
  const [http, rpc] = await freePorts(2);
  const fileSystem = `hdfs://127.0.0.1:${rpc}`;
  const settings = Object.entries({
    'hadoop.tmp.dir': directory,
    'fs.defaultFS': fileSystem,
    'dfs.namenode.rpc-address': `127.0.0.1:${rpc}`,
    'dfs.namenode.http-address': `127.0.0.1:${http}`,
  }).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  const where = { cwd: directory };
  const run = async (...words: string[]): Promise<unknown> =>
    await promisify(execFile)(command, words, where);
  await run(NAME_NODE, ...settings, '-format', '-nonInteractive');
  const started = spawn(command, [NAME_NODE, ...settings], { ...where, stdio: 'ignore' });
  const result = once(started, 'close');
  fixture.onCleanup(async () => {
    started.kill();
    await result;
    rmSync(directory, { recursive: true });
  });
  const address = `http://127.0.0.1:${http}`;
  await poll(async () => (await fetch(`${address}/jmx`).catch(() => undefined))?.ok);
  const hdfs = webHdfs({ nameNodes: [address], user });
  for (const path of [fixture.input, '/tmp/hadoop-yarn/staging']) await hdfs.mkdirs(path, '777');
  await hdfs.close();
  await run('fs', '-fs', fileSystem, '-touchz', `${fixture.input}/text`);
  return { address, admin: (...words) => run(DFS_ADMIN, '-fs', fileSystem, ...words) };
}
