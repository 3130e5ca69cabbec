// Publishes code in a running world. Every log and gateway switches to it without a restart.
//
// `operator.ts` calls it for `bluemarble publish`. That command has already tried the change and stored the code in the
// world's folder (`publish.ts`). To finish an interrupted publish, publish the same file again.
//
// On several machines, each supervisor switches its own nodes. The supervisor that the operator asked notifies the
// others. One that misses the message notices at its next poll (`catching-up.ts`). The nodes wait for each other
// (`releases.ts`), but not for those that are down (`absent-nodes.ts`), nor for a realm that is cut off (`absent-realms.ts`).
import { isOfRules, isOfRulesIn, isRefusedRules } from '../../services/core/open-rules.ts';
import { groupCalls, misreadCalls } from '../../services/calls/group-calls.ts';
import { changeOf, logsOf } from '../../services/changes/unfinished-changes.ts';
import { MISSED_MAX, missedAfter } from '../../services/topology/missed-publishes.ts';
import { isZone } from '../../services/topology/growth.ts';
import { logFeaturesOf, type Topology } from '../../services/topology/topology.ts';
import { worldFeatures } from '../../presets/registry.ts';
import type { Feature } from '../../world/core/feature.ts';
import { type ChangeableWorld, pollUntil, type WorldHome } from '../repair/changeable-world.ts';
import {
  isCodeKept,
  isLater,
  keptFeatures,
  keptFile,
  knownPublish,
  loadTimeMs,
  markOfDescription,
  PUBLISH_STEPS,
  type PublishedCode,
  publishedAfter,
  type PublishStep,
  remembered,
  todaysStock,
  withKeptNames,
} from '../core/kept-code.ts';
import type { Machines } from '../machines/machines.ts';
import { lastRemoved, removalRefusals } from '../code/pending-removal.ts';
import { StockChange } from '../../presets/changes/stock-change.ts';
import { waitFor } from '../core/waits.ts';
import {
  planChange,
  type FormerWorld,
  type NamedFeatures,
  type OwnFeatures,
  type WorldChange,
} from '../core/world-change.ts';
import { type HeldCode, zonedChangeFault } from './zoned-change.ts';
import type { TakeOverStep } from '../machines/machine-questions.ts';
import { loadInTurns, QUICK_LOAD_MS_MAX } from './load-turns.ts';
import type { Published } from '../supervisor/questions.ts';
import { absentNodes, awaitedNodes, fenced, laterNote, mayFence, whyCutOff } from './absent-nodes.ts';
import { reachText, unreachedLogs } from './absent-realms.ts';
import { whyHeldUp } from './held-up-events.ts';
import type { WorldView } from '../status/view.ts';

/** These limits add up to less than the timeout of an operator's request. */
const STEP_MS_MAX = 2_000;
const IN_FORCE_MS_MAX = 2_500;
const KEPT_MS_MAX = 2_000;
/** Calls that the change alters wait meanwhile. So gateways switch after this time, even if a log hasn't decided. */
const DECIDED_MS_MAX = 2_000;
/** Machines measure different times. A node hands over outside its turn only if all will have found the code slow. */
const SURELY_SLOW_MS: number = 4 * QUICK_LOAD_MS_MAX;
const SWITCHES_LATER =
  'so it takes the published file once most of its nodes are back. `bluemarble status` says what helps';

/**
 * Plans how a changed file affects a running world. A file that was in force before rolls the world back. That removes
 * the features added since, and gives renamed features their former names. Throws `StartError` if the change isn't
 * allowed. Pass the world's features as `today` if their code isn't kept yet.
 */
export function changeInPlace(
  world: FormerWorld,
  file: NamedFeatures,
  wasInForce: boolean,
  today?: readonly Feature[],
): WorldChange {
  return planChange(withKeptNames(world), wasInForce ? takenBack(file, world, today ?? formerFeaturesOf(world)) : file);
}

