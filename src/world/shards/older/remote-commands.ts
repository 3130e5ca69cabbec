// A player's command that another shard decides, and its answer.
//
// `feature.ts` hands in the commands that gateways carry, and the events by which shards send commands and answers.
import { firstWithin } from '../../../base/reached-limits.ts';
import { type Decision, done, invariant, rejected } from '../../../base/errors.ts';
import { playerId } from '../../../base/id.ts';
import {
  type CarriedCommand,
  CARRIED_ITEMS_MAX,
  carryReply,
  type Journey,
  LATER,
  SHARDS,
} from '../../../wire/economy/journeys.ts';
import type { CommandContext, EntryContext, EventContext, Surroundings } from '../../core/feature.ts';
import { runningFeaturesOf } from '../../core/log-features.ts';
import { type NestedCommand, nestedContextOf } from '../../core/nested-context.ts';
import { isOwnFeature } from '../../core/stock-mark.ts';
import { type Answer, answered, type CommandOf, type RemoteCommand, remoteCommand } from '../events.ts';
import { homeElsewhere, hubOf, NO_GOODS, refused, type Shards } from '../state.ts';
import { returnAll } from './transfers.ts';
import { withWholeGoods } from './whole-goods.ts';
import { homeHooksOf } from '../../division/home-hooks.ts';

interface Destination {
  readonly to: number;
  /** Its player lives here, and takes along what it may spend. */
  readonly isFromHome: boolean;
}

/** What becomes of a command here: a reply, or that it has gone on, or found no room to. */
type Fate = Decided | { readonly kind: 'sent' | 'no-room' };

interface Decided {
  readonly kind: 'decided';
  readonly reply: Uint8Array;
  /** No goods return with it. */
  readonly isAll: boolean;
}

export function applyCarry(
  state: Shards,
  carried: CarriedCommand,
  context: CommandContext,
): Decision<Uint8Array, typeof LATER> {
  const within = nestedContextOf(context);
  const { session, number } = within;
  const homes = homeHooksOf(context);
  if (homes !== undefined) return homes.carry({ ...carried, session, number, player: context.player });
  const of: CommandOf = { entry: context.here.number, session, number, player: context.player };
  const fate = carryOn(state, of, carried, context);
  if (fate.kind === 'decided') return done(fate.reply);
  if (fate.kind === 'no-room') within.undo();
  return rejected(LATER);
}

/** Carries a region's request like a player's own command. The region is the event's origin, and gets the answer. */
export function carryRequest(request: NestedCommand, context: EventContext): void {
  const state = runningFeaturesOf(context).find(({ feature }) => feature.name === SHARDS)?.state as Shards | undefined;
  invariant(state !== undefined, 'a shard knows where players live');
  const { session, number, player, call, args } = request;
  const travel = withWholeGoods(nestedContextOf(context).travelOf(request));
  const { gold = 0, isAtMost = false, items = [] } = travel;
  const journey = { log: context.here.number, partner: 0, likely: 0, isFirst: false, gold, isAtMost, items };
  const command: CarriedCommand = { ...journey, stacks: state.stacksOf(travel), call, args };
  const of: CommandOf = { entry: context.origin, session, number, player };
  carryLater(state, of, command, context);
}

/** Carries a command whose own entry is over, so its answer comes late or as an event. */
export function carryLater(state: Shards, of: CommandOf, command: CarriedCommand, context: EntryContext): void {
  const fate = carryOn(state, of, command, context);
  if (fate.kind !== 'sent') answerTo(state, { ...of, home: 0, command }, fate, context);
}

/** Answers the request of the region that sent the current event. */
export function answerRequest(
  { session, number, player }: Omit<CommandOf, 'entry'>,
  reply: Uint8Array,
  context: EventContext,
): void {
  const homes = homeHooksOf(context);
  if (homes !== undefined) return homes.replies(reply);
  const answer = { entry: context.origin, session, number, player, reply, isUndone: false, isAll: true, partner: 0 };
  nestedContextOf(context).emitSurely(answered, answer, context.origin);
}

