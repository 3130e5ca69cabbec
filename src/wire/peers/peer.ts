// Encodes the messages between nodes. Each message is the body of one frame.
//
// Replication messages stay opaque here. `protocols/raft`, `protocols/primary` and `protocols/gossip` encode them.
// - `ask` takes a command or query to the presumed leader. It gets exactly one `answer` while the link lasts.
// - `leads` announces a new leader, so that no gateway waits for the old one.
// - `notice` gives a gateway a push for one of its players.
// - `news` tells a gateway of changes that its watched queries may have read.
// - `incarnations` lists each node's known data folder.
// - `clock` answers `clock-asked`, so that a node notices a wrong clock.
// - `release` lists the rules that a node can run.
// - `prepared` says that a copy of a log can change its rules without a pause.
import { readTimeBills, type TimeBill, writeTimeBills } from './time-bills.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { type NodeId, nodeId } from '../../base/id.ts';
import { type KnownNode, knownNodes } from './incarnation.ts';
import { type AckLevel, type ReadBound, readBound, readLevel, writeBound, writeLevel } from '../calls/levels.ts';
import { type LinkNews, readLinkNews, writeLinkNews } from './link-news.ts';
import { type OutcomeRun, readRun, writeRun } from './outcomes.ts';

const NOTICE_BYTES_MAX: number = 64 * 1024;
const PUSH_NAME_MAX = 64;
const SHORT_PUSH_NAME: RegExp = new RegExp(`^[ -~]{0,${PUSH_NAME_MAX}}$`);
const RELEASE_MAX = 64;
const RULES_BYTES_MAX: number = 1024 * 1024;
const RETRY_AFTER_MS_MAX = 60_000;

/**
 * - `answered`: decided; the bytes are the state machine's reply. A region adds the epoch of its primary,
 *   so that the reply's place in the log can be told from that of a log that was lost.
 * - `moved`: not the leader, nothing happened; `leader` led `term`, as far as is known there.
 * - `unavailable`: nothing happened (no quorum, too much waiting, leaving). `isOverloaded`: the log has more work than it
 *   can answer in time, so the asker should send less.
 * - `uncertain`: proposed, and the outcome is not known there. The same command may be asked again.
 */
export type GroupAnswer =
  | { readonly kind: 'answered'; readonly reply: Uint8Array; readonly epoch?: number }
  | { readonly kind: 'moved'; readonly leader: NodeId | undefined; readonly term: number }
  | { readonly kind: 'unavailable'; readonly retryAfterMs: number; readonly isOverloaded?: true }
  | { readonly kind: 'uncertain' };

type Unavailable = Extract<GroupAnswer, { kind: 'unavailable' }>;

export function overloaded(retryAfterMs: number): Unavailable {
  return { kind: 'unavailable', retryAfterMs, isOverloaded: true };
}

