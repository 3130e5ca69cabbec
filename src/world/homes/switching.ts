// Switches shards from the older protocol to homes. The hub's log leads, so a crash of any node only delays it.
//
// 1. A paused log takes no command that could begin older work. The hub's rules may still send goods home.
// 2. Steps and reports queue behind all earlier events between the hub and a shard, so none overtakes any goods.
// 3. A shard is quiet if it has nothing left to do, and has sent nothing since its last report.
// 4. After two quiet rounds nothing is under way, and the hub begins. If that takes too long, all logs resume.
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { type SwitchReport, switchReport, type SwitchStep, switchStep } from '../../wire/economy/home-changes.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { openEvent } from '../../wire/events/events.ts';
import { deliveryIn } from '../changes/early-events.ts';
import { EVENTS, type EventState, eventStateIn } from '../core/events.ts';
import type { Command, EntryContext, EventContext, Surroundings } from '../core/feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { nestedContextOf } from '../core/nested-context.ts';
import type { Shards } from '../shards/state.ts';
import { returnGoods } from '../shards/older/transfers.ts';
import { traitsOf } from '../core/stock-mark.ts';
import type { HomeState } from './home-state.ts';

/** An attempt pauses calls for at most this long while the hub runs. An election takes much less. */
export const PAUSE_MS_MAX = 8_000;
/** Players play this long between two attempts. */
export const REST_MS = 20_000;
const ROUND_MS = 50;
const QUIET_ROUNDS = 2;
/** One round ends this many offers, and handles this many players. */
const PER_ROUND_MAX = 2_000;

export function isOlderEvent(name: string): boolean {
  return name.startsWith(`${SHARDS}.`);
}

/** Returns whether a log without homes has dealt with another shard. Only a switch can then turn homes on. */
export function needsSwitch(here: Surroundings): boolean {
  const { flows, homes } = statesOf({ here }).shards.tables;
  return flows.size + homes.size > 0;
}

/** Returns whether a command must wait for the end of the log's pause. `known` is the call that it names. */
export function waitsForSwitch(
  { switching }: HomeState,
  command: CommandEnvelope,
  known: Command | undefined,
): boolean {
  const origin = deliveryIn(command)?.origin;
  if (origin !== undefined) return !switching.get().senders.includes(origin);
  return known?.travels !== undefined || command.call.startsWith(`${SHARDS}.`) || command.call === `${EVENTS}.retry`;
}

export function beginAttempt({ head, switching }: HomeState, further: readonly number[], nowMs: number): void {
  const { senders, endMs } = switching.get();
  if (head.get().isOn || senders.length > 0 || nowMs < endMs + REST_MS) return;
  switching.update({ senders: further, awaited: 0, quietRounds: 0, endMs: nowMs + PAUSE_MS_MAX, dueMs: nowMs });
}

/** Runs in the hub after all other features, so that `begin` follows the last goods that the entry sends home. */
export function leadSwitch(state: HomeState, context: EntryContext): void {
  const { switching, head } = state;
  const { senders: further, round, awaited, quietRounds, endMs, dueMs } = switching.get();
  if (dueMs === null || dueMs > context.nowMs) return;
  const isReady = awaited === 0 && quietRounds >= QUIET_ROUNDS && isIdle(context, [context.here.number]);
  const kind = isReady && listPlayers(state, context) ? 'begin' : context.nowMs >= endMs ? 'resume' : 'pause';
  for (const log of further) nestedContextOf(context).emitSurely(switchStep, { kind, round: round + 1, further }, log);
  // The round counts as quiet until a report says otherwise.
  switching.update({ round: round + 1, awaited: further.length, quietRounds: quietRounds + 1, dueMs: endMs });
  if (kind !== 'pause') switching.update({ senders: [], dueMs: null });
  if (kind === 'begin') head.update({ isOn: true });
}

export function takeReport({ switching }: HomeState, report: SwitchReport, context: EventContext): void {
  const { round, awaited } = switching.get();
  if (report.round !== round) return;
  if (endGuestsOffers(context) > 0 || !report.isQuiet) switching.update({ quietRounds: 0 });
  switching.update({ awaited: awaited - 1, ...(awaited === 1 && { dueMs: context.nowMs + ROUND_MS }) });
}

export function takeStep(state: HomeState, { kind, round, further }: SwitchStep, context: EventContext): void {
  const { switching, head, sweep } = state;
  if (kind === 'begin') {
    head.update({ isOn: true });
    sweep.update({ dueMs: context.nowMs });
  }
  if (kind !== 'pause') return void switching.update({ senders: [] });
  const senders = [context.origin, ...further];
  const { outboxes } = statesOf(context).events;
  const lastSent = (): readonly number[] => senders.map((log) => outboxes.lastNumber(log));
  const isQuiet =
    endGuestsOffers(context) === 0 &&
    lastSent().join() === switching.get().lastSent.join() &&
    isIdle(context, further) &&
    returnGuestsGoods(context) === 0;
  nestedContextOf(context).emitSurely(switchReport, { round, isQuiet }, context.origin);
  switching.update({ senders, lastSent: lastSent() });
}

/** Returns whether no older work waits in this log, and none is on its way to `others`. */
function isIdle(context: EntryContext, others: readonly number[]): boolean {
  const { shards, events } = statesOf(context);
  return (
    shards.tables.waiting.size === 0 &&
    !events.skipped.counts().some(({ event }) => isOlderEvent(event)) &&
    others.every((log) => events.outboxes.count(log, (body) => isOlderEvent(openEvent(body).name)) === 0)
  );
}

/** An offer between two residents stays open, because both slots have it. */
function endGuestsOffers(context: EntryContext): number {
  const { homes } = statesOf(context).shards.tables;
  const whose = { isGuest: (player: number) => homes.has(player), max: PER_ROUND_MAX };
  return runningFeaturesOf(context).reduce(
    (sum, { feature, state }) => sum + (traitsOf(feature).endOffers?.(state, whose, context as never) ?? 0),
    0,
  );
}

function returnGuestsGoods(context: EntryContext): number {
  const { shards } = statesOf(context);
  const owners = Iterator.from(shards.tables.homes).filter(({ player }) => shards.ledger.hasGoods(player));
  const due = owners.take(PER_ROUND_MAX).toArray();
  for (const { player, log: home } of due) returnGoods(shards, player, { home, isMoving: false }, context);
  return due.length;
}

/** Notes the directory's last player, and those who have no holdings. Returns `false` if it needs another round. */
function listPlayers({ unopened, sweep }: HomeState, context: EntryContext): boolean {
  const { shards } = statesOf(context);
  let [highest, changed] = [0, 0];
  for (const { player } of shards.tables.homes) {
    highest = Math.max(highest, player);
    if (shards.hasHoldings(player) !== unopened.has(player)) continue;
    if (++changed > 10 * PER_ROUND_MAX) return false;
    if (!unopened.delete(player)) unopened.insert({ player });
  }
  sweep.update({ highest });
  return true;
}

function statesOf(context: Pick<EntryContext, 'here'>): { readonly shards: Shards; readonly events: EventState } {
  const parts = runningFeaturesOf(context);
  const shards = parts.find(({ feature }) => feature.name === SHARDS)?.state as Shards;
  return { shards, events: eventStateIn(parts) as EventState };
}
