// Finds the realm in which a player lives, and notices the players of this gateway who now live in another.
//
// A token only says where its player lived at log-in. The realm's own home vouches for its residents, so this works
// during a cut, and the hub hears only of the others. A world without realms asks nothing.
import type { PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { LOCATE_PLAYERS, LOCATED_MAX } from '../../wire/accounts/travel.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { Timers } from '../core/timers.ts';
import { shardsOf } from '../topology/homes.ts';
import { realmOfLog, realmOfNode } from '../topology/realms.ts';

/** The hub's push is quicker, but pushes may be lost. */
const REVIEW_MS = 2_000;

/** Says where a player lives. A player without a home has the first realm, and the shard 0. */
export interface Home {
  readonly realm: RealmPlan;
  readonly shard: number;
}

/** `doubted` means that this realm's home can't vouch for the player, and `silent` that it hasn't answered either. */
type Found = Home | 'doubted' | 'silent';

interface Online {
  readonly player: PlayerId;
  depart(): void;
}

type Setting = Pick<NodeSetting, 'topology' | 'node'>;

export class Residence {
  readonly #setting: Setting;
  readonly #route: AskingRoute;
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** One query takes the players who are asked for in one turn. */
  #batch: { readonly players: number[]; readonly found: Promise<readonly Found[]> } | undefined;
  #isWatching = false;

  constructor(setting: Setting, route: AskingRoute, clock: Clock) {
    this.#setting = setting;
    this.#route = route;
    this.#clock = clock;
    this.#timers = new Timers(clock);
  }

  /** The gateway's own realm. It's `undefined` while the world is one realm. */
  get realm(): RealmPlan | undefined {
    return realmOfNode(this.#setting.topology, this.#setting.node);
  }

  /** Returns `undefined` if no log can say it now. */
  async of(player: number): Promise<Home | undefined> {
    if (this.#batch === undefined || this.#batch.players.length === LOCATED_MAX) {
      const players: number[] = [];
      const found = new Promise<void>((resolve) => this.#clock.defer(resolve)).then(() => {
        this.#batch = undefined;
        return this.#locate(players);
      });
      this.#batch = { players, found };
    }
    const place = this.#batch.players.push(player) - 1;
    const home = (await this.#batch.found)[place];
    return typeof home === 'string' ? undefined : home;
  }

  /** Reviews these players until none is left. Call it when one comes, and when the topology changes. */
  watch(online: ReadonlyMap<PlayerId, Online>): void {
    if (this.#isWatching || online.size === 0 || this.#setting.topology.realms === undefined) return;
    this.#isWatching = true;
    this.#timers.atNextTick(REVIEW_MS, () => void this.#review(online));
  }

  stop(): void {
    this.#timers.stop();
  }

  async #review(online: ReadonlyMap<PlayerId, Online>): Promise<void> {
    const rest = [...online.values()];
    while (rest.length > 0 && !this.#timers.isStopped) {
      const some = rest.splice(0, LOCATED_MAX);
      const found = await this.#locate(some.map(({ player }) => player));
      const own = this.realm?.name;
      // A doubted player may be playing elsewhere. Without its home, a realm still lets everybody walk and fight.
      for (const [place, home] of found.entries())
        if (home === 'doubted' || (home !== 'silent' && home.realm.name !== own)) some[place]?.depart();
    }
    this.#isWatching = false;
    this.watch(online);
  }

  async #locate(players: readonly number[]): Promise<readonly Found[]> {
    const { realm: own } = this;
    const atHome = await this.#ask(own?.shard ?? undefined, players);
    const rest = players.filter((player) => !atHome.get(player));
    const inHub = await this.#ask(shardsOf(this.#setting.topology)[0]?.number, rest);
    return players.map((player) => {
      const shard = atHome.get(player) || inHub.get(player);
      const realm = shard === undefined ? undefined : realmOfLog(this.#setting.topology, shard);
      if (shard !== undefined && realm !== undefined) return { realm, shard };
      return atHome.has(player) ? 'doubted' : 'silent';
    });
  }

  /** Returns the homes by player. It's empty if the log doesn't answer. */
  async #ask(group: number | undefined, players: readonly number[]): Promise<ReadonlyMap<number, number | undefined>> {
    if (group === undefined || players.length === 0 || this.#timers.isStopped) return new Map();
    const homes = await askService(this.#route, { group, mode: 'query' }, LOCATE_PLAYERS, players);
    // Until the first realm is added, the hub has no homes, and everybody lives there.
    if (homes.kind === 'rejected') return new Map(players.map((player) => [player, 0]));
    return new Map(homes.kind === 'done' ? players.map((player, place) => [player, homes.value[place]]) : []);
  }
}