export type PeerMessage =
  | LivenessMessage
  | { readonly kind: 'raft'; readonly group: number; readonly body: Uint8Array }
  | { readonly kind: 'region'; readonly region: number; readonly body: Uint8Array }
  /** Between the copies of the store without one order: see `protocols/gossip`. */
  | { readonly kind: 'store'; readonly body: Uint8Array }
  | {
      readonly kind: 'ask';
      /** The asker's own number for this ask, echoed in the answer. */
      readonly number: number;
      readonly group: number;
      readonly mode: 'command' | 'query';
      readonly body: Uint8Array;
      /** Handed on once already, by a copy that is not the primary: it is not handed on again. */
      readonly isForwarded?: boolean;
      /** The asker has no link to the group's leader, so the receiver should forward this ask. */
      readonly needsForwarding?: boolean;
      /** This query must not hang its receiver. */
      readonly needsTimeLimit?: boolean;
      /** Of a command to a region: how safe it must be before it is answered. */
      readonly level?: AckLevel | undefined;
      /** Of a query to a region: how new the state must be. */
      readonly bound?: ReadBound | undefined;
    }
  | { readonly kind: 'answer'; readonly number: number; readonly answer: GroupAnswer }
  /** Its sender was elected in that term, and leads for all it knows. */
  | { readonly kind: 'leads'; readonly group: number; readonly term: number }
  | {
      readonly kind: 'notice';
      /** 0 for everybody in `region` or, where none is named, for the nodes themselves. */
      readonly player: number;
      readonly region?: number;
      readonly push: string;
      /** JSON. */
      readonly value: string;
    }
  /** Carries a reply to the query `call`. `isFirst` promises further ones: see `services/calls/news-sender.ts`. */
  | {
      readonly kind: 'news';
      readonly log: number;
      readonly call: string;
      readonly isFirst: boolean;
      readonly reply: Uint8Array;
    }
  /** Of a region's space: see `space.ts`. */
  | { readonly kind: 'space'; readonly region: number; readonly body: Uint8Array }
  | {
      readonly kind: 'incarnations';
      /** Whether the other side is to tell what it knows. */
      readonly asks: boolean;
      readonly known: readonly KnownNode[];
    }
  /** `askedMs` is the asker's own monotonic time, echoed in the answer; `wallMs` Unix ms. */
  | { readonly kind: 'clock-asked'; readonly askedMs: number }
  | { readonly kind: 'clock'; readonly askedMs: number; readonly wallMs: number }
  /** `rules`: what each log is to have, as JSON: see `services/core/releases.ts`. Releases without it say nothing. */
  | { readonly kind: 'release'; readonly release: string; readonly rules: string }
  /** Sent only to nodes that know the same rules. */
  | { readonly kind: 'prepared'; readonly log: number }
  /** The sender has no room for more players: see `services/core/player-room.ts`. */
  | { readonly kind: 'full' }
  /** This shard has no room for more players, but others may have. */
  | { readonly kind: 'full-shard'; readonly log: number }
  /** The sender's heap is nearly full: see `services/core/memory-watch.ts`. */
  | { readonly kind: 'short-of-memory'; readonly isFull: boolean }
  /** The sender has this memory for one rule. `asks` says that it doesn't know the receiver's. */
  | { readonly kind: 'rule-memory'; readonly bytes: number; readonly asks: boolean }
  /** Handlers have taken the sender this time: see `runtime/later-time.ts`. */
  | { readonly kind: 'time-bills'; readonly bills: readonly TimeBill[] }
  /** Only worlds whose links open on demand send it. */
  | { readonly kind: 'link'; readonly news: LinkNews }
  /** The sender has this revision of the topology. Nodes send it only once the topology is in the log. */
  | { readonly kind: 'map'; readonly revision: number }
  /** One gateway asks another how many more players it takes. `askedMs` is the asker's own time. */
  | { readonly kind: 'room-asked'; readonly askedMs: number }
  | { readonly kind: 'room'; readonly askedMs: number; readonly room: number }
  /** Carries the checksums of a log's newest outcomes: see `services/core/outcome-checks.ts`. */
  | { readonly kind: 'outcomes'; readonly format: number; readonly log: number; readonly run: OutcomeRun };

const RAFT = 1;
const ASK_COMMAND = 2;
const ASK_QUERY = 3;
const ANSWERED = 4;
const MOVED = 5;
const UNAVAILABLE = 6;
const UNCERTAIN = 7;
const NOTICE = 8;
const LEADS = 9;
const REGION = 10;
const STORE = 11;
const NEWS = 14;
const BEAT = 16;
const BEAT_HEARD = 17;
const SPACE = 20;
const INCARNATIONS = 30;
const INCARNATIONS_ASKED = 31;
const CLOCK_ASKED = 40;
const CLOCK = 41;
const RELEASE = 42;
const PREPARED = 43;
const OUTCOMES = 60;
const FULL = 61;
const TOPOLOGY_REVISION = 62;
const FULL_SHARD = 65;
const SHORT_OF_MEMORY = 66;
const RULE_MEMORY = 67;
const TIME_BILLS = 68;
const LINK = 70;
const ROOM_ASKED = 90;
const ROOM = 91;

/** Throws for something to tell a player that could not be carried, or would be read as another thing. */
export function mustBeNotice(o: { readonly player: number; readonly push: string; readonly value: unknown }): void {
  const { player, push } = o;
  if (!Number.isSafeInteger(player) || player < 0) throw new InvalidInputError(`no player is ${player}`);
  const value = JSON.stringify(o.value) ?? 'null';
  // Most pushes are far below the limits, even if each character took three bytes.
  if (value.length * 3 <= NOTICE_BYTES_MAX && typeof push === 'string' && SHORT_PUSH_NAME.test(push)) return;
  decodePeerMessage(encodePeerMessage({ kind: 'notice', player, push, value }));
}

