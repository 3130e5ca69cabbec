// The five global nodes of a world as real processes with real disks, and a link to ask them over.
//
// The benchmarks stand where a gateway stands: they take the place of the region node `asia`, so that
// what is measured is the groups and not the players' edge. Everything lives in a folder that is removed.
// Nodes have the flags and the features that `bluemarble up` gives them.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Child, signalProcess, startChild } from '../src/adapters/node/processes/children.ts';
import { systemClock } from '../src/adapters/node/clock.ts';
import { FaultGate } from '../src/adapters/node/peers/fault-gate.ts';
import { openPeers } from '../src/adapters/node/peers/peers.ts';
import { loadOrCreateWorldKey, sharedHalfOf } from '../src/adapters/node/keys/world-key.ts';
import type { Outcome } from '../src/base/errors.ts';
import { nodeId } from '../src/base/id.ts';
import { buildShims, type Shims } from '../src/chaos/native-faults.ts';
import { Network } from '../src/host/faults/network.ts';
import { pauseUntil } from '../src/host/core/waits.ts';
import type { Logger, Peers } from '../src/runtime/ports.ts';
import { BatchedSender } from '../src/services/calls/batched-sender.ts';
import { outcomeOf } from '../src/services/calls/group-calls.ts';
import { type Ask, Route } from '../src/services/calls/route.ts';
import { withAllFeatures } from '../src/presets/world-topology.ts';
import { withShards } from '../src/services/topology/shards.ts';
import { seedTopology, type NodePlan, type Topology } from '../src/services/topology/topology.ts';
import { decodePeerMessage, type PeerMessage } from '../src/wire/peers/peer.ts';
import type { Schema } from '../src/wire/schema.ts';
import type { GroupStatus, NodeStatus } from '../src/wire/status/status.ts';
import { prove } from './proof.ts';

const SELF = nodeId(9);
const SELF_NAME = 'asia';
const READY_MS_MAX = 60_000;
const DEADLINE_MS = 5_000;
/** Entries on their way at any moment under light load. */
const LAG_MAX = 64;
const silent: Logger = { log: () => {} };

/** How the world differs from a new one. */
export interface BenchWorld {
  readonly basePort?: number;
  readonly withShims?: boolean;
  /** How many the economy has, where there are several. */
  readonly shards?: number;
  /** Where an engine keeps the logs of all groups. */
  readonly log?: string;
  /** The module with its own features. */
  readonly worldFile?: string;
  readonly topologyOf?: (seed: Topology) => Topology;
  /** What players are told. */
  readonly notify?: (notice: Extract<PeerMessage, { kind: 'notice' }>) => void;
}

/** Of a node's own log. */
export interface LogLine {
  readonly atMs: number;
  readonly node: string;
  readonly event: string;
  readonly facts: unknown;
}

interface Running {
  readonly child: Child;
  readonly ended: Promise<void>;
}

export class GlobalNodes {
  readonly route: Route;
  readonly topology: Topology;
  readonly network: Network;
  /** To make disks fail; only where they were asked for, since they slow every write down a little. */
  readonly shims: Shims | undefined;
  readonly #folder: string;
  readonly #file: string;
  readonly #peers: Peers;
  readonly #worldFile: string | undefined;
  readonly #running: Map<string, Running> = new Map();
  /** Describes the first node that ended although nobody stopped it. */
  #crash: string | undefined;

  private constructor(o: {
    world: BenchWorld;
    topology: Topology;
    folder: string;
    file: string;
    peers: Peers;
    gate: FaultGate;
    shims: Shims | undefined;
  }) {
    this.topology = o.topology;
    this.shims = o.shims;
    this.network = new Network({
      topology: o.topology,
      base: [],
      notify: (name, faults) => {
        if (name === SELF_NAME) o.gate.command(faults);
        else this.#running.get(name)?.child.notify(faults);
      },
    });
    this.#folder = o.folder;
    this.#file = o.file;
    this.#peers = o.peers;
    this.#worldFile = o.world.worldFile;
    this.route = new Route({
      clock: systemClock,
      peers: o.peers,
      sender: new BatchedSender(systemClock, o.peers),
      groups: o.topology.groups,
      firstNumber: 1,
    });
    o.peers.listen({
      received: (from, frame) => {
        const message = decodePeerMessage(frame);
        if (message.kind === 'answer') this.route.answered(from, message);
        else if (message.kind === 'leads') this.route.led(from, message);
        else if (message.kind === 'notice') o.world.notify?.(message);
      },
      up: () => {},
      lost: (node) => this.route.lost(node),
    });
  }

