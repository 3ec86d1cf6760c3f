// Classifies what Node offers to a job. A new version of Node fails this test with the names that
// it adds. For each one, decide whether it lets a task write, connect, start a process, or read the
// clock, a random number or its machine. If so, extend the module named below. Then add the name.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { builtinModules } from 'node:module';
import sqlite from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { interceptSideEffects } from './side-effects.ts';

/** Names, separated by white space. A name is in the first class that fits any of its uses. */
interface Classes {
  /** Has side effects, which side-effects.ts blocks. */
  readonly blocked?: string;
  /**
   * Reads the clock, random numbers, the locale or the machine. A host fixes these (clock.ts,
   * impure-sources.ts, default-locale.ts), or `check` varies them.
   */
  readonly controlled?: string;
  /** Runs code outside the task's thread or JavaScript, or serves a debugger. See testing.md. */
  readonly unobserved?: string;
  /**
   * Only computes, reads files, prints, schedules work or holds state. `check` finds the last two
   * by their effects, whichever function caused them.
   */
  readonly harmless: string;
}

const MODULES: Classes = {
  blocked: `
    child_process cluster dgram dns dns/promises fs fs/promises http http2 https net process
    sqlite tls v8`,
  controlled: 'crypto os perf_hooks',
  unobserved: 'ffi inspector inspector/promises repl test trace_events vm wasi worker_threads',
  harmless: `
    assert assert/strict async_hooks buffer console constants diagnostics_channel domain events
    module path path/posix path/win32 punycode querystring readline readline/promises stream
    stream/consumers stream/promises stream/web string_decoder sys timers timers/promises tty url
    util util/types zlib sea test/reporters`,
};

const GLOBALS: Classes = {
  blocked: 'fetch process WebSocket',
  controlled: `
    BigInt Crypto crypto Date Intl Math Navigator navigator Number Performance performance String
    Temporal`,
  unobserved: 'BroadcastChannel localStorage',
  harmless: `
    Object Function Array parseFloat parseInt Infinity NaN undefined Boolean Symbol Promise RegExp
    Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError
    globalThis JSON ArrayBuffer Atomics Uint8Array Int8Array Uint16Array Int16Array Uint32Array
    Int32Array BigUint64Array BigInt64Array Uint8ClampedArray Float32Array Float64Array
    Float16Array DataView Map Set Iterator WeakMap WeakSet Proxy Reflect FinalizationRegistry
    WeakRef decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape eval
    isFinite isNaN console global Buffer clearImmediate setImmediate URL URLSearchParams
    DOMException QuotaExceededError AbortController AbortSignal Event EventTarget CustomEvent
    TextEncoder TextDecoder TransformStream TransformStreamDefaultController WritableStream
    WritableStreamDefaultController WritableStreamDefaultWriter ReadableStream
    ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableByteStreamController ReadableStreamDefaultController ByteLengthQueuingStrategy
    CountQueuingStrategy TextEncoderStream TextDecoderStream CompressionStream DecompressionStream
    clearInterval clearTimeout setInterval setTimeout queueMicrotask structuredClone atob btoa
    MessageChannel MessagePort Blob File PerformanceEntry PerformanceMark PerformanceMeasure
    PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming URLPattern FormData
    Headers Request Response MessageEvent CloseEvent ErrorEvent CryptoKey SubtleCrypto
    SuppressedError DisposableStack AsyncDisposableStack SharedArrayBuffer WebAssembly Storage
    sessionStorage`,
};

const FILE_FUNCTIONS: Classes = {
  blocked: `
    appendFile chmod chown copyFile cp createWriteStream fchmod fchown ftruncate futimes lchmod
    lchown link lutimes mkdir mkdtemp mkdtempDisposable mkstemp open rename rm rmdir symlink
    truncate unlink utimes write writeFile writev`,
  harmless: `
    access close createReadStream exists fdatasync fstat fsync glob lstat openAsBlob readdir read
    readv readFile readlink realpath stat statfs unwatchFile watch watchFile opendir`,
};

const DATABASE_METHODS: Classes = {
  blocked: 'applyChangeset constructor createTagStore exec prepare',
  unobserved: 'loadExtension',
  harmless: `
    open close function location aggregate createSession enableLoadExtension enableDefensive
    serialize deserialize setAuthorizer createModule`,
};

const NAVIGATOR: Classes = {
  controlled: 'hardwareConcurrency language languages',
  harmless: 'locks userAgent platform',
};

const split = (names = ''): string[] => names.trim().split(/\s+/);
const withoutSync = (name: string): string => name.replace(/Sync$/, '');

/** Asks a new process, since the test runner adds globals of its own. */
function listGlobals(): string[] {
  const input = 'console.log(Object.getOwnPropertyNames(globalThis).join(" "))';
  const flags = ['--input-type=module'];
  return split(execFileSync(process.execPath, flags, { input, encoding: 'utf8' }));
}

function listFileFunctions(): { name: string; value: unknown }[] {
  return [fs, fs.promises]
    .flatMap((owner) => Object.entries(owner))
    .filter(([name, value]) => /^[a-z]/.test(name) && typeof value === 'function')
    .map(([name, value]: [string, unknown]) => ({ name: withoutSync(name), value }));
}

test.each<[string, Classes, () => string[]]>([
  ['module', MODULES, () => builtinModules.map((name) => name.replace('node:', ''))],
  ['global', GLOBALS, listGlobals],
  ['function of node:fs', FILE_FUNCTIONS, () => listFileFunctions().map(({ name }) => name)],
  [
    'method of a database',
    DATABASE_METHODS,
    () => Object.getOwnPropertyNames(sqlite.DatabaseSync.prototype),
  ],
  ['property of navigator', NAVIGATOR, () => Object.keys(Navigator.prototype)],
])('each %s is classified', (_, classes, list) => {
  const known = new Set(split(Object.values(classes).join(' ')));
  // A name with an underscore is an internal part of another module.
  expect(list().filter((name) => !known.has(name) && !name.startsWith('_'))).toEqual([]);
});

test('the functions of node:fs that are classified as blocked are intercepted', () => {
  const originals = new Set(listFileFunctions().map(({ value }) => value));
  onTestFinished(interceptSideEffects());
  const untouched = listFileFunctions().filter(({ value }) => originals.has(value));
  const blocked = split(FILE_FUNCTIONS.blocked);
  expect(untouched.filter(({ name }) => blocked.includes(name))).toEqual([]);
});
