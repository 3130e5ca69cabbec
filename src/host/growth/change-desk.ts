// Answers operators who change the topology: it hands the request to a local node, and reports how far the change is.
//
// `run.ts` passes each question here before `operator.ts`. The desk keeps nothing, so any supervisor can answer the
// next question about the same change.
import { InvalidInputError } from '../../base/errors.ts';
import { drainWarnings } from '../../services/changes/drained-nodes.ts';
import { isOfRules } from '../../services/core/open-rules.ts';
import type { ChangeFacts } from '../../services/changes/change-kind.ts';
import {
  awaitedBy,
  dividesEconomy,
  withRealmsRegion,
  type TopologyChange,
  parseChange,
} from '../../services/changes/changes.ts';
import { onlyCopyHindrance } from '../../services/changes/only-copy-hindrance.ts';
import { editWithoutLog } from '../../services/changes/without-log.ts';
import type { EditResult } from '../../services/core/topology-edits.ts';
import { findRealm } from '../../services/topology/realms.ts';
import { nodeName, type Topology } from '../../services/topology/topology.ts';
import { RETURN_MS_MAX, zoneOfSplit } from '../../services/changes/zone-edits.ts';
import type { Finding } from '../../wire/status/findings.ts';
import { problemsOf } from '../../wire/status/troubles.ts';
import type { ChangeAnswer } from '../../wire/topology/change-answer.ts';
import { type ChangeableWorld, pollUntil } from '../repair/changeable-world.ts';
import { absenceOf, askUntilClear, type Hindrance, isStarting } from '../repair/hindrances.ts';
import { findingsRefusal } from '../status/found-rules.ts';
import { workInHand } from './work-in-hand.ts';
import { plannedRisks } from '../status/machine-risks.ts';
import type { WorldView } from '../status/view.ts';
import { waitFor } from '../core/waits.ts';
import { trustedReports } from '../machines/certificate-rights.ts';
import { newSalt } from '../../services/topology/salts.ts';
import { keyWarnings } from '../../services/changes/ended-keys.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { loadWorldKey, staffHalfOf } from '../../adapters/node/keys/world-key.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { nodesWithOldTopology, type Statuses } from '../status/awaited-members.ts';
import { onlineByRealm } from '../../services/changes/realm-survey.ts';

/** An operator's question times out after 15 s. */
const NODE_MS_MAX = 8_000;
const START_MS_MAX = 3_000;
const FORWARD_MS_MAX = 12_000;
const CHOOSING: readonly TopologyChange['kind'][] = [
  'split-zone',
  'drain-nodes',
  'spread-logs',
  'add-site',
  'add-shard',
  'add-realm',
];

const DIVIDING: Partial<Record<TopologyChange['kind'], string>> = {
  'split-zone': 'a region is being split',
  'add-shard': 'a shard is being added',
  'add-realm': 'a realm is being added',
};

/** Says who wants a change, for the audit log. */
interface Requester extends Pick<ChangeFacts, 'mayReturn'> {
  readonly by?: string | undefined;
  /** Whether a drain leaves all tokens and keys valid. */
  readonly keepsKeys?: boolean | undefined;
  /** Says whether the world may be divided although rules have findings. */
  readonly acceptsFindings?: boolean | undefined;
}

export type ChangeQuestion =
  /** `isForwarded`: another supervisor asks, because none of its own nodes runs. */
  | ({ readonly kind: 'wish'; readonly wish: TopologyChange; readonly isForwarded?: boolean } & Requester)
  /** `revision` is the first one that has the change. */
  | { readonly kind: 'wish-progress'; readonly wish: TopologyChange; readonly revision: number };

export type { ChangeAnswer };

/** A supervisor sends this to its node, which answers with an `EditResult`. */
export interface ChangeMessage extends Requester, Pick<ChangeFacts, 'running' | 'renewal' | 'online'> {
  readonly kind: 'wish';
  readonly wish: TopologyChange;
}

export interface GrowingWorld extends ChangeableWorld {
  /** Resolves when this machine has saved the topology, or has a later one. */
  learn(topology: Topology): Promise<unknown>;
}

