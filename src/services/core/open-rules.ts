// The rules of a log at a node. While they differ from those that the world wants, the operator sees it in `status`.
//
// `global-node.ts` and `region-copies.ts` open the state machines of their logs with it. A change that is
// under way or refused is a trouble of the node; one that is made is a line in the node's log.
import { HIDDEN_MESSAGE } from '../../runtime/troubles.ts';
import { CROWDED_SESSIONS, FIRST_LIMITS } from '../../protocols/sessions.ts';
import type { FeatureRegistry } from '../../world/core/feature-versions.ts';
import { holdersIn } from '../../world/changes/removed-stock.ts';
import { REVISION } from '../../world/core/revision.ts';
import { forgetFailures, reportOverdue } from './failed-features.ts';
import type { NodeSetting } from './node-role.ts';
import { Opening } from './opening.ts';
import { worldRevision } from './releases.ts';
import { logRules, type RulesListener } from '../topology/log-rules.ts';
import type { GroupPlan, RegionPlan, Topology } from '../topology/topology.ts';
import { lastEntryOf, nearbyShards, openHomes, shardsOf, siteOfShard, wantsHomes } from '../topology/homes.ts';
import { isLoss, isOfSite } from '../topology/rewind.ts';
import type { AcceptedLoss } from '../../wire/economy/homes.ts';
import type { HomeRegistry } from '../../world/homes/home-rules.ts';
import { keepersOf } from '../topology/keepers.ts';
import { ownerOf } from '../topology/log-places.ts';

/** What the troubles are about, before the log's name. */
const RULES_OF = 'rules of ';
/** Behind the log's name. */
const REFUSED = ': the new rules were refused, and the old ones still apply. Calls that need the new ones fail: ';

/** Whether a trouble says that a log has not the rules that it is to have. */
export function isOfRules({ about }: { readonly about: string }): boolean {
  return about.startsWith(RULES_OF);
}

export function isOfRulesIn(log: string, { about }: { readonly about: string }): boolean {
  return about === RULES_OF + log;
}

/** Whether a trouble says that a log has refused them. */
export function isRefusedRules(trouble: { readonly about: string; readonly text: string }): boolean {
  return isOfRules(trouble) && trouble.text.includes(REFUSED);
}

/** `opening.close` ends the troubles of these rules, and their interest in published code. */
export function openRules(
  setting: NodeSetting,
  plan: GroupPlan | RegionPlan,
  opening: Opening = new Opening(),
): FeatureRegistry {
  const { ports, troubles, releases } = setting;
  const preparation = setting.preparations?.of(plan.number);
  const { name } = plan;
  const about = RULES_OF + name;
  let reported: string | undefined;
  let isWaiting = false;
  let isPreparing = false;
  const notify = (): void => {
    if (!isWaiting) return;
    const awaited = releases?.awaited ?? '';
    if (awaited !== '')
      troubles.report(about, `${name}: upgrade in progress, old rules still apply. Waiting for ${awaited}`);
    else if (isPreparing)
      troubles.report(about, `${name}: upgrade in progress, old rules still apply. Most nodes still build indexes`);
    else if (isNewCopy(setting, plan.number)) troubles.end(about);
    else troubles.report(about, `${name}: new rules apply in a moment, and calls that they change wait`);
  };
  const mayChange = (): boolean => {
    if (releases?.areAlike === false || awaitsRevision(setting)) return false;
    const isAwaited = preparation?.isAwaited === true;
    if (isAwaited !== isPreparing) {
      isPreparing = isAwaited;
      notify();
    }
    return !isAwaited;
  };
  releases?.watch(opening.whileOpen(notify));
  opening.atClose(() => troubles.end(about));
  return logRules(plan, setting, {
    mayChange,
    ...engineGoals(setting, plan.number),
    ...upgradeHooks(setting),
    // A site's group only appoints primaries.
    realms: () => ('members' in plan && plan.site !== undefined ? undefined : setting.topology.realms),
    watch: (changed) => setting.studio?.live?.watch(opening.whileOpen(changed)),
    watchSkips: (skipped) => setting.studio?.live?.watchSkips(opening.whileOpen(skipped)),
    overdue: toldOfFailures(setting, name, opening),
    entropy: (count) => ports.entropy.bytes(count),
    settled(isSettled) {
      preparation?.settled(isSettled);
      isWaiting = !isSettled;
      if (isSettled) troubles.end(about);
      else notify();
    },
    crowded: toldOfRoom(setting, name, opening),
    changed: (since) => noteChange(setting, name, since),
    refused(why) {
      isWaiting = false;
      // Each next leader offers them again.
      if (why !== reported) ports.logger.log('error', 'rules-refused', { log: name, why });
      reported = why;
      troubles.report(about, `${name}${REFUSED}${why}${wayBackAfter(why)}`, `${name}${REFUSED}${HIDDEN_MESSAGE}`);
    },
  });
}

