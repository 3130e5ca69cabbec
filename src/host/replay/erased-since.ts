// Keeps players who were erased after a call out of its replay. Journals and the backup still have their texts.
//
// The replay's state loses those texts before any rule runs, so neither a printed line nor a debugger shows them.
import { erasureRowsIn } from '../../services/restore/later-erasures.ts';
import type { PastLog } from '../../services/restore/past-log.ts';
import { serviceCommand } from '../../wire/calls/command.ts';
import { ERASE_PLAYER, erasePlayer, type PersonalPlace } from '../../wire/personal.ts';
import type { ConvergentStates } from '../../world/convergent/states.ts';
import type { HeldFeature } from '../../world/personal/declared-rows.ts';
import { blankPage } from '../../world/zones/moving-erasures.ts';

/** An erasure takes a moment to sign its player out, and to reach each log. */
const UNDER_WAY_MS = 60_000;
/** Deleted rows shift the following pages, so a pass may miss half of the rows. */
const PASSES_MAX = 20;

/** `accounts` is the newest state of the log that keeps the erasures. */
export function erasedSince(accounts: PastLog, timeMs: number): readonly number[] {
  const later = erasureRowsIn(accounts).filter(({ number, dueAtMs }) => number > 0 && dueAtMs + UNDER_WAY_MS > timeMs);
  return later.map(({ player }) => player);
}

/** It applies no entry, because an entry would also run timers. */
export function eraseInParts(parts: readonly HeldFeature[], players: readonly number[]): void {
  for (const player of players) {
    for (let pass = 0; pass < PASSES_MAX; pass++) if (!blankAll(parts, player)) break;
    for (const { feature, state } of parts) (feature.undoLog ?? feature.faultUndoLog)?.(state).commit();
  }
}

/** Returns whether it found a text. */
function blankAll(parts: readonly HeldFeature[], player: number): boolean {
  let hasFound = false;
  let from: PersonalPlace | null = null;
  do {
    const { rows, next } = blankPage(parts, player, from);
    hasFound ||= rows.some(({ erased }) => erased !== undefined);
    from = next;
  } while (from !== null);
  return hasFound;
}

export function eraseInStore(
  states: ConvergentStates,
  players: readonly number[],
  entry: { readonly index: number; readonly timeMs: number },
): void {
  for (const { feature } of states.parts) {
    if (!Object.hasOwn(feature.commands, ERASE_PLAYER)) continue;
    const call = { name: `${feature.name}.${ERASE_PLAYER}`, shape: erasePlayer };
    for (const player of players) states.decide(serviceCommand(call, { player }), entry);
  }
}
