// Drives `tallied-quest.ts` on machines in network namespaces, with the commands that an operator types.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { findWorld, livingNodes } from '../../src/host/core/world-folder.ts';
import { isBalanced, troublesOf } from '../../src/wire/status/troubles.ts';
import type { WorldView } from '../../src/wire/status/world-view.ts';
import { type Machines, openMachines, type Playing, type Said } from './machines.ts';
import { ask, type Up } from './real-world.ts';
import type { Tally } from './tally-player.ts';
import { waitUntil } from './wait-until.ts';
import { isWhole } from './world-on-machines.ts';

export const WORLD: string = fileURLToPath(new URL('tallied-quest.ts', import.meta.url));
/** This machine has the players and the bucket. */
export const OUTSIDE = 5;
/** Faster polls would slow the calls whose waits are measured. */
const POLL_MS = 700;

export class InvitedWorld {
  readonly machines: Machines;
  readonly #t: TestContext;
  readonly #running = new Map<number, Up>();

  constructor(t: TestContext, count: number = OUTSIDE) {
    this.#t = t;
    t.after(async () => {
      const outputs = await Promise.all([...this.#running.keys()].map((machine) => this.crash(machine)));
      if (!t.passed) t.diagnostic(outputs.join('\n'));
    });
    this.machines = openMachines(t, count);
  }

  folderOf(machine: number): string {
    return join(this.machines.folder, `machine-${machine}`);
  }

  up(machine: number, ...words: string[]): Up {
    const started = this.machines.start(machine, this.folderOf(machine), ...words);
    this.#running.set(machine, started);
    return started;
  }

  attempt(machine: number, ...words: string[]): Promise<Said> {
    return this.machines.run(machine, ...words, '--data', this.folderOf(machine));
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(machine: number, ...words: string[]): Promise<string> {
    const { code, out, err } = await this.attempt(machine, ...words);
    assert.equal(code, 0, err);
    return out;
  }

  invite(machine: number, ...words: string[]): Promise<readonly string[][]> {
    return this.printedLines(machine, 'world', 'invite', ...words);
  }

  /** Returns the words of each printed start of a machine that follow its data folder. */
  async printedLines(machine: number, ...words: string[]): Promise<readonly string[][]> {
    const lines = (await this.run(machine, ...words)).matchAll(/npx bluemarble up --data \S+ (.+)/g);
    return [...lines].map(([, rest = '']) => rest.split(' '));
  }

  /** Kills the machine's supervisor and nodes at once, and returns all that the supervisor has printed. */
  async crash(machine: number): Promise<string> {
    const [running, world] = [this.#running.get(machine), findWorld(this.folderOf(machine))];
    const nodes = world === undefined ? [] : livingNodes(world);
    this.#running.delete(machine);
    running?.process.kill('SIGKILL');
    for (const { pid } of nodes) process.kill(pid, 'SIGKILL');
    return `machine ${machine}:\n${await running?.out}${await running?.err}`;
  }

  async until(machine: number, wanted: (view: WorldView) => boolean): Promise<WorldView> {
    const running = this.#running.get(machine);
    assert.ok(running !== undefined);
    let lacking: readonly string[] = [];
    return waitUntil(String(wanted), async () => {
      for (const each of this.#running.values()) if (each.process.exitCode) assert.fail(await each.err);
      const answer = await ask(running, { kind: 'status' });
      if (answer?.kind === 'status' && wanted(answer.view)) return answer.view;
      if (answer?.kind === 'status') lacking = [...troublesOf(answer.view), ...(answer.view.unfinished ?? [])];
      return sleep(POLL_MS, undefined);
    }).catch((cause: unknown) => assert.fail([String(cause), ...lacking].join('\n')));
  }

  /** Waits until the world runs on exactly these machines, and nothing is unfinished or wrong. */
  async settledOn(...machines: readonly [number, ...number[]]): Promise<WorldView> {
    const hosts = machines.map((machine) => this.machines.hostOf(machine)).join();
    const view = await this.until(
      machines[0],
      (now) =>
        isSound(now) &&
        now.machines
          ?.map(({ host }) => host)
          .toSorted()
          .join() === hosts,
    );
    for (const { lossStops } of view.machines ?? [])
      assert.deepEqual(lossStops, { groups: [], regions: [], store: false });
    return view;
  }

  play(machine: number, name: string, ...urls: string[]): Promise<Playing> {
    return this.machines.play(machine, 'tally-player.ts', name, ...urls);
  }

  /** Ends a player. No call may have failed, and the `exact` counters must have counted each call once. */
  async finish(player: Playing, during: string, exact: readonly Tally['counter'][]): Promise<void> {
    const tallies = await talliesOf(player);
    for (const [counter, all] of Map.groupBy(tallies, (tally) => tally.counter)) {
      const longestMs = Math.max(...all.map(({ waitMs }) => waitMs));
      this.#t.diagnostic(`${during}: the longest of ${all.length} calls of ${counter} waited ${longestMs} ms`);
    }
    assert.deepEqual(
      tallies.filter(({ result }) => typeof result === 'string'),
      [],
    );
    for (const counter of exact) {
      const counts = tallies.filter((tally) => tally.counter === counter).map(({ result }) => result);
      assert.deepEqual(
        counts,
        counts.map((_, at) => at + 1),
      );
    }
  }
}

export async function talliesOf(player: Playing): Promise<readonly Tally[]> {
  return JSON.parse(await player.finish()) as readonly Tally[];
}

/** All copies are whole, no change is unfinished, and all gold and items add up. */
export function isSound(view: WorldView): boolean {
  return isWhole(view) && view.unfinished?.length === 0 && view.holdings !== undefined && isBalanced(view.holdings);
}
