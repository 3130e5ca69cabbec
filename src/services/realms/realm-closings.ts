// Finishes the merge of a realm, once the hub has moved its players' homes.
//
// The reconciler of the leader of `world` runs it. Each step is safe to repeat.
// 1. The realm becomes `merged`. Its region and zones learn that, and stop the studio's timers and players' commands.
// 2. No rule fills a bag after that. So the bags end, and their goods go to their heirs.
// 3. The merge is finished when those logs have no order or event under way.
// 4. Rules, and players behind a cut, may have added rows since the merge's count. So it counts them again.
import { END_BAGS } from '../../wire/economy/realm-bags.ts';
import { eventProgress } from '../../wire/events/events.ts';
import { KNOWN_REALMS, type RealmPlan } from '../../wire/topology/realms.ts';
import { EVENTS } from '../../world/core/events.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { leftLines } from '../changes/merged-realm.ts';
import { countBags, countRows } from '../changes/realm-survey.ts';
import { tileClauses } from '../changes/unfinished-changes.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { HeldGroups } from '../groups/held-groups.ts';
import { LEFT_BEHIND_MAX } from '../topology/growth-fields.ts';
import { findRegion } from '../topology/growth.ts';
import { findRealm, regionsOfRealm, withRealm, withRegionOf } from '../topology/realms.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';

const PROGRESS = { name: `${EVENTS}.progress`, shape: eventProgress };

export function realmClosings(setting: NodeSetting, held: HeldGroups, route: AskingRoute): TaskSource {
  const tasksFor = (realm: RealmPlan): readonly Task[] => {
    const { topology, topologyLog } = setting;
    const isClosing = findRegion(topology, realm.region)?.isClosing === true;
    if (!isClosing && !isEmptied(topology, realm.name)) return [];
    const about = `merge of ${realm.name}`;
    // This node may be elected before the merge is finished.
    if (held.groups.get(worldGroupOf(topology)?.number ?? 0)?.status().role !== 'leader')
      return [{ about, isIdle: true }];
    if (!isClosing) return [{ about, step: async () => topologyLog?.change((now) => withStopped(now, realm)) }];
    const waiting = `the merged realm ${realm.name} hasn't handed all goods over. Start the nodes that \`bluemarble status\` lists as down`;
    return [{ about, waiting, step: () => close(setting, route, realm) }];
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

function withStopped(now: Topology, realm: RealmPlan): Topology {
  if (!isEmptied(now, realm.name)) return now;
  return withRegionOf(withRealm(now, realm.name, { state: 'merged' }), realm, (plan) => ({ ...plan, isClosing: true }));
}

async function close(setting: NodeSetting, route: AskingRoute, realm: RealmPlan): Promise<void> {
  const logs = regionsOfRealm(setting.topology, realm).map(({ number }) => number);
  // The last round finds the rows that were between two zones during the first one.
  for (const check of [hasStopped, endBags, isQuiet, endBags]) {
    if (setting.reconciler?.isStopped === true) return;
    if ((await Promise.all(logs.map((log) => check(route, log, realm.name)))).includes(false)) return;
  }
  const left = realm.acceptsLoss ? [] : await rowsLeftIn(route, logs);
  if (left === undefined) return;
  const notice = left.length > 0 && { leftBehind: left };
  await setting.topologyLog?.change((now) =>
    withRegionOf(now, realm, ({ isClosing: _, ...plan }) => ({ ...plan, ...notice })),
  );
}

/** Returns a sentence for each table with rows, or `undefined` if a log doesn't answer. */
async function rowsLeftIn(route: AskingRoute, logs: readonly number[]): Promise<readonly string[] | undefined> {
  const counts = await Promise.all(logs.map((log) => countRows(route, log)));
  if (counts.includes(undefined)) return undefined;
  const lines = leftLines({ rows: counts.flatMap((rows) => rows ?? []), bags: [] });
  const more = lines.length - LEFT_BEHIND_MAX;
  return more > 1 ? [...lines.slice(0, LEFT_BEHIND_MAX), `${more} more tables have rows that stay behind.`] : lines;
}

async function hasStopped(route: AskingRoute, group: number, realm: string): Promise<boolean> {
  const known = await askService(route, { group, mode: 'query' }, KNOWN_REALMS, null);
  return known.kind === 'done' && known.value.some(({ name, state }) => name === realm && state === 'merged');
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
