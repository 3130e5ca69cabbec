// Finds out what only a gateway can know about a travel: whether its realm exists, has room, and answers.
//
// `player-session.ts` passes the result on with the player's command. The gateway refuses nothing itself, because the
// command may be a repeat of a travel that was done.
import type { Departure } from '../../wire/accounts/travel.ts';
import { firstHomeOf } from '../../wire/economy/journeys.ts';
import { KNOWN_REALMS } from '../../wire/topology/realms.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { nearbyShards, shardsOf } from '../topology/homes.ts';
import { realmOfLog, realmOfNode, realmsOf } from '../topology/realms.ts';
import type { RealmDoor } from './realm-door.ts';

/** This covers a first connection across an ocean, or an election. */
const PROBE_MS = 2_000;

export interface TravelsOptions {
  readonly route: AskingRoute;
  readonly door: Pick<RealmDoor, 'reserve' | 'free'>;
}

type Setting = Pick<NodeSetting, 'topology' | 'node' | 'playerRoom'>;

export class Travels {
  readonly #setting: Setting;
  readonly #o: TravelsOptions;
  /** Travellers share the probes that are under way, by log. */
  readonly #probes = new Map<number, Promise<boolean>>();

  constructor(setting: Setting, options: TravelsOptions) {
    this.#setting = setting;
    this.#o = options;
  }

  async plan(player: number, name: string): Promise<Departure> {
    const { topology, node, playerRoom } = this.#setting;
    const realm = realmsOf(topology).find((each) => each.name === name);
    if (realm === undefined) return { shard: 0, obstacle: 'unknown-realm' };
    if (realm === (realmOfNode(topology, node) ?? realm)) return { shard: 0, obstacle: null };
    const lacksRoom = (log: number): boolean => playerRoom.isShardFull(log);
    const shard = firstHomeOf(player, nearbyShards(topology, realm.site ?? undefined, lacksRoom));
    if (realm.state !== 'open' || shard === undefined) return { shard: 0, obstacle: 'realm-closed' };
    const logs = [shard, realm.region, shardsOf(topology)[0]?.number ?? shard];
    const answers = await Promise.all(logs.map((log) => this.#answers(log)));
    if (answers.includes(false)) return { shard: 0, obstacle: 'realm-away' };
    const obstacle = lacksRoom(shard) ? 'realm-full' : await this.#o.door.reserve(realm, player);
    return obstacle === undefined ? { shard, obstacle: null } : { shard: 0, obstacle };
  }

  /** Gives back the seat that `plan` has reserved. */
  cancel(player: number, { shard }: Departure): void {
    this.#o.door.free(player, realmOfLog(this.#setting.topology, shard));
  }

  #answers(group: number): Promise<boolean> {
    const probe =
      this.#probes.get(group) ??
      askService(this.#o.route, { group, mode: 'query', deadlineMs: PROBE_MS }, KNOWN_REALMS, null).then(({ kind }) => {
        this.#probes.delete(group);
        return kind === 'done';
      });
    this.#probes.set(group, probe);
    return probe;
  }
}
