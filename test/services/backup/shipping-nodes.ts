// Runs the backup of three nodes over logs that the test appends to, without any protocol.
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { encodeMarker, momentAt, momentOfEntry, timeOfMoment } from '../../../src/base/moment.ts';
import type { Entry, SnapshotMark } from '../../../src/protocols/raft/messages.ts';
import type { BackedLog } from '../../../src/runtime/backed-log.ts';
import { LogMarkers } from '../../../src/runtime/log-markers.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import type { Bucket, Clock } from '../../../src/runtime/ports.ts';
import type { StoredState } from '../../../src/runtime/stored-log.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { NodeBackup } from '../../../src/services/backup/node-backup.ts';
import { findCut, listBackup } from '../../../src/services/backup/reader.ts';
import type { Receipt } from '../../../src/services/core/backup-receipt.ts';
import type { ShippingLimits } from '../../../src/services/backup/shipment.ts';
import { MomentClock } from '../../../src/services/moments/moment-clock.ts';
import type { BackupPlan } from '../../../src/services/topology/backup-plan.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { encodeReply } from '../../../src/wire/calls/command.ts';
import { STORE } from '../../../src/wire/calls/levels.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

export const [ECONOMY, WORLD] = [2, 4];
const NODES = [1, 2, 3];
const NO_TOPOLOGY = encodeReply({ kind: 'rejected', order: 0, reason: 'unknown-call' });

export interface ShippingOptions extends Partial<ShippingLimits>, Partial<Omit<BackupPlan, 'to'>> {
  /** Each node then has a real moment, which only requests carry to the others. Use `live` and `play` with it. */
  readonly canRest?: boolean;
  /** Each node has a machine of its own. */
  readonly isApart?: boolean;
}

/** Its state is its last command. */
export class TestLog {
  entries: Entry[] = [];
  term = 1;
  leader = 1;
  committed = Infinity;
  mark: SnapshotMark = MARK_NONE;
  readonly copies = new Map<number, BackedLog>();
  readonly markers = new Map<number, LogMarkers>();

  append(kind: Entry['kind'], data: Uint8Array, timeMs: number): void {
    const place = { index: this.mark.index + 1, term: this.term, timeMs };
    const entry = { ...place, kind, data };
    this.entries.push(entry);
    this.mark = { ...this.mark, ...place, moment: Math.max(this.mark.moment ?? 0, momentOfEntry(entry)) };
    for (const { state } of this.copies.values()) state.listener?.passed(entry);
  }

  elect(node: number): void {
    [this.leader, this.term] = [node, this.term + 1];
  }

  /** All copies get another state, as after lost writes or a region's restore. */
  replace(mark: SnapshotMark): void {
    this.mark = mark;
    this.entries = this.entries.filter(({ index }) => index <= mark.index);
    for (const { state } of this.copies.values()) state.listener?.replaced(mark);
  }

  stateAt(last: number): Uint8Array {
    return this.entries.findLast(({ index, kind }) => index <= last && kind === 'command')?.data ?? new Uint8Array();
  }

  /** Asserts that a state has exactly this log's entries before the moment. */
  check({ snapshot, entries }: StoredState, moment: number): void {
    const end = this.entries.find((entry) => momentOfEntry(entry) >= moment)?.index ?? 0;
    const after = snapshot?.index ?? 0;
    assert.equal(after + entries.length + 1, end);
    if (snapshot !== undefined) assert.deepEqual(snapshot.state, this.stateAt(after));
    assert.deepEqual(
      entries,
      this.entries.filter(({ index }) => index > after && index < end),
    );
  }
}

