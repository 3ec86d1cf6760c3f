// Runs main.ts in this process. The `tsx` command would run it in a child process, and kill that
// child if it is busy for 60 ms after Ctrl-C. A build's temporary files would then stay behind.
import 'tsx/esm';

await import('./main.ts');
