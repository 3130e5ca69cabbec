// Parses and formats the text frames between players and gateways, and lists the close codes.
//
// Gateways and the client both use it. All text is JSON, and `motion.ts` has the binary frames.
// `docs/reference/protocol.md` describes them for other languages.
// Every frame from outside is bounded and checked here. A `null` field counts as absent. An unknown field is ignored,
// because a later version may define it.
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import { stated } from '../../base/stated.ts';
import type { PlaceAtOne } from '../../base/acked-at-one.ts';
import { shortened } from '../../base/shortened.ts';
import { type AckLevel, ackLevels, BOUND_MS_MAX } from '../calls/levels.ts';
import { isObject } from '../json-checks.ts';
import { integer, object, type Schema, text } from '../schema.ts';

/** A longer text frame is malformed. Counted in UTF-16 units here; a gateway also bounds the bytes. */
export const PLAYER_FRAME_BYTES_MAX: number = 16 * 1024;
/** A client that reads lists of frames has this in the query of its address. It may send lists once it has got one. */
export const READS_LISTS = 'lists=1';
/** A log-in names the formats that its client reads. They aren't arguments, because an older gateway would refuse those. */
export const FORMATS = ['coded-tiles', 'nested-edits', 'door'] as const;
export type Format = (typeof FORMATS)[number];
/** A list is a JSON array of 1 to so many frames. It's no longer than a single frame may be. */
export const LIST_FRAMES_MAX = 256;
/** Calls of one link that have no answer yet: one more closes the link as `too-many-calls`. */
export const OUTSTANDING_CALLS_MAX = 64;
/** A link that has not logged in or resumed by then is closed as `not-logged-in-in-time`. */
export const LOGIN_DEADLINE_MS = 10_000;
/** Pushed with an `Entered` when another region has the player: they walked there, or it had to begin anew. */
export const CROSSED_PUSH = 'position.entered';
/** Pushed with a `RegionLost` to those whom a promotion cost something that they were told was done. */
export const REGION_LOST_PUSH = 'region-lost';
/** Carries the results and changes of live queries. */
export const WATCHED_PUSH = 'watched';
/** Sent before an answer or a push that a slow link takes long to bring, so that nobody takes the link for dead. */
export const LONG_ANSWER_PUSH = 'long-answer';
/** Half of the session is over, and a log-in would work now. */
export const RENEW_PUSH = 'renew';
/** From so many bytes on an answer is a long one. */
export const LONG_ANSWER_BYTES: number = 32 * 1024;
/** The detail of `session-expired` and `token-expired` if somebody has ended the session before its time. */
export const SIGNED_OUT = 'signed-out';
/** A longer name of a call is malformed. */
export const CALL_NAME_MAX = 64;
const COMMAND_ID_MAX = 64;
const DIGIT_ZERO = 0x30;
const ERROR_TEXT_MAX = 512;
const REASON_MAX = 64;
const DETAIL_MAX = 2_048;
const RETRY_AFTER_MS_MAX = 60_000;
export const SLIP_MAX = 256;

/**
 * Reports this session's commands that were acknowledged with `one` and then lost in a failover. A command is lost if
 * its outcome has this `epoch`, and an `order` from `from` to `to`.
 */
export interface RegionLost {
  /** The name of the region. */
  readonly region: string;
  /** The epoch in which the commands were answered. */
  readonly epoch: number;
  /** The `order` of the first lost command. */
  readonly from: number;
  /** The `order` of the last lost command. */
  readonly to: number;
}

const place = integer(0, Number.MAX_SAFE_INTEGER);
export const regionLost: Schema<RegionLost> = object({
  region: text(1, 32),
  epoch: place,
  from: place,
  to: place,
});

/** `id` is that of the call, or 0 before a push. */
export const longAnswer: Schema<{ readonly id: number; readonly bytes: number }> = object({ id: place, bytes: place });