export function isChangeQuestion(question: unknown): question is ChangeQuestion {
  const kind = typeof question === 'object' && question !== null && 'kind' in question ? question.kind : undefined;
  return kind === 'wish' || kind === 'wish-progress';
}

export async function answerChange(world: GrowingWorld, question: ChangeQuestion): Promise<ChangeAnswer> {
  let change: TopologyChange;
  try {
    change = withRealmsRegion(world.topology(), parseChange(question.wish));
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { kind: 'refused', sentence: `Nothing was changed: ${cause.message}.`, isUsage: true };
  }
  if (question.kind === 'wish-progress') {
    const now = await world.view();
    return progressOf(world.topology(), { ...question, wish: change }, now, world.latest?.().statuses);
  }
  const tooFew = onlyCopyHindrance(world.topology(), change);
  if (tooFew !== undefined) return { kind: 'refused', sentence: tooFew };
  const { view } = await askUntilClear(world, (now) => startingNode(change, now), START_MS_MAX);
  const busy = hindranceOf(world, change, view) ?? emptySplit(world, change, view);
  if (busy !== undefined)
    return {
      kind: 'refused',
      sentence: `Nothing was changed, because ${busy}.`,
      endsByItself: view.inHand !== undefined,
    };
  const findings = findingsAgainst(world.topology(), change, view);
  const broken = question.acceptsFindings === true ? undefined : findingsRefusal(findings);
  if (broken !== undefined) return { kind: 'refused', sentence: broken };
  // The move raises the revision without the log, which would undo even the change of a gateway.
  const move = workInHand(world).find(({ purpose }) => purpose.kind === 'move-log');
  if (move !== undefined) return { kind: 'later', sentence: `Nothing was changed yet, because ${move.work}.` };
  const staffSalt = world.topology().salts?.staff ?? '';
  const ask = (): Promise<EditResult | undefined> => askOwnNode(world, change, view, question);
  const work = DIVIDING[change.kind];
  const result = await (work === undefined ? ask() : beforeAnyPublish(world, work, ask));
  if (result === undefined) return forwarded(world, question);
  if (result.kind === 'refused') return result;
  if (result.kind === 'unavailable')
    return { kind: 'later', sentence: "The group that keeps the topology doesn't answer." };
  const { isChanged, topology, warnings: ofCode = [] } = result;
  const risks = plannedRisks(topology);
  const drained = change.kind === 'drain-nodes' && question.mayReturn !== true ? change.nodes : [];
  // Keys end at once if the node had left before.
  const widest = topology.salts?.areNumbersKnown === true ? 'older-keys' : 'service-keys';
  const ended = drained.length > 0 && (topology.salts?.staff ?? '') !== staffSalt ? keyWarnings([widest]) : [];
  const warnings = [
    ...new Set([...drainWarnings(topology, drained, world.machines !== undefined), ...ended, ...ofCode]),
    ...findings.map(({ text }) => `${text}.`),
  ];
  const notes = { ...(risks.length > 0 && { risks }), ...(warnings.length > 0 && { warnings }) };
  return { kind: 'wished', isChanged, revision: topology.revision ?? 0, ...notes };
}

/**
 * Has a local node change the topology, and saves the result here. Returns `undefined` if no local node runs but
 * gateways.
 */
export async function askOwnNode(
  world: GrowingWorld,
  change: TopologyChange,
  view: WorldView,
  { by, mayReturn, keepsKeys }: Requester = {},
): Promise<EditResult | undefined> {
  const facts = factsOf(view);
  const edited = world.home && editWithoutLog(world.topology(), change, facts);
  if (edited !== undefined) return savedHere(world, edited);
  const [node] = world
    .topology()
    .nodes.filter(({ isGateway }) => isGateway !== true)
    .toSorted((a, b) => Number(a.isDraining === true) - Number(b.isDraining === true))
    .flatMap(({ name }) => (facts.running.includes(name) ? (world.home?.nodeControl(name) ?? []) : []));
  if (node === undefined) return undefined;
  const limit = waitFor(world.clock, NODE_MS_MAX);
  const renewal = change.kind === 'drain-nodes' && keepsKeys !== true ? renewalIn(world) : undefined;
  const online = onlineByRealm(world.topology(), world.latest?.().statuses.values() ?? []);
  const message: ChangeMessage = { kind: 'wish', wish: change, by, online, mayReturn, renewal, ...facts };
  const result = (await Promise.race([node.ask(message), limit.over])) as EditResult | undefined;
  limit.cut();
  if (result?.kind === 'done') await world.learn(result.topology);
  return result ?? { kind: 'unavailable' };
}

