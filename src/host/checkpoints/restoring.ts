// Saves, lists and restores the checkpoints of regions for an operator.
//
// The CLI and the supervisors call it. Listing only reads, and works while the world runs. A restore needs the nodes
// with the region's copies to be down. It claims their folders, writes the chosen state into all of them, and keeps the
// old data beside it.
//
// Invariant: no node opens a copy while only some of the region's copies are restored. Restored and unrestored copies
// would continue from the same log position. So all new folders are first written as drafts. Then all are renamed to
// `RESTORED`, which blocks the copies beside them. Then each replaces its copy in turn. After an interruption, the
// folders show the progress: while a draft exists, no copy has been replaced.
import { claimDataFolder } from '../../adapters/node/files/data-folder.ts';
import { lookInto, openFolder, putInPlace, setAside } from '../../adapters/node/files/disk.ts';
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { type CheckpointFile, listCheckpoints } from '../../runtime/checkpoints.ts';
import { COPIES_FOLDER, RESTORED } from '../../runtime/copy-journal.ts';
import {
  findState,
  type LogEnd,
  replayFrom,
  type Restorable,
  type RestoreTarget,
  writeRestored,
} from '../../runtime/copy-restore.ts';
import type { Clock } from '../../runtime/ports.ts';
import { serviceCommand, serviceValue } from '../../wire/calls/command.ts';
import { regionRestored, REPLIES } from '../../wire/events/requests.ts';
import { zonesOf } from '../../services/topology/growth.ts';
import { logRules, type WorldCode } from '../../services/topology/log-rules.ts';
import { featuresNamed, surroundingsOf } from '../../services/topology/surroundings.ts';
import { nodePlan, type NodePlan, type RegionPlan } from '../../services/topology/topology.ts';
import { withZoneFeatures } from '../../services/topology/zone-features.ts';
import { includesStock, isOwnFeature, traitsOf } from '../../world/stock-mark.ts';
import { createVersionedMachine } from '../../world/group-machine.ts';
import { callOf } from '../../world/named-calls.ts';
import type { RunningFeature } from '../../world/running-features.ts';
import { codeOf } from '../code/remembered-code.ts';
import type { NodeControl } from '../node-process.ts';
import { changeOf } from '../../services/changes/unfinished-changes.ts';
import { withKeptTopologies } from '../logged-topology.ts';
import { notThere } from '../refusals.ts';
import type { WorldView } from '../status/view.ts';
import { pauseUntil } from '../waits.ts';
import { findWorld, isHere, type World } from '../world-folder.ts';
import { keepMovedGoods } from './keep-moved-goods.ts';
import { type EventCounts, type Exchanges, exchangesFault, laterExchanges } from './later-exchanges.ts';
import { laterMoves } from './later-moves.ts';
import { noteRestore } from '../../adapters/node/audit/audit-history.ts';

/** The suffix of a folder that may be half written, and is ignored. */
const DRAFT = '.draft';
/** A stock feature declares this command if it has work to settle after a restore. */
const WENT_BACK = 'wentBack';
/** How many times to try reading a folder that keeps changing. */
const LOOKS_MAX = 10;
const NO_JOBS = { asked: 0, unasked: 0 };

export interface CopyCheckpoints {
  readonly region: string;
  readonly node: string;
  readonly files: readonly CheckpointFile[];
}

/** Counts the jobs that wait for the economy. The economy is queried about `asked`. `unasked` didn't fit. */
export interface WaitingJobs {
  readonly asked: number;
  readonly unasked: number;
}

export interface RestoreOptions {
  readonly target: RestoreTarget;
  /** The world's code, from `codeIn`. */
  readonly code: WorldCode;
  /** Where the logs of the copies on other machines end. */
  readonly beyond?: LogEnd | undefined;
  /** Skips the check of later requests and events. */
  readonly acceptLoss?: boolean | undefined;
}

interface OneSided {
  /** The events of stock features that other logs keep, while this one forgets them. It's absent with `acceptLoss`. */
  readonly stockEvents?: EventCounts | undefined;
}