/**
 * Reasons for which a gateway may reject any call, besides those of the call's own `Shape`; the
 * groups' are in `command.ts`.
 */
export type CommonRefusal =
  | 'unknown-call'
  | 'not-allowed'
  | 'bad-arguments'
  | 'not-logged-in'
  | 'already-logged-in'
  | 'command-id-missing'
  | 'foreign-command-id';

/** Logs refuse calls of banned and muted players, too: see `SanctionRefusal` in `sanction-calls.ts`. */
export type CloseName =
  | 'malformed-frame'
  | 'not-logged-in-in-time'
  | 'replaced'
  | 'too-many-calls'
  | 'too-slow'
  | 'node-leaving'
  | 'binary-before-entering'
  | 'too-many-log-ins'
  | 'banned'
  | 'signed-out'
  | 'departed';

export interface Closing {
  readonly code: number;
  /** For the player's developer; at most 123 bytes, as WebSocket demands. */
  readonly reason: string;
}

/** Why a gateway closes a link. After all but `replaced` a client may come back at once. */
export const closings: Readonly<Record<CloseName, Closing>> = {
  'malformed-frame': { code: 4001, reason: 'malformed-frame: a frame was not as documented' },
  'not-logged-in-in-time': {
    code: 4002,
    reason: 'not-logged-in-in-time: register, log in or resume within 10 s',
  },
  replaced: { code: 4003, reason: 'replaced: this player logged in on another link' },
  'too-many-calls': { code: 4004, reason: 'too-many-calls: at most 64 may be unanswered' },
  'too-slow': { code: 4005, reason: 'too-slow: what was sent to you is not being read' },
  'node-leaving': { code: 4006, reason: 'node-leaving: this node stops; resume at another one' },
  'binary-before-entering': {
    code: 4007,
    reason: 'binary-before-entering: call position.enter before the motion lane',
  },
  'too-many-log-ins': {
    code: 4008,
    reason: 'too-many-log-ins: five log-ins on this link were refused',
  },
  banned: { code: 4009, reason: 'banned: call moderation.mine for the reason and the end' },
  'signed-out': { code: 4010, reason: 'signed-out: this session was ended, so log in again' },
  departed: { code: 4011, reason: 'departed: resume to find your realm; no unanswered call was taken' },
};

/** What a player asks. `args` are unchecked: the call's own schema does that. */
export interface PlayerFrame {
  /** The player's own number for this call on this link, echoed in the answer. */
  readonly id: number;
  readonly call: string;
  readonly args: unknown;
  readonly commandId: string | undefined;
  /** Every command of the session with a lower number has had its answer; 0 when not told. */
  readonly answeredBelow: number;
  /** Of a regional call: the region that it goes to, by name. */
  readonly region?: string | undefined;
  /** Of a regional command: how safe it must be before it is answered. */
  readonly ack?: AckLevel | undefined;
  /** Of a regional query: how old the answer may be, or what it must have seen. */
  readonly bound?: StatedBound | undefined;
  /** A regional command names the motion update that has the player's place at the call. */
  readonly step?: number | undefined;
  /** Of a log-in or registration: what an earlier answer gave out with a place in the line. */
  readonly slip?: string | undefined;
  /** Of any call that logs in: which description of the world's calls the client has, empty for none. */
  readonly calls?: string | undefined;
  /** Of any call that logs in: whether the client wants to hear of other gateways. */
  readonly gateways?: true | undefined;
  /** A call that logs in may ask the gateway to open a new player's holdings. */
  readonly holdings?: true | undefined;
  /** A call that logs in may name the optional formats that the client reads. */
  readonly reads?: readonly Format[] | undefined;
  /** A call that logs in may name the realm in which a new player wants to live. */
  readonly realm?: string | undefined;
  /** A call that logs in may name the game's version. */
  readonly version?: string | undefined;
  /** A client that sends a password from memory names its last token. The log-in fails if that session was signed out. */
  readonly renews?: string | undefined;
  /** Of any call that logs in: the device that the world shall know from then on. Unchecked, as `args` are. */
  readonly device?: unknown;
}

