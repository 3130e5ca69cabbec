// Tells a world's modules from the others in a test's process, which keep the real machine.
//
// `studio-imports.ts` reports each import. A module is a world's if it imports `bluemarble`, or such a module imports it.
import type { MarkScope } from './load-marks.ts';

const FOR_FEATURES = /^bluemarble(?:\/feature)?$/;

export class WorldModules implements MarkScope {
  readonly isMarked: (url: string) => boolean;
  readonly #isTest: boolean;
  readonly #imports = new Map<string, string[]>();
  readonly #ofWorld = new Set<string>();

  constructor(isMarked: (url: string) => boolean, isTest: boolean) {
    this.isMarked = isMarked;
    this.#isTest = isTest;
  }

  noteImport(parent: string, specifier: string, url: string): void {
    this.#imports.set(parent, [...(this.#imports.get(parent) ?? []), url]);
    if (FOR_FEATURES.test(specifier)) this.#include(parent);
    else if (this.#ofWorld.has(parent)) this.#include(url);
  }

  /** A test may import the module with the land, and not the world file. */
  roleOf(url: string): ReturnType<MarkScope['roleOf']> {
    if (this.#ofWorld.has(url)) return 'world';
    return this.#isTest ? 'seeded' : 'other';
  }

  #include(url: string): void {
    if (this.#ofWorld.has(url)) return;
    this.#ofWorld.add(url);
    for (const each of this.#imports.get(url) ?? []) this.#include(each);
  }
}
