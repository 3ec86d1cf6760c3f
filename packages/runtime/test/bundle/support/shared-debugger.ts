// Lets the tests of a suite share one debugger session.
//
// The analyzer enables the debugger for each script that it reads, and V8 then reports every script
// of the process. That takes up to half a second in a worker that has run many test files. Here V8
// reports them once for the whole suite.
import { Session, type Debugger, type InspectorNotification } from 'node:inspector';
import { afterAll, beforeAll, beforeEach, vi } from 'vitest';

type Post = (this: Session, method: string, ...rest: unknown[]) => void;

/**
 * Answers the debugger's requests of every session from a shared one. The caller restores the mocks
 * after each test.
 */
export function useSharedDebugger(): void {
  const shared = new Session();
  const post = Reflect.get(Session.prototype, 'post') as Post;
  /** The scripts that were parsed since the suite began. */
  const parsed: InspectorNotification<Debugger.ScriptParsedEventDataType>[] = [];

  const answer: Post = function (method, ...rest) {
    if (method === 'Debugger.enable') {
      for (const event of parsed) this.emit('Debugger.scriptParsed', event);
    } else {
      post.call(method.startsWith('Debugger.') ? shared : this, method, ...rest);
    }
  };

  beforeAll(() => {
    shared.connect();
    shared.post('Debugger.enable');
    shared.on('Debugger.scriptParsed', (event) => parsed.push(event));
  });
  beforeEach(() => {
    vi.spyOn(Session.prototype as { post: Post }, 'post').mockImplementation(answer);
  });
  afterAll(() => shared.disconnect());
}