function takenBack(file: NamedFeatures, world: FormerWorld, today: readonly Feature[]): NamedFeatures {
  const isAmong = (features: readonly Feature[], name: string): boolean =>
    features.some((each) => each.name === name || each.formerly === name);
  const features = file.features.map((feature): Feature => {
    const heir = today.find(({ name, formerly }) => formerly === feature.name && !isAmong(file.features, name));
    if (heir === undefined || today.some(({ name }) => name === feature.name)) return feature;
    return Object.create(feature, { formerly: { value: heir.name } }) as Feature;
  });
  const gone = today.map(({ name }) => name).filter((name) => !isAmong(features, name));
  const { missing } = new StockChange(world, file);
  return { ...file, features, retired: [...(file.retired ?? []), ...gone, ...missing] };
}

export interface TriedCode {
  readonly file: string;
  readonly digest: string;
  readonly over?: string | undefined;
  /** The trial couldn't reach these logs. */
  readonly untried?: readonly string[];
}

/**
 * The code must be in the world's folder. A file that lacks some of the world's features rolls the world back.
 * `publish.ts` has refused such a file unless it was in force before.
 *
 * `over` is the digest of the code that the change was tried on, or empty for none. Without that check, features
 * published since the trial would be removed. Throws like `changeInPlace`, and changes nothing in that case.
 */
export async function publishCode(
  world: ChangeableWorld,
  { file, digest, over, untried = [] }: TriedCode,
): Promise<Published> {
  const { home, inHand } = world;
  if (home === undefined || !isCodeKept(home.folder, digest)) {
    return {
      kind: 'refused',
      text: `This world has no code ${digest} here: run \`bluemarble publish FILE\` on a machine on which it runs.`,
    };
  }
  const starting = startingAt(world, home);
  if (starting.length > 0) return { kind: 'later', text: `Not published: ${starting.join(', ')} is starting.` };
  // A node that is joining a log must find the rules that the log has.
  const [change] = logsOf(world.topology()).flatMap((log) => changeOf(world.topology(), log) ?? []);
  if (change !== undefined)
    return { kind: 'later', text: `Not published: ${change}. Publish again when that is done.` };
  const published = await inHand.during('a changed file is published', async (): Promise<Published> => {
    const current = home.world().own?.digest ?? '';
    if (over !== undefined && ![over, digest].includes(current)) {
      return {
        kind: 'refused',
        text: 'Not published: the world got other features while this change was tried. Publish again, and it is tried with them.',
      };
    }
    const next = keptFile(home.folder, { file, digest });
    const { topology } = changeInPlace(home.world(), next, true);
    const fault = await faultOfZones(world, home, { topology, features: next.features });
    if (fault !== undefined) return { kind: 'refused', text: `Not published: ${fault}.` };
    const awaited = world.machines && (await whyOtherMachinesBlock(world, home, { topology, features: next.features }));
    if (awaited !== undefined) return { kind: 'later', text: `Not published: ${awaited}.` };
    const unprepared = (await loadSlowCode(world, home, digest)) ?? (await prepareAll(world, home, digest));
    if (unprepared !== undefined) return unprepared;
    // A cut may have begun during the trial.
    const isHeldUp = whyHeldUp(home.world(), await world.view()) !== undefined;
    const restarted = startingAt(world, home);
    if (restarted.length > 0) return { kind: 'later', text: `Not published: ${restarted.join(', ')} is starting.` };
    // Another machine may have added these. Nobody has checked the code against them.
    if (home.world().topology.groups.length > topology.groups.length)
      return { kind: 'later', text: 'Not published: the world has just gained a realm, a shard or a site.' };
    // Record the code first, so that nodes that start from now on use it.
    const own = remembered(next);
    home.publish(topology, {
      own,
      stock: todaysStock(next.features),
      published: publishedNow(world, home, own, { untried, isHeldUp }),
    });
    void notifyOthers(world, home, { step: 'take' });
    return (await giveToNodes(world, home, digest)) ?? (await inForce(world, home));
  });
  return published ?? { kind: 'later', text: `Not published: ${inHand.work}, and that must finish first.` };
}

async function faultOfZones(world: ChangeableWorld, home: WorldHome, next: HeldCode): Promise<string | undefined> {
  const { topology } = home.world();
  if (topology.zonesByLoad !== true && !topology.regions.some(isZone)) return undefined;
  return zonedChangeFault({ topology, features: formerFeaturesOf(home.world()) }, next, await world.view());
}

