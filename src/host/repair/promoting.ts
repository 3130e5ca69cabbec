// `bluemarble node promote`: changes a region's primary, or accepts a loss so that a region or group can continue.
//
// `operator.ts` calls it. Placement and the groups make the decision. This file refuses requests that can't work,
// notifies the deciding node, and polls for the result. Without `acceptLoss`, it can't lose an acknowledged write.
import type { NodeId } from '../../base/id.ts';
import { invariant } from '../../base/errors.ts';
import { majority } from '../../base/quorum.ts';
import { withLostRevisions } from '../../services/topology/lineage.ts';
import { rewindByLoss } from '../../services/topology/rewind.ts';
import { worldGroupOf, placementGroupOf } from '../../services/topology/sites.ts';
import { lostIn, type NodePlan, type Topology } from '../../services/topology/topology.ts';
import { isStatusTooOld, TOO_OLD } from '../../wire/peers/oldest-release.ts';
import { STAFF_CALLS_IN_DOUBT } from '../checkpoints/restore-risks.ts';
import { type StrandedGroup, groupsWithoutMajority, restoreAdvice, withoutLostIn } from '../status/awaited-members.ts';
import { type ChangeableWorld, pollUntil } from './changeable-world.ts';
import { forgottenMoves } from './forgotten-moves.ts';
import {
  absenceOf,
  askUntilClear,
  busyWith,
  conditionOf,
  ending,
  hinderedBy,
  type Hindrance,
  isStarting,
  lasting,
  leaderless,
  passing,
} from './hindrances.ts';
import { failedCopies } from '../status/lone-primaries.ts';
import type { NodeView, RegionView, WorldView } from '../status/view.ts';
import { pauseUntil } from '../core/waits.ts';
import { canHoldGroups } from '../../wire/topology/node-kinds.ts';
import { shardsOf, wantsHomes } from '../../services/topology/homes.ts';
import type { Promotion, ChangeResult } from '../supervisor/questions.ts';

const PROMOTE_MS_MAX = 6_000;
/** A busy primary may have entries that it hasn't sent when it's fenced. Placement then appoints it again. */
const TRIES_MAX = 5;
const NOT_NEWEST = 'Only a copy with all entries can take over. `bluemarble status` shows its lag.';
/** Witnesses that were given up go on counting until their leases have ended. */
const NOT_FAILED_YET = "The other copies don't count as failed yet.";

/** Nobody can read the lost entries any more, so the warning can't name their calls as `region restore` does. */
const ONE_SIDED =
  'Other logs keep the requests and events of lost entries, so their goods may be doubled or lost. ' +
  'Regions log each request that has lost its reply as `request-unanswered`. ' +
  'Check a player with `bluemarble world audit player NUMBER`';

/** The economy can't tell a lost job from one that its player hasn't collected yet. */
const OF_A_REGION =
  "A lost crafting job doesn't return its rare item, so your staff must replace that. " +
  `${STAFF_CALLS_IN_DOUBT} ${ONE_SIDED}`;

/** Returns the warning for a loss in these groups. */
function lossWarning(topology: Topology, concerned: readonly StrandedGroup[]): string {
  const shards = shardsOf(topology).map(({ name }) => name);
  const isShard = shards.length > 1 && concerned.some(({ group }) => shards.includes(group));
  if (!isShard) return ONE_SIDED;
  const sequel = wantsHomes(topology)
    ? "The world then holds their players' goods for your staff"
    : "These shards haven't switched, so they can't name the players. They report each doubled item that they remove";
  return `${ONE_SIDED}. Trades between shards may stay half done. ${sequel}: see docs/operate/runbook.md`;
}

