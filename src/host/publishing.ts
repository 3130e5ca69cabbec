// Publishes code in a running world: it becomes the world's code, and every log and gateway takes it without a restart.
//
// `operator.ts` calls it for `bluemarble publish`, which has tried the change and kept the code in the world's folder
// (`publish.ts`). What is cut off is finished by publishing the same file again.
//
// On several machines each supervisor has its own nodes take the code. The one that an operator asked notifies the others, and
// whoever missed that finds out with its next look (`catching-up.ts`). The nodes wait for each other (`releases.ts`).
import { isOfRules, isRefusedRules } from '../services/open-rules.ts';
import { groupCalls, misreadCalls } from '../services/calls/group-calls.ts';
import { logFeaturesOf, type Topology } from '../services/topology/topology.ts';
import { worldFeatures } from '../world/catalogue.ts';
import type { Feature } from '../world/feature.ts';
import { type ChangeableWorld, pauseIn, type WorldHome } from './changeable-world.ts';
import {
  isCodeKept,
  isLater,
  keptFeatures,
  keptFile,
  markOfDescription,
  PUBLISH_STEPS,
  type PublishedCode,
  publishedAfter,
  type PublishStep,
  remembered,
  todaysStock,
} from './kept-code.ts';
import type { Machines } from './machines.ts';
import { waitFor } from './waits.ts';
import { changeBy, type FormerWorld, type NamedFeatures, type OwnFeatures, type WorldChange } from './world-change.ts';

/** Together less than an operator's question may take. */
const STEP_MS_MAX = 2_000;
const IN_FORCE_MS_MAX = 5_000;
const KEPT_MS_MAX = 2_000;

export interface Published {
  /** `later`: the world has it, and some log or node is still to take it. */
  readonly kind: 'in-force' | 'later' | 'refused';
  readonly text: string;
}

/**
 * What becomes of a running world by a changed file. One that was in force before takes the world back: features that came since
 * are taken out, and a renamed one has its former name again. Throws `StartError` for what the world can't have.
 */
export function changeInPlace(world: FormerWorld, file: NamedFeatures, wasInForce: boolean): WorldChange {
  return changeBy(world, wasInForce ? takenBack(file, formerFeaturesOf(world)) : file);
}

function takenBack(file: NamedFeatures, today: readonly Feature[]): NamedFeatures {
  const isAmong = (features: readonly Feature[], name: string): boolean =>
    features.some((each) => each.name === name || each.formerly === name);
  const features = file.features.map((feature): Feature => {
    const heir = today.find(({ name, formerly }) => formerly === feature.name && !isAmong(file.features, name));
    if (heir === undefined || today.some(({ name }) => name === feature.name)) return feature;
    return Object.create(feature, { formerly: { value: heir.name } }) as Feature;
  });
  const gone = today.map(({ name }) => name).filter((name) => !isAmong(features, name));
  return { ...file, features, retired: [...(file.retired ?? []), ...gone] };
}

/**
 * The code must be in the world's folder. A file that lacks features of the world takes it back: `publish.ts` has refused it unless
 * it was in force before. `over`: the code on which the change was tried, empty for none. Features that were published since would go
 * with it. Throws as `changeInPlace` does; nothing is changed then.
 */
export async function publishCode(
  world: ChangeableWorld,
  { file, digest, over }: { readonly file: string; readonly digest: string; readonly over?: string | undefined },
): Promise<Published> {
  const { home, inHand } = world;
  if (home === undefined || !isCodeKept(home.folder, digest)) {
    return {
      kind: 'refused',
      text: `This world has no code ${digest} here: run \`bluemarble publish\` on a machine on which it runs.`,
    };
  }
  const starting = startingAt(world, home);
  if (starting.length > 0) return { kind: 'later', text: `Not published: ${starting.join(', ')} is starting.` };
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
    const awaited = world.machines && (await hindranceElsewhere(world, home, { topology, features: next.features }));
    if (awaited !== undefined) return { kind: 'later', text: `Not published: ${awaited}.` };
    const unprepared = await prepareAll(world, home, digest);
    if (unprepared !== undefined) return unprepared;
    const restarted = startingAt(world, home);
    if (restarted.length > 0) return { kind: 'later', text: `Not published: ${restarted.join(', ')} is starting.` };
    // First, so that nodes which start from now on have it.
    const own = remembered(next);
    home.publish(topology, {
      own,
      stock: todaysStock(),
      published: world.machines && publishedNow(world.machines, home, own),
    });
    void notifyOthers(world, home, { step: 'take' });
    return (await giveToNodes(world, home, digest)) ?? (await inForce(world, home));
  });
  return published ?? { kind: 'refused', text: `Wait until this is done, and publish again: ${inHand.work}.` };
}

