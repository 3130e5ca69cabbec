// What this region node shows of its players to a supervisor that somebody watches the world through.
//
// `region-node.ts` has one, `node.ts` hands questions in. Nothing is kept for it unless somebody has asked a moment
// ago, and then a bounded number of notices: who asks too seldom misses the oldest.
import { type PlayerId, playerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import { NOTICES_MAX, type PlayerNotice, type Share, type ShareQuestion } from '../../wire/page/share.ts';
import { DOT_REGIONS_MAX, dotOf } from '../../wire/page/watch.ts';
import type { Spaces } from './spaces.ts';

/** Whoever watches asks four times a second. */
const WATCHED_MS = 10_000;
/** Longer ones are no deed that a page shows. */
const VALUE_LENGTH_MAX = 4_096;
const PUSH_LENGTH_MAX = 32;

type Notice = Extract<PeerMessage, { kind: 'notice' }>;

export interface SharingOptions {
  readonly clock: Clock;
  readonly spaces: Pick<Spaces, 'open'> & { readonly sights: Pick<Spaces['sights'], 'lookAt'> };
  /** Whether the player's link ends at this node. */
  serves(player: PlayerId): boolean;
}

export class Sharing {
  readonly #options: SharingOptions;
  readonly #notices: PlayerNotice[] = [];
  #newest = 0;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SharingOptions) {
    this.#options = options;
  }

  /** Keeps the notices for this node's own players and regions. It may hear others too. */
  heard({ player, region, push, value }: Notice): void {
    if (this.#options.clock.monotonicMs() - this.#askedAtMs > WATCHED_MS) return;
    if (value.length > VALUE_LENGTH_MAX || push.length > PUSH_LENGTH_MAX) return;
    const isOurs = player > 0 ? this.#options.serves(playerId(player)) : this.#has(region);
    if (!isOurs) return;
    this.#newest += 1;
    this.#notices.push({ player, region: region ?? 0, push, value });
    if (this.#notices.length > NOTICES_MAX) this.#notices.shift();
  }

  answer({ after, wantsCrowd, wantsThings, players }: ShareQuestion): Share {
    const { clock, spaces } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#askedAtMs = nowMs;
    const open = [...spaces.open()];
    const drawn = (wantsCrowd ? open : [])
      .filter(({ regionAt }) => regionAt < DOT_REGIONS_MAX)
      .map(({ at, regionAt, region }) => ({
        at,
        isZone: at !== regionAt,
        dots: Array.from(region.people(), (person) => dotOf(person, regionAt)),
      }));
    const regions = drawn.filter(({ isZone }) => !isZone);
    const zones = drawn.filter(({ isZone }) => isZone).map(({ at, dots }) => ({ at, dots }));
    // Of a process before this one the number says nothing.
    const missed = after > this.#newest ? this.#notices.length : this.#newest - after;
    return {
      regions: regions.map(({ at }) => at),
      dots: regions.flatMap(({ dots }) => dots),
      ...(zones.length > 0 && { zones }),
      streets: players.map((player) => {
        const seen = open.flatMap(({ region }) => region.around(playerId(player), nowMs) ?? []);
        return seen[0] ?? new Uint8Array(0);
      }),
      things: (wantsThings ? players : []).map((player) => {
        const [seen] = open.flatMap(({ region, plan }) =>
          region.placeOf(playerId(player)) === undefined ? [] : spaces.sights.lookAt(plan.number, playerId(player)),
        );
        return seen ?? new Uint8Array(0);
      }),
      newest: this.#newest,
      notices: missed > 0 ? this.#notices.slice(-missed) : [],
    };
  }

  #has(number: number | undefined): boolean {
    for (const { plan } of this.#options.spaces.open()) if (plan.number === number) return true;
    return false;
  }
}