/** `promotion` must name an existing region, and a node that holds a copy of it. */
export async function promoteCopy(world: ChangeableWorld, promotion: Promotion): Promise<ChangeResult> {
  const { region, node, acceptLoss } = promotion;
  let polls = 0;
  const { view, refusal } = await askUntilClear(world, (now) => {
    if (promotion.isRepeat === true && hasArrived(now, promotion)) return undefined;
    const isNeedless = polls++ === 0 && hasArrived(now, promotion);
    return isNeedless
      ? lasting(`${node} is already the primary of ${region}.`)
      : hindranceOf(world.topology(), now, promotion);
  });
  if (refusal !== undefined) return hinderedBy(refusal);
  if (hasArrived(view, promotion)) return { done: true, text: `${node} is primary of ${region}` };
  const placed = regionIn(view, region);
  const target = world.topology().nodes.find(({ name }) => name === node);
  const witness = witnessFor(world.topology(), view, region);
  if (target === undefined) return refused(`${node} has left the world meanwhile.`);
  const statuses = world.latest?.().statuses ?? new Map();
  const forgotten = acceptLoss ? forgottenMoves(world.topology(), statuses, promotion) : undefined;
  if (forgotten !== undefined) return refused(forgotten);
  if (witness === undefined)
    return refused('No global node runs, so no primary can be chosen. Start the global nodes first.');
  const kind = acceptLoss ? 'force' : 'promote';
  const ask = (): void => void world.nodeControl(witness.name)?.notify({ kind, group: region, nodes: [target.id] });
  const lastTryMs = world.clock.monotonicMs() + PROMOTE_MS_MAX / 2;
  let [tries, askedInEpoch] = [1, placed.epoch];
  const isPrimary = async (): Promise<boolean> => {
    const now = (await world.view()).regions.find((each) => each.region === region);
    if (now === undefined || now.epoch <= askedInEpoch) return false;
    if (now.primary === node) return true;
    if (acceptLoss || now.isSought || tries >= TRIES_MAX || world.clock.monotonicMs() > lastTryMs) return false;
    [tries, askedInEpoch] = [tries + 1, now.epoch];
    ask();
    return false;
  };
  ask();
  if (await pauseUntil(world.clock, PROMOTE_MS_MAX, isPrimary)) {
    const loss = acceptLoss ? `; ${lossOf(placed, node)}${nextSteps(view, placed)}. ${OF_A_REGION}` : '';
    return { done: true, text: `${node} is primary of ${region}${loss}` };
  }
  const often = tries === 1 ? '' : ` in ${tries} tries`;
  const hasLostWitnesses = acceptLoss && lostIn(world.topology()).length > 0;
  const usual = hasLostWitnesses ? ending(NOT_FAILED_YET) : lasting(NOT_NEWEST);
  const why = hindranceOf(world.topology(), await world.view(), promotion) ?? usual;
  return hinderedBy({ ...why, sentence: `${node} didn't become primary of ${region}${often}. ${why.sentence}` });
}

function regionIn({ regions }: WorldView, name: string): RegionView {
  const placed = regions.find(({ region }) => region === name);
  invariant(placed !== undefined, 'the region is there');
  return placed;
}

function hasArrived(view: WorldView, { region, node }: Promotion): boolean {
  const placed = regionIn(view, region);
  const living = livingCopies(view, placed);
  return (
    placed.primary === node &&
    !placed.isSought &&
    living.includes(node) &&
    living.length >= majority(placed.copies.length)
  );
}

/** Returns the nodes whose copies answer and have data. */
function livingCopies(view: WorldView, { copies }: RegionView): readonly string[] {
  return copies
    .filter(({ name, last }) => last !== undefined && standingOf(view, name) !== 'failed')
    .map(({ name }) => name);
}

function standingOf({ nodes }: WorldView, name: string): NodeView['standing'] {
  return nodes.find((node) => node.name === name)?.standing;
}

/** Prefers a global node of the region's site, because the others may be cut off from it. */
function witnessFor({ nodes, regions }: Topology, view: WorldView, region: string): NodeView | undefined {
  const site = regions.find(({ name }) => name === region)?.site;
  const running = view.nodes.filter((node) => canHoldGroups(node) && node.condition === 'up');
  const isInSite = ({ name }: NodeView): boolean => nodes.some((node) => node.name === name && node.site === site);
  return (site === undefined ? undefined : running.find(isInSite)) ?? running[0];
}

function hindranceOf(topology: Topology, view: WorldView, promotion: Promotion): Hindrance | undefined {
  const { region, node } = promotion;
  const absence = absenceOf(view, node);
  // A node that is starting may have opened its copy already.
  if (absence !== undefined && !isAnswering(regionIn(view, region), node)) return absence;
  const group = placementGroupOf(topology, topology.regions.find(({ name }) => name === region) ?? {});
  const unled = group && leaderless(view, group.name);
  if (unled !== undefined) return passing(`Can't promote ${node}, because ${unled.sentence}`);
  if (standingOf(view, node) === 'failed')
    return passing(
      `Can't promote ${node}, because the global nodes can't reach it. Check it with \`bluemarble status\`.`,
    );
  return copiesHindrance(view, promotion);
}

/** An empty copy answers, too. */
function isAnswering({ copies }: RegionView, node: string): boolean {
  return copies.some(({ name, last, applied }) => name === node && (last ?? applied) !== undefined);
}

