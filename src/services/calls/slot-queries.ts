// Lets a query wait at its shard for the slots that it lacks, and has the hub gather them.
//
// `group-request-server.ts` runs the queries of shards through it, so it serves every asker.
// Invariant: an asker hears something before its patience ends. After `uncertain`, its route asks again.
import type { Group } from '../../runtime/group.ts';
import type { Clock } from '../../runtime/ports.ts';
import { decodeQuery, decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { gatherSlots, HOMES } from '../../wire/economy/homes.ts';
import { GATHERED, wayOf } from '../../wire/economy/query-ways.ts';
import type { GroupAnswer, PeerMessage } from '../../wire/peers/peer.ts';
import { KEEP_MS } from '../../world/homes/jobs.ts';
import { WAIT_MS } from './late-answers.ts';

const GATHER = { name: `${HOMES}.gather`, shape: gatherSlots };
/** Slots usually arrive within three commits. */
const PAUSE_MS_MIN = 4;
/** The hub keeps the slots of a watched query this long, because it runs again when one leaves. */
const LONG_KEEP_MS = 10_000;
/** A refusal with so many players may have left others out. The first slots must then outlast further rounds. */
const MANY_PLAYERS = 29;
/** The hub still has a slot when it's asked for again. */
const GATHER_AGAIN_MS: number = KEEP_MS / 2;
const AWAY: GroupAnswer = { kind: 'unavailable', retryAfterMs: 250 };

type AskMessage = Extract<PeerMessage, { kind: 'ask' }>;
type Answer = (answer: GroupAnswer) => void;

export interface SlotQueriesOptions {
  readonly clock: Clock;
  readonly groups: ReadonlyMap<number, Group>;
  /** The group has letters to send. */
  readonly changed?: ((group: number) => void) | undefined;
}

export class SlotQueries {
  readonly #o: SlotQueriesOptions;
  /** Says for how long this node has lately asked for each slot. */
  #asked = { untilMs: 0, forMs: new Map<number, number>() };

  constructor(options: SlotQueriesOptions) {
    this.#o = options;
  }

  /** Hands `first` to `answer`, unless the query has to wait. `sinceMs` is the time of its first run. */
  answered(ask: AskMessage, first: GroupAnswer, answer: Answer, sinceMs?: number): void {
    const way = first.kind === 'answered' ? wayOf(decodeReply(first.reply)) : undefined;
    const mustGather = ask.bound?.kind === GATHERED.kind && way?.lacks !== 'realm';
    if (way === undefined || (way.log !== ask.group && !mustGather)) return answer(first);
    if (way.lacks === 'away') return answer(AWAY);
    const { clock, groups } = this.#o;
    const status = groups.get(ask.group)?.status();
    if (status?.role !== 'leader') return answer(movedBy(status));
    const query = decodeQuery(ask.body);
    const isWatched = callerOf(query) !== query;
    const forMs = isWatched || way.players.length >= MANY_PLAYERS ? LONG_KEEP_MS : KEEP_MS;
    if (mustGather || way.lacks === 'slots') this.#gather(ask.group, way.players, forMs);
    // A gateway would take the wait for work, and let the watched query rest. So it asks again by itself.
    if (isWatched) return answer(first);
    const nowMs = clock.monotonicMs();
    const waitedMs = nowMs - (sinceMs ?? nowMs);
    if (waitedMs >= WAIT_MS / 2) return answer({ kind: 'uncertain' });
    clock.wakeAt(nowMs + Math.max(PAUSE_MS_MIN, waitedMs / 2), () => {
      const group = groups.get(ask.group);
      if (group === undefined) return answer(movedBy(undefined));
      group.query(ask.body, (next) => this.answered(ask, next, answer, sinceMs ?? nowMs));
    });
  }

  #gather(hub: number, touched: readonly number[], forMs: number): void {
    const { clock, groups, changed } = this.#o;
    const nowMs = clock.monotonicMs();
    if (nowMs >= this.#asked.untilMs) this.#asked = { untilMs: nowMs + GATHER_AGAIN_MS, forMs: new Map() };
    const asked = this.#asked.forMs;
    const players = touched.filter((player) => (asked.get(player) ?? 0) < forMs);
    for (const player of players) asked.set(player, forMs);
    if (players.length > 0) {
      groups.get(hub)?.propose(serviceCommand(GATHER, { players, forMs }), () => changed?.(hub));
    }
  }
}

/** Any member may read, but only the leader can gather. */
function movedBy(status: ReturnType<Group['status']> | undefined): GroupAnswer {
  if (status === undefined || !('leader' in status)) return { kind: 'moved', leader: undefined, term: 0 };
  return { kind: 'moved', leader: status.leader, term: status.term };
}