function savedHere({ home, topology }: GrowingWorld, edited: Topology | string): EditResult {
  if (typeof edited === 'string') return { kind: 'refused', sentence: edited };
  const isChanged = edited !== topology();
  if (isChanged) home?.publish(edited);
  return { kind: 'done', topology: topology(), isChanged };
}

/** Like `askOwnNode`, but falls back on another machine. Returns `undefined` if no supervisor has a running node. */
export async function askAnyNode(
  world: GrowingWorld,
  change: TopologyChange,
  view: WorldView,
  by: string | undefined,
): Promise<EditResult | undefined> {
  const result = await askOwnNode(world, change, view, { by });
  if (result !== undefined || hostWithNodes(world) === undefined) return result;
  const answer = await forwarded(world, { kind: 'wish', wish: change, by });
  if (answer.kind !== 'wished') return answer.kind === 'refused' ? answer : { kind: 'unavailable' };
  const isHere = await pollUntil(world, START_MS_MAX, async () => {
    await world.view();
    return (world.topology().revision ?? 0) >= answer.revision;
  });
  return isHere ? { kind: 'done', topology: world.topology(), isChanged: answer.isChanged } : { kind: 'unavailable' };
}

function hostWithNodes({ machines, topology }: GrowingWorld): string | undefined {
  const reports = [...trustedReports(topology(), machines?.reports)];
  return reports.find(([, { nodes }]) => nodes.some(({ condition }) => condition === 'up'))?.[0];
}

/** A world on one machine has one folder, which no drain takes away. */
function renewalIn({ machines, home }: GrowingWorld): ChangeFacts['renewal'] {
  if (machines === undefined || home === undefined) return undefined;
  return {
    salt: newSalt(systemEntropy),
    isKeyShared: staffHalfOf(loadWorldKey(`${home.folder}/${KEY_FILE}`)) === undefined,
  };
}

/** A publish checks its code against the zones, shards and realms, so it must not begin while one is being added. */
async function beforeAnyPublish(
  { inHand }: GrowingWorld,
  work: string,
  ask: () => Promise<EditResult | undefined>,
): Promise<EditResult | undefined> {
  const asked = await inHand.during(work, async () => ({ result: await ask() }));
  return asked === undefined ? { kind: 'unavailable' } : asked.result;
}

function factsOf({ nodes }: WorldView): ChangeFacts {
  return { running: nodes.filter(({ condition }) => condition === 'up').map(({ name }) => name) };
}

/** A publish or a repair has planned its steps on the present topology. Gateways may come and go all the same. */
function hindranceOf(world: GrowingWorld, change: TopologyChange, { inHand, troubles }: WorldView): string | undefined {
  const { nodes } = world.topology();
  const isGateway = (name: string): boolean => nodes.some((node) => node.name === name && node.isGateway === true);
  // The machine that asks for a replacement has checked it, and holds the lock.
  const replaced = workInHand(world).flatMap(({ purpose }) => (purpose.kind === 'replace' ? purpose.node : []));
  if (change.kind === 'replace-node' && replaced.includes(nodeName(world.topology(), change.id))) return undefined;
  if (change.kind === 'add-nodes' && change.role === 'gateway') return undefined;
  if (change.kind === 'drain-nodes' && change.nodes.every(isGateway)) return undefined;
  if (change.kind === 'zones-by-load' && !change.isOn) return undefined;
  if (inHand !== undefined) return `${inHand}. That must finish first`;
  // The rules may wait for the very machine that an invitation replaces.
  if (change.kind === 'admit-machine' || (change.kind === 'invite-machines' && change.opening === null))
    return undefined;
  // Draining a dead node, or restoring its realm, lets the rules change.
  if (change.kind === 'drain-nodes' || change.kind === 'restore-realm' || !troubles.some(isOfRules)) return undefined;
  if (setsOnlySeats(world.topology(), change)) return undefined;
  return "an upgrade or a publish isn't finished. See `bluemarble status`";
}