function copiesHindrance(view: WorldView, { region, node, acceptLoss }: Promotion): Hindrance | undefined {
  const placed = regionIn(view, region);
  const { copies, primary = node, isSought, copiesNeeded = majority(copies.length) } = placed;
  const living = livingCopies(view, placed);
  const run = `${living.length} of ${copies.length} copies of ${region} run`;
  const silent = copies.map(({ name }) => name).filter((name) => !isAnswering(placed, name));
  const undecided = silent.filter((name) => (standingOf(view, name) ?? 'failed') !== 'failed');
  if (living.length >= copiesNeeded) {
    if (acceptLoss) return lasting(`${run}, so you don't need to lose anything: leave --accept-loss out.`);
    if (isSought) return ending(`${region} is choosing a new primary.`);
    return living.includes(node)
      ? undefined
      : ending(`The copy of ${region} at ${node} is still empty, and ${primary} must fill it first.`);
  }
  const coming = silent.find((name) => isStarting(conditionOf(view, name)));
  if (coming !== undefined)
    return passing(
      `Nothing needs to be lost yet: ${coming} is starting. If it can't, run \`bluemarble fault kill ${coming}\` first.`,
    );
  if (living.length + undecided.length >= copiesNeeded) {
    const heard = `Nothing needs to be lost yet: the global nodes still hear ${undecided.join(' and ')}.`;
    return { ...passing(`${heard} Try from another machine.`), isLeftToNodes: acceptLoss };
  }
  if (acceptLoss) return undefined;
  const sentence =
    `Refused: only ${run}, and ${copiesNeeded} are needed. Start another copy. ` +
    `If the others are gone for good, repeat this with --accept-loss. Then ${lossOf(placed, node)}. ${OF_A_REGION}.`;
  // A copy that answers may be filled or trusted again in a moment.
  return { sentence, mayPass: copies.length - silent.length >= copiesNeeded };
}

/** Advises replacing the failed copies, because a single copy can't confirm writes. */
function nextSteps({ nodes }: WorldView, placed: RegionView): string {
  const commands = failedCopies(placed, nodes).map((name) => `\`bluemarble node replace ${name}\``);
  return commands.length === 0 ? '' : `. Writes that need a quorum wait for a second copy: run ${commands.join(', ')}`;
}

/** Describes the known loss if this copy continues alone. The missing copies may have had even more entries. */
function lossOf({ region, copies, heard }: RegionView, node: string): string {
  const last = copies.find(({ name }) => name === node)?.last;
  if (last === undefined) return `all data of ${region} is lost, because this copy is empty or doesn't answer`;
  const end = `the log ends at entry ${last}`;
  if (heard <= last) return `${end}, and you lose newer entries if there were any`;
  return `${end}, and you lose entries ${last + 1} to ${heard}, and possibly newer ones`;
}

/**
 * A machine learns of the loss within a second, and its nodes a second later. An operator needs an answer within 15 s.
 */
const RESCUE_MS_MAX = 13_000;

/** Entries before a log's first command have no real time. Times below this aren't shown. */
const FIRST_MS = 1_000_000_000_000;

export interface Rescue {
  readonly group: string;
  /** The node that should lead. `undefined` picks the survivor with the most complete log. */
  readonly node: string | undefined;
  readonly acceptLoss: boolean;
}

/**
 * Lets groups that lost their majority for good continue with their survivors. Without `acceptLoss`, it only reports
 * what would be lost. With it, the topology marks the silent members as lost. All nodes learn that before a survivor
 * leads (`finishing.ts`), so they ignore lost nodes that come back. A lost node is lost to all its groups. So the
 * answer lists each group, and one command recovers them all.
 */
export async function rescueGroup(world: ChangeableWorld, request: Rescue): Promise<ChangeResult> {
  const { acceptLoss, group } = request;
  if (!acceptLoss) return rescue(world, request);
  // Take the lock before polling the other machines, so that at most one of two machines proceeds.
  const rescued = await world.inHand.during(`${group} continues without its lost members`, () =>
    rescue(world, request),
  );
  return rescued ?? hinderedBy(busyWith(world.inHand.work));
}

