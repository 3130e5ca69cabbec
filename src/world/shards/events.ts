// What the shards of the economy send each other: commands, answers and goods.
//
// `feature.ts` emits and takes them. Each that brings goods also says how much its origin ever sent this way before,
// so that a lost or doubled coin shows with the next event, and not in a nightly count. The types also have the optional
// fields of `item-events.ts`.
import { GOLD_MAX } from '../../wire/calls/calls.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { Stack, Stacks } from '../../wire/economy/goods.ts';
import {
  CARRIED_BYTES_MAX,
  CARRIED_ITEMS_MAX,
  type CarriedCommand,
  carriedFields,
} from '../../wire/economy/journeys.ts';
import { boolean, integer, list, object, type ObjectOf, octets, text } from '../../wire/schema.ts';
import { widened } from '../../wire/events/wide-events.ts';
import type { PurseItem, Stake } from '../goods/stake.ts';

const id = integer(0, Number.MAX_SAFE_INTEGER);
const gold = integer(0, GOLD_MAX);
const item = object({ id, kind: text(1, 128) });
const items = list(item, CARRIED_ITEMS_MAX);
const MANY = Number.MAX_SAFE_INTEGER;

/** The wide forms of the events have these fields (`wire/events/wide-events.ts`). */
export const widerFields = {
  remoteCommand: { gold: id },
  goodsReturned: { gold: id, goldStands: id },
  goodsWanted: { gold: id, items: list(id, MANY), event: octets(MANY) },
  goodsBrought: { gold: id, event: octets(MANY) },
};

/** How much its origin ever sent this way before. */
const before = { goldBefore: id, itemsBefore: id };
export type Before = ObjectOf<typeof before>;
const transfer = { gold, items, ...before };
export interface Transfer extends Before {
  readonly gold: number;
  readonly items: readonly PurseItem[];
  readonly stacks?: readonly (Stack & { readonly before?: number })[] | undefined;
  /** Numbers goods that come home and need a place in the bag (`travelling-goods.ts`). */
  readonly serial?: number | undefined;
}
/** The number of the last goods that a player's home has taken from a log. */
export interface LastTaken {
  readonly log: number;
  readonly serial: number;
}
/** What a player has left at home. */
const left = { goldAtHome: gold, itemsAtHome: id };
export interface Left extends ObjectOf<typeof left> {
  readonly stacksAtHome?: Stacks | undefined;
  readonly lastTaken?: readonly LastTaken[] | undefined;
}
/** A command by its session, and the log that its player asked. */
const commandOf = { entry: id, session: id, number: id, player: id };
export type CommandOf = ObjectOf<typeof commandOf>;

const visit = {
  ...commandOf,
  command: object(carriedFields),
  /** Where its player lives, and what it may spend comes from; 0 while the command is on its way there. */
  home: id,
  ...left,
  ...transfer,
};
export type RemoteCommand = CommandOf & Left & Transfer & { readonly command: CarriedCommand; readonly home: number };
export const remoteCommand: EventShape<RemoteCommand> = widened('shards.visit', visit, widerFields.remoteCommand);

const answer = {
  ...commandOf,
  reply: octets(CARRIED_BYTES_MAX),
  /** It was not decided, and may be asked again. */
  isUndone: boolean(),
  /** No goods return with it: the answer may be given before this log has taken it. */
  isAll: boolean(),
  /** The command's partner lives in the sending shard. */
  partner: id,
};
export type Answer = ObjectOf<typeof answer>;
export const answered: EventShape<Answer> = widened('shards.answered', answer, { reply: octets(MANY) });

const homecoming = {
  player: id,
  /** Where what `stands` does so: what is told replaces what was, or adds to it. */
  log: id,
  goldStands: gold,
  stands: items,
  isAnew: boolean(),
  /** The player comes to live here, once nothing more follows. */
  isMoving: boolean(),
  isMore: boolean(),
  ...transfer,
};
export interface Returned extends Omit<ObjectOf<typeof homecoming>, 'items' | 'stands'>, Transfer {
  readonly stands: readonly PurseItem[];
  readonly stacksStand?: Stacks | undefined;
}
export const goodsReturned: EventShape<Returned> = widened('shards.homecoming', homecoming, widerFields.goodsReturned);

/** To a log in which something of a resident may stand: what others pass on of it may be old. */
export const newsWanted = { name: 'shards.newsWanted', args: object({ player: id }) };

/** An event that can be taken once its player's goods are there. `from`: the log that emitted it. */
const waiting = { player: id, event: octets(CARRIED_BYTES_MAX), from: id };
export type Waiting = ObjectOf<typeof waiting>;
/** `log`: the one that waits for the goods. */
const wanted = { ...waiting, gold, items: list(id, CARRIED_ITEMS_MAX), log: id };
export type GoodsRequest = ObjectOf<typeof wanted> & { readonly stacks?: Stacks | undefined };
export const goodsWanted: EventShape<GoodsRequest> = widened('shards.goodsWanted', wanted, widerFields.goodsWanted);
const brought = { ...waiting, ...left, ...transfer };
/** `locked` lists the wanted goods that are locked in other logs than the one that waits. */
export type Brought = Waiting & Left & Transfer & { readonly locked?: Stake | undefined };
export const goodsBrought: EventShape<Brought> = widened('shards.goodsBrought', brought, {
  ...widerFields.goodsBrought,
  items: list(item, MANY),
});

/** `item-events.ts` adds to these fields. */
export const eventFields = {
  remoteCommand: visit,
  goodsReturned: homecoming,
  goodsWanted: wanted,
  goodsBrought: brought,
};

/** To this log itself: the goods are here that a command of a service waits for. */
export const commandDue = { name: 'shards.commandDue', args: object({ order: id }) };
export const moveWanted = { name: 'shards.moveWanted', args: object({ player: id }) };
/** To this log itself: guests with higher numbers may still have goods here (`due-returns.ts`). */
export const returnDue = { name: 'shards.returnDue', args: object({ after: id }) };
