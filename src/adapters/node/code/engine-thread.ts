// Loads a packed engine in a thread, and answers the calls of `packed-engine.ts`.
//
// It imports none of our modules, because the packed engine brings its own copy of each.
// The pack's modules get addresses in a folder of this package that doesn't exist. So they find our dependencies.
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type MessagePort, workerData } from 'node:worker_threads';
import { brotliDecompressSync } from 'node:zlib';

export interface ThreadSetting {
  /** The path of the pack: a JSON object of modules by their paths, compressed with Brotli. */
  readonly pack: string;
  /** The address of this release's modules. */
  readonly ours: string;
  readonly port: MessagePort;
  /** The thread counts its answers here. */
  readonly answered: Int32Array;
}

export type ThreadAnswer = { readonly value: unknown } | { readonly error: string; readonly kind?: string | undefined };

interface Decider {
  readonly calls: Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;
  kindOfError(cause: unknown): string | undefined;
}

const { pack, ours, port, answered } = workerData as ThreadSetting;
const root = new URL('../packed-engine/', ours).href;
let loading: Promise<Decider> | undefined;

port.on('message', ([call, ...args]: readonly [string, ...unknown[]]) => void answer(call, args));
// A studio's old code may leave a promise or a timer behind. The caller would wait for a dead thread.
process.on('uncaughtException', (cause) => process.emitWarning(cause));

async function answer(call: string, args: readonly unknown[]): Promise<void> {
  let decider: Decider | undefined;
  try {
    decider = await (loading ??= load());
    port.postMessage({ value: await decider.calls[call]?.(...args) });
  } catch (cause) {
    const kind = decider === undefined ? 'foreign' : decider.kindOfError(cause);
    const { message = String(cause), stack = message } = cause instanceof Error ? cause : {};
    const error = decider === undefined ? `the engine in ${pack} can't be loaded (${message})` : kind ? message : stack;
    port.postMessage({ error, kind });
  }
  Atomics.add(answered, 0, 1);
  Atomics.notify(answered, 0);
}

async function load(): Promise<Decider> {
  const modules = JSON.parse(brotliDecompressSync(readFileSync(pack)).toString()) as Readonly<Record<string, string>>;
  const sourceOf = (url: string): string | undefined =>
    url.startsWith(root) ? modules[url.slice(root.length)] : undefined;
  registerHooks({
    resolve(specifier, context, next) {
      const url = isAbsolute(specifier)
        ? pathToFileURL(specifier).href
        : (URL.parse(specifier, specifier.startsWith('.') ? context.parentURL : undefined)?.href ?? '');
      return sourceOf(url) === undefined ? next(specifier, context) : { url, format: 'module', shortCircuit: true };
    },
    load(url, context, next) {
      const source = sourceOf(url);
      return source === undefined ? next(url, context) : { format: 'module', source, shortCircuit: true };
    },
  });
  return (await import(`${root}host/decider.js`)) as Decider;
}