async function rescue(world: ChangeableWorld, { group, node, acceptLoss }: Rescue): Promise<ChangeResult> {
  const untilMs = world.clock.monotonicMs() + RESCUE_MS_MAX;
  const { view, refusal: unsettled } = await askUntilClear(world, (now) => unsettledIn(world, now, group));
  const { groups, nodes } = view;
  const topology = world.topology();
  const statuses = withoutLostIn(topology, world.latest?.().statuses ?? new Map());
  const stranded = groupsWithoutMajority(topology, statuses);
  const wanted = stranded.find((each) => each.group === group);
  const leader = groups.find((each) => each.group === group)?.leader;
  if (leader !== undefined)
    return refused(
      `${group} has a leader, ${leader}, so you don't need to lose anything. To change the leader, use \`bluemarble node transfer\`.`,
    );
  if (wanted === undefined)
    return refused(`A majority of ${group} answers: it elects a leader in a moment, and nothing needs to be lost.`);
  // Such a node answers, but has no links. It must not count as a survivor.
  const [tooOld] = [...statuses].find(([, status]) => isStatusTooOld(status)) ?? [];
  if (tooOld !== undefined) return refused(`${tooOld} ${TOO_OLD}.`);
  const hindrance = rescueHindrance(topology, wanted, nodes, node);
  if (hindrance !== undefined) return refused(hindrance);
  // A lost node is lost to all its groups.
  const lost = wanted.silent;
  const others = stranded.filter((each) => each !== wanted && each.silent.every((node) => lost.includes(node)));
  const concerned = [wanted, ...others];
  const names = lost.map(({ name }) => name);
  const advice =
    adviceIfFatal(topology, concerned) ?? (acceptLoss ? undefined : adviceOn(names, lossWarning(topology, concerned)));
  if (advice !== undefined) return refused(`${concerned.map(lineOf).join('\n')}\n${advice}`);
  if (unsettled !== undefined) return hinderedBy(unsettled);
  const elsewhere = world.inHandElsewhere?.();
  return elsewhere === undefined
    ? goOnWithout(world, lost, { concerned, stranded }, untilMs)
    : hinderedBy(busyWith(elsewhere));
}

/** A node that is given up never returns, and nobody can play without the accounts or the primaries of regions. */
function adviceIfFatal(topology: Topology, concerned: readonly StrandedGroup[]): string | undefined {
  const needed = [topology.groups.find(({ features }) => features.includes('accounts')), worldGroupOf(topology)];
  const emptied = concerned.find((each) => !canGoOn(each) && needed.some((plan) => plan?.name === each.group));
  if (emptied === undefined) return undefined;
  return (
    `Nothing is changed, because nobody could play without ${emptied.group}. ` +
    `Bring ${emptied.silent.map(({ name }) => name).join(' or ')} back. ` +
    `If all are gone for good, ${restoreAdvice(topology, emptied.group)}.`
  );
}

function canGoOn({ survivors, opener }: StrandedGroup): boolean {
  return survivors.length > 0 || opener !== undefined;
}

/** Finds what may change within seconds which members are lost. */
function unsettledIn(world: ChangeableWorld, view: WorldView, group: string): Hindrance | undefined {
  const topology = world.topology();
  const statuses = withoutLostIn(topology, world.latest?.().statuses ?? new Map());
  if ([...statuses.values()].some(({ revision = 0 }) => revision > (topology.revision ?? 0)))
    return ending('This machine is still catching up with the topology.');
  const { silent = [] } = groupsWithoutMajority(topology, statuses).find((each) => each.group === group) ?? {};
  const coming = silent.find(({ name }) => isStarting(conditionOf(view, name)));
  if (coming !== undefined) return absenceOf(view, coming.name);
  const heard = silent.find(({ id }) =>
    [...statuses.values()].some(({ peersConnected }) => peersConnected.includes(id)),
  );
  return heard && passing(`Nothing needs to be lost: other nodes still hear ${heard.name}. Try from another machine.`);
}

