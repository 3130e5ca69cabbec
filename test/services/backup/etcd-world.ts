// A trading world in virtual time whose groups keep their logs in a slow etcd in memory, and ship them to a bucket.
import assert from 'node:assert/strict';
import type { NodeId } from '../../../src/base/id.ts';
import type { Random } from '../../../src/base/random.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { decodeBatch } from '../../../src/runtime/external-log.ts';
import { pauseFor } from '../../../src/runtime/in-pieces.ts';
import type { Bucket, CommandLog } from '../../../src/runtime/ports.ts';
import type { LogHome, LogStep, LogStepDone } from '../../../src/services/calls/operation.ts';
import type { NodePorts } from '../../../src/services/core/node-role.ts';
import { withPlacement } from '../../../src/services/topology/etcd-logs.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { MemoryLog } from '../../support/memory-log.ts';
import { TradingWorld } from '../../support/trading-world.ts';

const ETCD_MS_MAX = 6;

/** What lies outside of a world's nodes. */
export class Servers {
  readonly bucket = new MemoryBucket();
  /** By group and suffix. */
  readonly logs = new Map<string, MemoryLog>();
  /** Every entry that etcd has ever taken, by group and index. */
  readonly taken = new Map<string, Map<number, Entry>>();
  fault: MemoryLog['fault'] = 'none';
  /** A write that begins now reaches etcd only once this has resolved. */
  delay: Promise<void> | undefined;
  readonly #random: Random;
  /** A killed process reaches no server any more. */
  readonly #lives = new Map<NodeId, object>();

  constructor(random: Random) {
    this.#random = random;
  }

  cutOff(node: NodeId): void {
    this.#lives.delete(node);
  }

  portsOf(node: NodeId, clock: () => TradingWorld['clock']): Partial<NodePorts> {
    const life = {};
    this.#lives.set(node, life);
    const isAlive = (): boolean => this.#lives.get(node) === life;
    const slowly = async <Value>(ask: () => Promise<Value>): Promise<Value> => {
      await pauseFor(clock(), this.#random.integer(0, ETCD_MS_MAX));
      const answer = await ask();
      await pauseFor(clock(), this.#random.integer(0, ETCD_MS_MAX));
      return answer;
    };
    const dead = Object.assign(new MemoryBucket(), { trouble: 'the process is dead' });
    const bucket = (): Bucket => (isAlive() ? this.bucket : dead);
    return {
      openStore: () => openCopyStorage(new VirtualDisk()),
      openBucket: () => ({
        put: (key, bytes) => bucket().put(key, bytes),
        get: (key) => bucket().get(key),
        list: (prefix, range) => bucket().list(prefix, range),
        remove: (keys) => bucket().remove(keys),
        close: () => Promise.resolve(),
      }),
      openLog: (group, suffix): CommandLog => {
        const log = this.logOf(group, suffix);
        const seen = log.seen(() => (isAlive() ? this.fault : 'away'));
        return {
          read: (after) => slowly(() => seen.read(after)),
          advance: async (from, to, batch) => {
            if (this.delay !== undefined) await this.delay;
            return slowly(() => seen.advance(from, to, batch).finally(() => this.#note(group, log)));
          },
          trim: (upTo) => slowly(() => seen.trim(upTo)),
        };
      },
    };
  }

  logOf(group: string, suffix: string = ''): MemoryLog {
    const log = this.logs.get(`${group} ${suffix}`) ?? new MemoryLog();
    this.logs.set(`${group} ${suffix}`, log);
    return log;
  }

  #note(group: string, { batches }: MemoryLog): void {
    const taken = this.taken.get(group) ?? new Map<number, Entry>();
    this.taken.set(group, taken);
    for (const entry of batches.slice(-1).flatMap(decodeBatch)) taken.set(entry.index, entry);
  }
}

export class EtcdWorld extends TradingWorld {
  readonly servers: Servers;

  /** `disksOf` gives nodes their first disks. */
  constructor(topology: Topology, servers: Servers, disksOf?: (node: NodeId) => Partial<NodePorts>) {
    super(topology, [], undefined, (node) => ({ ...servers.portsOf(node, () => this.clock), ...disksOf?.(node) }));
    this.servers = servers;
  }

  override kill(node: NodeId): Promise<void> {
    this.servers.cutOff(node);
    return super.kill(node);
  }

  /** Has all members of a group take a step of `world move-log`. */
  async step(group: string, step: Omit<LogStep, 'kind' | 'group'>, only?: NodeId): Promise<readonly LogStepDone[]> {
    const members = only === undefined ? this.groupPlan(group).members : [only];
    const asked = members.map((id) => this.node(id).moveLog?.({ kind: 'log-step', group, ...step }) ?? assert.fail());
    const done = await this.resolved(Promise.all(asked));
    for (const { fault } of done) assert.equal(fault, undefined);
    return done;
  }

  /** Does what a supervisor does for `world move-log`. */
  async moveLog(group: string, home: LogHome, suffix?: string): Promise<void> {
    await this.step(group, { step: 'save', suffix });
    const closed = await this.step(group, { step: 'close', suffix });
    const [longest] = closed.toSorted((a, b) => b.lastTerm - a.lastTerm || b.last - a.last);
    const carrier = this.groupPlan(group).members[closed.indexOf(longest ?? assert.fail())];
    const from = Math.min(...closed.map(({ saved }) => saved));
    if (home === 'etcd') await this.step(group, { step: 'carry', from, suffix }, carrier);
    else await this.step(group, { step: 'take' });
    await this.step(group, { step: 'open', home, suffix });
    const now = this.latestTopology;
    const groups = now.groups.map((plan) =>
      plan.name === group ? withPlacement(plan, { log: home, logSuffix: suffix }) : plan,
    );
    for (const node of this.nodes.values()) node.adopt({ ...now, groups, revision: (now.revision ?? 0) + 1_000 });
  }
}