/** No rule depends on a realm's seats. A publish may wait for one realm for hours, while another one is full. */
function setsOnlySeats(now: Topology, change: TopologyChange): boolean {
  const isRepeated = change.kind === 'add-realm-nodes' || (change.kind === 'add-realm' && change.nodes.length === 0);
  return (isRepeated || change.kind === 'set-realm') && findRealm(now, change.name) !== undefined;
}

/** Returns the findings of the rules that this change could break. A repeated change divides nothing. */
function findingsAgainst(now: Topology, change: TopologyChange, { findings = [] }: WorldView): readonly Finding[] {
  const addsZone = change.kind === 'split-zone' && zoneOfSplit(now, change) === undefined;
  return findings.filter(({ breaksIn }) => (breaksIn === 'zones' ? addsZone : dividesEconomy(now, change)));
}

/** A split by players finds no tile in a log without players. It would only leave a spare zone, which never closes. */
function emptySplit(world: GrowingWorld, change: TopologyChange, { regions }: WorldView): string | undefined {
  if (change.kind !== 'split-zone' || change.around !== null || (change.map ?? null) !== null) return undefined;
  if (hasJustFailedOver(world)) return undefined;
  const topology = world.topology();
  const source = regions.find(({ region }) => region === change.from);
  // A region with maps can give plots away without any player.
  const isEmpty = source?.isAnswering === true && source.players === 0 && source.instances === undefined;
  if (!isEmpty || source.zone?.isSpare === true || zoneOfSplit(topology, change) !== undefined) return undefined;
  return `${change.from} has no players to divide. Name the area that should move with --at`;
}

/** The players of the failed node may still be reconnecting. */
function hasJustFailedOver(world: GrowingWorld): boolean {
  const sinceMs = world.clock.wallMs() - RETURN_MS_MAX;
  const regions = [...(world.latest?.().statuses.values() ?? [])].flatMap(({ placement }) => placement?.regions ?? []);
  return regions.some(({ appointments }) =>
    appointments.some(({ cause, atMs }) => (cause === 'failed' || cause === 'left') && atMs > sinceMs),
  );
}

/** A change that chooses among the running nodes gives those that are starting a moment. */
function startingNode({ kind }: TopologyChange, view: WorldView): Hindrance | undefined {
  const starting = view.nodes.find(({ condition, isGateway }) => isStarting(condition) && isGateway !== true);
  return starting !== undefined && CHOOSING.includes(kind) ? absenceOf(view, starting.name) : undefined;
}

async function forwarded(world: GrowingWorld, question: ChangeQuestion): Promise<ChangeAnswer> {
  const host = 'isForwarded' in question ? undefined : hostWithNodes(world);
  const answer = host && (await world.machines?.askOne(host, { ...question, isForwarded: true }, FORWARD_MS_MAX));
  return (
    (answer as ChangeAnswer | undefined) ?? { kind: 'later', sentence: 'No node runs that could change the topology.' }
  );
}

function progressOf(
  topology: Topology,
  { wish: change, revision }: Extract<ChangeQuestion, { kind: 'wish-progress' }>,
  view: WorldView,
  statuses: Statuses = new Map(),
): ChangeAnswer {
  if ((topology.revision ?? 0) < revision)
    return { kind: 'later', sentence: "This machine doesn't have the new topology yet." };
  const awaited = awaitedBy(topology, change, factsOf(view));
  if (typeof awaited === 'string') return { kind: 'refused', sentence: awaited };
  const zone = change.kind === 'split-zone' ? zoneOfSplit(topology, change) : undefined;
  const problems = problemsOf(view).map(({ text }) => text);
  const isRenewed = change.kind === 'drain-nodes' && awaited.length === 0 && topology.salts !== undefined;
  const behind = (isRenewed ? nodesWithOldTopology(topology, statuses) : [])
    .filter((name) => topology.nodes.some((node) => node.name === name))
    .map((name) => `${name} lacks the latest topology, and may still accept old tokens`);
  return { kind: 'wish-progress', awaited: [...awaited, ...behind], problems, ...(zone && { zone: zone.name }) };
}