/**
 * Has all machines keep the code, and all nodes build what it needs; why the change is still to wait. Until then everything goes by
 * the former code. A machine that is away is not waited for.
 */
async function prepareAll(world: ChangeableWorld, home: WorldHome, digest: string): Promise<Published | undefined> {
  let late: readonly string[] | undefined;
  void notifyOthers(world, home, { step: 'keep', digest }).then((hosts) => (late = hosts));
  const hindrance = await prepareNodes(world, home, digest);
  if (hindrance !== undefined) return hindrance;
  await pauseIn(world, KEPT_MS_MAX, () => late !== undefined);
  const awaited = [...(world.machines?.reports.keys() ?? [])].filter((host) => late?.includes(host) !== false);
  return awaited.length === 0 ? undefined : preparing(awaited.map((host) => `those at ${host}`));
}

/** On this machine. Throws `StartError` for code that this world can't have. */
export function prepareNodes(world: ChangeableWorld, home: WorldHome, digest: string): Promise<Published | undefined> {
  const former = home.world();
  const { topology } = changeInPlace(former, keptFile(home.folder, { file: former.own?.file ?? '', digest }), true);
  return askNodes(world, home, stepWith(topology, { step: 'prepare', digest }));
}

function stepWith(topology: Topology, step: Pick<PublishStep, 'step' | 'digest'>): PublishStep {
  return { kind: 'publish', ...step, logs: [...logFeaturesOf(topology)] };
}

function preparing(who: readonly string[]): Published {
  return {
    kind: 'later',
    text: `Not in force yet, since nodes still prepare for the new rules: ${who.join(', ')}. Publish again in a while.`,
  };
}

/** Returns the hosts of those that have not done it. They find out by themselves what was published. */
async function notifyOthers(
  { machines }: ChangeableWorld,
  home: WorldHome,
  what: { readonly step: 'keep' | 'take'; readonly digest?: string },
): Promise<readonly string[]> {
  const {
    here,
    topology: { nodes },
  } = home.world();
  const host = nodes.find(({ name }) => here?.includes(name))?.host ?? '';
  return (await machines?.notifyAll({ kind: 'published', host, ...what })) ?? [];
}

/** The nodes here that start with the former code, and hear nothing yet. */
export function startingAt(world: ChangeableWorld, home: WorldHome): readonly string[] {
  const names = world.topology().nodes.map(({ name }) => name);
  return names.filter((name) => home.nodeControl(name)?.facts.condition === 'starting');
}

/** Has the nodes of this machine take code that is written down here; why they have not. */
export async function giveToNodes(
  world: ChangeableWorld,
  home: WorldHome,
  digest: string,
): Promise<Published | undefined> {
  for (const step of PUBLISH_STEPS) {
    const hindrance = await askNodes(world, home, stepWith(home.world().topology, { step, digest }));
    if (hindrance !== undefined) return hindrance;
  }
  return undefined;
}

/** A studio's features, and the logs that have them. */
interface HeldCode {
  readonly topology: Topology;
  readonly features: readonly Feature[];
}