/** Returns why the change must wait, until all nodes have loaded slow code. The former code runs meanwhile. */
async function loadSlowCode(world: ChangeableWorld, home: WorldHome, digest: string): Promise<Published | undefined> {
  if (!isSlow(digest)) return undefined;
  const awaited = await awaitOthers(world, notifyOthers(world, home, { step: 'fetch', digest }));
  if (awaited !== undefined) return awaited;
  const turn = await loadInTurns(world, digest);
  if (turn === undefined) return undefined;
  const text = `Not in force yet, since nodes load the file in turns: ${turn.awaited}. Publish again to continue.`;
  return { kind: 'later', text, nodesLeft: turn.left };
}

/** Loads this code and the world's current code in the supervisor. Returns false if it isn't kept here. */
export function loadAhead(home: WorldHome, digest: string): boolean {
  if (!isCodeKept(home.folder, digest)) return false;
  keptFeatures(home.folder, digest);
  formerFeaturesOf(home.world());
  return true;
}

function isSlow(digest: string): boolean {
  return loadTimeMs(digest) > QUICK_LOAD_MS_MAX;
}

/**
 * Makes all machines store the code, and all nodes build what it needs. The former code runs meanwhile. Returns why the
 * change must wait, if it must. It doesn't wait for unreachable machines.
 */
async function prepareAll(world: ChangeableWorld, home: WorldHome, digest: string): Promise<Published | undefined> {
  const notified = notifyOthers(world, home, { step: 'keep', digest });
  return (await prepareNodes(world, home, digest)) ?? awaitOthers(world, notified);
}

/** Waits a little for the other machines to complete a step. Returns which of them haven't, if any. */
async function awaitOthers(
  world: ChangeableWorld,
  notified: Promise<readonly string[]>,
): Promise<Published | undefined> {
  let late: readonly string[] | undefined;
  void notified.then((hosts) => (late = hosts));
  await pollUntil(world, KEPT_MS_MAX, () => late !== undefined);
  const awaited = [...(world.machines?.reports.keys() ?? [])].filter((host) => late?.includes(host) !== false);
  return awaited.length === 0 ? undefined : preparing(awaited.map((host) => `those at ${host}`));
}

/** Prepares the nodes on this machine. Throws `StartError` if the world can't use this code. */
export function prepareNodes(world: ChangeableWorld, home: WorldHome, digest: string): Promise<Published | undefined> {
  const former = home.world();
  const { topology } = changeInPlace(former, keptFile(home.folder, { file: former.own?.file ?? '', digest }), true);
  return askNodes(world, home, stepWith(topology, { step: 'prepare', digest }));
}

function stepWith(topology: Topology, step: Pick<PublishStep, 'step' | 'digest' | 'publish'>): PublishStep {
  return {
    kind: 'publish',
    ...step,
    isSlow: loadTimeMs(step.digest) > SURELY_SLOW_MS,
    logs: [...logFeaturesOf(topology)],
  };
}

function preparing(who: readonly string[]): Published {
  return {
    kind: 'later',
    text: `Not in force yet, since nodes still prepare for the new rules: ${who.join(', ')}. Publish again in a while.`,
  };
}

/** Returns the hosts that didn't complete the step. They will notice the published code by themselves. */
export async function notifyOthers(
  { machines }: ChangeableWorld,
  home: WorldHome,
  what: { readonly step: TakeOverStep; readonly digest?: string },
): Promise<readonly string[]> {
  const {
    here,
    topology: { nodes },
  } = home.world();
  const host = nodes.find(({ name }) => here?.includes(name))?.host ?? '';
  return (await machines?.notifyAll({ kind: 'published', host, ...what })) ?? [];
}

/** Returns the local nodes that are starting with the former code, and can't receive messages yet. */
export function startingAt(world: ChangeableWorld, home: WorldHome): readonly string[] {
  const names = world.topology().nodes.map(({ name }) => name);
  return names.filter((name) => home.nodeControl(name)?.facts.condition === 'starting');
}

