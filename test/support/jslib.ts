// The jslib of the Unity package in a page of Chromium, linked as Emscripten links it, with a heap of WebAssembly.
//
// Functions are copied as text and reach only what they name in `__deps`. The heap grows before each call, so a kept view fails.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import type { Page } from 'playwright-core';
import { UNITY_PACKAGE } from '../../tools/unity-metas.ts';

export const JSLIB: string = readFileSync(join(UNITY_PACKAGE, 'Plugins/WebGL/BlueMarble.jslib'), 'utf8');

/** What the jslib merges into Emscripten's library. */
export function jslibEntries(): Readonly<Record<string, unknown>> {
  const library = {};
  runInNewContext(JSLIB, { mergeInto: Object.assign, LibraryManager: { library } });
  return library;
}

/** A string stands for a byte array, in Base64. `bytes` is that array after the call. */
export type CallJslib = (name: string, ...args: readonly (number | string)[]) => Promise<{ result: number; bytes: string }>;

const HEAP = `
  var memory = new WebAssembly.Memory({ initial: 64 }), HEAPU8, POINTER = 1000;
  function callJslib(name, args) {
    memory.grow(0);
    HEAPU8 = new Uint8Array(memory.buffer);
    const array = Uint8Array.from(atob(args.find((arg) => typeof arg === 'string') ?? ''), (letter) => letter.charCodeAt(0));
    HEAPU8.set(array, POINTER);
    const result = linked[name](...args.map((arg) => (typeof arg === 'string' ? POINTER : arg))) ?? 0;
    return { result, bytes: btoa(Array.from(HEAPU8.subarray(POINTER, POINTER + array.length), (byte) => String.fromCharCode(byte)).join('')) };
  }`;

/** The page gets the jslib's state as `state`. */
export async function linkJslib(page: Page): Promise<CallJslib> {
  const { $BlueMarbleSockets: state, ...entries } = jslibEntries();
  const fields = Object.entries(state ?? {}).map(([name, value]) => `${name}: ${typeof value === 'function' ? String(value) : JSON.stringify(value)}`);
  const functions = Object.entries(entries).filter(([, value]) => typeof value === 'function').map(([name, value]) => {
    const needsState = String(entries[`${name}__deps`]) === '$BlueMarbleSockets';
    return `${name}: ((BlueMarbleSockets) => ${String(value)})(${needsState ? 'state' : ''})`;
  });
  await page.addScriptTag({ content: `${HEAP}\nvar state = ((BlueMarbleSockets) => (BlueMarbleSockets = { ${fields.join(',')} }))();\nvar linked = { ${functions.join(',')} };` });
  return (name, ...args) => page.evaluate(`callJslib(${JSON.stringify(name)}, ${JSON.stringify(args)})`);
}