export type Restored =
  | {
      readonly kind: 'restored';
      /** The log position of the restored state, and its time (Unix ms). */
      readonly sequence: number;
      readonly timeMs: number;
      /** The position at which the log continues. */
      readonly goesOnAt: number;
      /** The folders with the previous data, one for each copy that had any. */
      readonly aside: readonly string[];
      readonly jobs: WaitingJobs;
      readonly stockEvents?: OneSided['stockEvents'];
      /** How many requests waited for a reply at that point. It's absent in a world without requests. */
      readonly requests?: number | undefined;
    }
  | Extract<Restorable, { kind: 'refused' }>;

/** Throws `StartError` if the folder has no world, or the world has no such region. */
export function checkpointsOf(folder: string, region: string | undefined): readonly CopyCheckpoints[] {
  const world = worldIn(folder);
  const plans = region === undefined ? world.topology.regions : [regionIn(world, region)];
  return plans.flatMap((plan) =>
    copiesOf(world, plan).map(({ name: node, copy }) => ({
      region: plan.name,
      node,
      files: listCheckpoints(lookInto(copy), plan.name, world.topology.world),
    })),
  );
}

/** Returns the code that replays the logs in this folder. Throws `StartError` if the studio's code is missing. */
export function codeIn(folder: string): Promise<WorldCode> {
  return codeOf(worldIn(folder));
}

/** The nodes that hold copies of the region. */
export function holdersOf(folder: string, region: string): readonly string[] {
  const world = worldIn(folder);
  return copiesOf(world, regionIn(world, region)).map(({ name }) => name);
}

/**
 * Returns what `restoreRegion` would restore. It only reads, and nodes may be running. If a listed file is gone before
 * it's read, that file was obsolete.
 */
export function findRestorable(folder: string, region: string, wanted: RestoreOptions): Restorable & OneSided {
  return retryIfFileVanishes(() => findIn(worldIn(folder), region, wanted));
}

/** Retries `look` if a running node deleted an obsolete file meanwhile. */
export function retryIfFileVanishes<Found>(look: () => Found): Found {
  for (let looks = 1; ; looks++) {
    try {
      return look();
    } catch (cause) {
      const isGone = cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
      if (!isGone || looks === LOOKS_MAX) throw cause;
    }
  }
}

/**
 * Writes the newest state at or before the target into all copies. Throws `StartError` if one of their nodes runs, or
 * if a folder belongs to another node.
 */
export function restoreRegion(folder: string, region: string, wanted: RestoreOptions): Restored {
  const world = worldIn(folder);
  const topology = withZoneFeatures(world.topology, wanted.code.features);
  const plan = regionIn({ topology }, region);
  const copies = copiesOf(world, plan);
  const claims: { release(): void }[] = [];
  try {
    for (const { id, data } of copies) {
      claims.push(claimDataFolder({ folder: data, world: topology.world, node: id }));
    }
    settle(copies, plan.name);
    const found = findIn(world, region, wanted);
    if (found.kind === 'refused') return found;
    const name = { number: plan.number, name: plan.name, world: topology.world };
    for (const { copy } of copies) writeRestored(openFolder(copy + DRAFT), name, found);
    for (const { parent } of copies) {
      putInPlace(parent, { from: plan.name + DRAFT, to: plan.name + RESTORED });
    }
    const aside = copies.flatMap(({ parent }) => takePlace(parent, plan.name));
    const { sequence, timeMs, mark, stockEvents } = found;
    noteRestore(
      copies.map(({ data }) => data),
      plan.name,
      mark.sequence,
      mark.timeMs,
    );
    const settling = settlingCalls(plan, wanted.code);
    const counts = found.replies.flatMap((reply, at) => (settling[at] && serviceValue(settling[at], reply)) ?? []);
    const jobs = counts.reduce(
      (all, each) => ({ asked: all.asked + each.asked, unasked: all.unasked + each.unasked }),
      NO_JOBS,
    );
    const counted = found.replies[settling.length];
    const requests = counted && serviceValue(regionRestored, counted);
    const restored = { kind: 'restored', sequence, timeMs, goesOnAt: mark.sequence, aside, jobs, stockEvents } as const;
    return requests === undefined ? restored : { ...restored, requests };
  } finally {
    for (const claim of claims) claim.release();
  }
}

