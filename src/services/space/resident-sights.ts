// Keeps a primary's players as hidden as its log says, and tells their gateways which groups they belong to.
//
// `space.ts` has one while its world has `.sight`. It reads the applied state, as moves on maps do. So a rule that hides
// and moves a player never shows the new place.
// 1. `review` runs before anything of the log leaves this node for players or the dashboard.
// 2. A gateway hears of a lost group at once, and again ahead of each message of things, since messages may be lost.
// 3. It hears of a new group only behind the rows of that entry, which may have hidden some from the group.
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import { isSameAudience, type SightCheck, type ViewerNews, VIEWERS_NAMED_MAX } from '../../wire/space/audiences.ts';
import type { SpaceMessage } from '../../wire/space/space.ts';
import type { LogSight, PlayerSight } from '../../world/hooks/player-sight.ts';
import type { Region } from '../../world/space/region.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import { CONFIRMED_MS } from './memberships.ts';

/** Messages may be lost, so gateways hear of each player once a second, in this many turns. */
const SHARES = 10;
const SHARE_MS = 100;

/** Says how far gateways know the rows of a log. */
export interface SentRows {
  /** Returns the index of the last applied entry. */
  applied(): number;
  /** Sends the changes that wait. Returns the last entry whose rows have all left for that gateway. */
  flush(gateway: NodeId): number;
}

export interface ResidentSightsOptions {
  readonly rows?: SentRows | undefined;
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
  /** Until the rows of the entry `index` have left, the player's gateway hears only of these groups. */
  readonly #joining = new Map<PlayerId, { readonly index: number; readonly groups: readonly string[] | undefined }>();
  /** A gateway that has missed the news may believe in a player's lost group until this time. */
  readonly #expelled = new Map<PlayerId, number>();
  #nowMs = 0;
  #log: LogSight | undefined;
  #share = 0;
  #serial = 0;

  constructor(options: ResidentSightsOptions) {
    this.#o = options;
  }

  /** The player has come under a new epoch. */
  entered(player: PlayerId): void {
    this.#known.delete(player);
    this.#joining.delete(player);
    this.#entered.add(player);
    this.#o.region.audiences.arrived(player);
  }

  review(log: LogSight, nowMs: number): void {
    const changed = log.takeChanged();
    const players = [...this.#entered, ...(log === this.#log && changed !== undefined ? changed : this.#o.placed())];
    this.#log = log;
    this.#nowMs = nowMs;
    for (const [player, untilMs] of this.#expelled) if (nowMs >= untilMs) this.#expelled.delete(player);
    this.#entered.clear();
    for (const player of players) this.#read(playerId(player), log);
    this.#repeat(log, Math.floor(nowMs / SHARE_MS));
    this.#sendUnsent();
  }

  /** Tells gateways of the new groups whose rows have left. Call it after `review`, between the log's reports. */
  admitJoining(): void {
    const { residents, rows } = this.#o;
    for (const [player, { index }] of this.#joining) {
      const gateway = residents.stayOf(player)?.gateway;
      if (gateway !== undefined && rows !== undefined && rows.flush(gateway) < index) continue;
      this.#joining.delete(player);
      this.#unsent.add(player);
    }
    this.#sendUnsent();
  }

  /** Call it before things leave for this gateway. */
  repeatExpulsions(gateway: NodeId): void {
    if (this.#expelled.size === 0) return;
    this.#tellGateways(this.#expelled.keys().filter((player) => this.#o.residents.stayOf(player)?.gateway === gateway));
  }

  /** Answers a gateway's check. Call it after `review`. */
  confirm(gateway: NodeId, { players, round }: SightCheck): void {
    const own = players
      .map((each) => playerId(each))
      .filter((player) => this.#o.residents.stayOf(player)?.gateway === gateway);
    this.#tellGateways(own, round);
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
    if (!hasSameGroups) this.#regroup(player, sight?.groups);
    this.#known.set(player, sight);
    this.#unsent.add(player);
    region.audiences.setAudience(player, sight === undefined ? 'unknown' : sight.shownTo);
    if (!hasSameGroups) region.audiences.setGroups(player, sight?.groups);
    changed(player);
  }

  #regroup(player: PlayerId, groups: readonly string[] | undefined): void {
    const told = this.#groupsToTell(player);
    const kept = told?.filter((group) => groups?.includes(group));
    if (kept?.length !== told?.length) this.#expelled.set(player, this.#nowMs + CONFIRMED_MS);
    const index = groups?.some((group) => !told?.includes(group)) ? this.#o.rows?.applied() : undefined;
    if (index === undefined) this.#joining.delete(player);
    else this.#joining.set(player, { index, groups: kept });
  }

  #groupsToTell(player: PlayerId): readonly string[] | undefined {
    return (this.#joining.get(player) ?? this.#known.get(player))?.groups;
  }

  #sendUnsent(): void {
    if (this.#unsent.size === 0) return;
    // A publish may replace this object within a player's epoch, so serials follow the clock.
    this.#serial = Math.max(this.#serial + 1, Math.floor(this.#nowMs));
    this.#tellGateways(this.#unsent);
    this.#unsent.clear();
  }

  #tellGateways(players: Iterable<PlayerId>, round: number = 0): void {
    const news = new Map<NodeId, ViewerNews['viewers'][number][]>();
    for (const player of players) {
      const [stay, sight] = [this.#o.residents.stayOf(player), this.#known.get(player)];
      if (stay === undefined) continue;
      const isPublic = sight !== undefined && sight.shownTo === undefined;
      const viewer = { player, epoch: stay.epoch, groups: this.#groupsToTell(player) ?? null, isPublic };
      if (news.get(stay.gateway)?.push(viewer) === undefined) news.set(stay.gateway, [viewer]);
    }
    const serial = this.#serial;
    for (const [gateway, viewers] of news) {
      for (let at = 0; at < viewers.length; at += VIEWERS_NAMED_MAX)
        this.#o.toGateway(gateway, {
          kind: 'viewers',
          serial,
          round,
          viewers: viewers.slice(at, at + VIEWERS_NAMED_MAX),
        });
    }
  }
}
