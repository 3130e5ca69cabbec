// Tells when two logs of a region, or two shards, list the same row of a player.
//
// `export-player.ts` and the dashboard's support desk use it. The region's log lists a player's own rows, and a zone
// lists them again if it has fetched them since. The hub and a home do the same.
import { zonesOf } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { PersonalRow } from '../../wire/personal.ts';
import { SKIPPED_ROWS } from '../../world/personal/skipped-rows.ts';
import { hasHomes, shardsOf } from '../../services/topology/homes.ts';
import { HOMES } from '../../wire/economy/homes.ts';

/** Returns a row's name in all logs of its region or economy, or `undefined` if no other log can list that row. */
export function nameInRegion(
  topology: Topology,
  log: string,
  { of, key }: Pick<PersonalRow, 'of' | 'key'>,
): string | undefined {
  const isHome = hasHomes(topology) && shardsOf(topology).some(({ name }) => name === log);
  if (isHome && of !== SKIPPED_ROWS) return JSON.stringify([HOMES, of, key]);
  const plan = topology.regions.find(({ name }) => name === log);
  const region = plan?.zoneOf ?? plan?.number;
  // Each log numbers its own skipped events.
  if (region === undefined || of === SKIPPED_ROWS || zonesOf(topology, region).length === 0) return undefined;
  return JSON.stringify([region, of, key]);
}

/** Remembers which look at a log has first listed each row that can be listed again. */
export class FirstListings {
  readonly #topology: Topology;
  readonly #looks = new Map<string, number>();
  #count = 0;

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  /** Returns a test that passes the rows which no other look has listed. */
  beginLook(log: string): (row: PersonalRow) => boolean {
    const look = ++this.#count;
    return (row) => {
      const name = row.of === SKIPPED_ROWS ? JSON.stringify([log, row.key]) : nameInRegion(this.#topology, log, row);
      if (name !== undefined && !this.#looks.has(name)) this.#looks.set(name, look);
      return name === undefined || this.#looks.get(name) === look;
    };
  }
}
