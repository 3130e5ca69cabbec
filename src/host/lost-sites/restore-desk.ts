// Answers `bluemarble realm restore` in the supervisor, which has the bucket's key.
//
// `run.ts` has one. The checks take longer than a question may, so the command repeats its question until they end.
// Invariant: the topology changes only after neither the links nor the bucket have shown a sign of the site's life.
import { openBucketInThread } from '../../adapters/buckets/in-thread.ts';
import { loadWorldKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { nodeId } from '../../base/id.ts';
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import { Random } from '../../base/random.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { knock, KNOCK_CHECK_MS } from '../../services/backup/knock.ts';
import { noSuchRealm } from '../../services/changes/merged-realm.ts';
import { movedNodes, type RestoreRealm, siteNodes } from '../../services/changes/restored-realm.ts';
import { findRealmMoment, type RealmMoment } from '../../services/restore/realm-moment.ts';
import { hostText, networkOf } from '../../services/topology/network.ts';
import { awaitedHosts, restoresIn } from '../../services/topology/realm-restores.ts';
import { findRealm } from '../../services/topology/realms.ts';
import type { RealmRestore } from '../../services/topology/restore-record.ts';
import { placementGroups } from '../../services/topology/sites.ts';
import { nodeName, type NodePlan, type Topology } from '../../services/topology/topology.ts';
import { boolean, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { markLostSites, requireOwnBucket } from '../backup/lost-nodes.ts';
import { waitFor } from '../core/waits.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import type { GrowingWorld } from '../growth/change-desk.ts';
import { askUntilClear } from '../repair/hindrances.ts';
import { beginRestore, type NotBegun } from './begin-restore.ts';
import { begunElsewhere, livingSite, restoreHindrance } from './restore-checks.ts';

/** An operator's question times out after 15 s. */
const ANSWER_MS_MAX = 5_000;
/** A running site answers a knock within this time, also over a slow network. */
const KNOCK_MS_MAX = KNOCK_CHECK_MS + 2 * MOMENT_EVERY_MS;
/** An interrupted command never collects its answer. */
const RUNS_MAX = 16;
/** Another operation has the lock, which may be a second restore of this site. */
const BEGIN_TRIES_MAX = 10;
const BEGIN_AGAIN_MS_MAX = 2_000;

export interface RealmRestoreQuestion {
  readonly kind: 'restore-realm';
  /** Each run of the command has its own name. */
  readonly run: string;
  readonly realm: string;
  /** With `null`, the new machines have the addresses of the lost ones. */
  readonly hosts: readonly string[] | null;
  readonly acceptsLoss: boolean;
  readonly by: string;
}

export interface PlannedRestore {
  readonly kind: 'realm-restore';
  /** `pending` means that an earlier command has begun it. */
  readonly state: 'preview' | 'begun' | 'pending';
  readonly change: RestoreRealm;
  readonly revision: number;
  readonly nodes: readonly { readonly name: string; readonly host: string }[];
  /** These machines need a token. It's `undefined` in a world without invitations. */
  readonly uninvited: readonly string[] | undefined;
}

export type RealmRestoreAnswer = PlannedRestore | { readonly kind: 'checking' } | NotBegun;

type WantedRestore = RealmRestoreQuestion & Pick<RestoreRealm, 'nodes'> & { readonly plan: RealmPlan };

const restoreQuestion: Schema<RealmRestoreQuestion> = object({
  kind: oneOf(['restore-realm']),
  run: text(1, 64),
  realm: text(1, 32),
  hosts: nullable(list(hostText, NODES_MAX)),
  acceptsLoss: boolean(),
  by: text(0, 256),
});

export class RealmRestoreDesk {
  readonly #runs = new Map<string, Promise<RealmRestoreAnswer>>();

  /** `world` is `undefined` while it starts. Returns `undefined` for any other question. */
  async answer(world: GrowingWorld | undefined, asked: unknown): Promise<RealmRestoreAnswer | undefined> {
    if ((asked as { readonly kind?: unknown } | null)?.kind !== 'restore-realm') return undefined;
    if (world === undefined) return { kind: 'later', sentence: 'The world is still starting.' };
    try {
      return await this.#follow(world, restoreQuestion.parse(asked, 'restore'));
    } catch (cause) {
      if (cause instanceof InvalidInputError) return refused(`${cause.message}.`, true);
      if (cause instanceof BackupError || cause instanceof StartError) return refused(cause.message);
      throw cause;
    }
  }

  async #follow(world: GrowingWorld, question: RealmRestoreQuestion): Promise<RealmRestoreAnswer> {
    const work = this.#runs.get(question.run) ?? restore(world, question);
    this.#runs.set(question.run, work);
    for (const run of [...this.#runs.keys()].slice(0, -RUNS_MAX)) this.#runs.delete(run);
    const limit = waitFor(world.clock, ANSWER_MS_MAX);
    const answer = await Promise.race([work, limit.over]).finally(() => limit.cut());
    if (answer === undefined) return { kind: 'checking' };
    this.#runs.delete(question.run);
    return answer;
  }
}

async function restore(world: GrowingWorld, question: RealmRestoreQuestion): Promise<RealmRestoreAnswer> {
  await world.view({ isPatient: true });
  const now = world.topology();
  const realm = findRealm(now, question.realm);
  if (realm === undefined) return { kind: 'refused', sentence: noSuchRealm(now, question.realm), isUsage: true };
  const lost = siteNodes(now, realm);
  const nodes = movedNodes(lost, question.hosts ?? undefined);
  if (typeof nodes === 'string') return refused(nodes, true);
  const pending = restoresIn(now).find((each) => each.realm === realm.name);
  // A site may be lost again before all its nodes have run.
  if (pending !== undefined && isAt(lost, nodes) && (!pending.isBack || livingSite(world, realm) !== undefined)) {
    if (question.acceptsLoss) await restartFailed(world, pending);
    return underWay(now, pending, realm);
  }
  const answer = await checkAndBegin(world, { ...question, plan: realm, nodes });
  return answer.kind === 'realm-restore' ? answer : (overtaken(world.topology(), realm, nodes) ?? answer);
}

function isAt(site: readonly NodePlan[], nodes: RestoreRealm['nodes']): boolean {
  return nodes.every(({ host }, at) => host === site[at]?.host);
}

/** A new node gives up if the backup lacks a log, and the operator may have repaired that since. */
async function restartFailed(world: GrowingWorld, { awaited }: RealmRestore): Promise<void> {
  const controls = awaited.flatMap((id) => world.nodeControl(nodeName(world.topology(), id)) ?? []);
  await Promise.all(controls.filter(({ facts }) => facts.condition === 'failed').map((node) => node.restart()));
}

function underWay(now: Topology, { timeline, atMs }: RealmRestore, realm: RealmPlan): PlannedRestore {
  const moment = { timeline, atMs, zones: null, nowMs: 0 };
  return planned(now, 'pending', { kind: 'restore-realm', realm: realm.name, nodes: [], ...moment }, realm);
}

/** Answers a command whose checks have met the new nodes of another one. Returns `undefined` if there is no other. */
function overtaken(now: Topology, realm: RealmPlan, nodes: RestoreRealm['nodes']): RealmRestoreAnswer | undefined {
  if (!nodes.some(({ id }) => now.retired?.includes(nodeId(id)))) return undefined;
  const pending = restoresIn(now).find((each) => each.realm === realm.name);
  if (pending === undefined || !isAt(siteNodes(now, realm), nodes)) return refused(begunElsewhere(realm.name));
  // New tokens would end those that the other command has just printed.
  return { ...underWay(now, pending, realm), ...(networkOf(now) && { uninvited: [] }) };
}

async function checkAndBegin(world: GrowingWorld, wanted: WantedRestore): Promise<RealmRestoreAnswer> {
  const { refusal } = await askUntilClear(world, (view) => restoreHindrance(world, view, wanted.plan, wanted.nodes));
  if (refusal !== undefined) return refused(refusal.sentence);
  const worldKey = loadWorldKey(`${world.home?.folder}/${KEY_FILE}`);
  const bucket = openBucketInThread(world.topology().backup?.to ?? '', { worldKey });
  return restoreFrom(bucket, world, wanted).finally(() => bucket.close());
}

async function restoreFrom(bucket: Bucket, world: GrowingWorld, wanted: WantedRestore): Promise<RealmRestoreAnswer> {
  const { plan, nodes, acceptsLoss, by } = wanted;
  await requireOwnBucket(bucket, world.topology());
  const found = await silentMoment(bucket, world, plan);
  if (found === undefined)
    return refused(
      `The site of ${plan.name} is only cut off: it still uses the backup's bucket, and serves its players. Repair the network.`,
    );
  const { later, ...moment } = found;
  const change = { kind: 'restore-realm', realm: plan.name, nodes, nowMs: world.clock.wallMs(), ...moment } as const;
  for (let left = BEGIN_TRIES_MAX; ; left--) {
    const { refusal } = await askUntilClear(world, (view) => restoreHindrance(world, view, plan, nodes));
    if (refusal !== undefined) return refused(refusal.sentence);
    if (!acceptsLoss) return planned(world.topology(), 'preview', change, plan);
    const notBegun = await beginRestore(bucket, world, { change, later, by });
    if (notBegun === undefined) break;
    if (notBegun.kind === 'later' || notBegun.endsByItself !== true || left === 1) return notBegun;
    // Two machines that have met each other's lock must not return together.
    await waitFor(world.clock, new Random(`${wanted.run} ${left}`).integer(200, BEGIN_AGAIN_MS_MAX)).over;
  }
  // Each new node repeats this before it starts.
  await markLostSites(bucket, world.topology()).catch(() => undefined);
  world.event(`${plan.name} is being restored from the backup`);
  return planned(world.topology(), 'begun', change, plan);
}

/** Returns `undefined` if the site gives a sign of life through the bucket. */
async function silentMoment(bucket: Bucket, world: GrowingWorld, realm: RealmPlan): Promise<RealmMoment | undefined> {
  const before = await findRealmMoment(bucket, world.topology(), realm);
  const sites = placementGroups(world.topology()).filter(({ site = null }) => site === realm.site);
  const knocked = await knock(bucket, sites);
  for (let leftMs = KNOCK_MS_MAX; leftMs > 0; leftMs -= MOMENT_EVERY_MS) {
    await waitFor(world.clock, MOMENT_EVERY_MS).over;
    if ((await knocked.answered()).length > 0) return undefined;
  }
  const after = await findRealmMoment(bucket, world.topology(), realm);
  // A key that can't remove objects answers no knock.
  return after.atMs > before.atMs + KNOCK_CHECK_MS ? undefined : after;
}

function planned(
  now: Topology,
  state: PlannedRestore['state'],
  change: RestoreRealm,
  realm: RealmPlan,
): PlannedRestore {
  const hostOf = new Map(change.nodes.map(({ id, host }) => [id, host]));
  const nodes = siteNodes(now, realm).map(({ id, name, host }) => ({ name, host: hostOf.get(id) ?? host }));
  const uninvited = networkOf(now) && awaitedHosts(now).filter((host) => nodes.some((node) => node.host === host));
  const revision = now.revision ?? 0;
  return { kind: 'realm-restore', state, change: { ...change, zones: null }, revision, nodes, uninvited };
}

function refused(why: string, isUsage: boolean = false): RealmRestoreAnswer {
  return { kind: 'refused', sentence: `Nothing was changed. ${why}`, ...(isUsage && { isUsage }) };
}
