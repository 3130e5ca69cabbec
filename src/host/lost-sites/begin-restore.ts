// Begins the restore of a lost site. No log can decide that for the hub's site, which has the topology's own log.
//
// `restore-desk.ts` calls it after its checks. This machine first takes over what only the lost site knew.
// Invariant: of two operators, at most one goes on. The lock keeps linked machines apart, and the bucket all others.
import { nodeId } from '../../base/id.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { needsNoLog, type RestoreRealm } from '../../services/changes/restored-realm.ts';
import { editWithoutLog } from '../../services/changes/without-log.ts';
import { withEnginesOf, withHistory } from '../../services/topology/lineage.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { isMarkedLost, LOST_NODES } from '../backup/lost-nodes.ts';
import { answerChange, type ChangeAnswer, type GrowingWorld } from '../growth/change-desk.ts';
import { busyWith, type Hindrance, lasting } from '../repair/hindrances.ts';
import { recoverPublishes } from './lost-publishes.ts';
import { begunElsewhere } from './restore-checks.ts';

export type NotBegun = Extract<ChangeAnswer, { kind: 'later' | 'refused' }>;

interface RestoreRequest {
  readonly change: RestoreRealm;
  /** The backup's topology, if that is later than this machine's. */
  readonly later: Topology | undefined;
  readonly by: string;
}

/** Returns `undefined` if this call has begun the restore. Throws `BackupError` or `StartError`. */
export async function beginRestore(
  bucket: Bucket,
  world: GrowingWorld,
  request: RestoreRequest,
): Promise<NotBegun | undefined> {
  const { change, by } = request;
  const isHub = needsNoLog(world.topology(), change);
  const hindrance = await alone(world, `${change.realm} is being restored`, async () => {
    const marked = isHub ? await markedElsewhere(bucket, world.topology(), change) : undefined;
    if (marked !== undefined) return marked;
    await recoverPublishes(bucket, world, change);
    return isHub ? editHere(world, request) : undefined;
  });
  if (hindrance !== undefined) {
    const { sentence, endsByItself = false } = hindrance;
    return { kind: 'refused', sentence: `Nothing was changed. ${sentence}`, endsByItself };
  }
  if (isHub) return undefined;
  const answer = await answerChange(world, { kind: 'wish', wish: change, by });
  if (answer.kind === 'wished' && !answer.isChanged) return { kind: 'refused', sentence: begunElsewhere(change.realm) };
  return 'sentence' in answer ? answer : undefined;
}

async function alone(
  world: GrowingWorld,
  work: string,
  act: () => Promise<Hindrance | undefined>,
): Promise<Hindrance | undefined> {
  const { inHand } = world;
  if (!inHand.take(work)) return busyWith(inHand.work);
  try {
    await world.view({ isPatient: true });
    const elsewhere = world.inHandElsewhere?.();
    return elsewhere === undefined ? await act() : busyWith(elsewhere);
  } finally {
    inHand.release();
  }
}

async function markedElsewhere(bucket: Bucket, now: Topology, change: RestoreRealm): Promise<Hindrance | undefined> {
  const [first] = change.nodes;
  if (first === undefined || !(await isMarkedLost(bucket, now, nodeId(first.id)))) return undefined;
  return lasting(
    `Another machine has begun to restore ${change.realm}, and this one hasn't heard from it. Run the command there. ` +
      `If that machine is lost too, delete ${LOST_NODES} in the bucket.`,
  );
}

async function editHere(world: GrowingWorld, { change, later }: RestoreRequest): Promise<Hindrance | undefined> {
  if (later !== undefined) await world.learn(withEnginesOf(world.topology(), withHistory(later, world.topology())));
  const now = world.topology();
  const next = editWithoutLog(now, change, { running: [] });
  if (next === undefined || next === now) return lasting(begunElsewhere(change.realm));
  if (typeof next === 'string') return lasting(next);
  world.home?.publish(next);
  return undefined;
}