/**
 * How fresh the answer to a regional query must be. `msOld` is the greatest age of the state, up to 60,000 ms. `epoch`
 * and `order` demand a state that includes an outcome from that region, even another player's.
 */
export type StatedBound = { readonly msOld: number } | { readonly epoch: number; readonly order: number };

export type ServerFrame =
  | {
      readonly kind: 'outcome';
      readonly id: number;
      readonly outcome: Outcome<unknown>;
      /** Where a region decided it, when a single disk had it: to be handed in when resuming. */
      readonly atOne?: PlaceAtOne;
    }
  | { readonly kind: 'push'; readonly push: string; readonly value: unknown }
  | { readonly kind: 'error'; readonly error: string };

type Routing = Pick<PlayerFrame, 'region' | 'ack' | 'bound'>;
type Decided = Extract<Outcome<unknown>, { kind: 'done' | 'rejected' }>;
type GivenRouting = { readonly [Name in keyof Routing]: unknown };
type Writable<Shape> = { -readonly [Name in keyof Shape]: Shape[Name] };

/**
 * Returns the frames in a player's text message, which is one frame or a list. `playerFrameOf` checks each.
 * Throws `InvalidInputError` with a sentence for the sender. The gateway then closes the link.
 */
export function playerFramesIn(text: string): readonly unknown[] {
  return framesIn(bounded(text));
}

/** Returns the unchecked frames in a text message of either side. Throws `InvalidInputError` for a bad list or JSON. */
export function framesIn(text: string): readonly unknown[] {
  const given = jsonIn(text);
  if (!Array.isArray(given)) return [given];
  if (given.length > 0 && given.length <= LIST_FRAMES_MAX) return given;
  throw new InvalidInputError(
    `a text frame must be a JSON object, and a list must have 1 to ${LIST_FRAMES_MAX} of them`,
  );
}

/** Reads a text that must be a single frame. Throws like `playerFramesIn`. */
export function parsePlayerFrame(text: string): PlayerFrame {
  return playerFrameOf(jsonIn(bounded(text)));
}

function bounded(text: string): string {
  if (text.length <= PLAYER_FRAME_BYTES_MAX) return text;
  throw new InvalidInputError(`a frame may have at most ${PLAYER_FRAME_BYTES_MAX} bytes`);
}

/** Checks one frame of `playerFramesIn`, and throws like it. */
export function playerFrameOf(given: unknown): PlayerFrame {
  const fields = fieldsOf(given);
  const { id, call, args = null, slip, calls, step, realm, reads, version, renews } = fields;
  const commandId = fields['commandId'] ?? undefined;
  const answeredBelow = fields['answeredBelow'] ?? 0;
  const device = fields['device'] ?? undefined;
  if (!isCount(id) || id === 0) {
    throw new InvalidInputError('id must be an integer from 1 to 2^53-1');
  }
  if (typeof call !== 'string' || call.length === 0 || call.length > CALL_NAME_MAX) {
    throw new InvalidInputError(`call must be text of 1 to ${CALL_NAME_MAX} characters`);
  }
  if (commandId !== undefined && !isShortText(commandId)) {
    throw new InvalidInputError(`commandId must be text of 1 to ${COMMAND_ID_MAX} characters`);
  }
  if (!isCount(answeredBelow)) {
    throw new InvalidInputError('answeredBelow must be an integer from 0 to 2^53-1');
  }
  const frame: Writable<PlayerFrame> = { id, call, args, commandId, answeredBelow };
  addRouting(frame, fields);
  if (typeof step === 'number') frame.step = step;
  if (isSlip(slip)) frame.slip = slip;
  if (typeof calls === 'string') frame.calls = calls;
  if (fields['gateways'] === true) frame.gateways = true;
  if (fields['holdings'] === true) frame.holdings = true;
  if (Array.isArray(reads)) frame.reads = FORMATS.filter((format) => reads.includes(format));
  if (typeof realm === 'string') frame.realm = realm;
  if (typeof version === 'string') frame.version = version;
  if (typeof renews === 'string') frame.renews = renews;
  if (device !== undefined) frame.device = device;
  return frame;
}

