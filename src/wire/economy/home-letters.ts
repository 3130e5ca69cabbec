// Describes the letters between the shards of an economy with homes.
//
// A letter travels in pieces, as events. So the letters from one log to another arrive once, and in order.
import { ByteReader, ByteWriter, startsWith } from '../../base/bytes.ts';
import type { EventShape } from '../events/events.ts';
import { PIECE_BYTES_MAX } from '../events/wide-events.ts';
import {
  boolean,
  type Infer,
  integer,
  list,
  nothing,
  nullable,
  object,
  octets,
  oneOf,
  type Schema,
  text,
} from '../schema.ts';
import { HOMES } from './homes.ts';

const MANY = Number.MAX_SAFE_INTEGER;
const count = integer(0, MANY);
const name = text(0, MANY);
const bytes = octets(MANY);

const stacks = list(object({ kind: name, count, locked: count }), MANY);
const goods = object({
  isOpen: boolean(),
  gold: count,
  goldLocked: count,
  items: list(object({ id: count, kind: name, lockedIn: count, packed: name }), MANY),
  worn: list(object({ item: count, slot: name }), MANY),
  stacks,
});
/** Holds a player's rows of the ledger, in their order. */
export type SlotGoods = Infer<typeof goods>;

export const slotSchema = object({
  player: count,
  /** Names the owned tables that the sender knows. */
  layout: count,
  /** Each journey has a higher ticket than the one before. The home gives it, or the hub if the player moves. */
  ticket: count,
  goods,
  /** Holds the player's rows of other features. */
  parts: list(object({ feature: name, bytes }), MANY),
});
/** A slot is all the state that belongs to one player. */
export type Slot = Infer<typeof slotSchema>;

export const dealSchema = object({ number: count, player: count, partners: list(count, MANY), what: name });
/** Says what has happened to a player's slot in another shard. `what` is for staff. */
export type Deal = Infer<typeof dealSchema>;

/** The totals say how much the sender had sent this way before. So a lost or doubled coin shows with the next slot. */
const counted = object({
  slot: slotSchema,
  goldBefore: count,
  itemsBefore: count,
  stacksBefore: list(count, MANY),
  /** The slot left at this time of the sender's audit log. */
  bookedMs: count,
  deal: nullable(dealSchema),
});
export type CountedSlot = Infer<typeof counted>;

export const workSchema = object({
  /** `carried` is a call inside `shards.carry`. `handler` is a `joined` or `left`. `hook` is an `advance` or `after`. */
  kind: oneOf(['call', 'carried', 'request', 'event', 'handler', 'timer', 'hook']),
  /** Names the rule for people. For a call or a handler, it's the name of the command. */
  rule: name,
  feature: name,
  /** Names the caller or owner. It's 0 if there is none. */
  player: count,
  /** Holds the call's arguments, the event, or the timer's row. */
  body: bytes,
  session: count,
  number: count,
  /** An event comes from this log, and a routed one has a serial number. */
  origin: count,
  serial: count,
  /** All tries draw their random numbers from these two. */
  seed: name,
  secret: nullable(bytes),
  /** Names the code that the first log ran when the work arrived. */
  rules: count,
});
/** Work is one run of a rule that any shard can try. */
export type Work = Infer<typeof workSchema>;

const answer = object({
  job: count,
  /**
   * `undone` work has had no effect, and its caller may ask again. `lacking` ends a visit in vain. So does `crossed`, but
   * the missing slots are only on visits of their own.
   */
  result: oneOf(['decided', 'undone', 'lacking', 'crossed']),
  reply: bytes,
  neededCaller: boolean(),
  hasDrawn: boolean(),
  homes: list(object({ player: count, log: count }), MANY),
});
export type JobAnswer = Infer<typeof answer>;

const features = list(name, MANY);
const stake = object({ gold: count, goldLocked: count, items: list(count, MANY), stacks, features });
/** Names what a job may take from a slot: these goods, and the owned rows of these features. */
export type SlotStake = Infer<typeof stake>;
const order = object({ items: list(count, MANY), stacks: list(name, MANY) });
export type GoodsOrder = Infer<typeof order>;

