// Makes a studio's module announce its top level, which then gets a stand-in for the machine.
//
// `counted-source.ts` inserts the marks. Each module draws its own numbers, by its file's name. So neither the order of
// imports, nor an edit, nor the project's folder changes generated land.
import { isLoadingFormerCode } from '../../../base/former-code.ts';
import { guardMachine, sealMachine } from '../../../base/sealing/seal.ts';
import { seededFractions, type StandIn, useStandIn } from '../../../base/sealing/stand-in.ts';
import { namesSealedLevel } from './frozen/former-sealing.ts';

const [ENTER, LEAVE] = ['$bluemarbleLoads', '$bluemarbleLoaded'];
/** A shebang and directives such as 'use strict' must stay first. */
const PROLOGUE = /^(?:#!.*\r?\n)?(?:(?:\s|\/\/.*\r?\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(['"])use [\w ]+\1;?)*/;
const IMPORTS_WORLD = /\bimport\s*\{[^}]*\bworld\b[^}]*\}\s*from\s*['"]bluemarble['"]/;

export interface Marks {
  /** Lines count from 1, and columns from 0. */
  readonly opening: { readonly index: number; readonly line: number; readonly column: number; readonly text: string };
  /** It follows the module's text. */
  readonly closing: string;
}

/** Says which modules get what, in a process that also loads other code than a world's. */
export interface MarkScope {
  isMarked(url: string): boolean;
  /** Asked when the module runs, so all of its importers are known. */
  roleOf(url: string): 'world' | 'seeded' | 'other';
}

const WHOLE_WORLD: MarkScope = { isMarked: () => true, roleOf: () => 'world' };
/** A module leaves this map when it runs. */
const waiting = new Map<string, () => StandIn | undefined>();
/** `require` runs one module within another. */
const running: { readonly url: string; readonly outer: StandIn | undefined }[] = [];

/** Marks the modules of one load. */
export class LoadMarks {
  readonly #scope: MarkScope;
  #isSealed = !isLoadingFormerCode();

  constructor(scope: MarkScope = WHOLE_WORLD) {
    this.#scope = scope;
    Object.defineProperty(globalThis, ENTER, { value: enter, configurable: true });
    Object.defineProperty(globalThis, LEAVE, { value: leave, configurable: true });
  }

  /** Pass every module, because any module of former code may name its level. */
  of(url: string, text: string): Marks | undefined {
    this.#isSealed ||= namesSealedLevel(text);
    if (!this.#scope.isMarked(url)) return undefined;
    const file = new URL(url).pathname.split('/').at(-1) ?? '';
    // The digest doesn't count the name of the world file.
    const seed = IMPORTS_WORLD.test(text) ? 'world' : file.replace(/\.\w+$/, '');
    waiting.set(url, this.#standInOf.bind(this, url, file, seed));
    const [prologue = ''] = PROLOGUE.exec(text) ?? [];
    const lines = prologue.split('\n');
    const call = (name: string): string => `;${name}(${JSON.stringify(url)});`;
    return {
      opening: { index: prologue.length, line: lines.length, column: lines.at(-1)?.length ?? 0, text: call(ENTER) },
      closing: `\n${call(LEAVE)}`,
    };
  }

  #standInOf(url: string, name: string, seed: string): StandIn | undefined {
    const role = this.#scope.roleOf(url);
    if (role === 'other') return undefined;
    (this.#isSealed ? sealMachine : guardMachine)(globalThis);
    const isSealed = this.#isSealed && role === 'world';
    const isPackage = url.includes('/node_modules/');
    return {
      name,
      player: 0,
      isSealed,
      loads: isPackage ? 'package' : 'own',
      nowMs: () => (isSealed ? 0 : undefined),
      // In unsealed former code, a package may make an ID of its process.
      random: isPackage && !this.#isSealed ? () => undefined : seededFractions(() => `load ${seed}`),
      prepareSealing: () => sealMachine(globalThis),
    };
  }
}

function enter(url: string): void {
  const own = waiting.get(url)?.();
  waiting.delete(url);
  // A module that throws, returns or awaits doesn't reach its end in this turn.
  if (running.length === 0) void Promise.resolve().then(leaveAll);
  running.push({ url, outer: useStandIn(own) });
}

function leave(url: string): void {
  const depth = running.findLastIndex((each) => each.url === url);
  if (depth >= 0) useStandIn(running.splice(depth)[0]?.outer);
}

function leaveAll(): void {
  running.length = 0;
  useStandIn(undefined);
}
