// Where a game remembers its player: a browser's `localStorage`, a file, or what the game hands in.
//
// `device-keys.ts` writes one text into it. Whoever reads that text can play as the player.
import { InvalidInputError } from '../base/errors.ts';

/** Stores the key by which a game remembers its player on this device. A browser's `localStorage` fits. */
export interface DeviceStore {
  /** Returns the text that is stored under this name, or `null`. */
  getItem(name: string): string | null;
  /** Stores a text under this name. Anybody who reads the text can play as the player. */
  setItem(name: string, text: string): void;
}

/** The part of Node.js that keeps a file. A browser has none, so it can't be imported here. */
interface Files {
  readFileSync(path: string, encoding: 'utf8'): string;
  writeFileSync(path: string, text: string, options: { readonly mode: number }): void;
  renameSync(from: string, to: string): void;
  existsSync(path: string): boolean;
}
interface Surroundings {
  readonly location?: unknown;
  readonly localStorage?: DeviceStore;
  readonly process?: { getBuiltinModule?(name: 'fs'): Files };
}

/** `given`: a store, or the path of a file. Without it a browser's own, and elsewhere one that lasts as long as the program. */
export function deviceStore(given: DeviceStore | string | undefined): DeviceStore {
  if (typeof given === 'string') return fileStore(given);
  return given ?? browserStore() ?? memoryStore();
}

/** Whether this is a browser's `localStorage`. */
export function isPageStore(store: DeviceStore): boolean {
  return store === browserStore();
}

export function memoryStore(): DeviceStore {
  const texts = new Map<string, string>();
  return { getItem: (name) => texts.get(name) ?? null, setItem: (name, text) => void texts.set(name, text) };
}

/** It fails like a full store, so a game learns that its guest won't be remembered. */
const BLOCKED: DeviceStore = {
  getItem: () => null,
  setItem() {
    throw new Error("this page's storage is blocked");
  },
};

/** Returns `undefined` outside of browsers. */
function browserStore(): DeviceStore | undefined {
  const here = globalThis as Surroundings;
  // Node.js has a `localStorage`, too, and complains where it is read without a file.
  if (here.location === undefined) return undefined;
  try {
    return here.localStorage ?? { ...BLOCKED };
  } catch {
    // Most browsers throw a SecurityError for blocked storage. Firefox has errors of its own for damaged storage.
    return { ...BLOCKED };
  }
}

/** One file for one player. */
function fileStore(path: string): DeviceStore {
  const files = (globalThis as Surroundings).process?.getBuiltinModule?.('fs');
  if (files === undefined)
    throw new InvalidInputError(
      `there are no files here, so "${path}" can't remember the player: hand in a store such as localStorage`,
    );
  return {
    getItem: () => (files.existsSync(path) ? files.readFileSync(path, 'utf8') : null),
    setItem(_name, text) {
      // A program that ends meanwhile leaves the former text.
      files.writeFileSync(`${path}.new`, text, { mode: 0o600 });
      files.renameSync(`${path}.new`, path);
    },
  };
}