/** Switches this machine's nodes to code that is already recorded here. Returns why that didn't finish, if so. */
export async function giveToNodes(
  world: ChangeableWorld,
  home: WorldHome,
  digest: string,
): Promise<Published | undefined> {
  for (const step of PUBLISH_STEPS) {
    const refusal = step === 'call' ? await refusedRemoval(world, home) : undefined;
    if (refusal !== undefined) return { kind: 'refused', text: refusal };
    const { topology, published } = home.world();
    const hindrance = await askNodes(
      world,
      home,
      stepWith(topology, { step, digest, publish: knownPublish(published) }),
    );
    if (hindrance !== undefined) return hindrance;
  }
  return undefined;
}

/** Waits until all logs have decided on the removal. Returns their refusals, or `undefined` if gateways may switch. */
async function refusedRemoval(world: ChangeableWorld, home: WorldHome): Promise<string | undefined> {
  const stored = home.world();
  if (lastRemoved(stored).length === 0) return undefined;
  let refusals: readonly string[] = [];
  await pollUntil(world, DECIDED_MS_MAX, async () => {
    const view = reachedPart(stored.topology, await world.view());
    refusals = removalRefusals(view, stored);
    // A silent leader reports no trouble, though its log may not have decided.
    const areHeard = view.groups.every(({ leader }) => leader !== undefined);
    return areHeard && view.troubles.filter(isOfRules).every(isRefusedRules);
  });
  return refusals.length === 0 ? undefined : refusals.join('\n');
}

/** Leaves out the logs of absent realms. A few of their copies may answer, but those can't change the rules. */
function reachedPart(topology: Topology, view: WorldView): WorldView {
  const unreached = unreachedLogs(topology, view);
  return {
    ...view,
    groups: view.groups.filter(({ group }) => !unreached.includes(group)),
    troubles: view.troubles.filter((trouble) => !unreached.some((log) => isOfRulesIn(log, trouble))),
  };
}

/** Returns a clause that says why a world on several machines can't publish now, or `undefined` if it can. */
async function whyOtherMachinesBlock(
  world: ChangeableWorld,
  home: WorldHome,
  next: HeldCode,
): Promise<string | undefined> {
  // This machine took its lock before it checks the others. So at most one of two machines proceeds.
  const { nodes, troubles } = await world.view();
  const { published, topology } = home.world();
  const elsewhere = world.inHandElsewhere?.();
  if (elsewhere !== undefined) return elsewhere;
  const later = [...(world.machines?.reports ?? [])].find(([, report]) => isLater(report.published, published));
  if (later !== undefined) return `this machine takes over what was published at ${later[0]}`;
  const isFenced = mayFence(world);
  const cutOff = isFenced ? whyCutOff(topology, nodes) : undefined;
  if (cutOff !== undefined) return cutOff;
  const away = isFenced ? awaitedNodes(topology, nodes) : absentNodes(nodes);
  // During an unfinished change these calls already wait, and publishing the former file is how to roll back.
  if (away.length === 0 || troubles.some(isOfRules)) return undefined;
  const calls = (of: HeldCode): ReturnType<typeof groupCalls> => groupCalls(of.topology, worldFeatures(of.features));
  const former = calls({ topology, features: formerFeaturesOf(home.world()) });
  const held = misreadCalls(former, calls(next)).filter((name) => former.get(name)?.by === 'player');
  if (held.length === 0) return undefined;
  return `logs change when ${isFenced ? 'enough' : 'all'} nodes are there, and players could not call ${held.join(', ')} until ${away.join(', ')} is back or replaced`;
}

