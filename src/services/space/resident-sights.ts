// Keeps a primary's players as hidden as its log says, and tells their gateways which groups they belong to.
//
// `space.ts` has one while its world has `.sight`. It reads the applied state, as moves on maps do. So a rule that hides
// and moves a player never shows the new place.
// Invariant: `review` runs before anything of the log leaves this node for players or the dashboard.
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import { isSameAudience, type ViewerNews, VIEWERS_NAMED_MAX } from '../../wire/space/audiences.ts';
import type { SpaceMessage } from '../../wire/space/space.ts';
import type { LogSight, PlayerSight } from '../../world/player-sight.ts';
import type { Region } from '../../world/space/region.ts';
import type { Residents } from '../../world/space/residents.ts';

/** Messages may be lost, so gateways hear of each player once a second, in this many turns. */
const SHARES = 10;
const SHARE_MS = 100;

export interface ResidentSightsOptions {
  readonly region: Pick<Region, 'standing' | 'placeOf' | 'audiences'>;
  readonly residents: Pick<Residents, 'stayOf'>;
  /** Names the players who stand here, or nearby in another zone. */
  placed(): Iterable<PlayerId>;
  /** The player's audience may have changed. They needn't stand here. */
  changed(player: PlayerId): void;
  failed(at: string, cause: unknown): void;
  toGateway(gateway: NodeId, message: SpaceMessage): void;
}

export class ResidentSights {
  readonly #o: ResidentSightsOptions;
  readonly #known = new Map<PlayerId, PlayerSight | undefined>();
  readonly #entered = new Set<PlayerId>();
  readonly #unsent = new Set<PlayerId>();
  #log: LogSight | undefined;
  #share = 0;
  #serial = 0;

  constructor(options: ResidentSightsOptions) {
    this.#o = options;
  }

  /** The player has come under a new epoch. */
  entered(player: PlayerId): void {
    this.#known.delete(player);
    this.#entered.add(player);
    this.#o.region.audiences.arrived(player);
  }

  review(log: LogSight, nowMs: number): void {
    const changed = log.takeChanged();
    const players = [...this.#entered, ...(log === this.#log && changed !== undefined ? changed : this.#o.placed())];
    this.#log = log;
    this.#entered.clear();
    for (const player of players) this.#read(playerId(player), log);
    this.#repeat(log, Math.floor(nowMs / SHARE_MS));
    if (this.#unsent.size > 0) this.#tellGateways(nowMs);
  }

  #repeat(log: LogSight, share: number): void {
    const passed = share - this.#share;
    this.#share = share;
    if (passed === 0) return;
    for (const player of this.#known.keys()) {
      if ((share + player) % SHARES >= passed) continue;
      this.#read(player, log);
      this.#unsent.add(player);
    }
  }

  #read(player: PlayerId, log: LogSight): void {
    const { region, changed, failed } = this.#o;
    if (region.placeOf(player) === undefined) {
      this.#known.delete(player);
      return changed(player);
    }
    const [former, sight] = [this.#known.get(player), log.of(player, failed)];
    const hasSameGroups = this.#known.has(player) && isSameAudience(former?.groups, sight?.groups);
    if (hasSameGroups && isSameAudience(former?.shownTo, sight?.shownTo)) return;
    this.#known.set(player, sight);
    this.#unsent.add(player);
    region.audiences.setAudience(player, sight === undefined ? 'unknown' : sight.shownTo);
    if (!hasSameGroups) region.audiences.setGroups(player, sight?.groups);
    changed(player);
  }

  #tellGateways(nowMs: number): void {
    const news = new Map<NodeId, ViewerNews['viewers'][number][]>();
    for (const player of this.#unsent) {
      const [stay, sight] = [this.#o.residents.stayOf(player), this.#known.get(player)];
      if (stay === undefined) continue;
      const isPublic = sight !== undefined && sight.shownTo === undefined;
      const viewer = { player, epoch: stay.epoch, groups: sight?.groups ?? null, isPublic };
      if (news.get(stay.gateway)?.push(viewer) === undefined) news.set(stay.gateway, [viewer]);
    }
    this.#unsent.clear();
    // A publish may replace this object within a player's epoch, so serials follow the clock.
    const serial = (this.#serial = Math.max(this.#serial + 1, Math.floor(nowMs)));
    for (const [gateway, viewers] of news) {
      for (let at = 0; at < viewers.length; at += VIEWERS_NAMED_MAX)
        this.#o.toGateway(gateway, { kind: 'viewers', serial, viewers: viewers.slice(at, at + VIEWERS_NAMED_MAX) });
    }
  }
}