export function encodePeerMessage(message: PeerMessage): Uint8Array {
  const writer = new ByteWriter(128);
  switch (message.kind) {
    case 'raft':
      return writer.u8(RAFT).varint(message.group).bytes(message.body).finish();
    case 'region':
      return writer.u8(REGION).varint(message.region).bytes(message.body).finish();
    case 'store':
      return writer.u8(STORE).bytes(message.body).finish();
    case 'news':
      return encodeNews(writer, message);
    case 'ask':
      return encodeAsk(writer, message);
    case 'space':
      return writer.u8(SPACE).varint(message.region).bytes(message.body).finish();
    case 'beat':
      return writeLiveness(writer.u8(BEAT), message).finish();
    case 'beat-heard':
      return writeLiveness(writer.u8(BEAT_HEARD), message).finish();
    case 'answer':
      return encodeAnswer(writer, message.number, message.answer);
    case 'leads':
      return writer.u8(LEADS).varint(message.group).varint(message.term).finish();
    case 'notice':
      return writer
        .u8(NOTICE)
        .varint(message.player)
        .varint(message.region ?? 0)
        .text(message.push)
        .text(message.value)
        .finish();
    case 'incarnations':
      writer.u8(message.asks ? INCARNATIONS_ASKED : INCARNATIONS);
      knownNodes.encode(writer, message.known);
      return writer.finish();
    case 'clock-asked':
      return writer.u8(CLOCK_ASKED).varint(message.askedMs).finish();
    case 'clock':
      return writer.u8(CLOCK).varint(message.askedMs).varint(message.wallMs).finish();
    case 'release':
      return writer.u8(RELEASE).text(message.release).text(message.rules).finish();
    case 'prepared':
      return writer.u8(PREPARED).varint(message.log).finish();
    case 'room-asked':
      return writer.u8(ROOM_ASKED).varint(message.askedMs).finish();
    case 'room':
      return writer.u8(ROOM).varint(message.askedMs).varint(message.room).finish();
    case 'map':
      return writer.u8(TOPOLOGY_REVISION).varint(message.revision).finish();
    case 'link':
      return writeLinkNews(writer.u8(LINK), message.news).finish();
    case 'outcomes':
      return writeRun(writer.u8(OUTCOMES).u8(message.format).varint(message.log), message.run).finish();
    default:
      return writeRoom(writer, message).finish();
  }
}

/** These messages say how much room a node has. */
function writeRoom(
  writer: ByteWriter,
  message: Extract<PeerMessage, { kind: 'full' | 'full-shard' | 'short-of-memory' | 'rule-memory' | 'time-bills' }>,
): ByteWriter {
  if (message.kind === 'full') return writer.u8(FULL);
  if (message.kind === 'full-shard') return writer.u8(FULL_SHARD).varint(message.log);
  if (message.kind === 'short-of-memory') return writer.u8(SHORT_OF_MEMORY).u8(Number(message.isFull));
  if (message.kind === 'time-bills') return writeTimeBills(writer.u8(TIME_BILLS), message.bills);
  return writer.u8(RULE_MEMORY).varint(message.bytes).u8(Number(message.asks));
}

/**
 * Throws `InvalidInputError` for anything that `encodePeerMessage` did not make. Bodies and replies are
 * views of `bytes`.
 */
export function decodePeerMessage(bytes: Uint8Array): PeerMessage {
  const reader = new ByteReader(bytes);
  const message = decodeBody(reader);
  reader.end();
  return message;
}

export function linkFrame(news: LinkNews): Uint8Array {
  return encodePeerMessage({ kind: 'link', news });
}

export type NewsMessage = Extract<PeerMessage, { kind: 'news' }>;

function encodeNews(writer: ByteWriter, { log, call, isFirst, reply }: NewsMessage): Uint8Array {
  return writer.u8(NEWS).varint(log).text(call).u8(Number(isFirst)).bytes(reply).finish();
}

function decodeNews(reader: ByteReader): NewsMessage {
  return { kind: 'news', log: reader.varint(), call: reader.text(), isFirst: reader.u8() === 1, reply: reader.view() };
}

type AskMessage = Extract<PeerMessage, { kind: 'ask' }>;

/** The flags of an ask. */
const FORWARDED = 1;
const TIME_LIMITED = 2;
const NEEDS_FORWARDING = 4;

