// Describes which shard of the economy decides a command, and which of the player's goods travel there.
//
// A feature declares that with `spends`. The gateway wraps the command in `shards.carry`, and `world/shards` runs it.
// An ID, such as an offer's, shows which shard issued it.
import { shape } from '../calls/call-shape.ts';
import { decodeReply, encodeReply, type Reply } from '../calls/command.ts';
import { type Stacks, stacksSchema } from './goods.ts';
import {
  boolean,
  decodeWith,
  encodeWith,
  type Infer,
  integer,
  list,
  object,
  octets,
  type Schema,
  text,
} from '../schema.ts';

export const SHARDS_MAX = 256;
/** These shards each have a block of numbers. The older protocol allows no further ones, because it needs `shardOf`. */
export const FIRST_SHARDS_MAX = 32;
/** Of one command. */
export const CARRIED_ITEMS_MAX = 16;
/** Limits a command's arguments, and a reply in one event. The longest letter has about 1,400. */
export const CARRIED_BYTES_MAX = 1_900;
/** Beyond all entries that a log will ever have. */
const ORDERS = 2 ** 40;
/** Commands that one entry decides: as many as a batch has events. */
const PLACES = 2 ** 8;
/** Further shards get lanes in the blocks of the first ones, from the top down. The busy hub keeps its whole block. */
const SHARED_BLOCKS = FIRST_SHARDS_MAX - 1;
const FURTHER_LANES = Math.ceil((SHARDS_MAX - FIRST_SHARDS_MAX) / SHARED_BLOCKS);
/** A lane numbers this many entries, and then begins again: a thousand a second for nearly four years. */
export const LANE: number = Math.floor(ORDERS / (FURTHER_LANES + 1));

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** Another shard decides the command, and the answer comes when it has. No player reads this. */
export const LATER = 'decided-later';
/** Who asks lives in the shard that the detail names. No player reads this either. */
export const ELSEWHERE = 'lives-elsewhere';

/** What a log tells the node that leads it: the answer to a command that was to come later. No player hears it. */
export const LATE_PUSH = 'shards.late';
export const SHARDS = 'shards';
/** The feature that tells the economy's first log of added shards. */
export const HUB_MARK = '$hub';
export const CARRY = 'shards.carry';
export const carriedFields = {
  /** The log that decides it; 0: where the partner lives. */
  log: count,
  /** The player whom it concerns besides who asks; 0 for nobody. */
  partner: count,
  /** Where the partner lives, if nobody has moved them; 0 where there is none. */
  likely: count,
  /** By a player who has nothing yet, and lives nowhere. */
  isFirst: boolean(),
  gold: count,
  /** Less gold may do: the player takes along what they have. */
  isAtMost: boolean(),
  items: list(count, CARRIED_ITEMS_MAX),
  call: text(1, 64),
  args: octets(CARRIED_BYTES_MAX),
};
const plainCarried = object(carriedFields);
/** Only a world with a catalogue carries stacks. */
export type CarriedCommand = Infer<typeof plainCarried> & { readonly stacks?: Stacks | undefined };
/** Stacks follow the other fields, and only if there are any. So other worlds keep their bytes. */
const carried: Schema<CarriedCommand> = {
  ...plainCarried,
  encode(writer, value) {
    plainCarried.encode(writer, value);
    if (value.stacks !== undefined && value.stacks.length > 0) stacksSchema.encode(writer, value.stacks);
  },
  decode(reader) {
    const value = plainCarried.decode(reader);
    return reader.remaining === 0 ? value : { ...value, stacks: stacksSchema.decode(reader) };
  },
};
export type Journey = Omit<CarriedCommand, 'call' | 'args'>;
/** The value is the reply to what was carried. */
export const carry = shape(carried, octets(Number.MAX_SAFE_INTEGER), [LATER]);

/** The shard in which a new player begins. */
export function firstHomeOf(player: number, shards: readonly number[]): number | undefined {
  return shards[player % shards.length];
}

/** What was decided of a carried command; the refusal of the log itself, where it came to none. */
export function carriedReply(reply: Uint8Array): Reply {
  const outer = decodeReply(reply);
  return outer.kind === 'rejected' ? outer : decodeReply(decodeWith(carry.value, outer.value));
}

/** As the log replies to who carried the command. */
export function carryReply(decided: Uint8Array): Uint8Array {
  return encodeReply({ kind: 'done', order: 0, value: encodeWith(carry.value, decided) });
}

/** A number that no other command of the economy has: of the shard, the entry, and the place within it. */
export function numberOf(shard: number, order: number, place: number): number {
  if (shard < FIRST_SHARDS_MAX) return order + ORDERS * (place + PLACES * shard);
  const further = shard - FIRST_SHARDS_MAX;
  const lane = FURTHER_LANES - Math.floor(further / SHARED_BLOCKS);
  return numberOf(1 + (further % SHARED_BLOCKS), lane * LANE + (order % LANE), place);
}

/** Returns how many entries a shard can number, in a world with this many shards. Later numbers would be given twice. */
export function entriesMax(shard: number, shards: number): number {
  if (shard >= FIRST_SHARDS_MAX) return LANE;
  const lanes = shard === 0 ? 0 : Math.ceil((shards - FIRST_SHARDS_MAX - (shard - 1)) / SHARED_BLOCKS);
  return lanes > 0 ? (FURTHER_LANES + 1 - lanes) * LANE : ORDERS;
}

/** Rises from each number that a log gives to the next, as the numbers themselves do only where an entry gives one. */
export function turnOf(number: number): number {
  return (number % ORDERS) * PLACES + (Math.floor(number / ORDERS) % PLACES);
}

/** The shard, counted from 0, whose log gave the number. It knows only the first shards. */
export function shardOf(number: number): number {
  return Math.floor(number / (ORDERS * PLACES));
}

export function isDeferred(reply: Reply): boolean {
  return reply.kind === 'rejected' && reply.reason === LATER;
}

/** The log that is to be asked instead; `undefined` for any other reply. */
export function redirectOf(reply: Reply): number | undefined {
  return reply.kind === 'rejected' && reply.reason === ELSEWHERE ? Number.parseInt(reply.detail ?? '', 10) : undefined;
}

/** Where a log stands, as `Surroundings` of `world/core/feature` say. */
interface LogPlace {
  readonly number: number;
  readonly name: string;
  readonly shard?: number;
  readonly zoneOf?: number;
  regionNamed?(name: string): number | undefined;
}

/** Rows that one table ever numbers: a thousand a second for 34 years. */
const SPAN: number = 2 ** 40;

/**
 * The number of the row that is the `counter`th of its table in this log, from 1; no other log of the world gives it. A log that
 * has a feature for itself counts 1, 2, 3. Regions, zones and shards count in a span each, so that a row can be sent
 * to another log.
 */
export function idIn(log: LogPlace, counter: number): number {
  return isRegionLog(log) ? SPAN * log.number + counter : numberOf(log.shard ?? 0, counter, 0);
}

/** Returns whether this log is a region or one of its zones. */
export function isRegionLog({ number, name, zoneOf, regionNamed }: LogPlace): boolean {
  return zoneOf !== undefined || regionNamed?.(name) === number;
}

/** Returns the counter from which `idIn` made this number, or `undefined` if another log made it. */
export function counterOf(log: LogPlace, id: number): number | undefined {
  const counter = id - idIn(log, 0);
  return counter >= 0 && counter < ((log.shard ?? 0) > 0 ? LANE : SPAN) ? counter : undefined;
}

/** Returns the number of the region or zone that gave a row this number. */
export function logOfId(id: number): number {
  return Math.floor(id / SPAN);
}
