// Asks V8's inspector for what JavaScript does not reveal about a function: where it was declared,
// which variables it has captured, and the source of its script. Each request has its own inspector
// session, which stays within this thread, opens no port, and replies synchronously.
import type { Debugger, Session } from 'node:inspector';

/**
 * A scope that a function has captured. Its description starts with "Module", "Closure", "Global"
 * or the like.
 */
interface CapturedScope {
  readonly description: string;
  readonly object: Readonly<Record<string, unknown>>;
}

export interface InspectedFunction {
  readonly location: Debugger.Location;
  /** From the innermost to the global scope. */
  readonly scopes: readonly CapturedScope[];
}

export type InspectedScript = Debugger.ScriptParsedEventDataType & { readonly source: string };

/**
 * The name of a temporary global variable. The inspector's protocol carries only JSON and object
 * ids, so the function is passed in, and its scopes are passed out, through this variable.
 */
const SLOT = 'lisping.inspected';

/**
 * Returns the position and captured scopes of `f`, or undefined if the inspector is unavailable or
 * `f` has no source.
 */
export function inspectFunction(f: object): InspectedFunction | undefined {
  return withSession((session) => {
    const slot: { f: object; scopes: CapturedScope[] } = { f, scopes: [] };
    let location: Debugger.Location | undefined;
    Reflect.set(globalThis, SLOT, slot);
    try {
      const objectId = evaluate(session, `this['${SLOT}'].f`);
      if (objectId === undefined) return undefined;
      session.post('Runtime.getProperties', { objectId, ownProperties: true }, (error, reply) => {
        if (error !== null) return;
        for (const { name, value } of reply.internalProperties ?? []) {
          if (name === '[[FunctionLocation]]') location = value?.value as Debugger.Location;
          if (name !== '[[Scopes]]') continue;
          session.post('Runtime.callFunctionOn', {
            objectId: value?.objectId,
            functionDeclaration: `function () { globalThis['${SLOT}'].scopes = Array.from(this); }`,
          });
        }
      });
      return location && { location, scopes: slot.scopes };
    } finally {
      Reflect.deleteProperty(globalThis, SLOT);
    }
  });
}

/** Returns the value of the innermost captured variable called `name`. */
export function findCaptured(f: InspectedFunction | undefined, name: string): unknown {
  const scope = f?.scopes.find(({ object }) => Object.hasOwn(object, name));
  return scope && Object.getOwnPropertyDescriptor(scope.object, name)?.value;
}

/**
 * Evaluates an expression in the global scope, and returns the inspector's id for the resulting
 * object.
 */
function evaluate(session: Session, expression: string): string | undefined {
  let objectId: string | undefined;
  session.post('Runtime.evaluate', { expression, silent: true }, (error, reply) => {
    if (error === null) objectId = reply.result.objectId;
  });
  return objectId;
}

/**
 * Returns the source, URL and position of a script. Only V8's debugger provides them, so it is
 * enabled until the session ends. When enabled, the debugger sends a `scriptParsed` event for every
 * existing script.
 */
export function inspectScript(scriptId: string): InspectedScript | undefined {
  return withSession((session) => {
    let details: Debugger.ScriptParsedEventDataType | undefined;
    let source: string | undefined;
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (params.scriptId === scriptId) details = params;
    });
    session.post('Debugger.enable');
    session.post('Debugger.getScriptSource', { scriptId }, (error, reply) => {
      if (error === null) source = reply.scriptSource;
    });
    return details === undefined || source === undefined ? undefined : { ...details, source };
  });
}

function withSession<T>(ask: (session: Session) => T): T | undefined {
  const session = connect();
  try {
    return session && ask(session);
  } finally {
    session?.disconnect();
  }
}

function connect(): Session | undefined {
  try {
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connect();
    return session;
  } catch {
    return undefined; // Node was built without the inspector, or its permission model denies it.
  }
}