const search = object({ beforeMs: count, players: list(count, MANY), jobs: list(count, MANY) });

const movedColumns = { player: count, log: count, deal: nullable(dealSchema) };

const countColumns = { made: count, lettersLeft: count };

const BODIES = {
  ping: nothing,
  pong: nothing,
  /** The hub asks a home for this player's slot. */
  want: count,
  slot: counted,
  /** The hub tells a home that its player lives elsewhere now. */
  moved: object(movedColumns),
  /** The hub gathers the slots for this work. Any other log tries it once. */
  job: object({ job: count, work: workSchema, guest: nullable(counted) }),
  answer,
  /** The sender asks about the slots and jobs that it sent before `beforeMs`. The reply lists those that aren't there. */
  overdue: search,
  missing: search,
  /** The sender has made this many deals for the receiver. */
  count: object(countColumns),
  /** The sender has lost these of the receiver's deals. */
  gap: object({ after: count, upTo: count }),
  /** The receiver has lost these deals. */
  lost: list(dealSchema, MANY),
  /** The hub asks a home for a pledge. It travels as a longer `want`, so the previous release lends the slot. */
  stake: object({ player: count, seed: name, rule: name, stake }),
  /** A home sends a stake for the work with this seed. `view` is a copy of the whole slot. */
  pledge: object({ seed: name, view: slotSchema, features, stake: counted }),
  /** The hub returns the remains of a stake, and all that the rule has given. */
  redeem: object({ stake: counted, order }),
  /** After a loss, this log has the player's slot with this ticket. It travels as a longer `moved`. */
  claim: object({ ...movedColumns, ticket: count }),
  /** A hub that may have gone back has these slots of the receiver. It travels as a longer `count`. */
  rewound: object({ ...countColumns, loans: list(object({ player: count, ticket: count }), MANY) }),
};
export type LetterKind = keyof typeof BODIES;
export type LetterBody<Kind extends LetterKind> = Infer<(typeof BODIES)[Kind]>;
export type Letter = { [Kind in LetterKind]: { readonly kind: Kind; readonly body: LetterBody<Kind> } }[LetterKind];

const kinds = oneOf(Object.keys(BODIES) as LetterKind[]);
/** The previous release reads only the beginning of these letters. */
const SHORTER: Partial<Record<LetterKind, LetterKind>> = { stake: 'want', claim: 'moved', rewound: 'count' };
const LONGER: Partial<Record<LetterKind, LetterKind>> = { want: 'stake', moved: 'claim', count: 'rewound' };

export function encodeLetter({ kind, body }: Letter): Uint8Array {
  const writer = new ByteWriter(256);
  kinds.encode(writer, SHORTER[kind] ?? kind);
  (BODIES[kind] as Schema<unknown>).encode(writer, body);
  return writer.finish();
}

export function decodeLetter(letter: Uint8Array): Letter {
  const reader = new ByteReader(letter);
  const kind = kinds.decode(reader);
  const body = BODIES[kind].decode(reader);
  const longer = reader.remaining === 0 ? undefined : LONGER[kind];
  if (longer === undefined) return { kind, body } as Letter;
  return { kind: longer, body: BODIES[longer].decode(new ByteReader(letter.subarray(1))) } as Letter;
}

/** Returns the goods that a letter moves, if it moves any. */
export function countedIn({ kind, body }: Letter): CountedSlot | null {
  if (kind === 'pledge' || kind === 'redeem') return body.stake;
  return kind === 'slot' ? body : kind === 'job' ? body.guest : null;
}

/** `rules` names the sender's code, and `sentMs` is its log's time. `part` counts a letter's pieces from 0. */
const piece = object({ rules: count, sentMs: count, part: count, isLast: boolean(), bytes: octets(PIECE_BYTES_MAX) });
export type HomePiece = Infer<typeof piece>;
export const homePiece: EventShape<HomePiece> = { name: `${HOMES}.piece`, args: piece };

const PIECE_START = new ByteWriter().text(homePiece.name).finish();

export function isHomePiece(event: Uint8Array): boolean {
  return startsWith(event, PIECE_START);
}