function findIn(
  world: World,
  region: string,
  { target, code, beyond, acceptLoss }: RestoreOptions,
): Restorable & OneSided {
  const topology = withZoneFeatures(world.topology, code.features);
  const plan = regionIn({ topology }, region);
  const change = changeOf(topology, plan);
  if (change !== undefined) {
    const cure = `Let that finish in the running world, or cancel it with \`bluemarble members ${plan.name} --cancel\`.`;
    return { kind: 'refused', sentence: `Nothing was restored, because ${change}. ${cure}` };
  }
  const name = { number: plan.number, name: plan.name, world: topology.world };
  const create = () => createVersionedMachine(logRules(plan, code), surroundingsOf(topology, plan.number));
  const { machine, parts } = create();
  const copies = copiesOf(world, plan).map(({ copy }) => lookInto(copy));
  let exchanges: Exchanges | undefined;
  const amend = (sequence: number): void => {
    const later = create();
    exchanges = laterExchanges(
      { number: plan.number, parts: later.parts, isStockFeature: (each) => includesStock(code.features, each) },
      replayFrom(name, { copies, machine: later.machine }, sequence),
    );
    keepMovedGoods(parts(), later.parts(), exchanges.stockBodies);
  };
  const found = findState(name, {
    copies,
    target,
    beyond,
    machine,
    amend: acceptLoss === true ? undefined : amend,
    afterwards: [
      ...settlingCalls(plan, code).map((call) => serviceCommand(call, null)),
      ...(plan.features.includes(REPLIES) ? [serviceCommand(regionRestored, null)] : []),
    ],
  });
  if (found.kind === 'refused') return found;
  const isZoned = zonesOf(topology, plan.zoneOf ?? plan.number).length > 0;
  const moved = isZoned ? laterMoves(name, { copies, newest: create(), sequence: found.sequence }) : undefined;
  if (moved !== undefined) return { kind: 'refused', sentence: moved, isBinding: true };
  const faults = retiredGoodsFaults(plan, parts());
  if (faults.length > 0) return { kind: 'refused', sentence: faults.join(' ') };
  if (exchanges === undefined) return found;
  const sentence = exchangesFault(plan.name, found.sequence, exchanges);
  return sentence === undefined
    ? { ...found, stockEvents: exchanges.stock }
    : { kind: 'refused', sentence, isBinding: true };
}

/** The restored log would refuse to remove a stock feature that holds goods, and nobody would settle its jobs. */
function retiredGoodsFaults({ name, features }: RegionPlan, parts: readonly RunningFeature[]): readonly string[] {
  return parts.flatMap(({ feature, state }) => {
    const held = features.includes(feature.name) ? undefined : traitsOf(feature).heldGoods?.(state);
    if (held === undefined) return [];
    return [
      `At that point, the retired stock feature "${feature.name}" held ${held.goods} in ${name}. ` +
        `Add \`${feature.name}\` to \`stock\`, take it out of \`retired\`, and publish the file before you restore.`,
    ];
  });
}

function settlingCalls(plan: RegionPlan, code: WorldCode): readonly ReturnType<typeof callOf<null, WaitingJobs>>[] {
  return featuresNamed(plan.features, code.features)
    .filter((feature) => !isOwnFeature(feature) && Object.hasOwn(feature.commands, WENT_BACK))
    .map((feature) => callOf(feature, WENT_BACK));
}

/** Empties this machine's copies, so that a copy on another machine can fill them. Their nodes must be down. */
export function setCopiesAside(folder: string, region: string): void {
  const world = worldIn(folder);
  for (const { id, data, parent } of copiesOf(world, regionIn(world, region))) {
    const claim = claimDataFolder({ folder: data, world: world.topology.world, node: id });
    setAside(parent, region);
    claim.release();
  }
}

/** Finishes or rolls back interrupted restores. No node of the world may be running. */
export function settleRestores(world: World): void {
  for (const plan of world.topology.regions) settle(copiesOf(world, plan), plan.name);
}

/** If a draft exists, the restore wasn't committed, so remove its folders. Otherwise move the rest into place. */
function settle(copies: readonly Copy[], region: string): void {
  if (copies.some(({ copy }) => isThere(copy + DRAFT))) {
    for (const suffix of [RESTORED, DRAFT]) {
      for (const { copy } of copies) removeFolder(copy + suffix);
    }
    return;
  }
  for (const { copy, parent } of copies) if (isThere(copy + RESTORED)) takePlace(parent, region);
}

function isThere(folder: string): boolean {
  return lookInto(folder).names().length > 0;
}