  static async start(o: BenchWorld = {}): Promise<GlobalNodes> {
    const { basePort = 17_400, withShims = false, shards, log, topologyOf = (seed) => seed } = o;
    const folder = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
    const seed = withAllFeatures(topologyOf(seedTopology({ world: 'bench', basePort })), []);
    const embedded = shards === undefined ? seed : withShards(seed, shards);
    const groups = embedded.groups.map((group) => ({ ...group, log: 'etcd' as const }));
    const topology = log === undefined ? embedded : { ...embedded, groups, engines: { log } };
    const file = join(folder, 'topology.json');
    writeFileSync(file, JSON.stringify(topology));
    const key = loadOrCreateWorldKey(join(folder, 'world.key'));
    const nodes = topology.nodes.map(({ id, host, peerPort }) => ({ id, host, port: peerPort }));
    const gate = new FaultGate(silent);
    const own = topology.nodes.find(({ id }) => id === SELF) as NodePlan;
    const peers = await openPeers({
      self: SELF,
      world: topology.world,
      key: sharedHalfOf(key),
      listen: { host: own.host, port: own.peerPort },
      nodes,
      dial: topology.nodes.filter(({ kind }) => kind === 'global').map(({ id }) => id),
      gate,
      logger: silent,
    });
    const shims = withShims ? buildShims(folder) : undefined;
    const world = new GlobalNodes({ world: o, topology, folder, file, peers, gate, shims });
    for (const plan of world.#plans) world.spawn(plan.name);
    try {
      await world.ready();
    } catch (cause) {
      await world.stop();
      throw cause;
    }
    return world;
  }

  get #plans(): readonly NodePlan[] {
    return this.topology.nodes.filter(({ kind }) => kind === 'global');
  }

