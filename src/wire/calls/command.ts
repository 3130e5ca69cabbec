// Encodes commands, queries and replies, for the network and for the log.
//
// Gateways encode them, `world/group-machine` decodes them and hands the head to `protocols/sessions`.
// A command names its session and its number within it: that pair is applied at most once, ever.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { readCallName } from './call-names.ts';
import type { Shape } from './call-shape.ts';
import type { Place } from './calls.ts';
import { readPlace, writePlace } from '../heights.ts';
import { decodeWith, encodeWith, type Schema } from '../schema.ts';
import { type OtherPlayers, otherPlayers, seenPast } from '../space/turns.ts';

export const COMMAND_BYTES_MAX: number = 64 * 1024;
const COMMAND_VERSION = 1;
/** With the place of its caller behind all else. */
const PLACED_VERSION = 2;
/** Ends with a flag, the caller's place if the flag is 1, and the places of other players. */
const LOOKING_VERSION = 3;
/** Adds where the caller saw players and things. */
const REWOUND_VERSION = 4;
/** Follows a query's arguments. Then come a flag, and the player's place if the flag is 1. */
const PLACED_QUERY = Uint8Array.of(PLACED_VERSION);
export const REASON_MAX = 64;
export const DETAIL_MAX = 512;
const REJECTED = 0;
const DONE = 1;

export interface CommandEnvelope {
  /** The log-in it belongs to; 0 for our own services, whose commands need no session. */
  readonly session: number;
  /** When the session ends by the log's time: later, nothing of it is applied or repeated. */
  readonly sessionExpiresAtMs: number;
  /** Of this command within its session, from 1. Meaningless (0) without a session. */
  readonly number: number;
  /** Every command with a lower number has had its answer: the group may forget those. */
  readonly answeredBelow: number;
  readonly player: number;
  /** `feature.call`. */
  readonly call: string;
  readonly args: Uint8Array;
  /**
   * Where the player stood, if the rules of the call ask that: the region's primary writes it into the entry, so that every copy
   * decides alike.
   */
  readonly at?: Place;
  /** The primary adds these too, if the command sets `sees` or `locates`. */
  readonly others?: OtherPlayers;
}

/** What a command says about its session: enough to know whether it was applied before. */
export type CommandHead = Pick<CommandEnvelope, 'session' | 'sessionExpiresAtMs' | 'number' | 'answeredBelow'>;

/** Refusals that a session gives of its own accord: the command was not applied then. */
const sessionRefusals = [
  'session-expired',
  'session-mismatch',
  'already-answered',
  'too-many-outstanding',
  'too-many-sessions',
] as const;

const SESSION_REFUSALS: ReadonlySet<string> = new Set(sessionRefusals);

/** Whether the session refused a command, so that it was not applied then. */
export function isSessionRefusal(o: { readonly kind: string; readonly reason?: string }): boolean {
  return o.kind === 'rejected' && SESSION_REFUSALS.has(o.reason ?? '');
}

/**
 * Refusals of the group itself. `faulty-call`: the feature's code failed at it, and nothing of it was done.
 * `storage-used-up`: it would have added rows beyond its player's share. All others are given before a call is looked into.
 */
const outerRefusals = [
  'unreadable-command',
  'unknown-call',
  'not-allowed',
  'invalid-input',
  'faulty-call',
  'storage-used-up',
] as const;

export type GroupRefusal = (typeof outerRefusals)[number] | (typeof sessionRefusals)[number];
/** Reasons for which a group may reject any call, besides those of the call's own `Shape`. */
export const groupRefusals: readonly GroupRefusal[] = [...outerRefusals, ...sessionRefusals];

/** Of a command of our own services: no player, no session, harmless when repeated. */
export const OF_A_SERVICE = { session: 0, sessionExpiresAtMs: 0, number: 0, answeredBelow: 0, player: 0 } as const;

/**
 * Added to the number of a session whose player may not give goods away yet, such as a guest's. So every log knows it by the command
 * alone, and no gateway has to be trusted with it.
 */
export const BOUND_SESSIONS: number = 2 ** 48;

/** Whether the player of this session may not give goods away yet. */
export function isBoundSession(session: number): boolean {
  return session >= BOUND_SESSIONS && session < SERVICE_SESSIONS;
}

/** The place in the log of accounts that opened a player's session: it rises from each session to the next. */
export function sessionPlace(session: number): number {
  return session % BOUND_SESSIONS;
}