function encodeAsk(writer: ByteWriter, message: AskMessage): Uint8Array {
  const isCommand = message.mode === 'command';
  writer
    .u8(isCommand ? ASK_COMMAND : ASK_QUERY)
    .varint(message.number)
    .varint(message.group);
  if (isCommand) writeLevel(writer, message.level);
  else writeBound(writer, message.bound);
  writer.u8(
    (message.isForwarded === true ? FORWARDED : 0) |
      (message.needsTimeLimit === true ? TIME_LIMITED : 0) |
      (message.needsForwarding === true ? NEEDS_FORWARDING : 0),
  );
  return writer.bytes(message.body).finish();
}

function decodeAsk(reader: ByteReader, mode: AskMessage['mode']): AskMessage {
  const number = reader.varint();
  const group = reader.varint();
  const level = mode === 'command' ? readLevel(reader) : undefined;
  const bound = mode === 'query' ? readBound(reader) : undefined;
  const flags = reader.u8();
  const body = reader.view();
  let ask: AskMessage;
  if (level !== undefined) ask = { kind: 'ask', number, group, mode, body, level };
  else if (bound !== undefined) ask = { kind: 'ask', number, group, mode, body, bound };
  else ask = { kind: 'ask', number, group, mode, body };
  if ((flags & TIME_LIMITED) !== 0) ask = { ...ask, needsTimeLimit: true };
  if ((flags & NEEDS_FORWARDING) !== 0) ask = { ...ask, needsForwarding: true };
  return (flags & FORWARDED) === 0 ? ask : { ...ask, isForwarded: true };
}

function encodeAnswer(writer: ByteWriter, number: number, answer: GroupAnswer): Uint8Array {
  switch (answer.kind) {
    case 'answered':
      return writer
        .u8(ANSWERED)
        .varint(number)
        .varint(answer.epoch ?? 0)
        .bytes(answer.reply)
        .finish();
    case 'moved':
      return writer
        .u8(MOVED)
        .varint(number)
        .varint(answer.leader ?? 0)
        .varint(answer.term)
        .finish();
    case 'unavailable':
      return writer.u8(UNAVAILABLE).varint(number).varint(packRefusal(answer)).finish();
    case 'uncertain':
      return writer.u8(UNCERTAIN).varint(number).finish();
  }
}

/** The lowest bit of the time says whether the log is overloaded. */
function packRefusal({ retryAfterMs, isOverloaded }: Unavailable): number {
  const evenMs = 2 * Math.ceil(Math.min(retryAfterMs, RETRY_AFTER_MS_MAX) / 2);
  return isOverloaded === true ? evenMs + 1 : evenMs;
}

function unpackRefusal(packed: number): Unavailable {
  const retryAfterMs = Math.min(packed - (packed % 2), RETRY_AFTER_MS_MAX);
  return packed % 2 === 1 ? overloaded(retryAfterMs) : { kind: 'unavailable', retryAfterMs };
}

function readNotice(reader: ByteReader): PeerMessage {
  const player = reader.varint();
  const region = reader.varint();
  const push = reader.text(PUSH_NAME_MAX);
  const value = reader.text(NOTICE_BYTES_MAX);
  return region === 0 ? { kind: 'notice', player, push, value } : { kind: 'notice', player, region, push, value };
}

function readMoved(reader: ByteReader): PeerMessage {
  const [number, leader, term] = [reader.varint(), reader.varint(), reader.varint()];
  return { kind: 'answer', number, answer: { kind: 'moved', leader: leader === 0 ? undefined : nodeId(leader), term } };
}

function decodeBody(reader: ByteReader): PeerMessage {
  const tag = reader.u8();
  switch (tag) {
    case RAFT:
      return { kind: 'raft', group: reader.varint(), body: reader.view() };
    case REGION:
      return { kind: 'region', region: reader.varint(), body: reader.view() };
    case NEWS:
      return decodeNews(reader);
    case STORE:
      return { kind: 'store', body: reader.view() };
    case ASK_COMMAND:
      return decodeAsk(reader, 'command');
    case ASK_QUERY:
      return decodeAsk(reader, 'query');
    case ANSWERED: {
      const number = reader.varint();
      const epoch = reader.varint();
      const reply = reader.view();
      const answer: GroupAnswer = epoch === 0 ? { kind: 'answered', reply } : { kind: 'answered', reply, epoch };
      return { kind: 'answer', number, answer };
    }
    case MOVED:
      return readMoved(reader);
    case UNAVAILABLE:
      return { kind: 'answer', number: reader.varint(), answer: unpackRefusal(reader.varint()) };
    case UNCERTAIN:
      return { kind: 'answer', number: reader.varint(), answer: { kind: 'uncertain' } };
    case SPACE:
      return { kind: 'space', region: reader.varint(), body: reader.bytes() };
    case LEADS:
      return { kind: 'leads', group: reader.varint(), term: reader.varint() };
    case NOTICE:
      return readNotice(reader);
    default:
      return decodeAboutNode(tag, reader);
  }
}

