// Asks the logs what a merge of two realms would move, and what it would leave behind.
//
// The node that gets the operator's change calls it first. It changes nothing.
import { SHARDS } from '../../wire/economy/journeys.ts';
import { COUNT_BAGS, type CountedBags } from '../../wire/economy/realm-bags.ts';
import { auditShards } from '../../wire/economy/shard-calls.ts';
import { COUNT_ROWS, type CountedRows } from '../../wire/topology/realm-rows.ts';
import { HOLDERS_MAX } from '../../world/ledger/ledger.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { homesOfRealm } from '../topology/homes.ts';
import { findRealm, realmOfNode, regionsOfRealm } from '../topology/realms.ts';
import type { GroupPlan, RegionPlan, Topology } from '../topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { isSystemName } from '../../system/system-features.ts';

const AUDIT = { name: `${SHARDS}.audit`, shape: auditShards };

export interface MergedNames {
  readonly from: string;
  readonly into: string;
}

export interface RealmSurvey {
  /** The logs that didn't answer. The counts lack their rows. */
  readonly silent: readonly string[];
  /** Each zone has its own items in these lists. */
  readonly rows: readonly CountedRows[];
  readonly bags: readonly CountedBags[];
  /** How many players live in the merged realm, and how many more the other realm's shards can keep. */
  readonly residents: number;
  readonly room: number;
}

export type Contents = Pick<RealmSurvey, 'rows' | 'bags'>;

/** Returns `undefined` unless both realms are open. */
export async function surveyMerge(
  route: AskingRoute,
  topology: Topology,
  names: MergedNames,
): Promise<RealmSurvey | undefined> {
  const [from, into] = [findRealm(topology, names.from), findRealm(topology, names.into)];
  if (from?.state !== 'open' || into?.state !== 'open') return undefined;
  const silent: string[] = [];
  const residentsOf = async ({ number: group, name }: GroupPlan): Promise<number> => {
    const audit = await askService(route, { group, mode: 'query' }, AUDIT, null);
    if (audit.kind !== 'done') silent.push(name);
    return audit.kind === 'done' ? audit.value.residents : 0;
  };
  const contentsOf = async ({ number, name }: RegionPlan): Promise<Contents> => {
    const contents = await countContents(route, number);
    if (contents === undefined) silent.push(name);
    return contents ?? { rows: [], bags: [] };
  };
  const [[residents = 0], theirs, contents] = await Promise.all([
    Promise.all(homesOfRealm(topology, from).map(residentsOf)),
    Promise.all(homesOfRealm(topology, into).map(residentsOf)),
    Promise.all(regionsOfRealm(topology, from).map(contentsOf)),
  ]);
  // A drain gives each shard an equal share, so the fullest one is the limit.
  const room = theirs.length * (HOLDERS_MAX - Math.max(0, ...theirs));
  const [rows, bags] = [contents.flatMap((each) => each.rows), contents.flatMap((each) => each.bags)];
  return { silent: silent.toSorted(), rows, bags, residents, room };
}

/** Counts the players whom the gateways of each realm report. */
export function onlineByRealm(topology: Topology, statuses: Iterable<NodeStatus>): Readonly<Record<string, number>> {
  const online = new Map(topology.realms?.map(({ name }) => [name, 0]));
  for (const { node, gateway } of statuses) {
    const name = gateway && realmOfNode(topology, node)?.name;
    if (gateway && name) online.set(name, (online.get(name) ?? 0) + gateway.players);
  }
  return Object.fromEntries(online);
}

/** Returns `undefined` if the region or zone doesn't answer. */
export async function countContents(route: AskingRoute, group: number): Promise<Contents | undefined> {
  const [rows, bags] = await Promise.all([
    askService(route, { group, mode: 'query' }, COUNT_ROWS, null),
    countBags(route, group),
  ]);
  if (rows.kind !== 'done' || bags === undefined) return undefined;
  // Players lose nothing with the rows of system features.
  return { rows: rows.value.filter(({ of }) => !isSystemName(of.split('.')[0] ?? '')), bags: bags.tables };
}

/** Returns `undefined` if the log doesn't answer. A world without goods in regions lacks the query, and has no bags. */
export async function countBags(
  route: AskingRoute,
  group: number,
): Promise<{ readonly tables: readonly CountedBags[]; readonly open: number } | undefined> {
  const bags = await askService(route, { group, mode: 'query' }, COUNT_BAGS, null);
  if (bags.kind === 'done') return bags.value;
  return bags.kind === 'rejected' && bags.reason === 'unknown-call' ? { tables: [], open: 0 } : undefined;
}
