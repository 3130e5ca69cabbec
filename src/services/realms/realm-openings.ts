// Opens a new realm for players, once its logs run, it has the first realm's maps, and the world's groups know of it.
//
// The reconciler of the leader of `world` runs it. It asks no other added realm, so one that is cut off holds nothing up.
import { accountRanges } from '../../system/accounts.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { ADOPT_LAYOUT, READ_LAYOUT } from '../../world/maps/realm-layout.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { HeldGroups } from '../groups/held-groups.ts';
import { completeSanctions } from '../groups/shard-sanctions.ts';
import { openShards, shardsOf } from '../topology/homes.ts';
import { findRealm, realmsOf, withRealm, withRegionOf } from '../topology/realms.ts';
import { homeIn } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';
import { leadersTask, stateKnownTo } from './realm-tasks.ts';

const RANGES = { name: 'accounts.ranges', shape: accountRanges };

export function realmOpenings(setting: NodeSetting, held: HeldGroups, route: AskingRoute): TaskSource {
  const taskFor = (realm: RealmPlan): Task => {
    const about = `opening of ${realm.name}`;
    const waiting = `the realm ${realm.name} hasn't opened, so it gets no players. Start the nodes that \`bluemarble status\` lists as down`;
    return leadersTask(setting.topology, held, { about, waiting, step: () => open(setting, route, realm) });
  };
  return { tasks: () => (setting.topology.realms ?? []).filter(({ state }) => state === 'opening').map(taskFor) };
}

async function open(setting: NodeSetting, route: AskingRoute, { name, region, shard }: RealmPlan): Promise<void> {
  const { topology } = setting;
  if (shard === null || !openShards(topology).includes(shard)) return;
  const homes = shardsOf(topology).slice(1);
  const central = topology.groups.filter((plan) => plan.site === undefined && !homes.includes(plan));
  const logs = [region, shard, ...central.map(({ number }) => number)];
  const answers = await Promise.all(logs.map((log) => stateKnownTo(route, log, name)));
  if (answers.includes(undefined) || !(await copyLayout(route, realmsOf(topology)[0]?.region ?? 0, region))) return;
  if (!(await completeSanctions(route, topology, region))) return;
  const players = await askService(route, { group: homeIn(topology, 'accounts') ?? 0, mode: 'query' }, RANGES, {
    from: 1,
  });
  if (players.kind !== 'done') return;
  const { first = 1, count = 0 } = players.value.at(-1) ?? {};
  await setting.topologyLog.change((now) =>
    findRealm(now, name)?.state === 'opening'
      ? withRealm(withNatives(now, first + count - 1), name, { state: 'open' })
      : now,
  );
}

/** The hub lists none of its own earlier players who lack holdings. A gateway would take them for new ones. */
function withNatives(now: Topology, lastNative: number): Topology {
  const [first, ...added] = realmsOf(now);
  if (first?.shard !== null || added.some(({ state }) => state === 'open')) return now;
  return withRegionOf(now, first, (plan) => ({ ...plan, lastNative }));
}

async function copyLayout(route: AskingRoute, from: number, to: number): Promise<boolean> {
  const layout = await askService(route, { group: from, mode: 'query' }, READ_LAYOUT, null);
  if (layout.kind !== 'done') return false;
  return (await askService(route, { group: to, mode: 'command' }, ADOPT_LAYOUT, layout.value)).kind === 'done';
}
