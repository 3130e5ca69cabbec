// Remembers the player and the arguments of the rule that runs, so that its exception and its output can name them.
//
// The engine notes each call just before its rule. No decision reads these notes.
import type { Decision } from './errors.ts';

/** Describes a call's arguments. A schema is one. */
export interface ArgumentShape {
  readonly form?: unknown;
  /** Returns the player whom an event or a row is about, or 0. */
  playerIn?(args: never): number;
}

export interface RuleCall {
  /** Counts the calls of this thread. */
  readonly serial: number;
  readonly at: string;
  /** It's 0 if no player has made the call. */
  readonly player: number;
  /** A call's arguments, an event's value or a timer's row. It's `undefined` for a rule that gets none. */
  readonly args: unknown;
  readonly shape: ArgumentShape | undefined;
}

/** `bluemarble replay` follows the rules of an entry with this. */
export interface CallWatcher {
  began(): void;
  decided(decision: Decision<unknown>): void;
}

/** All calls share this object, because every command passes here. */
export const noted: { -readonly [Field in keyof RuleCall]: RuleCall[Field] } = {
  serial: 0,
  at: '',
  player: 0,
  args: undefined,
  shape: undefined,
};
export let callWatcher: CallWatcher | undefined;
let lastThrown: { readonly cause: unknown; readonly serial: number } | undefined;

export function watchCalls(watcher: CallWatcher | undefined): void {
  callWatcher = watcher;
}

export function noteCall(at: string, player: number, args?: unknown, shape?: ArgumentShape): void {
  noted.serial += 1;
  noted.at = at;
  noted.player = player;
  noted.args = args;
  noted.shape = shape;
  callWatcher?.began();
}

export function noteThrown(cause: unknown): void {
  lastThrown = { cause, serial: noted.serial };
}

/** Returns a copy of the last note. */
export function currentCall(): RuleCall {
  const { player, args, shape } = noted;
  return { ...noted, player: player > 0 || args === undefined ? Math.max(player, 0) : playerIn(args, shape) };
}

/** Returns the call that has just failed, or `undefined` if the engine failed between two calls. */
export function failedCall(at: string, cause: unknown): RuleCall | undefined {
  const hasThrown = lastThrown?.serial === noted.serial && lastThrown.cause === cause;
  return hasThrown || noted.at === at ? currentCall() : undefined;
}

function playerIn(args: unknown, shape: ArgumentShape | undefined): number {
  const player = shape?.playerIn?.(args as never) || (args as { readonly player?: unknown } | null)?.player;
  return typeof player === 'number' ? player : 0;
}