/** The clause that says why a world on several machines is not published to at this moment. */
async function hindranceElsewhere(
  world: ChangeableWorld,
  home: WorldHome,
  next: HeldCode,
): Promise<string | undefined> {
  // Taken in hand before: of two machines at most one finds nothing in the way.
  const { nodes, troubles } = await world.view();
  const { published, topology } = home.world();
  const elsewhere = world.inHandElsewhere?.();
  if (elsewhere !== undefined) return elsewhere;
  const later = [...(world.machines?.reports ?? [])].find(([, report]) => isLater(report.published, published));
  if (later !== undefined) return `this machine takes over what was published at ${later[0]}`;
  const away = nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name);
  // In the middle of a change such calls wait already, and the former file is the way back.
  if (away.length === 0 || troubles.some(isOfRules)) return undefined;
  const calls = (of: HeldCode): ReturnType<typeof groupCalls> => groupCalls(of.topology, worldFeatures(of.features));
  const former = calls({ topology, features: formerFeaturesOf(home.world()) });
  const held = misreadCalls(former, calls(next)).filter((name) => former.get(name)?.by === 'player');
  if (held.length === 0) return undefined;
  return `logs change when all nodes are there, and players could not call ${held.join(', ')} until ${away.join(', ')} is back or replaced`;
}

/** What is published now: the same again for whoever repeats the command, unless a machine has gone its own way since. */
function publishedNow({ reports }: Pick<Machines, 'reports'>, home: WorldHome, own: OwnFeatures): PublishedCode {
  const { own: before, published } = home.world();
  const goBy = [
    before,
    ...[...reports.values()].filter((report) => !isLater(published, report.published)).map((report) => report.own),
  ];
  const described = markOfDescription(home.folder, own.digest);
  const isRepeated =
    published?.own.digest === own.digest &&
    published.described === described &&
    goBy.every((each) => each?.digest === own.digest);
  return isRepeated ? published : { ...publishedAfter(published, own, before), described };
}

export function formerFeaturesOf({ folder, own }: FormerWorld): readonly Feature[] {
  return own !== undefined && isCodeKept(folder, own.digest) ? keptFeatures(folder, own.digest) : [];
}

/** Why the next step must wait. One that ends meanwhile starts with the published code, and one that is paused hears of it later. */
async function askNodes(world: ChangeableWorld, home: WorldHome, step: PublishStep): Promise<Published | undefined> {
  const answers = new Map<string, unknown>();
  const asked = world.topology().nodes.flatMap(({ name }) => {
    const nodeControl = home.nodeControl(name);
    if (nodeControl?.facts.pid === undefined) return [];
    const answered = nodeControl.ask(step).then((answer) => answers.set(name, answer));
    return nodeControl.facts.condition === 'paused' ? [] : [{ name, answered }];
  });
  const silent = (): readonly string[] => asked.flatMap(({ name }) => (answers.has(name) ? [] : [name]));
  // Players wait between these steps: so the next one comes with the last answer, and not when somebody looks again.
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
  let found: Published = { kind: 'later', text: 'The world ends.' };
  await pauseIn(world, IN_FORCE_MS_MAX, async () => {
    const { groups, nodes, troubles } = await world.view();
    const refused = troubles.filter(isRefusedRules);
    const coming = nodes.filter(({ condition }) => condition === 'starting' || condition === 'restarting');
    const { published } = home.world();
    const awaited = [
      ...(published === undefined ? [] : (world.machines?.lacking(published) ?? [])),
      ...[world.inHandElsewhere?.() ?? []].flat(),
      ...troubles.filter(isOfRules).map(({ text }) => text),
      ...coming.map(({ name }) => `${name} is starting`),
      ...groups.filter(({ leader }) => leader === undefined).map(({ group }) => `nobody leads ${group}`),
    ];
    if (refused.length > 0) found = { kind: 'refused', text: [...new Set(refused.map(({ text }) => text))].join('\n') };
    else if (awaited.length > 0) found = { kind: 'later', text: [...new Set(awaited)].join('\n') };
    else found = { kind: 'in-force', text: 'All logs are decided by the published file.' };
    return found.kind !== 'later';
  });
  return found;
}
