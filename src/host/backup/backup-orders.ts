// Carries the steps of `bluemarble backup` to a node, and answers them there.
//
// They go over HTTP, so they also reach nodes without a supervisor. An order could send the world's key elsewhere, and
// that port has no TLS. So its token signs the whole order, and a change counts only at one revision.
import { backupKeys } from '../../adapters/buckets/backup-key.ts';
import { openBucketInThread } from '../../adapters/buckets/in-thread.ts';
import type { OpenedBucket } from '../../adapters/buckets/open.ts';
import { bearer } from '../../adapters/node/http/bearer.ts';
import type { SupervisorRoutes } from '../../adapters/node/http/http.ts';
import { staffHalfOf, supervisorToken } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { BackupError, valueOf } from '../../services/backup/backup-error.ts';
import type { MarkedLogs } from '../../services/backup/marked-logs.ts';
import { type SetBackup, setBackup } from '../../services/changes/backup-change.ts';
import type { WorldNode } from '../../services/node.ts';
import { isOnOneMachine } from '../../services/restore/restored-topology.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { askNode } from '../core/ask-node.ts';
import { type BucketOwner, whyOf } from './bucket-files.ts';
import { checkEncryption, claimBucket, probeBucket } from './bucket-probe.ts';
import { markLeft } from './left-backup.ts';

const PATH = '/v1/backup';
/** A node closes a connection that is silent for longer. */
const ANSWER_MS_MAX = 30_000;
const LOOK_MS_MAX = 5_000;
const OLD_KEY =
  "this world's key is from before 0.3.0, so a gateway's machine could sign this order too. " +
  'First follow "Limit the gateways of an older world" in docs/upgrade/0.5.0.md';

interface BucketOrder {
  readonly kind: 'claim' | 'probe';
  readonly to: string;
  readonly claim: BucketOwner;
  /** The command's own environment has this key, so a new backup must use it. */
  readonly keyId?: string | undefined;
  /** A new backup gets no key. */
  readonly isPlain?: boolean | undefined;
}

/** The world is leaving the bucket `to`. */
interface LeaveOrder {
  readonly kind: 'leave';
  readonly to: string;
  readonly claim: BucketOwner;
  readonly next: string | null;
  readonly nowMs: number;
}

export type BackupOrder =
  | { readonly kind: 'look' }
  | { readonly kind: 'mark'; readonly moment: number }
  | BucketOrder
  | LeaveOrder
  | { readonly kind: 'set'; readonly change: SetBackup; readonly revision: number | undefined; readonly by: string };

export type OrderAnswer =
  | { readonly kind: 'seen'; readonly topology: Topology; readonly isSupervised: boolean }
  | {
      readonly kind: 'done';
      readonly isChanged: boolean;
      readonly isVersioned?: boolean;
      /** Names the key of the bucket's backup. It's `null` for a plain one. */
      readonly keyId?: string | null;
    }
  | ({ readonly kind: 'marked' } & MarkedLogs)
  | { readonly kind: 'refused'; readonly why: string };

/** Signs orders with the whole `world.key`, and the salt of its tokens. */
export interface OrderKey {
  readonly key: Uint8Array;
  readonly salt: string | undefined;
}

interface OrderSetting {
  readonly key: Uint8Array;
  readonly isSupervised: boolean;
}

type OrderedNode = Pick<WorldNode, 'topology' | 'status' | 'changeTopology' | 'markMoment'>;

/** Returns `undefined` if the node is down, lacks this route, or has another key. */
export async function sendOrder(node: NodePlan, order: BackupOrder, key: OrderKey): Promise<OrderAnswer | undefined> {
  const query = new URLSearchParams({ order: JSON.stringify(order) }).toString();
  const answerMs = isHarmless(order) ? LOOK_MS_MAX : ANSWER_MS_MAX;
  const bytes = await askNode(node, `${PATH}?${query}`, bearer(tokenFor(query, key)), answerMs);
  return bytes && (JSON.parse(new TextDecoder().decode(bytes)) as OrderAnswer);
}