/**
 * Returns the session in which a gateway opens a player's holdings, because the client owns all numbers of the real one.
 * The twin is bound if the real session is. No log-in gets its number before the year 2109.
 *
 * Use it for nothing else: an unbound twin has a later `sessionPlace` than every real session, so no sign-out ends it.
 */
export function twinOf(session: number): number {
  return session + (isBoundSession(session) ? BOUND_SESSIONS : BOUND_SESSIONS / 2);
}

/** Undoes `twinOf` for an unbound session, and returns any other as it is. A bound twin has its session's place. */
export function withoutTwin(session: number): number {
  return session < BOUND_SESSIONS ? session % (BOUND_SESSIONS / 2) : session;
}

/** Sessions of our own services, which ask each thing of a log once: beyond all that players can have. */
export const SERVICE_SESSIONS: number = 2 ** 50;
/**
 * Of their numbers, from the lowest without an answer: enough that one which waits for a shard (`WAIT_MS` in
 * `world/shards`) holds up no others.
 */
export const SERVICE_OUTSTANDING_MAX = 16_384;
/** They never end. */
export const SERVICE_SESSION_END_MS: number = 2 ** 43;
/** A gateway adds this to a player's session, for its own commands about their account. Both sessions end together. */
export const ACCOUNT_SESSIONS: number = 7 * SERVICE_SESSIONS;

export function encodeCommand(command: CommandEnvelope): Uint8Array {
  const { at, others } = command;
  const lookingVersion = others?.past === undefined ? LOOKING_VERSION : REWOUND_VERSION;
  const writer = new ByteWriter(64 + command.args.length)
    .u8(others !== undefined ? lookingVersion : at === undefined ? COMMAND_VERSION : PLACED_VERSION)
    .varint(command.session)
    .varint(command.sessionExpiresAtMs)
    .varint(command.number)
    .varint(command.answeredBelow)
    .varint(command.player)
    .text(command.call)
    .bytes(command.args);
  if (others !== undefined) writer.u8(at === undefined ? 0 : 1);
  if (at !== undefined) writePlace(writer, at);
  if (others !== undefined) otherPlayers.encode(writer, others);
  if (others?.past !== undefined) seenPast.encode(writer, others.past);
  return writer.finish();
}

/** Throws `InvalidInputError` for anything that `encodeCommand` did not make. `args` is a view. */
export function decodeCommand(bytes: Uint8Array): CommandEnvelope {
  const reader = new ByteReader(bytes);
  const { session, sessionExpiresAtMs, number, answeredBelow } = readHead(reader);
  const command = {
    session,
    sessionExpiresAtMs,
    number,
    answeredBelow,
    player: reader.varint(),
    call: readCallName(reader, bytes),
    args: reader.view(COMMAND_BYTES_MAX),
  };
  const isLooking = bytes[0] === LOOKING_VERSION || bytes[0] === REWOUND_VERSION;
  const isPlaced = isLooking ? reader.u8() === 1 : bytes[0] === PLACED_VERSION;
  const placed = isPlaced ? { ...command, at: readPlace(reader) } : command;
  let others = isLooking ? otherPlayers.decode(reader) : undefined;
  if (others !== undefined && bytes[0] === REWOUND_VERSION) others = { ...others, past: seenPast.decode(reader) };
  reader.end();
  return others === undefined ? placed : { ...placed, others };
}

/** The command as its gateway sent it, without the places that the primary has added. */
export function askedCommand(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== PLACED_VERSION && bytes[0] !== LOOKING_VERSION && bytes[0] !== REWOUND_VERSION) return bytes;
  const { at: _at, others: _others, ...asked } = decodeCommand(bytes);
  return encodeCommand(asked);
}

/** The head alone, for less than a full decode costs; throws as `decodeCommand` does. */
export function decodeCommandHead(bytes: Uint8Array): CommandHead {
  return readHead(new ByteReader(bytes));
}

/** Throws as `decodeCommand` does. */
export function playerOfCommand(bytes: Uint8Array): number {
  const reader = new ByteReader(bytes);
  readHead(reader);
  return reader.varint();
}

function readHead(reader: ByteReader): CommandHead {
  const version = reader.u8();
  if (version < COMMAND_VERSION || version > REWOUND_VERSION) throw new InvalidInputError(`command version ${version}`);
  return {
    session: reader.varint(),
    sessionExpiresAtMs: reader.varint(),
    number: reader.varint(),
    answeredBelow: reader.varint(),
  };
}

