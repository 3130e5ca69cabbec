// Sends letters to other shards, joins the pieces that arrive, and knows which shards answer.
//
// 1. Sending never fails. Each letter belongs to a job or a slot, so the limit on jobs bounds the outboxes.
// 2. Taking a piece only stores it. So a shard always takes letters, and no piece ends among the skipped events.
import { joined } from '../../base/bytes.ts';
import { encodeLetter, type HomePiece, homePiece, type Letter } from '../../wire/economy/home-letters.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import { PIECE_BYTES_MAX } from '../../wire/events/wide-events.ts';
import type { EventContext } from '../core/feature.ts';
import { type HomeState, nextSerial, type Peer, placeIn } from './home-state.ts';
import type { Shard } from './shard.ts';

/** Work leaves only for a shard that has written within this time. So an outage strands few slots. */
const FRESH_MS = 2_000;
/** A shard counts as away if a ping has waited this long. An election takes much less. */
export const AWAY_MS = 10_000;
/** A log that writes letters looks this often for those that were lost. */
export const SEARCH_MS = 30_000;
/** Work and slots that wait for the end of comparing look this often. */
export const COMPARING_LOOK_MS = 250;

export function post(shard: Shard, to: number, letter: Letter): void {
  const { state, rules, nowMs, events, step } = shard;
  if (!state.peers.has(to)) state.peers.insert(peerIn(state, to));
  if (state.head.get().searchMs === null) state.head.update({ searchMs: nowMs + SEARCH_MS });
  const whole = encodeLetter(letter);
  for (let from = 0; from < whole.length; from += PIECE_BYTES_MAX) {
    const end = from + PIECE_BYTES_MAX;
    const piece = {
      rules,
      sentMs: nowMs,
      part: from / PIECE_BYTES_MAX,
      isLast: end >= whole.length,
      bytes: whole.subarray(from, end),
    };
    const how = { keep: 'always', isAnswer: true, order: step.index, nowMs } as const;
    events.state.outboxes.emit(to, encodeEvent(homePiece, piece), how);
  }
}

/** With the last piece, the whole letter waits to be read at the end of the entry. */
export function takePiece(state: HomeState, piece: HomePiece, { origin, nowMs }: EventContext): void {
  const { pieces, letters, peers } = state;
  const { rules, sentMs, part, isLast, bytes } = piece;
  const id = nextSerial(state, nowMs);
  if (pieces.count('origin', origin) !== part) {
    // One of the logs has lost entries, and with them a part of a letter.
    for (const each of pieces.by('origin', origin)) pieces.delete(each.id);
    if (part > 0) return;
  }
  if (!isLast) return void pieces.insert({ id, origin, bytes });
  const before = pieces.by('origin', origin);
  for (const each of before) pieces.delete(each.id);
  const whole = before.length === 0 ? bytes : joined([...before.map((each) => each.bytes), bytes]);
  letters.insert({ place: placeIn(origin, id), rules, sentMs, bytes: whole });
  peers.put({ ...peerIn(state, origin), rules, dueMs: nowMs });
}

/** Says whether a shard answers. Pings one that hasn't written lately. */
export function reach(shard: Shard, log: number): 'fresh' | 'pinged' | 'away' {
  const { state, nowMs } = shard;
  const peer = peerIn(state, log);
  if (peer.pingedMs !== null) return isSilent(peer, nowMs) ? 'away' : 'pinged';
  if (nowMs - peer.heardMs < FRESH_MS) return 'fresh';
  state.peers.put({ ...peer, pingedMs: nowMs });
  post(shard, log, { kind: 'ping', body: null });
  return 'pinged';
}

export function isSilent({ pingedMs }: Peer, nowMs: number): boolean {
  return pingedMs !== null && nowMs - pingedMs >= AWAY_MS;
}

/** Tells all peers that this log runs other code now. Letters that waited for that can be read on both sides. */
export function announceRules(shard: Shard): void {
  const { head, peers, inHub } = shard.state;
  if (head.get().rules === shard.rules) return;
  head.update({ rules: shard.rules, layout: shard.layout, layouts: shard.layoutNumber });
  for (const { rule } of Array.from(inHub)) inHub.delete(rule);
  for (const { log } of peers) {
    post(shard, log, { kind: 'pong', body: null });
    peers.update(log, { dueMs: shard.nowMs });
  }
}

function peerIn({ peers }: HomeState, log: number): Peer {
  return peers.get(log) ?? { log, rules: 0, heardMs: 0, pingedMs: null, dueMs: null };
}
