// The copies of the store without one order as they run in their processes, in virtual time.
import assert from 'node:assert/strict';
import type { Outcome } from '../../src/base/errors.ts';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import type { Notice } from '../../src/protocols/state-machine.ts';
import { COPY_LIMITS, type StateLimits } from '../../src/runtime/applied-state.ts';
import type { Clock, Peers } from '../../src/runtime/ports.ts';
import { StoreCopy } from '../../src/runtime/store-copy.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { decodeReply, encodeCommand, encodeQuery } from '../../src/wire/calls/command.ts';
import type { AckLevel } from '../../src/wire/calls/levels.ts';
import { decodePeerMessage, type GroupAnswer } from '../../src/wire/peers/peer.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import type { TapRecord, TappedQuery } from '../../src/wire/status/tap.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import type { Fault } from '../../src/world/core/entry-work.ts';
import { type NamedCall, namedCalls } from '../../src/world/core/named-calls.ts';
import { openCopyStorage } from './copy-storage.ts';
import { MemoryNetwork } from './memory-peers.ts';
import { VirtualClock } from './virtual-clock.ts';

const EXPIRES_MS = 2_000_000_000_000;

interface Running {
  readonly copy: StoreCopy;
  readonly peers: Peers;
  readonly failures: unknown[];
}

export interface Asked {
  /** The caller has the answers below this number, so the store may forget them. */
  readonly answeredBelow?: number;
  readonly level?: AckLevel;
  readonly number?: number;
  readonly answered?: () => void;
}

export class Stores {
  readonly clock: VirtualClock = new VirtualClock();
  readonly network: MemoryNetwork = new MemoryNetwork(this.clock);
  copies: readonly NodeId[] = [6, 7, 8, 9].map(nodeId);
  readonly disks: Map<NodeId, VirtualDisk>;
  readonly running: Map<NodeId, Running> = new Map();
  /** By so much its wall clock is ahead. */
  readonly aheadMs: Map<NodeId, number> = new Map();
  /** What each life of a copy wrote down, oldest first. */
  readonly tapped: { readonly node: string; readonly log: string; readonly entries: (TapRecord | TappedQuery)[] }[] =
    [];
  /** Of the last answer. */
  lastOrder: number = 0;
  readonly reported: Notice[] = [];
  /** Each is called when that node's copy has changed. */
  readonly onChanged: Map<NodeId, () => void> = new Map();
  readonly logged: { readonly event: string }[] = [];
  readonly faults: Fault[] = [];
  readonly features: readonly ConvergentFeature[];
  readonly limits: StateLimits;
  readonly calls: ReadonlyMap<string, NamedCall>;
  /** False stands for a world that still has a node of 0.2.0. */
  sharesAnswers: boolean = true;
  /** True stands for a world that still has a node of 0.4.0. */
  isUpgrading: boolean = false;
  /** The texts of open troubles, by node and subject. */
  readonly troubles: Map<string, string> = new Map();
  #life = 0;
  #number = 0;

  constructor({ features, limits = {} }: { features: readonly ConvergentFeature[]; limits?: Partial<StateLimits> }) {
    this.features = features;
    this.limits = { ...COPY_LIMITS, ...limits };
    this.disks = new Map(this.copies.map((id) => [id, new VirtualDisk()]));
    this.calls = new Map(namedCalls(features).map((call) => [call.name, call]));
    for (const id of this.copies) this.start(id);
    this.clock.advance(500);
  }

  /** The number of the next command. */
  get next(): number {
    return this.#number + 1;
  }

