// A backup or a restore is interrupted at its worst moment, and the world goes on.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { readContents } from '../../../src/host/backup/contents.ts';
import { takeBackup } from '../../../src/host/backup/take.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, order, pidsOf, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const skip = process.platform !== 'linux' || untilNight;

/** Takes a backup. `whileCopying` runs once, after the cut, and gets the function that Ctrl-C would call. */
function backUp({ folder }: Up, into: string, whileCopying: (pressCtrlC: () => void) => void): Promise<number> {
  let pressCtrlC = (): void => {};
  const onStop = (stop: () => void): (() => void) => {
    pressCtrlC = stop;
    return () => {};
  };
  let isCopying = false;
  const wakeAt: typeof systemClock.wakeAt = (atMs, wake) => {
    if (!isCopying && existsSync(`${into}.partial`)) {
      isCopying = true;
      whileCopying(pressCtrlC);
    }
    return systemClock.wakeAt(atMs, wake);
  };
  const terminal = { ...openTerminal(), print: () => {}, note: () => {}, onStop };
  return takeBackup({ folder, into, isJson: false }, { terminal, clock: { ...systemClock, wakeAt } });
}

/** The letter of the process's state, such as `T` for paused. `undefined` if it has ended. */
function stateOf(pid: number): string | undefined {
  try {
    return /\) ([^Z]) /.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
  } catch {
    return undefined;
  }
}

test(
  'a cancelled backup blocks no other, a backup has the date of its cut, and no paused node stays frozen',
  { skip },
  async (t) => {
    const { world } = await upSixNodes(t);
    const view = await until(world, allUp);
    const [pids, names] = [pidsOf(view), view.nodes.map(({ name }) => name)];
    const into = `${world.folder}-backup`;
    assert.equal(await backUp(world, into, (pressCtrlC) => pressCtrlC()), 130);
    assert.deepEqual([into, `${into}.partial`, join(world.folder, '.backup')].filter(existsSync), []);

    const begunAtMs = systemClock.wallMs();
    let copyingAtMs = 0;
    assert.equal(await backUp(world, into, () => (copyingAtMs = systemClock.wallMs())), 0);
    const { takenAtMs } = readContents(into);
    assert.ok(begunAtMs <= takenAtMs && takenAtMs <= copyingAtMs, 'the date is from before the files were copied');

    await order(world, { kind: 'pause', nodes: names });
    await waitUntil('all nodes are paused', () => pids.every((pid) => stateOf(pid) === 'T'));
    world.process.kill('SIGKILL');
    await waitUntil('all nodes have ended with their supervisor', () =>
      pids.every((pid) => stateOf(pid) === undefined),
    );
  },
);

test(
  'a forced restore finishes and starts the nodes again, though its command is stopped or killed',
  { skip },
  async (t) => {
    const { world } = await upSixNodes(t);
    const asides = (): number =>
      readdirSync(join(world.folder, 'west', 'regions')).filter((name) => name.includes('aside')).length;
    const restore = (place: number): ChildProcess => {
      const words = ['region', 'restore', 'west', '--to', String(place), '--force', '--data', world.folder];
      return spawn(process.execPath, [...PROGRAM, ...words], { stdio: 'ignore', detached: true });
    };
    for (const [before, signal] of (['SIGINT', 'SIGKILL'] as const).entries()) {
      await until(world, (view) => allUp(view) && view.regions.every(({ isSought }) => !isSought));
      await order(world, { kind: 'checkpoint' });
      const { nodes, regions } = await until(world, allUp);
      const west = nodes.find(({ name }) => name === 'west')?.pid ?? 0;
      const command = restore(regions[0]?.copies[0]?.saved ?? 0);
      const ended = once(command, 'exit');
      await waitUntil('the restore has stopped the nodes', () => stateOf(west) === undefined);
      if (command.exitCode === null) process.kill(-(command.pid ?? NaN), signal);
      await ended;
      await until(world, (view) => allUp(view) && !pidsOf(view).includes(west));
      assert.equal(asides(), before + 1);
    }
  },
);