  spawn(name: string): void {
    const data = join(this.#folder, name);
    mkdirSync(data, { recursive: true });
    // A benchmark's own features import the sources, so their nodes can't run the built program.
    const main = join(
      import.meta.dirname,
      this.#worldFile === undefined ? '../dist/cli/main.js' : '../src/cli/main.ts',
    );
    const own = this.#worldFile === undefined ? [] : ['--world', this.#worldFile];
    const args = ['node', '--topology', this.#file, '--name', name, '--data', data, ...own];
    const environment = this.shims?.environmentOf(name) ?? {};
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const child = startChild(
      { script: main, args, stderrFile: join(this.#folder, `${name}.stderr`), environment },
      {
        message: () => {},
        ended: ({ code, signal, tail }) => {
          if (this.#running.get(name)?.ended === ended) this.#crash ??= `${name} ended with ${code ?? signal}: ${tail}`;
          resolve();
        },
      },
    );
    this.#running.set(name, { child, ended });
  }

  /** Gives the benchmark's place to the region nodes, so it can ask no more. Returns the world's folder. */
  async startRegions(): Promise<string> {
    this.route.stop();
    await this.#peers.close();
    for (const { name, kind } of this.topology.nodes) if (kind === 'region') this.spawn(name);
    const isReady = async (plan: NodePlan): Promise<boolean> => (await this.#status(plan))?.ready === true;
    for (const plan of this.topology.nodes)
      prove(await pauseUntil(systemClock, READY_MS_MAX, () => isReady(plan)), `${plan.name} didn't get ready`);
    return this.#folder;
  }

  kill(name: string): void {
    this.signal(name, 'SIGKILL');
    this.#running.delete(name);
  }

  signal(name: string, signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    const pid = this.#running.get(name)?.child.pid;
    prove(pid !== undefined && signalProcess(pid, signal), `${name} doesn't run`);
  }

  /** Asks a group as a gateway does, and reads the reply. */
  ask<Value>(group: number, mode: Ask['mode'], body: Uint8Array, value: Schema<Value>): Promise<Outcome<Value>> {
    return new Promise((resolve) => {
      this.route.ask({ group, mode, body, deadlineMs: DEADLINE_MS, answer: (said) => resolve(outcomeOf(said, value)) });
    });
  }

  /** Resolves when every node that runs says that it is ready. */
  async ready(): Promise<void> {
    const untilMs = Date.now() + READY_MS_MAX;
    while (Date.now() < untilMs) {
      const all = await Promise.all(this.#plans.map((plan) => this.#status(plan)));
      this.#mustAllRun();
      const ready = all.filter((status) => status?.ready === true).length;
      if (ready === this.#running.size) return;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    throw new Error('the global nodes did not get ready');
  }

  async #status(plan: NodePlan): Promise<NodeStatus | undefined> {
    try {
      const signal = AbortSignal.timeout(1_000);
      const response = await fetch(`http://${plan.host}:${plan.httpPort}/v1/status`, { signal });
      return (await response.json()) as NodeStatus;
    } catch (cause) {
      if (cause instanceof Error) return undefined;
      throw cause;
    }
  }

  /** What each node that answers says of a group. */
  async group(name: string): Promise<(GroupStatus & { readonly node: string; readonly rss: number })[]> {
    const all = await Promise.all(this.#plans.map((plan) => this.#status(plan)));
    return all.flatMap((status) => {
      const group = status?.groups.find((each) => each.group === name);
      if (status === undefined || group === undefined) return [];
      return [{ ...group, node: status.name, rss: status.residentBytes }];
    });
  }

  /** Resolves with the leader's name when every node is ready and no copy trails. */
  async whole(name: string): Promise<string> {
    const untilMs = Date.now() + READY_MS_MAX;
    while (Date.now() < untilMs) {
      const all = await Promise.all(this.#plans.map((plan) => this.#status(plan)));
      const ready = all.every((status) => status?.ready === true);
      const groups = all.flatMap((status) => {
        const group = status?.groups.find((each) => each.group === name);
        return status === undefined || group === undefined ? [] : [{ ...group, node: status.name }];
      });
      const leaders = groups.filter(({ role }) => role === 'leader');
      const trailing = leaders[0]?.members.some(({ lag }) => lag > LAG_MAX);
      if (ready && leaders.length === 1 && trailing === false) return leaders[0]?.node ?? '';
      await new Promise((resolve) => setTimeout(resolve, 30));
    }
    throw new Error(`group ${name} did not become whole`);
  }

  /** Rises with each election. */
  async termOf(name: string): Promise<number> {
    const terms = (await this.group(name)).map(({ term }) => term);
    prove(terms.length > 0, `no node reports the group ${name}`);
    return Math.max(...terms);
  }

  /** What all nodes logged since a moment of the wall clock, oldest first. */
  logged(sinceMs: number): readonly LogLine[] {
    const files = this.#plans.map(({ name }) => readFileSync(join(this.#folder, name, 'log.jsonl'), 'utf8'));
    const lines = files.flatMap((text) => text.split('\n').filter((line) => line !== ''));
    return lines
      .map((line) => JSON.parse(line))
      .map(({ time, name, event, facts }) => ({ atMs: Date.parse(time), node: name, event, facts }))
      .filter(({ atMs }) => atMs >= sinceMs)
      .sort((a, b) => a.atMs - b.atMs);
  }

  /** Throws if a node has ended by itself: the figures would be those of a smaller world. */
  async stop(): Promise<void> {
    const running = [...this.#running.values()];
    this.#running.clear();
    this.route.stop();
    for (const { child } of running) {
      // A benchmark that failed may have left it stopped.
      child.signal('SIGCONT');
      child.signal('SIGTERM');
    }
    await Promise.all(running.map(({ ended }) => ended));
    await this.#peers.close();
    rmSync(this.#folder, { recursive: true, force: true });
    this.#mustAllRun();
  }

  #mustAllRun(): void {
    prove(this.#crash === undefined, this.#crash ?? '');
  }
}
