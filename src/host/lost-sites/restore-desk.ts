// Answers `bluemarble realm restore` in the supervisor, which has the bucket's key.
//
// `run.ts` has one. The checks take longer than a question may, so the command repeats its question until they end.
// Invariant: the topology changes only after neither the links nor the bucket have shown a sign of the site's life.
import { openBucketInThread } from '../../adapters/buckets/in-thread.ts';
import { loadWorldKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { knock, KNOCK_CHECK_MS } from '../../services/backup/knock.ts';
import { noSuchRealm } from '../../services/changes/merged-realm.ts';
import { movedNodes, type RestoreRealm, siteNodes } from '../../services/changes/restored-realm.ts';
import { findRealmMoment, type RealmMoment } from '../../services/restore/realm-moment.ts';
import { hostText, networkOf } from '../../services/topology/network.ts';
import { awaitedHosts, restoresIn } from '../../services/topology/realm-restores.ts';
import { findRealm } from '../../services/topology/realms.ts';
import { placementGroups } from '../../services/topology/sites.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { boolean, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { markLostSites } from '../backup/lost-nodes.ts';
import { waitFor } from '../core/waits.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import type { GrowingWorld } from '../growth/change-desk.ts';
import { askUntilClear } from '../repair/hindrances.ts';
import { beginRestore, type NotBegun } from './begin-restore.ts';
import { livingSite, restoreHindrance } from './restore-checks.ts';

/** An operator's question times out after 15 s. */
const ANSWER_MS_MAX = 5_000;
/** A running site answers a knock within this time, also over a slow network. */
const KNOCK_MS_MAX = KNOCK_CHECK_MS + 2 * MOMENT_EVERY_MS;
/** An interrupted command never collects its answer. */
const RUNS_MAX = 16;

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
  const isMoved = nodes.some(({ host }, at) => host !== lost[at]?.host);
  // A site may be lost again before all its nodes have run.
  if (pending !== undefined && !isMoved && (!pending.isBack || livingSite(world, realm) !== undefined)) {
    const { timeline, atMs } = pending;
    const change = {
      kind: 'restore-realm',
      realm: realm.name,
      timeline,
      atMs,
      nodes: [],
      zones: null,
      nowMs: 0,
    } as const;
    return planned(now, 'pending', change, realm);
  }
  const { refusal } = await askUntilClear(world, (view) => restoreHindrance(world, view, realm, nodes));
  if (refusal !== undefined) return refused(refusal.sentence);
  const worldKey = loadWorldKey(`${world.home?.folder}/${KEY_FILE}`);
  const bucket = openBucketInThread(now.backup?.to ?? '', { worldKey });
  return restoreFrom(bucket, world, { ...question, plan: realm, nodes }).finally(() => bucket.close());
}

async function restoreFrom(
  bucket: Bucket,
  world: GrowingWorld,
  { plan, nodes, acceptsLoss, by }: RealmRestoreQuestion & Pick<RestoreRealm, 'nodes'> & { readonly plan: RealmPlan },
): Promise<RealmRestoreAnswer> {
  const found = await silentMoment(bucket, world, plan);
  if (found === undefined)
    return refused(
      `The site of ${plan.name} is only cut off: it still uses the backup's bucket, and serves its players. Repair the network.`,
    );
  const { later, ...moment } = found;
  const { refusal } = await askUntilClear(world, (view) => restoreHindrance(world, view, plan, nodes));
  if (refusal !== undefined) return refused(refusal.sentence);
  const change = { kind: 'restore-realm', realm: plan.name, nodes, nowMs: world.clock.wallMs(), ...moment } as const;
  if (!acceptsLoss) return planned(world.topology(), 'preview', change, plan);
  const notBegun = await beginRestore(bucket, world, { change, later, by });
  if (notBegun !== undefined) return notBegun;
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
