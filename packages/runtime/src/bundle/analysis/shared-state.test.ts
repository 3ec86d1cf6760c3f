// Tests which functions are known to use only their arguments and constants.
import { createHash } from 'node:crypto';
import { runInThisContext } from 'node:vm';
import { decimal, sum } from '@lisping/core';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { useSharedDebugger } from '../../../test/bundle/support/shared-debugger.ts';
import { createAnalyzer } from './index.ts';

useSharedDebugger();

/** Analyzes the function that `body` returns, after naming its functions as a bundle does. */
function mayShareState(body: string): boolean {
  const source = `(function (decimal, sum, createHash) { ${body} })`;
  const { code } = transformSync(`return ${source}`, { keepNames: true });
  const load = runInThisContext(`(() => { ${code} })()`) as (...given: unknown[]) => object;
  return createAnalyzer().mayShareState(load(decimal, sum, createHash));
}

test.each([
  'return (a, v) => { let i = Math.abs(v); a[i++] = new Uint8Array(4); return a; }',
  'const n = 2 ** 10; return () => new Array(n).fill(0)',
  'const make = (size, seed) => () => [size, seed]; return make(3)',
  'const k = 3; function h(n) { return n && k * h(n - 1); } return (a, v) => h(v)',
  'return (a) => { const twice = (n) => 2 * n; return twice(a); }',
  'const { imul } = Math; return (a) => imul(a, 3)',
  'const all = []; for (let i = 0; i < 3; i++) all.push(() => i); return all[0]',
  'return (a) => [decimal(a), sum(a), createHash("md5"), new Date(a), Date.parse(a)]',
  'const T = Object.freeze([Object.freeze({ a: 1 })]); return () => ({ T })',
  'const T = [3, 5]; return (a) => { for (const s of T) a += T[s] + T.findIndex((n) => n > a); }',
  'const T = new Uint32Array(9); for (let i = 0; i < 9; i++) T[i] = i; return (a) => T[a]',
  'const T = new Map([[1, 2]]); return (a) => T.get(a)',
  'const T = { size: 3 }; return () => T.size',
  'const R = /a/; return (a) => R.test(a)',
  'const k = 2; class S { n = 0; add() { this.n += k; } } return () => new S()',
  'return () => ({ n: 1, get twice() { return 2 * this.n; } })',
  'return (a) => Temporal.PlainDate.from(a).year',
  'return (a) => { using own = { [Symbol.dispose]() {} }; return a; }',
])('shares no state: %s', (body) => {
  expect(mayShareState(body)).toBe(false);
});

test.each([
  'let hour; const map = () => hour++; return () => hour',
  'let n = 0; return () => n++',
  'const all = []; for (let i = 0; i < 3; i++) all.push(() => i++); return all[0]',
  'const all = []; for (let i = 0; i < 3; all.push(() => i++), i++); return all[0]',
  'let h; const map = () => h++; const get = () => h; return (a = get()) => a',
  'let Math; const map = (m) => (Math = m); return () => Math.abs',
  'let h = 1; const map = (text) => eval(text); return () => h',
  'const s = { h: 0 }; const map = () => s.h++; return () => s.h',
  'const s = { h: 0 }; const map = (r) => ({ h: s.h } = r); return () => s.h',
  'const s = { h: 0 }; const map = (r) => Object.assign(s, r); return () => s.h',
  'const s = { h: 0 }; const t = s; return () => t.h',
  'const s = { h: 0 }; const t = Object.freeze({ s }); return () => t.s.h',
  'const s = { inner: {} }; const map = () => s.inner.h++; return () => s.inner.h',
  'let h; const map = () => h++; const s = Object.freeze({ get h() { return h; } }); return () => s.h',
  'const s = { h: 0, set() { this.h++; } }; const map = () => s.set(); return () => s.h',
  'const T = []; const map = () => T.push(1); return () => T.length',
  'const T = [1]; const map = () => T.forEach((n, i, all) => all[i]++); return () => T[0]',
  'const T = Object.freeze(new Map()); const map = () => T.set(1, 2); return () => T.get(1)',
  'const b = new ArrayBuffer(4); const T = new Uint8Array(b); return () => T[0]',
  'const make = (s) => () => s.h; return make({})',
  'const R = /a/g; return (a) => R.test(a)',
  'function f() {} const map = () => (f.h = 1); return () => f.h',
  'let h; const map = () => h++; class S { get() { return h; } } return () => new S()',
  'let h; const map = () => h++; class B { get() { return h; } } class S extends B {} return () => new S()',
  'class S { static h = 0; get() { return this.constructor.h; } } return () => new S()',
  'return { add() { return [1].map(() => this.h); } }.add',
  'return ((a) => a).bind(null)',
  'return () => RegExp.$2',
  'return () => Math.random()',
  'const { random } = Math; return () => random()',
  'return () => Date.now()',
  'return () => new Date()',
  'return () => Temporal.Now.instant()',
  'const { Now } = Temporal; return () => Now.instant()',
  'const s = { h: 0, [Symbol.dispose]() { this.h++; } }; return () => { using t = s; return s.h; }',
  'return () => globalThis.hour',
  'return () => process.env.HOUR',
])('may share state: %s', (body) => {
  expect(mayShareState(body)).toBe(true);
});