export interface QueryEnvelope {
  readonly player: number;
  readonly call: string;
  readonly args: Uint8Array;
  /** A region's primary adds the player's place for its own log, if the rule asks. `null`: they aren't in the region. */
  readonly at?: Place | null;
}

export function encodeQuery({ player, call, args, at }: QueryEnvelope): Uint8Array {
  const writer = new ByteWriter(32 + args.length).varint(player).text(call).bytes(args);
  if (at !== undefined) writer.raw(PLACED_QUERY).u8(at === null ? 0 : 1);
  if (at) writePlace(writer, at);
  return writer.finish();
}

export function decodeQuery(bytes: Uint8Array): QueryEnvelope {
  const reader = new ByteReader(bytes);
  const query: QueryEnvelope = {
    player: reader.varint(),
    call: readCallName(reader, bytes),
    args: reader.view(COMMAND_BYTES_MAX),
  };
  if (reader.remaining === 0) return query;
  const at = reader.skipIfNext(PLACED_QUERY) && reader.u8() === 1 ? readPlace(reader) : null;
  reader.end();
  return { ...query, at };
}

/** What a state machine decided; the value still in the bytes of its call's schema. */
export type Reply = Extract<Outcome<Uint8Array>, { kind: 'done' | 'rejected' }> & {
  readonly order: number;
};

export function encodeReply(reply: Reply): Uint8Array {
  const writer = new ByteWriter(64).varint(reply.order);
  if (reply.kind === 'done') return writer.u8(DONE).bytes(reply.value).finish();
  if ((reply.detail?.length ?? 0) > DETAIL_MAX) noteLimit('refusal-detail');
  return writer
    .u8(REJECTED)
    .text(reply.reason)
    .text((reply.detail ?? '').slice(0, DETAIL_MAX))
    .finish();
}

/** Returns the bytes that `encodeReply` gives for `done` with the encoded value. */
export function encodeDone<Value>(order: number, schema: Schema<Value>, value: Value): Uint8Array {
  const writer = new ByteWriter(64).varint(order).u8(DONE);
  const lengthAt = writer.length;
  schema.encode(writer.u8(0), value);
  return writer.patchLength(lengthAt).finish();
}

export function decodeReply(bytes: Uint8Array): Reply {
  const reader = new ByteReader(bytes);
  const order = reader.varint();
  const tag = reader.u8();
  let reply: Reply;
  if (tag === DONE) {
    reply = { kind: 'done', order, value: reader.view() };
  } else if (tag !== REJECTED) {
    throw new InvalidInputError(`reply ${tag}`);
  } else {
    const reason = reader.text(REASON_MAX);
    const detail = reader.text(DETAIL_MAX * 4);
    reply = detail === '' ? { kind: 'rejected', order, reason } : { kind: 'rejected', order, reason, detail };
  }
  reader.end();
  return reply;
}

/** A call that our own services make: without a player or session, and harmless when repeated. */
export interface ServiceCall<Args, Value> {
  readonly name: string;
  readonly shape: Shape<Args, Value>;
}

/** In bytes, as a group or region takes it. */
export function serviceCommand<Args>(call: ServiceCall<Args, unknown>, args: Args, head?: CommandHead): Uint8Array {
  return encodeCommand({ ...OF_A_SERVICE, ...head, call: call.name, args: encodeWith(call.shape.args, args) });
}

/** In bytes, as a group or region takes it. */
export function serviceQuery<Args>(call: ServiceCall<Args, unknown>, args: Args): Uint8Array {
  return encodeQuery({ player: 0, call: call.name, args: encodeWith(call.shape.args, args) });
}

export function serviceRequest<Args>(
  mode: 'command' | 'query',
  call: ServiceCall<Args, unknown>,
  args: Args,
): Uint8Array {
  return mode === 'query' ? serviceQuery(call, args) : serviceCommand(call, args);
}

/** `undefined` for a refusal. Throws `InvalidInputError` for bytes that are no reply to this call. */
export function serviceValue<Args, Value>(call: ServiceCall<Args, Value>, bytes: Uint8Array): Value | undefined {
  const reply = decodeReply(bytes);
  return reply.kind === 'done' ? decodeWith(call.shape.value, reply.value) : undefined;
}