function carryOn(state: Shards, of: CommandOf, carried: CarriedCommand, context: EntryContext): Fate {
  const { player, session, number } = of;
  const destination = destinationOf(state, player, carried, context.here);
  if (destination === undefined) return decide(state, of, carried, context);
  const { to } = destination;
  if (!destination.isFromHome) {
    const remote = { ...of, command: carried, home: 0, goldAtHome: 0, itemsAtHome: 0, ...state.loaded(to, NO_GOODS) };
    return { kind: state.send(remoteCommand, remote, { to, context, mayFail: true }) ? 'sent' : 'no-room' };
  }
  if (state.tables.leaving.has(player)) return { kind: 'no-room' };
  if (state.delaysCommand(of, carried)) return { kind: 'sent' };
  const holder = state.ledger.holder(playerId(player));
  invariant(holder !== undefined, 'a resident has holdings');
  const stake = carried.isAtMost ? state.atMost(holder, carried) : carried;
  const reason = state.refusalOf(holder, stake);
  if (reason !== undefined) return { kind: 'decided', reply: refused(reason), isAll: true };
  const purse = state.purseOf(stake);
  const remote = {
    ...of,
    command: carried,
    home: context.here.number,
    ...state.leftOf(holder, purse, to),
    ...state.loaded(to, purse),
  };
  if (!state.send(remoteCommand, remote, { to, context, mayFail: true })) return { kind: 'no-room' };
  nestedContextOf(context).sends({ ...of, call: carried.call });
  state.ledger.release(holder, purse);
  state.lend(player, purse, 'command');
  state.takeAlong(of, carried.log, purse);
  state.sent(to, purse);
  const items = purse.items.map(({ id, kind }) => ({ id, kind }));
  state.openRemote(player, { session, number, sinceMs: context.nowMs, gold: purse.gold, items });
  return { kind: 'sent' };
}

function decide(state: Shards, of: CommandOf, { call, args }: CarriedCommand, context: EntryContext): Decided {
  const reply = nestedContextOf(context).decide({ ...of, call, args });
  const isAll = !returnAll(state, context).has(of.player);
  return { kind: 'decided', reply, isAll };
}

export function takeRemoteCommand(state: Shards, remote: RemoteCommand, context: EventContext): void {
  state.taken(context.origin, remote);
  const { command: carried, home, player } = remote;
  if (home === 0) {
    // It may have been away, and be back for what it has to bring.
    state.closeRemote(player, remote);
    const fate = carryOn(state, remote, carried, context);
    if (fate.kind !== 'sent') answerTo(state, remote, fate, context);
    return;
  }
  const onward = logOfPartner(state, carried, context.here);
  // The hub knows where everybody lives: of whom it asks here, and nothing is known, there are no holdings.
  const isNobody = context.origin === hubOf(context.here) && !state.isKnown(carried.partner);
  if (onward !== context.here.number && !isNobody) {
    state.send(remoteCommand, state.loaded(onward, remote), { to: onward, context });
    state.sent(onward, remote);
    return;
  }
  const missing = missingOf(state, remote, context);
  if (missing !== undefined) {
    if (namesGoods(state, carried)) {
      // Its goods go home first, so the command finds them there.
      welcome(state, remote, context.here);
      returnAll(state, context);
    }
    const again = {
      ...remote,
      command: missing,
      home: 0,
      goldAtHome: 0,
      itemsAtHome: 0,
      ...state.loaded(home, NO_GOODS),
    };
    return void state.send(remoteCommand, again, { to: home, context });
  }
  welcome(state, remote, context.here);
  const guest = state.guestFrom(player, remote, { home, here: context.here.number });
  const decided = state.during(guest, () => decide(state, remote, carried, context));
  answerTo(state, remote, decided, context);
}

/**
 * Returns the command with the goods that it has to bring, if it named fewer. The taker of an offer may have moved
 * since it was made. Or a publish has changed a call's `spends` while the command was on its way.
 */
