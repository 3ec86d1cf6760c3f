// A yes/no prompt that defaults to yes.
import { createInterface } from 'node:readline';

/**
 * Resolves to false if the user answers no, the input closes or `signal` is aborted. Resolves to
 * true for any other answer, for a second Ctrl-C, and if there is no terminal to prompt on.
 */
export function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  if (process.stdin.isTTY !== true || process.stderr.isTTY !== true) return Promise.resolve(true);
  return new Promise((resolve) => {
    const prompt = createInterface({ input: process.stdin, output: process.stderr, signal });
    const finish = (answer: boolean): void => {
      resolve(answer);
      prompt.close();
    };
    prompt.once('SIGINT', () => finish(true));
    prompt.once('close', () => resolve(false));
    prompt.question(`${question} [Y/n] `, (answer) => finish(!/^\s*n/i.test(answer)));
  });
}
