// Finds the processes that the test cluster's YARN has started on this machine.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** Returns the PID of an application's ApplicationMaster, or undefined if it is not running. */
export function findMasterPid(application: string): number | undefined {
  return readdirSync('/proc')
    .map(Number)
    .find((pid) => {
      if (!Number.isInteger(pid) || pid === process.pid) return false;
      const { command, directory } = inspectProcess(pid);
      const isJava = /^[^\0]*\/java\0/.test(command); // Excludes the shell that launches it.
      return isJava && command.includes('MRAppMaster') && directory.includes(`/${application}/`);
    });
}

function inspectProcess(pid: number): { command: string; directory: string } {
  try {
    return {
      command: readFileSync(`/proc/${pid}/cmdline`, 'latin1'),
      directory: readlinkSync(`/proc/${pid}/cwd`),
    };
  } catch {
    return { command: '', directory: '' }; // The process has exited.
  }
}
