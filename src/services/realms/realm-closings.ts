// Finishes the merge of a realm, once the hub has moved its players' homes.
//
// The reconciler of the leader of `world` runs it. Each step is safe to repeat.
// 1. The realm becomes `merged`. Its region and zones learn that, and stop the studio's timers and players' commands.
// 2. No rule fills a bag after that. So the bags end, and their goods go to their heirs.
// 3. The merge is finished when those logs have no order or event under way.
// Rules, and players behind a cut, may have added rows since the merge began. So steps 1 and 3 count again.
import { END_BAGS } from '../../wire/economy/realm-bags.ts';
import { eventProgress } from '../../wire/events/events.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { EVENTS } from '../../world/core/events.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { leftLines } from '../changes/merged-realm.ts';
import { countBags, countContents } from '../changes/realm-survey.ts';
import { tileClauses } from '../changes/unfinished-changes.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { HeldGroups } from '../groups/held-groups.ts';
import { LEFT_BEHIND_MAX } from '../topology/growth-fields.ts';
import { findRegion } from '../topology/growth.ts';
import { findRealm, regionsOfRealm, withRealm, withRegionOf } from '../topology/realms.ts';
import type { RegionPlan, Topology } from '../topology/topology.ts';
import { leadersTask, stateKnownTo } from './realm-tasks.ts';

const PROGRESS = { name: `${EVENTS}.progress`, shape: eventProgress };

export function realmClosings(setting: NodeSetting, held: HeldGroups, route: AskingRoute): TaskSource {
  const tasksFor = (realm: RealmPlan): readonly Task[] => {
    const { topology } = setting;
    const isClosing = findRegion(topology, realm.region)?.isClosing === true;
    if (!isClosing && !isEmptied(topology, realm.name)) return [];
    const about = `merge of ${realm.name}`;
    const waiting = `the merged realm ${realm.name} hasn't handed all goods over. Start the nodes that \`bluemarble status\` lists as down`;
    const step = () => (isClosing ? close : stop)(setting, route, realm);
    return [leadersTask(topology, held, { about, waiting, step })];
  };
  return { tasks: () => (setting.topology.realms ?? []).filter(({ into }) => into !== null).flatMap(tasksFor) };
}

/** Rows that move between zones would escape the end of the bags. */
function isEmptied(now: Topology, name: string): boolean {
  const realm = findRealm(now, name);
  if (realm?.state !== 'merging') return false;
  const home = now.groups.find(({ number }) => number === realm.shard);
  const isDrained = home?.drainedPercent === 100 && home.isOpening !== true;
  return isDrained && tileClauses(now, regionsOfRealm(now, realm)).length === 0;
}

/** It counts before the stop, because the end of a bag deletes its row. */
async function stop(setting: NodeSetting, route: AskingRoute, realm: RealmPlan): Promise<void> {
  const notice = await lossNotice(setting.topology, route, realm);
  if (notice === undefined) return;
  await setting.topologyLog.change((now) => {
    if (!isEmptied(now, realm.name)) return now;
    const merged = withRealm(now, realm.name, { state: 'merged' });
    return withRegionOf(merged, realm, (plan) => ({ ...plan, ...notice, isClosing: true }));
  });
}

async function close(setting: NodeSetting, route: AskingRoute, realm: RealmPlan): Promise<void> {
  const logs = regionsOfRealm(setting.topology, realm).map(({ number }) => number);
  // The last round finds the rows that were between two zones during the first one.
  for (const check of [hasStopped, endBags, isQuiet, endBags]) {
    if (setting.reconciler.isStopped) return;
    if ((await Promise.all(logs.map((log) => check(route, log, realm.name)))).includes(false)) return;
  }
  const notice = await lossNotice(setting.topology, route, realm);
  if (notice === undefined) return;
  await setting.topologyLog.change((now) =>
    withRegionOf(now, realm, ({ isClosing: _, ...plan }) => ({ ...notice, ...plan })),
  );
}

/** Names what stays behind against the operator's will. Returns `undefined` while players may still add to it. */
async function lossNotice(
  topology: Topology,
  route: AskingRoute,
  realm: RealmPlan,
): Promise<Pick<RegionPlan, 'leftBehind'> | undefined> {
  if (realm.acceptsLoss) return {};
  const logs = regionsOfRealm(topology, realm).map(({ number }) => number);
  const known = await Promise.all(logs.map((log) => stateKnownTo(route, log, realm.name)));
  if (known.some((state) => state !== 'merging' && state !== 'merged')) return undefined;
  const counts = await Promise.all(logs.map((log) => countContents(route, log)));
  if (counts.includes(undefined)) return undefined;
  const lines = leftLines({
    rows: counts.flatMap((each) => each?.rows ?? []),
    bags: counts.flatMap((each) => each?.bags ?? []),
  });
  const more = lines.length - LEFT_BEHIND_MAX;
  if (more > 1) return { leftBehind: [...lines.slice(0, LEFT_BEHIND_MAX), `${more} more parts stay behind.`] };
  return lines.length > 0 ? { leftBehind: lines } : {};
}

async function hasStopped(route: AskingRoute, group: number, realm: string): Promise<boolean> {
  return (await stateKnownTo(route, group, realm)) === 'merged';
}

/** Returns whether the log has no bag and no open order left. */
async function endBags(route: AskingRoute, group: number): Promise<boolean> {
  const ended = await askService(route, { group, mode: 'command' }, END_BAGS, null);
  if (ended.kind !== 'done') return ended.kind === 'rejected' && ended.reason === 'unknown-call';
  return ended.value.left === 0 && (await countBags(route, group))?.open === 0;
}

async function isQuiet(route: AskingRoute, group: number): Promise<boolean> {
  const events = await askService(route, { group, mode: 'query' }, PROGRESS, null);
  if (events.kind !== 'done') return events.kind === 'rejected' && events.reason === 'unknown-call';
  return events.value.waiting.length === 0 && events.value.sent.every(({ upTo }) => upTo === 0);
}
