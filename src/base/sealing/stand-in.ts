// Says what a studio's running code gets in place of the machine's clock and chance.
//
// Rules and loading modules each have a stand-in, and the guards ask it. Other code has none, and gets the real machine.
import { Random } from '../random.ts';

export interface StandIn {
  /** Names the rule or the module. */
  readonly name: string;
  /** It's 0 unless the rule runs for a player. */
  readonly player: number;
  /** Sealed code also gets UTC, one locale and no environment. */
  readonly isSealed: boolean;
  /** Only a loading module has it. It may read secrets from the environment, and start timers. */
  readonly loads?: 'own' | 'package';
  /** Returns `undefined` if the code gets no time. */
  nowMs(): number | undefined;
  /** Only a watched query has it. Settings read it without a note, because they wake the query themselves. */
  readonly watched?: { readonly nowMs: number; dependOnPlayer(): void };
  /** Returns a number from 0 to below 1, or `undefined` if the code gets none. */
  random(): number | undefined;
  /** Installs the guards of sealed rules. A loader can't see a level that the file computes. */
  prepareSealing?(): void;
}

export let standIn: StandIn | undefined;
let hasSealedCode = false;
let isOutsideWork = (): boolean => false;

/** Returns the previous stand-in, which the caller must restore. */
export function useStandIn(next: StandIn | undefined): StandIn | undefined {
  const previous = standIn;
  standIn = next;
  return previous;
}

export function withStandIn<Result>(next: StandIn | undefined, run: () => Result): Result {
  const outer = useStandIn(next);
  try {
    return run();
  } finally {
    standIn = outer;
  }
}

export function isSealed(): boolean {
  return standIn?.isSealed === true;
}

/** `isRunning` says whether a studio's code runs outside of rules, as effects and log-ins do. */
export function watchOutsideWork(isRunning: () => boolean): void {
  isOutsideWork = isRunning;
}

/** Effects share packages with rules, and a package may remember the first locale and time zone that it sees. */
export function hasFixedLocale(): boolean {
  return standIn?.isSealed ?? (hasSealedCode && isOutsideWork());
}

export function noteSealedCode(): void {
  hasSealedCode = true;
}

/** Returns a `Math.random` that depends only on the seed. Generated land isn't stored, so these numbers never change. */
export function seededFractions(seed: () => string): () => number {
  let random: Random | undefined;
  return () => {
    random ??= new Random(seed());
    return ((random.uint32() >>> 5) * 2 ** 26 + (random.uint32() >>> 6)) / 2 ** 53;
  };
}
