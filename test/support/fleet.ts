// The nodes of one world, each a process that runs by itself, as service managers do. They are exchanged one by one.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { Topology } from '../../src/services/topology/topology.ts';
import type { NodeStatus } from '../../src/wire/status/status.ts';
import { waitUntil } from './wait-until.ts';

const REQUEST_TIMEOUT = 408;

/** By release: what Node is to run as the node with this name. */
export type Releases<Release extends string> = Readonly<Record<Release, (name: string) => readonly string[]>>;

export class Fleet<Release extends string> {
  /** The folder that has those of all nodes, by their names. */
  readonly folder: string;
  readonly topology: Topology;
  readonly #t: TestContext;
  readonly #releases: Releases<Release>;
  readonly #running = new Map<string, ChildProcess>();

  constructor(
    t: TestContext,
    { folder, topology }: { readonly folder: string; readonly topology: Topology },
    releases: Releases<Release>,
  ) {
    this.#t = t;
    this.folder = folder;
    this.topology = topology;
    this.#releases = releases;
  }

  get names(): readonly string[] {
    return this.topology.nodes.map(({ name }) => name);
  }

  start(name: string, release: Release): void {
    const child = spawn(process.execPath, this.#releases[release](name), { stdio: ['ignore', 'ignore', 'inherit'] });
    this.#t.after(() => child.kill('SIGKILL'));
    this.#running.set(name, child);
  }

  /** Starts a node that must end by itself. */
  async failedStart(name: string, release: Release): Promise<{ readonly code: number | null; readonly err: string }> {
    const child = spawn(process.execPath, this.#releases[release](name), { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#t.after(() => child.kill('SIGKILL'));
    const [err] = await Promise.all([text(child.stderr), waitUntil(`${name} ends`, () => child.exitCode !== null)]);
    return { code: child.exitCode, err };
  }

  /** Ends the node in order, and starts it in the other release; then waits until it holds what the others hold. */
  async change(name: string, release: Release): Promise<void> {
    await this.stop(name);
    this.start(name, release);
    await this.areWell();
  }

  /** Stops the node gracefully. */
  async stop(name: string): Promise<void> {
    const child = this.#running.get(name);
    child?.kill('SIGTERM');
    if (child !== undefined && child.exitCode === null) await once(child, 'exit');
    assert.equal(child?.exitCode, 0, `${name} leaves in order`);
  }

  /** All nodes are ready, every group has all of its members, and every region all of its copies. */
  async areWell(): Promise<void> {
    await waitUntil('all nodes are well', async () => {
      const all = await this.statuses();
      const leaders = all.flatMap(({ groups }) => groups.filter(({ role }) => role === 'leader'));
      const ended = [...this.#running].find(([, { exitCode }]) => exitCode !== null);
      assert.equal(ended, undefined, `${ended?.[0]} has stopped`);
      return (
        all.length === this.names.length &&
        all.every(({ ready, copies }) => ready && copies.every(({ isHealthy }) => isHealthy)) &&
        leaders.length >= this.topology.groups.length &&
        leaders.every(({ members }) => members.every(({ state, lag }) => state === 'self' || lag < 100))
      );
    });
  }

  async statuses(): Promise<readonly NodeStatus[]> {
    const asked = this.topology.nodes.map(async ({ httpPort }) => {
      const answer = await fetch(`http://127.0.0.1:${httpPort}/v1/status`).catch(() => undefined);
      // A node that has stood still during its start may answer with a time-out.
      return answer === undefined || answer.status === REQUEST_TIMEOUT ? [] : [(await answer.json()) as NodeStatus];
    });
    return (await Promise.all(asked)).flat();
  }

  /** What nodes got from others and could not read, as their logs say. */
  unread(): readonly string[] {
    const logs = this.names.map((name) => readFileSync(join(this.folder, name, 'log.jsonl'), 'utf8'));
    return logs.flatMap((lines) => lines.split('\n').filter((line) => /unreadable/.test(line)));
  }

  async troubles(): Promise<string> {
    return (await this.statuses()).flatMap(({ troubles }) => troubles.map((trouble) => trouble.text)).join('\n');
  }
}