function takePlace(parent: string, region: string): readonly string[] {
  const before = setAside(parent, region);
  putInPlace(parent, { from: region + RESTORED, to: region });
  return before === undefined ? [] : [before];
}

export interface Copy extends NodePlan {
  /** `data` is the node's data folder, and `copy` is the copy's folder inside it. */
  readonly data: string;
  readonly copy: string;
  /** The folder that holds all copies of this node. */
  readonly parent: string;
}

/** Returns the folders of a region's copies on this machine. */
export function copiesOf(
  { folder, topology, here }: Pick<World, 'folder' | 'topology' | 'here'>,
  { name, copies }: RegionPlan,
): readonly Copy[] {
  const plans = copies.map((id) => nodePlan(topology, id)).filter((plan) => isHere({ here }, plan.name));
  return plans.map((plan) => {
    const data = `${folder}/${plan.name}`;
    const parent = `${data}/${COPIES_FOLDER}`;
    return { ...plan, data, parent, copy: `${parent}/${name}` };
  });
}

function worldIn(folder: string): World {
  const world = findWorld(folder);
  if (world === undefined) {
    throw new StartError(`There is no world in ${folder}: name its folder with --data.`);
  }
  return withKeptTopologies(world);
}

function regionIn({ topology }: Pick<World, 'topology'>, name: string): RegionPlan {
  const plan = topology.regions.find((region) => region.name === name);
  if (plan !== undefined) return plan;
  const names = topology.regions.map((region) => region.name);
  throw new StartError(notThere('region', name, names));
}

/** A state of a million entities takes two seconds. */
const SAVE_MS_MAX = 10_000;
const SAVE_AGAIN_MS = 1_000;

interface SavedCopies {
  readonly node: string;
  /** False if the node isn't running, or didn't finish in time. */
  readonly done: boolean;
  readonly text: string;
}

interface SavingWorld {
  readonly clock: Clock;
  view(): Promise<WorldView>;
  nodeControl(name: string): NodeControl | undefined;
}

/**
 * `bluemarble checkpoint`: makes all running copies of one region, or of all regions, save their state, and waits. A
 * copy that is already saving ignores the request. So the request is repeated until the copy's durable checkpoint
 * covers what it had applied at the start. Returns one answer for each node that holds copies, in node order.
 */
export async function saveCopies(
  world: SavingWorld,
  before: WorldView,
  region: string | undefined,
): Promise<readonly SavedCopies[]> {
  const { clock } = world;
  const asked = copiesIn(before, region);
  const holders = before.nodes.filter(({ name }) => asked.some((copy) => copy.node === name));
  const running = holders.filter(({ condition }) => condition === 'up').map(({ name }) => name);
  const missing = new Set(running);
  const look = async (): Promise<boolean> => {
    const now = copiesIn(await world.view(), region);
    for (const name of missing) {
      const isSaved = asked.every(({ node, of, applied }) => {
        const copy = now.find((each) => each.node === node && each.of === of);
        return node !== name || (copy !== undefined && copy.saved >= applied);
      });
      if (isSaved) missing.delete(name);
    }
    return missing.size === 0;
  };
  const untilMs = clock.monotonicMs() + SAVE_MS_MAX;
  do {
    for (const name of missing) world.nodeControl(name)?.notify({ kind: 'checkpoint', region: region ?? '' });
  } while (!(await pauseUntil(clock, SAVE_AGAIN_MS, look)) && clock.monotonicMs() < untilMs);
  const what = region === undefined ? 'its copies' : `its copy of ${region}`;
  return holders.map(({ name, condition }): SavedCopies => {
    const silent = `${name} is ${condition}, so it saves nothing`;
    if (condition !== 'up') return { node: name, done: false, text: silent };
    const done = !missing.has(name);
    const text = done ? `has saved ${what}` : `didn't save ${what} within ${SAVE_MS_MAX / 1_000} s`;
    return { node: name, done, text: `${name} ${text}` };
  });
}

interface HeldCopy {
  readonly node: string;
  readonly of: string;
  readonly applied: number;
  readonly saved: number;
}

function copiesIn({ regions }: WorldView, region: string | undefined): readonly HeldCopy[] {
  const meant = regions.filter((each) => region === undefined || each.region === region);
  return meant.flatMap(({ region: of, copies }) =>
    copies.map(({ name: node, applied = 0, saved = 0 }) => ({ node, of, applied, saved })),
  );
}
