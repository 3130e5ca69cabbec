// Opens the bucket for a node's uploads, and sees that it also gets the world's files and audit logs.
//
// `run-node.ts` has one, with or without a supervisor.
// 1. A node uses only a bucket that `backup --to` has claimed for its world. So an unmounted share gets nothing.
// 2. No entry reaches the bucket before the key and the code that it needs.
// 3. A failing audit log never stops the backup of the logs. `status` reports it.
import { openBucketInThread } from '../../adapters/buckets/in-thread.ts';
import { keepDerivedKey } from '../../adapters/buckets/key-ring.ts';
import { forgottenPlayers } from '../../adapters/node/audit/audit-log-erasures.ts';
import { SectorFile } from '../../adapters/node/files/sector-file.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { AuditHistory, Bucket, Clock, EngineAnswer } from '../../runtime/ports.ts';
import { unusable, valueOf } from '../../services/backup/backup-error.ts';
import { receipt, type ReceiptFile } from '../../services/core/backup-receipt.ts';
import { timelineOf } from '../../services/backup/timeline.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import type { NodePorts } from '../../services/core/node-role.ts';
import type { WorldNode } from '../../services/node.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { type Wait, waitFor } from '../core/waits.ts';
import { uploadAuditLog } from './audit-uploads.ts';
import { ownerCheck } from './bucket-claim.ts';
import { auditFolder, whyOf } from './bucket-files.ts';
import { isMarkedLost } from './lost-nodes.ts';
import { NodeFacts, type NodeFactsOptions } from './node-facts.ts';
import { nameMachine } from './own-machine.ts';
import { WorldUploads } from './world-uploads.ts';

const RECEIPT_FILE = 'backup-receipt.json';
/** A base waits this long for its audit log. A longer upload goes on in the background. */
const HISTORY_WAIT_MS_MAX = 20_000;
const RETRY_MS = 10_000;
/** The node's own gaps fill within minutes, unless nobody has their lines. */
const GAP_RETRY_MS = 300_000;
/** A page takes a few milliseconds. */
const REST_MS = 10;

export interface NodeUploadsOptions extends NodeFactsOptions {
  readonly clock: Clock;
  readonly self: NodeId;
  readonly key: Uint8Array;
  readonly history: AuditHistory;
  node(): Pick<WorldNode, 'topology' | 'status'>;
}

/** Returns the ports through which a node backs up. It keeps the key even without a backup, which may begin later. */
export function backupPorts(
  options: NodeUploadsOptions,
): Pick<
  NodePorts,
  'openBucket' | 'backupReceipt' | 'prepareUpload' | 'keepHistory' | 'historyTrouble' | 'isBackupEncrypted'
> {
  keepDerivedKey(options.isSupervised ? options.worldFolder : options.data, options.key);
  const uploads = new NodeUploads(options);
  return {
    openBucket: (address, superseded) => uploads.open(address, superseded),
    backupReceipt: receiptIn(new SectorFile(`${options.data}/${RECEIPT_FILE}`)),
    prepareUpload: () => uploads.prepare(),
    keepHistory: (log, upTo) => uploads.keepHistory(log, upTo),
    historyTrouble: () => uploads.trouble(),
    isBackupEncrypted: () => uploads.isEncrypted,
  };
}

/** A damaged receipt counts as none, since it must not stop the backup. */
function receiptIn(file: SectorFile): ReceiptFile {
  return {
    write: (value) => file.write(JSON.stringify(value)),
    async read() {
      try {
        return receipt.parse(JSON.parse(await file.read()), 'receipt');
      } catch (cause) {
        if (cause instanceof InvalidInputError || cause instanceof SyntaxError) return undefined;
        throw cause;
      }
    },
  };
}

class NodeUploads {
  /** It's `undefined` until the node has read the bucket that is open now. */
  isEncrypted: boolean | undefined;
  readonly #o: NodeUploadsOptions;
  readonly #facts: NodeFacts;
  /** The bucket that is open now. */
  #bucket: Bucket | undefined;
  #prepare: (() => Promise<void>) | undefined;
  /** Each log has its latest upload here. A newer one ends the retries of the one before. */
  readonly #uploads = new Map<string, { readonly ended: Promise<unknown>; cancel(): void }>();
  readonly #troubles = new Map<string, string>();

  constructor(options: NodeUploadsOptions) {
    this.#o = options;
    this.#facts = new NodeFacts(options);
  }

  /** Says why the bucket lacks a part of an audit log. */
  trouble(): string | undefined {
    return this.#troubles.values().next().value;
  }