  start(id: NodeId): void {
    const peers = this.network.join(id);
    const failures: unknown[] = [];
    const entries: (TapRecord | TappedQuery)[] = [];
    this.tapped.push({ node: String(id), log: 'store', entries });
    const here = { number: 1_001, name: 'store', otherRegions: [], homeOf: () => undefined };
    const life = ++this.#life;
    const copy = new StoreCopy({
      number: 1_001,
      name: 'store',
      self: id,
      copies: this.copies,
      states: new ConvergentStates({
        features: this.features,
        here,
        failed: (fault) => this.faults.push(fault),
        isUpgrading: () => this.isUpgrading,
      }),
      storage: openCopyStorage(this.#diskOf(id)),
      clock: this.#clockOf(id),
      peers,
      logger: { log: (_, event, facts) => this.logged.push({ event, ...facts }) },
      life,
      drawReplica: () => id * 100_000 + life,
      limits: this.limits,
      sharesAnswers: () => this.sharesAnswers,
      onChanged: () => this.onChanged.get(id)?.(),
      onNotices: (notices) => this.reported.push(...notices),
      fail: (cause) => failures.push(cause),
      troubles: {
        report: (about, text) => void this.troubles.set(`${id} ${about}`, text),
        end: (about) => void this.troubles.delete(`${id} ${about}`),
      },
      tap: (_log, entry) => void entries.push(entry),
    });
    peers.listen({
      received: (from, frame) => {
        const message = decodePeerMessage(frame);
        if (message.kind === 'store') copy.receive(from, message.body);
      },
      up: (node) => copy.up(node),
      lost: (node) => copy.lost(node),
    });
    copy.start();
    this.running.set(id, { copy, peers, failures });
  }

  /** What a SIGKILL leaves: nothing runs on, and what was not synced may be lost. */
  kill(id: NodeId): void {
    const { copy, peers } = this.#of(id);
    copy.stop();
    void peers.close();
    for (const other of this.copies) if (other !== id) this.network.cut(id, other);
    this.disks.set(id, this.#diskOf(id).crashed(new Random(`${this.#life}`)));
    this.running.delete(id);
  }

  restart(id: NodeId): void {
    this.start(id);
    for (const other of this.copies) if (other !== id) this.network.mend(id, other);
  }

  /** The node is gone for good, and another one takes its place while the others run. */
  replace(gone: NodeId, fresh: NodeId): void {
    this.kill(gone);
    this.copies = this.copies.map((id) => (id === gone ? fresh : id));
    for (const { copy } of this.running.values()) copy.adopt(this.copies);
    this.disks.set(fresh, new VirtualDisk());
    this.start(fresh);
  }

  /** Parts the copies into two sides that do not hear each other, until `heal`. */
  part(side: readonly NodeId[]): void {
    for (const a of side) for (const b of this.copies) if (!side.includes(b)) this.network.cut(a, b);
  }

  heal(): void {
    for (const a of this.copies) for (const b of this.copies) if (a < b) this.network.mend(a, b);
  }

  copy(id: NodeId): StoreCopy {
    return this.#of(id).copy;
  }

  /** Asks as a player; the list gets the one answer. */
  ask([id, player]: readonly [NodeId, number], name: string, args: unknown, asked: Asked = {}): Outcome<unknown>[] {
    const { level, number = ++this.#number, answeredBelow = 0 } = asked;
    const call = this.calls.get(name);
    assert.ok(call);
    const answers: Outcome<unknown>[] = [];
    const answer = (said: GroupAnswer): void => {
      answers.push(this.#outcome(call, said));
      asked.answered?.();
    };
    const bytes = encodeWith(call.args, args);
    if (call.mode === 'query') {
      const bound = level === undefined ? undefined : ({ kind: 'copies', level } as const);
      this.copy(id).query(encodeQuery({ player, call: name, args: bytes }), answer, bound);
    } else {
      const head = { session: player, sessionExpiresAtMs: EXPIRES_MS, number, answeredBelow };
      this.copy(id).propose(encodeCommand({ ...head, player, call: name, args: bytes }), answer, level ?? 'one');
    }
    return answers;
  }

  /** The same, answered within a second. */
  now(who: readonly [NodeId, number], name: string, args: unknown, asked: Asked = {}): Outcome<unknown> | undefined {
    const answers = this.ask(who, name, args, asked);
    for (let ms = 0; ms < 1_000 && answers.length === 0; ms += 5) this.clock.advance(5);
    assert.equal(answers.length, 1, 'answered once');
    return answers[0];
  }

  /** A list that was read within a second. */
  list(who: readonly [NodeId, number], name: string, args: unknown, asked: Asked = {}): readonly unknown[] {
    const answer = this.now(who, name, args, asked);
    assert.equal(answer?.kind, 'done');
    return answer?.kind === 'done' ? (answer.value as readonly unknown[]) : [];
  }

  healthy(): void {
    for (const { failures } of this.running.values()) assert.deepEqual(failures, []);
    assert.deepEqual(this.logged, []);
  }

  #clockOf(id: NodeId): Clock {
    const { clock } = this;
    return {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs() + (this.aheadMs.get(id) ?? 0),
      wakeAt: (atMs, wake) => clock.wakeAt(atMs, wake),
      defer: (run) => clock.defer(run),
    };
  }

  #of(id: NodeId): Running {
    const running = this.running.get(id);
    assert.ok(running, `node ${id} runs`);
    return running;
  }

  #diskOf(id: NodeId): VirtualDisk {
    return this.disks.get(id) as VirtualDisk;
  }

  #outcome(call: NamedCall, said: GroupAnswer): Outcome<unknown> {
    if (said.kind === 'moved') return { kind: 'uncertain' };
    if (said.kind !== 'answered') return said;
    const reply = decodeReply(said.reply);
    this.lastOrder = reply.order;
    if (reply.kind === 'rejected') return { kind: reply.kind, reason: reply.reason };
    return { kind: 'done', value: decodeWith(call.value, reply.value) };
  }
}
