// Has a log fetch the rows of the players who have come to stand in its tiles.
//
// `space.ts` has one. Rules would fetch these rows on demand anyway. But a player's first command would then wait, and
// nobody would see the rows that move with the player.
import type { PlayerId } from '../../base/id.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import { claimPlayers, ZONES } from '../../wire/zones/zones.ts';

/** One entry claims at most this many players. */
const CLAIMED_MAX = 512;
/** Newcomers wait this long for each other, and a claim that has failed waits as long. */
const GATHER_MS = 100;
/** A zone sends idle rows back to its region after five minutes, also those of a player who only walks. */
const RENEW_MS = 60_000;
/** A rule may fetch a player's rows into a distant log. The primary looks this often for such players. */
const RECALL_MS = 1_000;

/** Proposes `$zones.claim`, and calls `done` once. */
export type Claim = (players: readonly PlayerId[], done: (isApplied: boolean) => void) => void;

export class NewcomerClaims {
  readonly #claim: Claim;
  readonly #areRowsFar: (player: PlayerId) => boolean;
  /** It never has more players than the log, apart from those who have left since the last turn. */
  readonly #waiting = new Set<PlayerId>();
  /** These players are claimed again while they stay. */
  readonly #claimed = new Set<PlayerId>();
  #renewsAtMs = 0;
  #recallsAtMs = 0;
  #isUnderWay = false;
  #nextAtMs = 0;

  /** `areRowsFar` says whether the player's rows are in a log that doesn't see the player, and so can't show them. */
  constructor(claim: Claim, areRowsFar: (player: PlayerId) => boolean) {
    this.#claim = claim;
    this.#areRowsFar = areRowsFar;
  }

  add(player: PlayerId): void {
    this.#waiting.add(player);
  }

  /** Call it after each phase of a tick. */
  turn(isHere: (player: PlayerId) => boolean, nowMs: number): void {
    if (this.#claimed.size > 0 && nowMs >= this.#renewsAtMs) this.#renew(nowMs);
    if (this.#claimed.size > 0 && nowMs >= this.#recallsAtMs) this.#recall(nowMs);
    if (this.#waiting.size === 0 || nowMs < this.#nextAtMs) return;
    this.#nextAtMs = nowMs + GATHER_MS;
    for (const player of this.#waiting) if (!isHere(player)) this.#waiting.delete(player);
    if (this.#isUnderWay || this.#waiting.size === 0) return;
    const players = [...this.#waiting].slice(0, CLAIMED_MAX);
    for (const player of players) this.#waiting.delete(player);
    this.#isUnderWay = true;
    this.#claim(players, (isApplied) => {
      this.#isUnderWay = false;
      for (const player of players) (isApplied ? this.#claimed : this.#waiting).add(player);
    });
  }

  #recall(nowMs: number): void {
    this.#recallsAtMs = nowMs + RECALL_MS;
    for (const player of this.#claimed) {
      if (!this.#areRowsFar(player)) continue;
      this.#claimed.delete(player);
      this.#waiting.add(player);
    }
  }

  #renew(nowMs: number): void {
    const isFirst = this.#renewsAtMs === 0;
    this.#renewsAtMs = nowMs + RENEW_MS;
    if (isFirst) return;
    for (const player of this.#claimed) this.#waiting.add(player);
    this.#claimed.clear();
  }
}

/** A failover loses the claim together with the players, who then come again. So one copy is enough. */
export function claimIn(set: Pick<ReplicaSet, 'propose'>): Claim {
  return (players, done) =>
    set.propose(
      serviceCommand({ name: `${ZONES}.claim`, shape: claimPlayers }, players),
      (answer) => done(answer.kind === 'answered' && decodeReply(answer.reply).kind === 'done'),
      'one',
    );
}
