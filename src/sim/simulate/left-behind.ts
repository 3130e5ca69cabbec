// Finds the rows that a player leaves in a realm when they travel.
//
// `game.ts` warns of them at each travel, and offers `game.leftBehind`. It searches as an export of the player does.
import { InvalidInputError } from '../../base/errors.ts';
import { realmsOf, regionsOfRealm } from '../../services/topology/realms.ts';
import type { Traveller } from '../../wire/accounts/travel.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { FIND_PERSONAL, findPersonal, type PersonalPage, type PersonalRow } from '../../wire/personal.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { describeValue } from './story.ts';

const FIND = { name: FIND_PERSONAL, shape: findPersonal };

/** A regional row that names a player, and so wouldn't follow them to another realm. */
export interface RowLeftBehind {
  /** Names its table as `feature.part`. */
  readonly table: string;
  readonly row: Readonly<Record<string, unknown>>;
}

export class LeftBehind {
  readonly #cluster: Cluster;
  readonly #accepted: readonly string[];
  readonly #reported = new Set<string>();

  constructor(cluster: Cluster, accepted: readonly string[] = []) {
    this.#cluster = cluster;
    this.#accepted = accepted;
  }

  /** Throws `InvalidInputError` if it can't search the whole realm. */
  of(player: number, realm: string | undefined): readonly RowLeftBehind[] {
    return this.#logsOf(realm).flatMap(({ number, name }) => {
      const rows = this.#rowsIn(number, player);
      if (rows === undefined) throw new InvalidInputError(`${name} has no primary now: await game.heal() first`);
      return rows;
    });
  }

  /** Returns a sentence for each table that no earlier travel has reported. */
  warnings({ player, from }: Traveller): readonly string[] {
    const rows = this.#logsOf(from).flatMap(({ number }) => this.#rowsIn(number, player) ?? []);
    return rows.flatMap(({ table, row }) => {
      if (this.#reported.has(table)) return [];
      this.#reported.add(table);
      return (
        `player ${player} leaves rows of ${table} behind in ${from}, such as ${describeValue(row)}. ` +
        'To take them along, move the table to a linearizable feature, with .ownedBy. ' +
        `If they should stay, write simulate(world, { staysBehind: ['${table}'] })`
      );
    });
  }

  #logsOf(name: string | undefined): ReturnType<typeof regionsOfRealm> {
    const { topology } = this.#cluster.world;
    const realm = realmsOf(topology).find((each) => each.name === (name ?? each.name));
    if (realm === undefined) throw new InvalidInputError(`there is no realm "${name}"`);
    return regionsOfRealm(topology, realm).filter(({ isSpare }) => isSpare !== true);
  }

  #rowsIn(log: number, player: number): readonly RowLeftBehind[] | undefined {
    const { regions, world } = this.#cluster;
    const machine = regions.get(this.#cluster.primaryOf(log) ?? 0)?.machines.get(log);
    if (machine === undefined) return undefined;
    const found: PersonalRow[] = [];
    let page: PersonalPage | undefined;
    do {
      page = serviceValue(FIND, machine.query(serviceQuery(FIND, { player, from: page?.next ?? null }), 0, 0));
      found.push(...(page?.rows ?? []));
    } while (page?.next);
    const own = studioFeatures(world.features);
    return found
      .filter(({ of }) => own.some(({ name }) => of.startsWith(`${name}.`)))
      .filter(({ of }) => !of.includes('$') && !this.#accepted.includes(of))
      .map(({ of: table, row }) => ({ table, row }));
  }
}
