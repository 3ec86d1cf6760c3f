// On Hadoop, a task's standard output is data. Text from a subprocess, or written directly to
// descriptor 1, must go to the log instead of the parts. Nor may a subprocess read the task's input.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { job } from '@lisping/core';
import { expect, test } from 'vitest';
import { prepareJob } from '../support/children.ts';

const SOURCE = `import { execFileSync } from 'node:child_process';
import { writeSync } from 'node:fs';
import { job } from 'lisping';

export default job({
  map(line, emit) {
    execFileSync('echo', ['from a program'], { stdio: 'inherit' });
    execFileSync('test', ['-c', '/dev/stdin'], { stdio: 'inherit' }); // /dev/null, not the pipe
    writeSync(1, 'by number\\n');
    emit(line, 1);
  },
  reduce() {},
});
`;

test(
  'writes to descriptor 1 go to standard error, and descriptor 0 has no records',
  { tags: ['long', 'needs-proc'] },
  async () => {
    const children = await prepareJob(SOURCE, job({ map() {}, reduce() {} }));
    // Use shell pipes, because Hadoop provides real pipes and Node's spawn would provide sockets.
    const child = `'${process.execPath}' lisping-job.mjs map 2>&1 >&3`;
    spawnSync('sh', ['-c', `cat | { ${child} | cat >errors; } 3>&1 | cat >output`], {
      cwd: children.directory,
      input: '0\ta line\n',
    });
    const [output, errors] = ['output', 'errors'].map((name) =>
      readFileSync(join(children.directory, name), 'utf8'),
    );
    children.remove();
    expect(output).toBe('a line\t1\n');
    expect(errors).toMatch(/^from a program\nby number\n/);
  },
);