  open(address: string, superseded: () => void): Bucket {
    const bucket = openBucketInThread(address, { worldKey: this.#o.key });
    const { clock, node, self } = this.#o;
    const isGivenUp = (): Promise<boolean> => isMarkedLost(bucket, node().topology(), self);
    const checkClaim = ownerCheck(bucket, clock, { backupId: () => node().topology().backupId, superseded, isGivenUp });
    const checkOwner = async (isPut: boolean): Promise<void> => {
      await checkClaim(isPut);
      if (this.isEncrypted !== undefined) return;
      const keyId = valueOf(await bucket.keyId());
      if (this.#bucket === guarded) this.isEncrypted = keyId !== null;
    };
    const uploadFiles = this.#fileUpload(bucket);
    const prepare = (this.#prepare = () => checkOwner(true).then(uploadFiles));
    const guarded: Bucket = {
      put: (key, bytes) => after(prepare(), () => bucket.put(key, bytes)),
      get: (key) => after(checkOwner(false), () => bucket.get(key)),
      list: (prefix, range) => after(checkOwner(false), () => bucket.list(prefix, range)),
      remove: (keys) => after(checkOwner(false), () => bucket.remove(keys)),
      close: () => {
        if (this.#bucket === guarded) [this.#bucket, this.isEncrypted] = [undefined, undefined];
        this.#troubles.clear();
        return bucket.close();
      },
    };
    return (this.#bucket = guarded);
  }

  /** After a failure, the node stores its bundle itself, and that reports the cause. */
  async prepare(): Promise<boolean> {
    const [result] = await Promise.allSettled([this.#prepare?.()]);
    return result.status === 'fulfilled';
  }

  /** Uploads a log's audit lines up to a committed position. It never fails, and tries again by itself. */
  async keepHistory(log: string, upTo: number): Promise<void> {
    const [bucket, timeline] = [this.#bucket, this.#timeline()];
    if (bucket === undefined || timeline === undefined) return;
    const before = this.#uploads.get(log);
    before?.cancel();
    let [isCancelled, pause]: [boolean, Wait | undefined] = [false, undefined];
    const isWanted = (): boolean => !isCancelled && bucket === this.#bucket && timeline === this.#timeline();
    const limit = waitFor(this.#o.clock, HISTORY_WAIT_MS_MAX);
    const work = async (): Promise<void> => {
      await before?.ended;
      while (isWanted() && this.#holds(log)) {
        const retryMs = await this.#uploadHistory(bucket, timeline, log, upTo);
        limit.cut();
        if (retryMs === undefined || !isWanted()) break;
        await (pause = waitFor(this.#o.clock, retryMs)).over;
      }
      limit.cut();
      this.#troubles.delete(log);
    };
    const cancel = (): void => {
      isCancelled = true;
      pause?.cut();
    };
    this.#uploads.set(log, { ended: work(), cancel });
    await limit.over;
  }

  /** Returns the pause before another try, if one is needed. */
  async #uploadHistory(bucket: Bucket, timeline: string, log: string, upTo: number): Promise<number | undefined> {
    const { clock, data, history: files } = this.#o;
    const slow = `the backup is still uploading the audit history of ${log}. A restore would lack some of it`;
    const cancel = clock.wakeAt(clock.monotonicMs() + HISTORY_WAIT_MS_MAX, () => this.#troubles.set(log, slow));
    try {
      const isWhole = await uploadAuditLog({
        ...{ bucket, log, files, upTo },
        folder: auditFolder(timeline, log),
        forgotten: forgottenPlayers(data, log),
        isHeld: () => this.#holds(log),
        rest: () => waitFor(clock, REST_MS).over,
      });
      this.#troubles.delete(log);
      return isWhole ? undefined : GAP_RETRY_MS;
    } catch (cause) {
      this.#troubles.set(log, `can't back up the audit history, and tries again: ${whyOf(cause)}`);
      return RETRY_MS;
    } finally {
      cancel();
    }
  }

  #fileUpload(bucket: Bucket): () => Promise<void> {
    const { key, node } = this.#o;
    const ofNode = { topology: () => node().topology(), seesMajority: () => node().status().seesMajority };
    let current: { readonly timeline: string; readonly uploads: WorldUploads } | undefined;
    let turn: Promise<unknown> = Promise.resolve();
    const upload = async (): Promise<void> => {
      const timeline = this.#timeline();
      if (timeline === undefined) throw unusable('the backup has no timeline yet');
      if (current === undefined) await nameMachine(bucket, this.#o.worldFolder);
      if (current?.timeline !== timeline)
        current = { timeline, uploads: new WorldUploads({ bucket, timeline, key, facts: this.#facts, ...ofNode }) };
      await current.uploads.upload();
    };
    return () => {
      const result = turn.then(upload);
      turn = result.catch(() => undefined);
      return result;
    };
  }

  #timeline(): string | undefined {
    return timelineOf(this.#o.node().topology());
  }

  #holds(log: string): boolean {
    const { node, self } = this.#o;
    return logsOf(node().topology()).some((plan) => plan.name === log && holdersOf(plan).includes(self));
  }
}

function after<Value>(ready: Promise<void>, call: () => Promise<EngineAnswer<Value>>): Promise<EngineAnswer<Value>> {
  return ready.then(call, (cause: unknown) => ({ kind: 'unavailable', why: whyOf(cause) }));
}