export class ShippingNodes {
  readonly clock = new VirtualClock();
  bucket = new MemoryBucket();
  receipts = new Map<number, Receipt>();
  writeReceipt = async (node: number, receipt: Receipt): Promise<void> => void this.receipts.set(node, receipt);
  /** The markers are this many seconds ahead of the clock. */
  ahead = 0;
  /** The wall clock has jumped this far. */
  jumpedMs = 0;
  readonly #served = new Map<string, (body: Uint8Array, from: NodeId) => Promise<Uint8Array>>();
  readonly #moments = new Map<number, MomentClock>();
  /** No request reaches these nodes. */
  readonly deaf = new Set<number>();
  /** This decides about each request. One that isn't passed on gets no reply until its time is up. */
  passes = (_from: number, _to: number, _topic: string): boolean => true;
  /** These nodes stand still, and keep their links. */
  readonly hung = new Set<number>();
  /** It's `false` for a node whose code the bucket lacks. */
  prepare = (_node: number): boolean => true;
  readonly troubles = new Troubles(this.clock);
  readonly economy = new TestLog();
  readonly world = new TestLog();
  readonly stores = new Map(NODES.map((node) => [node, Object.assign(new TestLog(), { leader: node })]));
  readonly nodes = new Map<number, NodeBackup>();
  /** Nodes store through this, so a test can make it hang or fail. */
  put: Bucket['put'] = (key, bytes) => this.bucket.put(key, bytes);
  /** Each tells one node that a restored world owns the bucket. */
  readonly supersede = new Map<number, () => void>();
  topology: Topology;
  readonly #limits: ShippingOptions;
  /** Copies share it, so no two processes draw the same name. */
  #drawn = { count: 0 };

  constructor({ keepMs = 86_400_000, lossMs, ...limits }: ShippingOptions = {}) {
    const seed = seedTopology({ world: 'shipped' });
    const groups = seed.groups.filter(({ number }) => number === ECONOMY || number === WORLD);
    this.topology = {
      ...seed,
      nodes: seed.nodes.map((node) => (limits.isApart ? { ...node, host: `machine-${node.id}` } : node)),
      groups: groups.map((group) => ({ ...group, members: NODES.map(nodeId) })),
      regions: [],
      store: NODES.map(nodeId),
      backup: { to: '/bucket', keepMs, ...(lossMs && { lossMs }) },
      backupId: 'first',
    };
    this.#limits = limits;
    for (const node of NODES) this.start(node);
  }

  get moment(): number {
    return momentAt(this.clock.wallMs() + this.jumpedMs);
  }

  adopt(topology: Topology): void {
    this.topology = topology;
    for (const node of this.nodes.values()) node.adopt();
  }