/** A gateway's key signs no order, so a gateway answers none. */
export function withBackupOrders(
  routes: SupervisorRoutes,
  node: OrderedNode,
  { key, isSupervised }: OrderSetting,
): SupervisorRoutes {
  if (staffHalfOf(key) === null) return routes;
  const answer = async (query: string): Promise<Uint8Array> => {
    const order = JSON.parse(new URLSearchParams(query).get('order') ?? '') as BackupOrder;
    // A gateway may drain itself and keep its key. So it doesn't matter whether the topology has one now.
    const isForgeable = !isHarmless(order) && staffHalfOf(key) === undefined && !isOnOneMachine(node.topology());
    const why = order.kind === 'set' ? `Nothing was changed, because ${OLD_KEY}.` : OLD_KEY;
    const result: OrderAnswer = isForgeable
      ? { kind: 'refused', why }
      : await carryOut(order, node, { key, isSupervised });
    return new TextEncoder().encode(JSON.stringify(result));
  };
  return {
    wordFor: (path, query = '') =>
      path === PATH ? tokenFor(query, { key, salt: node.topology().salts?.tokens }) : routes.wordFor(path),
    answers: new Map([...routes.answers, [PATH, answer]]),
  };
}

/** Such an order touches no bucket, and no setting. */
function isHarmless({ kind }: BackupOrder): boolean {
  return kind === 'look' || kind === 'mark';
}

function tokenFor(query: string, { key, salt = '' }: OrderKey): string {
  return supervisorToken(key, `${salt}\0${PATH}?${query}`);
}

async function carryOut(
  order: BackupOrder,
  node: OrderedNode,
  { key, isSupervised }: OrderSetting,
): Promise<OrderAnswer> {
  // The answer travels in the clear, so it has neither passwords nor salts.
  const { engines: _engines, salts: _salts, ...topology } = node.topology();
  if (order.kind === 'look') return { kind: 'seen', topology, isSupervised };
  if (order.kind === 'set') return change(order, node);
  if (order.kind === 'mark') {
    const marked = await node.markMoment(order.moment);
    return marked === undefined ? { kind: 'refused', why: "it can't back up" } : { kind: 'marked', ...marked };
  }
  const bucket = openBucketInThread(order.to, { worldKey: key, isPlain: order.kind !== 'leave' && order.isPlain });
  try {
    if (order.kind !== 'leave') return await tryBucket(bucket, order, node);
    await markLeft(bucket, order.next, order.nowMs);
    return { kind: 'done', isChanged: false };
  } catch (cause) {
    if (!(cause instanceof BackupError || cause instanceof StartError)) throw cause;
    return { kind: 'refused', why: whyOf(cause) };
  } finally {
    await bucket.close();
  }
}

async function tryBucket(bucket: OpenedBucket, order: BucketOrder, node: OrderedNode): Promise<OrderAnswer> {
  const { kind, to, claim, keyId: wanted, isPlain } = order;
  const isInUse = node.topology().backup?.to === to;
  if (!isInUse && kind === 'claim') valueOf(await bucket.clearUnused());
  if (!isInUse && isPlain !== true) await checkEncryption(bucket, () => wanted ?? backupKeys()[0]?.id);
  await (kind === 'claim' ? claimBucket(bucket, claim, isInUse) : probeBucket(bucket, claim));
  const [isVersioned, keyId] = [valueOf(await bucket.hasShownVersions()), valueOf(await bucket.keyId())];
  return { kind: 'done', isChanged: false, isVersioned, keyId };
}

async function change(order: Extract<BackupOrder, { kind: 'set' }>, node: OrderedNode): Promise<OrderAnswer> {
  const facts = { running: [] };
  const edit = (now: Topology): Topology | string => {
    const next = setBackup.edit(now, order.change, facts);
    return next === now || now.revision === order.revision ? next : 'The topology has just changed. Try again.';
  };
  const result = await node.changeTopology(edit, { by: order.by, change: order.change.kind });
  if (result.kind === 'done') return { kind: 'done', isChanged: result.isChanged };
  const silent = "The group that keeps the topology doesn't answer. It's safe to run this command again.";
  return { kind: 'refused', why: result.kind === 'refused' ? result.sentence : silent };
}
