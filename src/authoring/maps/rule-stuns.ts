// Decides what a stun does to a rule that would take its player away, by a move or by closing their instance.
//
// `rule-maps.ts` and `rule-impulses.ts` ask. A stun that the rule itself has begun holds nobody.
// 1. The player's own command is refused, unless it also ends the stun.
// 2. A rule that may follow from such a command can't be refused, because the player may have paid. So its move waits.
// 3. Other players' commands, creatures and traps move a stunned player at once.
import { rejected } from '../../base/errors.ts';
import { isRevised } from '../../world/core/revision.ts';
import type { Plots } from '../../world/maps/plots.ts';
import type { Call } from '../core/entry.ts';
import { actorOf } from '../core/rule-shares.ts';

/** Lists the players whom each feature's latest rule has stunned. */
const newlyStunned = new WeakMap<Call, { readonly rule: number; readonly players: Set<number> }>();

/** Call it when the rule stuns a player who wasn't stunned. */
export function noteStun(call: Call, player: number): void {
  const known = newlyStunned.get(call);
  if (known?.rule === call.rulesBegun) known.players.add(player);
  else newlyStunned.set(call, { rule: call.rulesBegun, players: new Set([player]) });
}

/** Returns whether a move must wait for the end of a stun. Call it before each move, because it refuses commands. */
export function waitsForStun(plots: Plots, call: Call, player: number, isShove: boolean): boolean {
  if (!isHeld(plots, call, player)) return false;
  // An event's shove is a blow, and nobody buys one.
  if (!call.hasCaller) return actorOf(call) === player || (call.payer?.kind === 'event' && !isShove);
  if (actorOf(call) === player) refuseIfStunned(plots, call, player);
  return false;
}

/** Returns when an instance may close. A stunned player can't end it before their stun ends. */
export function closingTime(plots: Plots, call: Call, instance: number, atMs: number): number {
  if (!plots.impulses.mayHaveRows) return atMs;
  const inside = plots.stays.playersIn(instance);
  const suspects = call.payer?.kind === 'event' ? inside : inside.filter((player) => player === actorOf(call));
  const held = suspects.filter((player) => isHeld(plots, call, player) && plots.impulses.stunEndOf(player) > atMs);
  if (!call.hasCaller) return Math.max(atMs, ...held.map((player) => plots.impulses.stunEndOf(player)));
  for (const player of held) refuseIfStunned(plots, call, player);
  return atMs;
}

function isHeld({ impulses }: Plots, call: Call, player: number): boolean {
  if (!impulses.isStunned(player) || !isRevised(call.here, 'stacked-boosts')) return false;
  const known = newlyStunned.get(call);
  return known?.rule !== call.rulesBegun || !known.players.has(player);
}

function refuseIfStunned({ impulses }: Plots, call: Call, player: number): void {
  call.checkAtEnd(() => (impulses.isStunned(player) ? rejected('stunned') : undefined));
}