/** What a regional call says besides its arguments. Throws `InvalidInputError` for what a gateway would not read. */
export function routingOf(given: GivenRouting): Routing {
  const routing = {};
  addRouting(routing, given);
  return routing;
}

function addRouting(routing: Writable<Routing>, given: GivenRouting): void {
  const region = given.region ?? undefined;
  const ack = given.ack ?? undefined;
  const bound = given.bound ?? undefined;
  if (region !== undefined && !isShortText(region)) {
    throw new InvalidInputError(`region must be text of 1 to ${COMMAND_ID_MAX} characters`);
  }
  if (region !== undefined) routing.region = region;
  if (ack !== undefined) routing.ack = ackOf(ack);
  if (bound !== undefined) routing.bound = boundOf(bound);
}

function ackOf(given: unknown): AckLevel {
  const level = ackLevels.find((each) => each === given);
  if (level === undefined) throw new InvalidInputError(`ack must be one of ${ackLevels.join(', ')}`);
  return level;
}

function boundOf(given: unknown): StatedBound {
  const { msOld, epoch, order } = isObject(given) ? stated(given) : {};
  const isPlace = epoch !== undefined || order !== undefined;
  if (isCount(msOld) && msOld <= BOUND_MS_MAX && !isPlace) return { msOld };
  if (isCount(epoch) && isCount(order) && msOld === undefined) return { epoch, order };
  throw new InvalidInputError(
    `bound must be {"msOld": 0 to ${BOUND_MS_MAX}} or {"epoch": ..., "order": ...} of an outcome`,
  );
}

/** The inverse of `parsePlayerFrame`, for clients. */
export function formatPlayerFrame(frame: PlayerFrame): string {
  // Commands are the frequent frames, and need no copy.
  return JSON.stringify(frame.answeredBelow === 0 ? { ...frame, answeredBelow: undefined } : frame);
}

/** A command's place: the log-in it belongs to and its number within it, from 1. */
export interface CommandId {
  readonly session: number;
  readonly number: number;
}

export function formatCommandId(id: CommandId): string {
  return `${id.session}.${id.number}`;
}

/** `undefined` for any text that `formatCommandId` would not write. */
export function parseCommandId(text: string): CommandId | undefined {
  const dot = text.indexOf('.');
  const session = countIn(text, 0, dot);
  const number = countIn(text, dot + 1, text.length);
  return session > 0 && number > 0 ? { session, number } : undefined;
}

/** Returns 0 unless the characters are the digits of a safe integer, without a leading zero. */
function countIn(text: string, from: number, to: number): number {
  let count = 0;
  for (let at = from; at < to; at++) {
    const digit = text.charCodeAt(at) - DIGIT_ZERO;
    if (digit < (at === from ? 1 : 0) || digit > 9) return 0;
    count = count * 10 + digit;
  }
  return Number.isSafeInteger(count) ? count : 0;
}

/** `atOne`: the outcome's place, when it was answered with a single disk having it. */
export function formatOutcome(id: number, outcome: Outcome<unknown>, atOne?: PlaceAtOne): string {
  if (atOne === undefined) return JSON.stringify({ id, outcome });
  const { region, epoch } = atOne;
  return JSON.stringify({ id, outcome, atOne: { region, epoch } });
}

/** `valueJson` is JSON already: a push is turned into text once, however many players hear it. */
export function formatPush(push: string, valueJson: string): string {
  return `{"push":${JSON.stringify(push)},"value":${valueJson}}`;
}