async function goOnWithout(
  world: ChangeableWorld,
  gone: readonly NodePlan[],
  { concerned, stranded }: Readonly<Record<'concerned' | 'stranded', readonly StrandedGroup[]>>,
  untilMs: number,
): Promise<ChangeResult> {
  const topology = world.topology();
  if (world.home === undefined) return refused("Members of this world can't be changed.");
  world.home.publish(
    withLost(
      topology,
      gone.map(({ id }) => id),
      world.clock.wallMs(),
      stranded,
    ),
  );
  const rescued = concerned.filter(canGoOn).map(({ group }) => group);
  const leaders = new Map<string, string>();
  const isDone = await pollUntil(world, untilMs - world.clock.monotonicMs(), async () => {
    for (const { group, leader } of (await world.view()).groups) if (leader !== undefined) leaders.set(group, leader);
    return rescued.every((group) => leaders.has(group));
  });
  const lines = concerned.map((each) => {
    if (!canGoOn(each)) return lineOf(each);
    const leader = leaders.get(each.group);
    return leader === undefined ? `${each.group} has no leader yet` : `${leader} leads ${each.group}: ${restOf(each)}`;
  });
  const names = gone.map(({ name }) => name);
  const next = isDone
    ? `Put new nodes in their places: ${names.map((name) => `\`bluemarble node replace ${name}\``).join(', ')}.`
    : 'The group continues as soon as all survivors answer: see `bluemarble status`.';
  return { done: isDone, text: `${lines.join('\n')}\n${lossWarning(topology, concerned)}.\n${next}` };
}

/** Returns the topology with these nodes marked as lost. `stranded` has all groups without a majority. */
export function withLost(
  topology: Topology,
  ids: readonly NodeId[],
  nowMs: number,
  stranded: readonly StrandedGroup[] = [],
): Topology {
  const { lost = [] } = topology;
  const more = ids.filter((id) => !lost.includes(id));
  if (more.length === 0) return topology;
  const next = { ...topology, lost: [...lost, ...more], rewind: rewindByLoss(topology.rewind, nowMs) };
  const { revision } = topology;
  const keepers = stranded.find(({ group }) => group === worldGroupOf(topology)?.name);
  const losesTopology = revision !== undefined && keepers?.silent.every(({ id }) => next.lost.includes(id)) === true;
  return losesTopology ? withLostRevisions(next) : next;
}

function rescueHindrance(
  topology: Topology,
  { group, silent, survivors, opener }: StrandedGroup,
  nodes: readonly NodeView[],
  named: string | undefined,
): string | undefined {
  // Check this first, because the only survivor may just have been too slow for this poll.
  const curable = silent.flatMap(({ name }) => cureOf(name, nodes.find((node) => node.name === name)?.condition) ?? []);
  if (curable.length > 0) return `Nothing needs to be lost yet: ${curable.join('; ')}.`;
  if (opener !== undefined) return undefined;
  const [best] = survivors;
  if (best === undefined) {
    return `No member of ${group} answers. Bring one back. If all are gone for good, ${restoreAdvice(topology, group)}.`;
  }
  if (named === undefined || named === best.node) return undefined;
  const chosen = survivors.find(({ node }) => node === named);
  if (chosen === undefined) return `${named} does not answer: ${best.node} has most of ${group}, so name that node.`;
  const isLevel = chosen.status.lastTerm === best.status.lastTerm && chosen.status.last === best.status.last;
  return isLevel ? undefined : `${best.node} has more of ${group} than ${named}: name ${best.node}, and less is lost.`;
}

/** Returns advice for a node that can still come back, or `undefined`. */
function cureOf(name: string, condition: NodeView['condition'] | undefined): string | undefined {
  if (condition === 'paused') return `${name} is paused, and \`bluemarble fault resume ${name}\` continues it`;
  if (condition === 'starting' || condition === 'restarting') return `${name} is starting`;
  if (condition === 'silent' || condition === 'up')
    return `${name} runs but didn't answer in time. Repeat this command, or run \`bluemarble node restart ${name}\``;
  return undefined;
}

/** Describes what the best survivor has, and which committed entries are known to be lost. */
function restOf({ decided, survivors, opener }: StrandedGroup): string {
  if (opener !== undefined) return `it has no players yet, and ${opener} opens it`;
  const [best] = survivors;
  if (best === undefined) return 'nothing is left of it, and only a backup brings it back';
  const { last, lastTimeMs = 0 } = best.status;
  const made = lastTimeMs < FIRST_MS ? '' : `, made at ${new Date(lastTimeMs).toISOString()}`;
  const lost = decided <= last ? '' : `; entries ${last + 1} to ${decided} are lost`;
  return `${best.node} has all up to entry ${last}${made}${lost}`;
}

function lineOf(stranded: StrandedGroup): string {
  const { group, size, survivors, opener } = stranded;
  if (opener !== undefined) return `${group}: ${restOf(stranded)}`;
  if (survivors.length === 0) return `${group}: none of its ${size} members answers: ${restOf(stranded)}`;
  return `${group}: ${survivors.length} of ${size} members ${survivors.length === 1 ? 'answers' : 'answer'}; ${restOf(stranded)}`;
}

function adviceOn(names: readonly string[], warning: string): string {
  const [them, are] = [names.join(' and '), names.length === 1 ? 'is' : 'are'];
  return (
    `Nothing is changed. Bring ${names.join(' or ')} back, and nothing is lost. If ${them} ${are} gone for good, add --accept-loss: ` +
    `what only ${them} had is lost then. ${warning}. First make sure that nobody starts the old machines again.`
  );
}

function refused(text: string): ChangeResult {
  return { done: false, text };
}
