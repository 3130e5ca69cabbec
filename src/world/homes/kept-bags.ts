// Makes each bag of a realm a slot, whose home is the realm's shard. That shard is the bag's keeper.
//
// A bag's number names the log that made it, so a shard needs one row for each such log, and none for a bag.
// 1. A log's keeper never changes. The hub has the bags of all logs without one.
// 2. Leaders teach their shard from the topology. A node's topology may lag, so a shard also learns from each order.
// Source: `docs/internals/homes.md`.
import { isBagNumber, logOfBag } from '../../wire/economy/bags.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { type Keeper, KEEPERS_AT_ONCE, LEARN_KEEPERS } from '../../wire/economy/realm-bags.ts';
import { openEvent } from '../../wire/events/events.ts';
import { readEvent } from '../core/events.ts';
import { borrow } from './loans.ts';
import type { Shard } from './shard.ts';
import { serviceCommand } from '../../wire/calls/command.ts';
import type { TakenEvent } from '../division/home-hooks.ts';

/** Returns the command that teaches a shard the keepers that it lacks. A home learns only its own logs. */
export function keepersOpening(shard: Shard, all: readonly Keeper[]): Uint8Array | undefined {
  // A leader asks at each tick.
  if (shard.knownKeepers === all) return undefined;
  const own = all.filter((keeper) => shard.isHub || keeper.shard === shard.number);
  const missing = own.filter(({ log }) => shard.keeperOf(log) === undefined);
  if (missing.length > 0) return serviceCommand(LEARN_KEEPERS, missing.slice(0, KEEPERS_AT_ONCE));
  shard.knownKeepers = all;
  return undefined;
}

export function learnKeepers(shard: Shard, taught: readonly Keeper[]): void {
  const { keepers } = shard.state;
  const fresh = taught.filter(({ log }) => !keepers.has(log));
  for (const keeper of fresh) keepers.put(keeper);
  if (!shard.isHub || fresh.length === 0) return;
  // The hub may have put goods into such a bag already. They join the borrowed bag, and go home with it.
  for (const { log } of fresh) for (const bag of shard.ledger.bagsMadeBy(log)) borrow(shard, bag);
}

/** Returns whether the event is a part of another. If it's the last part, the shard takes the whole event. */
export function gathers(shard: Shard, { feature, taker: { event, inRealm }, origin, body }: TakenEvent): boolean {
  if (inRealm === undefined || !('gather' in inRealm)) return false;
  const [{ events, means }, read] = [shard, readEvent(body, () => event)];
  const whole = read.kind === 'read' ? inRealm.gather(shard.guarded(feature)?.state, read.args) : undefined;
  if (whole) events.feature.takeAgain(events.state, { taker: feature, body: whole, origin }, means.context());
  return read.kind === 'read';
}

/** Returns the players and bags that a realm's order names, or `undefined` for other work. `keeper` has got the work. */
export function noteOrder(shard: Shard, work: Work, keeper: number): readonly number[] | undefined {
  const owners = work.kind === 'event' && work.serial === 0 ? ownersIn(shard, work) : undefined;
  if (owners === undefined) return undefined;
  const logs = [work.origin, ...owners.filter(isBagNumber).map(logOfBag)];
  learnKeepers(
    shard,
    logs.map((log) => ({ log, shard: keeper })),
  );
  return owners;
}

/** The hub returns the slots of such work at once, because its player waits until the bags are home. */
export function isRealmsOrder(shard: Shard, { origin, feature }: Work): boolean {
  return shard.keeperOf(origin) !== undefined && shard.guarded(feature)?.feature.slots?.hasBagRows === true;
}

function ownersIn(shard: Shard, { feature, body }: Work): readonly number[] | undefined {
  const { name } = openEvent(body);
  const taker = shard.guarded(feature)?.feature.events?.find(({ event }) => event.name === name);
  if (taker?.inRealm === undefined || !('ownersOf' in taker.inRealm)) return undefined;
  const read = readEvent(body, () => taker.event);
  return read.kind === 'read' ? taker.inRealm.ownersOf(read.args) : undefined;
}