/** The last frame before a link is closed as `malformed-frame`. */
export function formatError(error: string): string {
  return JSON.stringify({ error: shortened(error, ERROR_TEXT_MAX) });
}

/** Throws `InvalidInputError` for what no gateway sends; values are taken as they are. */
export function parseServerFrame(text: string): ServerFrame {
  return serverFrameOf(jsonIn(text));
}

/** Checks one frame of `framesIn`, and throws like `parseServerFrame`. */
export function serverFrameOf(given: unknown): ServerFrame {
  const { id, outcome, atOne = null, push, value, error, w } = fieldsOf(given);
  if (typeof push === 'string') return { kind: 'push', push, value: value ?? null };
  if (Array.isArray(w))
    return { kind: 'push', push: WATCHED_PUSH, value: { watch: w[0], state: w[1], edits: w.slice(2) } };
  if (typeof error === 'string') return { kind: 'error', error };
  if (!isCount(id)) throw new InvalidInputError('an answer without an id');
  const decided = outcomeOf(outcome);
  if (atOne === null) return { kind: 'outcome', id, outcome: decided };
  return { kind: 'outcome', id, outcome: decided, atOne: placeOf(atOne, decided) };
}

function placeOf(given: unknown, outcome: Outcome<unknown>): PlaceAtOne {
  const { region, epoch } = isObject(given) ? given : {};
  const order = 'order' in outcome ? outcome.order : undefined;
  if (!isShortText(region) || !isCount(epoch) || order === undefined) {
    throw new InvalidInputError('an answer at a place that is none');
  }
  return { region, epoch, order };
}

function outcomeOf(given: unknown): Outcome<unknown> {
  if (!isObject(given)) throw new InvalidInputError('an answer without an outcome');
  const { kind, value = null, reason, detail, retryAfterMs, place: inLine, slip, field } = given;
  switch (kind) {
    case 'done':
      return placed({ kind, value }, given);
    case 'rejected': {
      if (typeof reason !== 'string') throw new InvalidInputError('a refusal without a reason');
      const named = typeof field === 'string' ? { field: field.slice(0, DETAIL_MAX) } : {};
      return placed({ kind, reason: reason.slice(0, REASON_MAX), ...detailIn(detail), ...named }, given);
    }
    case 'unavailable': {
      const wait = isCount(retryAfterMs) ? retryAfterMs : 0;
      const again = { kind, retryAfterMs: Math.min(wait, RETRY_AFTER_MS_MAX), ...detailIn(detail) } as const;
      return isCount(inLine) ? { ...again, place: inLine, ...(isSlip(slip) ? { slip } : {}) } : again;
    }
    case 'uncertain':
      return { kind };
    default:
      throw new InvalidInputError('an outcome of an unknown kind');
  }
}

function placed(outcome: Writable<Decided>, { order, epoch }: Fields): Decided {
  if (isCount(order)) outcome.order = order;
  if (isCount(epoch)) outcome.epoch = epoch;
  return outcome;
}

function detailIn(detail: unknown): { readonly detail?: string } {
  return typeof detail === 'string' ? { detail: detail.slice(0, DETAIL_MAX) } : {};
}

interface Fields {
  readonly [name: string]: unknown;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new InvalidInputError('a text frame must be JSON', { cause });
  }
}

function fieldsOf(given: unknown): Fields {
  if (!isObject(given)) throw new InvalidInputError('a text frame must be a JSON object');
  return given;
}

function isCount(given: unknown): given is number {
  return typeof given === 'number' && Number.isSafeInteger(given) && given >= 0;
}

/** Any other is passed over: its owner then has the place that the gateway knows. */
function isSlip(given: unknown): given is string {
  return typeof given === 'string' && given.length > 0 && given.length <= SLIP_MAX;
}

function isShortText(given: unknown): given is string {
  return typeof given === 'string' && given.length > 0 && given.length <= COMMAND_ID_MAX;
}
