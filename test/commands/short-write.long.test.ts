// A limit on the size of files stands for a disk that fills during the last write to stdout.
import { spawnSync } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { BIN, useSandbox } from '../support/lisping.ts';

const LIMIT_KIB = 20 * 1024;
const sandbox = useSandbox({
  'job.ts': jobFile('map(line, emit) { emit(line, 1); },'),
  'in.txt': 'a long line\n',
});

test
  .skipIf(process.platform === 'win32')
  .each(['--version', 'head in.txt --json', 'run job.ts --input in.txt --output -'])(
  'a short write fails lisping %s',
  (command) => {
    writeFileSync(sandbox.file('stdout'), '');
    truncateSync(sandbox.file('stdout'), LIMIT_KIB * 1024 - 3);
    const script = `ulimit -f ${LIMIT_KIB}; "$0" "$1" ${command} >> stdout`;
    const { status, stderr } = spawnSync('bash', ['-c', script, process.execPath, BIN], {
      cwd: sandbox.path,
      encoding: 'utf8',
    });
    expect(stderr).toContain('Cannot write to stdout');
    expect(status).toBe(4);
  },
);
