// What a simulated player meets: the calls of the world, the others, and the way to the gateways.
//
// `workload.ts` is one; `client.ts` plays on it.
import { playerId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import type { Point } from '../../base/tile-grid.ts';
import type { GroupCall } from '../../services/calls/group-calls.ts';
import type { ShardCalls } from '../../services/calls/shard-calls.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { Reply } from '../../wire/calls/command.ts';
import type { CommandId } from '../../wire/events/events.ts';
import type { DrawDeed, Known } from '../../world/test-players/deed.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { Answer, AnswerChecker, Call, RegionalPart } from '../checks/answer-checker.ts';

/** How an ask ended: an answer of the group, or what a link or a dead gateway left. */
export type Ended =
  | ({ readonly kind: 'answered' } & Answer)
  | { readonly kind: 'unavailable'; readonly retryAfterMs: number }
  | { readonly kind: 'uncertain' }
  | { readonly kind: 'not-asked' };

export interface Stage {
  readonly calls: ReadonlyMap<string, GroupCall>;
  readonly known: Known;
  readonly answerChecker: AnswerChecker;
  readonly drawDeed: DrawDeed;
  readonly thinkMsMax: number;
  /** Players finish what they are at, and rest. */
  readonly isOver: boolean;
  /** All processes have ended, to start again with other code. */
  readonly isAway: boolean;
  /** How calls about gold and items go where several shards share the economy. */
  readonly shards: ShardCalls | undefined;
  readonly links: Links;
  /** Returns true if the world's code has this stock feature now. A studio's feature of that name doesn't count. */
  hasStock(name: string): boolean;
  /** Puts the player into the region, if the world's regions track their players. */
  enter(player: number, region: RegionPlan): void;
  /** In a world with maps, writes the things that the player sees into `known`. */
  lookAround(player: number): void;
  /** In a world with maps, puts the player at this point of their map, or beside it. */
  goTo(player: number, goal: Point): void;
  after(ms: number, then: () => void): void;
  anyGateway(random: Random): number;
  newCall(plan: GroupCall, body: Uint8Array, id: CommandId, region?: { readonly group: number } & RegionalPart): Call;
  /** Features without one order live. */
  readonly hasStore: boolean;
  /** The regions that live; none where they are not simulated. */
  readonly regions: readonly RegionPlan[];
  /** In a world with maps, all players stand in this region. */
  readonly mapsRegion?: RegionPlan | undefined;
  /** Judges a decided answer, and returns it decoded. */
  answered(call: Call, ended: Extract<Ended, { kind: 'answered' }>): Reply;
  /** `settle` is called once, after the answer has travelled back. */
  ask(gateway: number, call: Call, settle: (ended: Ended) => void): void;
}

interface Link {
  readonly gateway: number;
  /** A link ends with the gateway's process. */
  readonly life: VirtualProcess | undefined;
}

/** Which gateway each simulated player is linked with, for features that hear of players who come and go. */
export class Links {
  readonly #cluster: Cluster;
  readonly #links = new Map<number, Link>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The player is at this gateway now, and at no other one. */
  holds(player: number, gateway: number): void {
    const life = this.#cluster.life(gateway);
    const before = this.#links.get(player);
    if (before?.gateway === gateway && before.life === life) return;
    if (before !== undefined) this.ends(player);
    this.#links.set(player, { gateway, life });
    this.#cluster.regions.get(gateway)?.visits((visits) => visits.entered(playerId(player)));
  }

  ends(player: number): void {
    const link = this.#links.get(player);
    if (link === undefined || !this.#links.delete(player) || this.#cluster.life(link.gateway) !== link.life) return;
    this.#cluster.regions.get(link.gateway)?.visits((visits) => visits.left(playerId(player)));
  }
}
