// Describes the calls of `shards`, for services, operators and players.
import { shape } from '../calls/call-shape.ts';
import { CARRIED_ITEMS_MAX, SHARDS_MAX } from './journeys.ts';
import {
  boolean,
  type Form,
  formOf,
  type Infer,
  integer,
  list,
  nothing,
  object,
  type Schema,
  text,
} from '../schema.ts';
import { LOG_NUMBER_MAX } from '../topology/topology-calls.ts';

/** In one entry. */
export const MOVED_AT_ONCE = 256;
/** As many as a session may have under way. */
const UNDER_WAY_MAX = 1_024;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const player = integer(1, Number.MAX_SAFE_INTEGER);
const log = integer(1, LOG_NUMBER_MAX);

const shardsAudit = object({
  residents: count,
  /** Residents who are to live elsewhere, and wait for answers. */
  leaving: count,
  /** Commands by which players were to move, ever. */
  moves: count,
  /** To and from all other shards, ever: what was sent and not taken is on its way. */
  goldSent: count,
  goldTaken: count,
  itemsSent: count,
  itemsTaken: count,
  /** Commands of residents that other shards decide. */
  openVisits: count,
  oldestVisitMs: count,
  /** Events that brought something else than was sent: 0, always. */
  miscounts: count,
});
const stackTraffic = object({ kind: text(1, 128), sent: count, taken: count });
/** How many of a kind a shard ever sent to the others, and took from them. */
export type StackTraffic = Infer<typeof stackTraffic>;
const stacks = list(stackTraffic, Number.MAX_SAFE_INTEGER);
/** Only a world with a catalogue has `stacks`. */
export type ShardsAudit = Infer<typeof shardsAudit> & { readonly stacks?: readonly StackTraffic[] };

/** It reads the audit of a world with or without a catalogue. */
const anyAudit: Schema<ShardsAudit> = {
  form: { kind: 'object', fields: { ...fieldsOf(formOf(shardsAudit)), stacks: formOf(stacks) } },
  parse(input, path) {
    const { stacks: given, ...rest } = { ...(input as { readonly stacks?: unknown }) };
    const plain = shardsAudit.parse(rest, path);
    return given === undefined ? plain : { ...plain, stacks: stacks.parse(given, `${path}.stacks`) };
  },
  encode(writer, value) {
    shardsAudit.encode(writer, value);
    if (value.stacks !== undefined) stacks.encode(writer, value.stacks);
  },
  decode(reader) {
    const plain = shardsAudit.decode(reader);
    return reader.remaining === 0 ? plain : { ...plain, stacks: stacks.decode(reader) };
  },
};

function fieldsOf(form: Form): Readonly<Record<string, Form>> {
  return form.kind === 'object' ? form.fields : {};
}

/** What a command of a player's has taken to another shard, and has no answer yet. `sinceMs`: the log's time, Unix ms. */
const carriedAway = object({
  gold: count,
  items: list(object({ id: count, kind: text(1, 128) }), CARRIED_ITEMS_MAX),
  sinceMs: count,
});

/** Says where a player lives, and gives a new one a home. */
export const settlePlayer = shape(object({ player, among: list(log, SHARDS_MAX) }), object({ log }), []);
/** `log` is 0 for who lives in the log that is asked, or nowhere yet. */
export const whereLives = shape(object({ player }), object({ log: count, isKnown: boolean() }), []);
/** Players of these numbers, of whom there are some. They go on playing meanwhile. */
export const movePlayers = shape(object({ from: player, upTo: player, to: log }), object({ players: count }), []);
/** Returns the lowest number of a player after this one, or 0. */
export const playerAfter = shape(player, count, []);
export const auditPlainShards = shape(nothing, shardsAudit, []);
export const auditShards = shape(nothing, anyAudit, []);
export const underWay = shape(nothing, list(carriedAway, UNDER_WAY_MAX), []);
