// A world of real processes whose features have no one order, with a player at each region node.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { askControl } from '../src/adapters/node/processes/control.ts';
import { type Client, connect } from '../src/client/index.ts';
import type { Answer, Question } from '../src/host/supervisor/questions.ts';
import { type NodePlan, seedTopology } from '../src/services/topology/topology.ts';
import type { NodeStatus, StoreStatus } from '../src/wire/status/status.ts';
import { playerCalls } from '../src/world/core/named-calls.ts';
import { processorMsOf } from './processes.ts';
import features from './store-features.ts';

const BASE_PORT = 17_900;
const MAIN = join(import.meta.dirname, '../src/cli/main.ts');
const FEATURES = join(import.meta.dirname, 'store-features.ts');

export class StoreWorld {
  /** By the name of the region node that it plays at. */
  readonly players: ReadonlyMap<string, Client>;
  readonly #folder: string;
  readonly #supervisor: ChildProcess;

  private constructor(folder: string, supervisor: ChildProcess, players: ReadonlyMap<string, Client>) {
    this.#folder = folder;
    this.#supervisor = supervisor;
    this.players = players;
  }

  static async start(words: readonly string[]): Promise<StoreWorld> {
    const folder = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
    const args = ['up', '--port', String(BASE_PORT), '--data', join(folder, 'world'), '--world', FEATURES, ...words];
    const supervisor = spawn(process.execPath, [...process.execArgv, MAIN, ...args], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    const players = new Map<string, Client>();
    const world = new StoreWorld(folder, supervisor, players);
    try {
      for (const node of world.#nodes) players.set(node.name, await playerAt(node));
      await world.equal();
      return world;
    } catch (cause) {
      await world.stop();
      throw cause;
    }
  }

  get #nodes(): readonly NodePlan[] {
    return seedTopology({ world: 'any', basePort: BASE_PORT }).nodes.filter(({ kind }) => kind === 'region');
  }

  async order(question: Question): Promise<Answer> {
    const reply = await askControl(join(this.#folder, 'world'), question);
    if (reply.kind !== 'answered') throw new Error(`${question.kind}: ${JSON.stringify(reply)}`);
    return reply.answer as Answer;
  }

  /** What all nodes together have taken of the cores until now; only where `/proc` tells it. */
  async processorMs(): Promise<number> {
    const answer = await this.order({ kind: 'status' });
    const pids = answer.kind === 'status' ? answer.view.nodes.flatMap(({ pid }) => pid ?? []) : [];
    return processorMsOf(pids);
  }

  /** Resolves when each copy has on its disk whatever any other has changed. */
  async equal(): Promise<void> {
    for (;;) {
      const stores = await Promise.all(this.#nodes.map((node) => storeOf(node)));
      const isEqual = stores.every((store) => store?.copies.every(({ isUp, behind }) => isUp && behind === 0));
      if (isEqual) return;
      await sleep(50);
    }
  }

  async stop(): Promise<void> {
    for (const client of this.players.values()) client.close();
    this.#supervisor.kill('SIGTERM');
    await once(this.#supervisor, 'exit');
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

async function playerAt({ name, host, httpPort }: NodePlan): Promise<Client> {
  const urls = [`ws://${host}:${httpPort}/v1/ws`];
  const client = connect({ urls, calls: playerCalls(features), deadlineMs: 60_000, unavailableMs: 60_000 });
  const outcome = await client.register({ name: `player-${name}`, password: 'long enough' });
  if (outcome.kind !== 'done') throw new Error(`no account at ${name}: ${JSON.stringify(outcome)}`);
  return client;
}

async function storeOf({ host, httpPort }: NodePlan): Promise<StoreStatus | undefined> {
  const response = await fetch(`http://${host}:${httpPort}/v1/status`);
  return ((await response.json()) as NodeStatus).store;
}