function missingOf(
  state: Shards,
  { session, number, player, command: carried }: RemoteCommand,
  context: EventContext,
): CarriedCommand | undefined {
  if (namesGoods(state, carried) && !isStudios(carried, context)) return undefined;
  const travel = withWholeGoods(nestedContextOf(context).travelOf({ session, number, player, ...carried }));
  const { gold = 0, items: all = [] } = travel;
  const items = firstWithin(Array.from(all), CARRIED_ITEMS_MAX, 'carried-items', carried.call);
  const [stacks, named] = [state.stacksOf(travel), state.stacksOf(carried)];
  const isCovered =
    (namesGoods(state, carried) ? gold <= carried.gold : gold === 0) &&
    items.every((id) => carried.items.includes(id)) &&
    stacks.every(({ kind, count }) => named.some((each) => each.kind === kind && each.count >= count));
  if (isCovered) return undefined;
  return { ...carried, log: context.here.number, gold, isAtMost: Boolean(travel.isAtMost), items, stacks };
}

function namesGoods(state: Shards, carried: CarriedCommand): boolean {
  return carried.gold > 0 || carried.items.length > 0 || state.stacksOf(carried).length > 0;
}

function isStudios({ call }: CarriedCommand, context: EventContext): boolean {
  const name = call.slice(0, call.indexOf('.'));
  return runningFeaturesOf(context).some(
    ({ feature }) => (feature.name === name || feature.formerly === name) && isOwnFeature(feature),
  );
}

/** Of a studio's feature that threw: what came with the command returns. */
export function spoilRemoteCommand(state: Shards, remote: RemoteCommand, context: EventContext): void {
  state.taken(context.origin, remote);
  if (remote.home !== 0) welcome(state, remote, context.here);
  returnAll(state, context);
  answerTo(state, remote, { kind: 'decided', reply: refused('faulty-call'), isAll: false }, context);
}

function welcome(state: Shards, remote: RemoteCommand, here: Surroundings): void {
  const { player, home } = remote;
  state.admit(state.guestOf(player), remote);
  // A partner who has moved may live where the command comes from.
  if (home === here.number) return;
  state.livesIn(player, home);
  state.borrow(player, remote, { home, visit: 'command' });
}

/** Taken where the player lives, and then in the log that the player asked. */
export function takeAnswer(state: Shards, answer: Answer, context: EntryContext): void {
  const { entry, session, number, player, reply, isUndone } = answer;
  const within = nestedContextOf(context);
  state.closeRemote(player, answer);
  if (entry !== context.here.number)
    return void state.send(answered, { ...answer, partner: 0 }, { to: entry, context });
  within.answerLate({ session, number, reply: isUndone ? reply : carryReply(reply), isUndone });
}

function answerTo(
  state: Shards,
  remote: CommandOf & Pick<RemoteCommand, 'home' | 'command'>,
  fate: Exclude<Fate, { readonly kind: 'sent' }>,
  context: EntryContext,
): void {
  const { entry, session, number, player, home, command } = remote;
  const { reply, isAll } = fate.kind === 'decided' ? fate : { reply: refused('too-many-outstanding'), isAll: false };
  const partner = command.log === 0 && home !== 0 ? command.partner : 0;
  const answer = { entry, session, number, player, reply, isUndone: fate.kind === 'no-room', isAll, partner };
  const to = home === 0 ? entry : home;
  if (to === context.here.number) takeAnswer(state, answer, context);
  else state.send(answered, answer, { to, context });
}

/** `undefined` where it is decided here. */
function destinationOf(state: Shards, player: number, journey: Journey, here: Surroundings): Destination | undefined {
  const hub = hubOf(here);
  const isHub = here.number === hub;
  if (journey.isFirst) return isHub ? undefined : { to: hub, isFromHome: false };
  const home = homeElsewhere(state, player, here);
  if (home !== undefined) return { to: home, isFromHome: false };
  if (!state.isResident(player)) return undefined;
  const to = journey.log === 0 ? logOfPartner(state, journey, here) : journey.log;
  return to === here.number ? undefined : { to, isFromHome: true };
}

/** Where a command's partner lives, as far as is known here; this log where it is not about one. */
function logOfPartner(state: Shards, { log, partner, likely }: Journey, here: Surroundings): number {
  if (log !== 0 || partner === 0 || state.isResident(partner)) return here.number;
  const hub = hubOf(here);
  const isGuess = here.number !== hub && likely !== here.number && likely !== 0;
  return state.homeOf(partner) ?? state.tables.hints.get(partner)?.log ?? (isGuess ? likely : hub);
}