/** Reads the messages that concern a node itself, and not the calls of a log. */
function decodeAboutNode(tag: number, reader: ByteReader): PeerMessage {
  switch (tag) {
    case INCARNATIONS:
    case INCARNATIONS_ASKED: {
      const known = knownNodes.decode(reader);
      return { kind: 'incarnations', asks: tag === INCARNATIONS_ASKED, known };
    }
    case CLOCK_ASKED:
      return { kind: 'clock-asked', askedMs: reader.varint() };
    case CLOCK:
      return { kind: 'clock', askedMs: reader.varint(), wallMs: reader.varint() };
    case RELEASE:
      return { kind: 'release', release: reader.text(RELEASE_MAX), rules: reader.text(RULES_BYTES_MAX) };
    case PREPARED:
      return { kind: 'prepared', log: reader.varint() };
    case ROOM_ASKED:
      return { kind: 'room-asked', askedMs: reader.varint() };
    case ROOM:
      return { kind: 'room', askedMs: reader.varint(), room: reader.varint() };
    case TOPOLOGY_REVISION:
      return { kind: 'map', revision: reader.varint() };
    case LINK:
      return { kind: 'link', news: readLinkNews(reader) };
    case FULL_SHARD:
      return { kind: 'full-shard', log: reader.varint() };
    case SHORT_OF_MEMORY:
      return { kind: 'short-of-memory', isFull: reader.u8() === 1 };
    case RULE_MEMORY:
      return { kind: 'rule-memory', bytes: reader.varint(), asks: reader.u8() === 1 };
    case TIME_BILLS:
      return { kind: 'time-bills', bills: readTimeBills(reader) };
    case FULL:
      return { kind: 'full' };
    case OUTCOMES:
      return { kind: 'outcomes', format: reader.u8(), log: reader.varint(), run: readRun(reader) };
    case BEAT:
      return readBeat(reader);
    case BEAT_HEARD:
      return readBeatHeard(reader);
    default:
      throw new InvalidInputError(`peer message ${tag}`);
  }
}

type LivenessMessage =
  | {
      readonly kind: 'beat';
      /** Of the process that beats; a later start has a higher one. */
      readonly incarnation: number;
      readonly sequence: number;
      /** The placement group, and the panel by which the node counts its lease. It's absent without panels. */
      readonly to?: { readonly group: number; readonly panel: number };
    }
  | {
      readonly kind: 'beat-heard';
      readonly incarnation: number;
      readonly sequence: number;
      /** The newest incarnation of the asker that the witness knows. */
      readonly known: number;
      /** False while the witness's word that the asker failed stands. */
      readonly counts: boolean;
      /** The placement group, if the beat named one. */
      readonly group?: number;
    };

function writeLiveness(writer: ByteWriter, message: LivenessMessage): ByteWriter {
  writer.varint(message.incarnation).varint(message.sequence);
  if (message.kind === 'beat') {
    return message.to === undefined ? writer : writer.varint(message.to.group).varint(message.to.panel);
  }
  writer.varint(message.known).u8(message.counts ? 1 : 0);
  return message.group === undefined ? writer : writer.varint(message.group);
}

/**
 * Beats, by which region nodes prove to witnesses that they live, and what witnesses answer.
 * `peer.ts` puts them into frames. They are small and many: five a second from each region node.
 */
function readBeat(reader: ByteReader): LivenessMessage {
  const beat = { kind: 'beat', incarnation: reader.varint(), sequence: reader.varint() } as const;
  return reader.remaining === 0 ? beat : { ...beat, to: { group: reader.varint(), panel: reader.varint() } };
}

function readBeatHeard(reader: ByteReader): LivenessMessage {
  return {
    kind: 'beat-heard',
    incarnation: reader.varint(),
    sequence: reader.varint(),
    known: reader.varint(),
    counts: reader.u8() === 1,
    ...(reader.remaining === 0 ? {} : { group: reader.varint() }),
  };
}