/**
 * Whether the node is still joining the log, or the log is opening. Such a copy begins with the log's first rules,
 * although nobody has published any, and no player waits for it.
 */
function isNewCopy({ topology, node }: NodeSetting, number: number): boolean {
  const log = [...topology.groups, ...topology.regions].find((plan) => plan.number === number);
  if (log === undefined) return false;
  const isJoining =
    log.wanted?.includes(node) === true && !('members' in log ? log.members : log.copies).includes(node);
  return isJoining || ('isOpening' in log && log.isOpening === true) || ownerOf(topology, log)?.state === 'opening';
}

function upgradeHooks({ releases }: NodeSetting): RulesListener {
  return { revised: (revision) => releases?.upgrade.reach(revision), awaitsNodes: () => releases?.upgrade.blocksLog() };
}

/** Nodes may agree on new code a moment before they agree on the revision that it relies on. */
function awaitsRevision(setting: NodeSetting): boolean {
  const { engines, live } = setting.studio ?? {};
  return (
    worldRevision(setting) < REVISION && worldRevision(setting) < (engines?.leastRevision(live?.digest ?? '') ?? 0)
  );
}

function noteChange({ ports, troubles, reconciler }: NodeSetting, name: string, since: number): void {
  ports.logger.log('info', 'rules-changed', { log: name, since });
  // A replay reports old failures again, and then passes this entry again too.
  forgetFailures(troubles, name);
  // The change may have left reserved costs behind.
  reconciler?.wake();
}

/** A leader asks before each call, so `nearbyHomes` and `acceptedLoss` remember their answers for each topology. */
function engineGoals(
  setting: NodeSetting,
  log: number,
): Pick<
  HomeRegistry,
  'commonRevision' | 'ruleBytesMax' | 'shortage' | 'nearbyHomes' | 'keepers' | 'lastEntry' | 'acceptedLoss' | 'rewind'
> {
  let known: Topology | undefined;
  let nearby: readonly number[] | undefined;
  const nearbyHomes = (): typeof nearby => {
    if (known === setting.topology) return nearby;
    known = setting.topology;
    const shard = wantsHomes(known) ? shardsOf(known).find(({ number }) => number === log) : undefined;
    nearby = shard && nearbyShards(known, siteOfShard(known, shard));
    return nearby;
  };
  let loss: { readonly topology: Topology; readonly accepted: AcceptedLoss } | undefined;
  const acceptedLoss = () => {
    const last = setting.topology.rewind;
    if (last === undefined || !isLoss(last)) return undefined;
    if (loss?.topology !== setting.topology) {
      const { topology } = setting;
      loss = {
        topology,
        accepted: {
          atMs: last.atMs,
          shards: openHomes(topology),
          lostTimes: last.lostTimes ?? [],
          isOfSite: isOfSite(last),
        },
      };
    }
    return loss.accepted;
  };
  const rewind = () => {
    const last = setting.topology.rewind;
    return last && { id: last.id, atMs: last.atMs, isLoss: isLoss(last) };
  };
  const commonRevision = () => worldRevision(setting);
  const [keepers, lastEntry] = [() => keepersOf(setting.topology), () => lastEntryOf(setting.topology, log)];
  const memory = { ruleBytesMax: setting.memory.budgets.of(log), shortage: () => setting.memory.shortage };
  return { nearbyHomes, keepers, lastEntry, acceptedLoss, rewind, commonRevision, ...memory };
}

/** A gateway that starts now lacks the removed feature's calls, so players may be unable to take their goods out. */
function wayBackAfter(refusal: string): string {
  const holders = holdersIn(refusal).join(', ');
  return holders === ''
    ? ''
    : `. That only works with a file that keeps ${holders}, so publish the previous file first`;
}

/** Told whether a log would get room for more sessions if all nodes ran this release. */
function toldOfRoom(
  { releases, troubles }: NodeSetting,
  name: string,
  opening: Opening,
): (isHeldBack: boolean) => void {
  const room = `sessions of ${name}`;
  let isHeldBack = false;
  const notify = (): void => {
    const awaited = isHeldBack ? (releases?.awaited ?? '') : '';
    if (awaited === '') return troubles.end(room);
    const { sessionsMax } = FIRST_LIMITS;
    troubles.report(
      room,
      `${name}: more than ${CROWDED_SESSIONS} log-ins in the last 24 hours, and new ones are refused at ${sessionsMax}. ` +
        `There is room for more once all nodes run this release. Waiting for ${awaited}`,
    );
  };
  releases?.watch(opening.whileOpen(notify));
  opening.atClose(() => troubles.end(room));
  return (isSo) => {
    if (isSo === isHeldBack) return;
    isHeldBack = isSo;
    notify();
  };
}

/** `status` names the failures of a log's rules only while the node has that log. */
function toldOfFailures(setting: NodeSetting, log: string, opening: Opening): FeatureRegistry['overdue'] {
  opening.atClose(() => forgetFailures(setting.troubles, log));
  return (at, againMs) => reportOverdue(setting, { log, at, againMs });
}