/** Returns the record to publish. A repeated command reuses the last record, unless a machine now runs other code. */
function publishedNow(
  world: ChangeableWorld,
  home: WorldHome,
  own: OwnFeatures,
  { untried, isHeldUp }: { readonly untried: readonly string[]; readonly isHeldUp: boolean },
): PublishedCode | undefined {
  // One machine needs the record only for the publishes that a realm or its events miss.
  if (world.machines === undefined && world.keepsPublished !== true && untried.length === 0 && !isHeldUp)
    return undefined;
  const reports: Machines['reports'] = world.machines?.reports ?? new Map();
  const { own: before, published, topology } = home.world();
  const goBy = [
    before,
    ...[...reports.values()].filter((report) => !isLater(published, report.published)).map((report) => report.own),
  ];
  const described = markOfDescription(home.folder, own.digest);
  const replaced = before?.digest === own.digest ? undefined : before?.digest;
  const missed = missedAfter(published?.missed ?? [], untried, { topology, replaced, isHeldUp }).slice(-MISSED_MAX);
  const isRepeated =
    published?.own.digest === own.digest &&
    published.described === described &&
    JSON.stringify(published.missed ?? []) === JSON.stringify(missed) &&
    goBy.every((each) => each?.digest === own.digest);
  if (isRepeated) return published;
  const next = { ...publishedAfter(published, own, before), described, ...(missed.length > 0 && { missed }) };
  return mayFence(world) ? fenced(next, world) : next;
}

export function formerFeaturesOf({ folder, own }: FormerWorld): readonly Feature[] {
  return own !== undefined && isCodeKept(folder, own.digest) ? keptFeatures(folder, own.digest) : [];
}

/**
 * Sends a step to the nodes. Returns why the next step must wait, if it must. A node that exits meanwhile restarts with
 * the published code. A paused node gets the step later.
 */
async function askNodes(world: ChangeableWorld, home: WorldHome, step: PublishStep): Promise<Published | undefined> {
  const answers = new Map<string, unknown>();
  const asked = world.topology().nodes.flatMap(({ name }) => {
    const nodeControl = home.nodeControl(name);
    if (nodeControl?.facts.pid === undefined) return [];
    const answered = nodeControl.ask(step).then((answer) => answers.set(name, answer));
    return nodeControl.facts.condition === 'paused' ? [] : [{ name, answered }];
  });
  const silent = (): readonly string[] => asked.flatMap(({ name }) => (answers.has(name) ? [] : [name]));
  // Players wait between these steps. So continue as soon as the last answer arrives, instead of polling.
  const limit = waitFor(world.clock, STEP_MS_MAX);
  await Promise.race([limit.over, Promise.all(asked.map(({ answered }) => answered))]);
  limit.cut();
  const faults = [...answers].flatMap(([name, answer]) =>
    typeof answer === 'string' ? [`${name} can't take the file: ${answer}`] : [],
  );
  if (faults.length > 0) return { kind: 'refused', text: faults.join('\n') };
  if (silent().length === 0) return undefined;
  return step.step === 'prepare'
    ? preparing(silent())
    : { kind: 'later', text: `${silent().join(', ')} has not answered yet.` };
}

async function inForce(world: ChangeableWorld, home: WorldHome): Promise<Published> {
  let found: Published = { kind: 'later', text: 'The world is stopping.' };
  await pollUntil(world, IN_FORCE_MS_MAX, async () => {
    const view = await world.view();
    const { published, topology } = home.world();
    const { groups, nodes, troubles } = reachedPart(topology, view);
    const unreached = unreachedLogs(topology, view);
    const refused = troubles.filter(isRefusedRules);
    const isFenced = published?.isFenced === true;
    const coming = nodes.filter(({ condition }) => !isFenced && ['starting', 'restarting'].includes(condition));
    const awaited = [
      ...(published === undefined ? [] : (world.machines?.lacking(published) ?? [])),
      ...[world.inHandElsewhere?.() ?? []].flat(),
      ...troubles.filter(isOfRules).map(({ text }) => text),
      ...(isFenced ? awaitedNodes(topology, nodes) : []).map((name) => `${name} is down, and its logs need it`),
      ...coming.map(({ name }) => `${name} is starting`),
      ...groups
        .filter(({ leader }) => leader === undefined)
        .map(({ group }) => `nobody leads ${group}, ${SWITCHES_LATER}`),
    ];
    if (refused.length > 0) found = { kind: 'refused', text: [...new Set(refused.map(({ text }) => text))].join('\n') };
    else if (awaited.length > 0) found = { kind: 'later', text: [...new Set(awaited)].join('\n') };
    else found = { kind: 'in-force', text: reachText(topology, unreached) + laterNote(nodes), unreached };
    return found.kind !== 'later';
  });
  return found;
}