  /** Returns a world on copies of all disks, with the same bucket. It runs only in its own `pass`. */
  copy(): ShippingNodes {
    const copy = new ShippingNodes(this.#limits);
    copy.nodes.clear();
    copy.clock.advance(this.clock.monotonicMs() - copy.clock.monotonicMs());
    Object.assign(copy, { bucket: this.bucket, topology: this.topology, receipts: new Map(this.receipts) });
    copy.#drawn = this.#drawn;
    for (const [at, { entries, mark, term }] of this.#logs.entries())
      Object.assign(copy.#logs[at] ?? {}, { entries: [...entries], mark, term });
    for (const node of NODES) copy.start(node);
    return copy;
  }

  get #logs(): readonly TestLog[] {
    return [this.economy, this.world, ...this.stores.values()];
  }

  /** Starts a node from a checkpoint of its last entries. Its former process ends without a word. */
  start(node: number): void {
    const { bucket, clock, world } = this;
    const own: Clock = {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs() + this.jumpedMs,
      defer: (run) => clock.defer(run),
      wakeAt: (atMs, wake) => {
        const due = (): void => {
          if (this.hung.has(node)) cancel = clock.wakeAt(clock.monotonicMs() + 100, due);
          else if (this.nodes.get(node) === backup) wake();
        };
        let cancel = clock.wakeAt(atMs, due);
        return () => cancel();
      },
    };
    const moment = new MomentClock({ clock: own, isTicking: () => true, isChecked: () => true });
    this.#moments.set(node, moment);
    const backup: NodeBackup = new NodeBackup({
      self: nodeId(node),
      clock: own,
      entropy: { bytes: () => new Uint8Array(Uint32Array.of(this.#drawn.count++).buffer) },
      backupReceipt: {
        read: async () => this.receipts.get(node),
        write: (receipt) => this.writeReceipt(node, receipt),
      },
      requests: {
        serve: (topic, serve) => void this.#served.set(`${node} ${topic}`, serve),
        ask: async (to, topic, body, withinMs) => {
          if (!this.nodes.has(to) || this.deaf.has(to)) return undefined;
          if (this.hung.has(to) || !this.passes(node, to, topic))
            return new Promise((resolve) => own.wakeAt(clock.monotonicMs() + withinMs, () => resolve(undefined)));
          this.#moments.get(to)?.reach(moment.now);
          return this.#served.get(`${to} ${topic}`)?.(body, nodeId(node));
        },
      },
      peers: { connected: (to) => this.nodes.has(to) },
      closed() {},
      logger: { log() {} },
      moment: this.#limits.canRest
        ? moment
        : {
            get now() {
              return world.mark.moment ?? 0;
            },
            reach() {},
          },
      troubles: node === 1 ? this.troubles : new Troubles(clock),
      limits: this.#limits,
      hasStore: true,
      prepareUpload: async () => this.prepare(node),
      topology: () => this.topology,
      topologyLog: {
        change: async (edit) => {
          this.adopt(edit(this.topology) as Topology);
          return { kind: 'done', topology: this.topology, isChanged: true };
        },
      },
      openBucket: (_address, superseded) => {
        this.supersede.set(node, superseded);
        return {
          put: (key, bytes) => this.put(key, bytes),
          get: (key) => bucket.get(key),
          list: (prefix, range) => bucket.list(prefix, range),
          remove: (keys) => bucket.remove(keys),
          close: () => bucket.close(),
        };
      },
    });
    this.nodes.set(node, backup);
    const store = this.stores.get(node) ?? assert.fail();
    const logs = [
      [ECONOMY, 'economy', this.economy],
      [WORLD, 'world', this.world],
      [STORE, 'store', store],
    ] as const;
    for (const [number, name, log] of logs) {
      const copy = { number, name, ...copyOf(log, node) };
      log.copies.set(node, copy);
      log.markers.set(node, new LogMarkers(moment, (marker) => (log.append('noop', marker, own.wallMs()), true)));
      backup.add(copy, log.entries);
    }
    if (this.#limits.canRest) moment.adopt();
    backup.adopt();
  }

  write(text: string, log: TestLog = this.economy): void {
    log.append('command', new TextEncoder().encode(text), this.clock.wallMs());
  }

  /** Lets moments pass. In each, the economy gets a command, every log gets a marker, and the nodes ship. */
  async pass(moments: number): Promise<void> {
    for (let left = moments; left > 0; left--) {
      this.write(`at ${this.moment}`);
      for (const log of this.#logs) {
        log.append('noop', encodeMarker(this.moment + 2 + this.ahead), this.clock.wallMs());
      }
      this.clock.advance(2_000);
      await setImmediate();
    }
  }

  /** Appends a command as a real leader does. */
  play(text: string, log: TestLog = this.economy): void {
    log.markers.get(log.leader)?.appendIfDue(log.term);
    this.write(text, log);
  }

  /** Lets time pass without play, in whole seconds. Leaders append the markers that are due. */
  async live(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 1_000) {
      this.clock.advance(1_000);
      await setImmediate();
      for (const { leader, markers, term } of this.#logs) if (this.nodes.has(leader)) markers.get(leader)?.tick(term);
    }
  }

  async spans() {
    return (await listBackup(this.bucket)).at(-1)?.spans ?? [];
  }

  async check(wanted: number): Promise<void> {
    const cut = await findCut(this.bucket, { atMs: timeOfMoment(wanted) });
    const { moment } = cut;
    assert.ok(Math.abs(moment - wanted) <= wanted % 2);
    this.economy.check(await cut.read(ECONOMY), moment);
    this.world.check(await cut.read(WORLD), moment);
    const copies = await cut.readStore();
    assert.ok(copies.size >= 2);
    for (const [node, state] of copies) this.stores.get(node)?.check(state, moment);
  }

  /** Checks the ends of each span, and moments between them. Returns the number of spans. */
  async checkSpans(every: number = 7): Promise<number> {
    const spans = await this.spans();
    for (const { from, to } of spans) {
      for (let moment = from; moment < to; moment += every) await this.check(moment);
      await this.check(to);
    }
    return spans.length;
  }

  has(text: string): boolean {
    return [...this.bucket.objects.values()].some((bytes) => Buffer.from(bytes).includes(text));
  }
}

function copyOf(log: TestLog, node: number): Omit<BackedLog, 'number' | 'name'> {
  return {
    state: {
      listener: undefined,
      get mark() {
        return log.mark;
      },
      get moment() {
        return log.mark.moment ?? 0;
      },
      copyInPieces(done) {
        done([log.stateAt(log.mark.index)]);
        return true;
      },
    },
    machine: { query: () => NO_TOPOLOGY },
    leads: () => log.leader === node,
    committed: () => Math.min(log.committed, log.mark.index),
    appendMarker() {},
  };
}
