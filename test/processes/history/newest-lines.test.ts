// A history has every call that was answered before the command began, or the command says that it may not.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { claimDataFolder } from '../../../src/adapters/node/files/data-folder.ts';
import { readStory } from '../../../src/host/staff/limited-story.ts';
import { findWorld, livingNodes } from '../../../src/host/core/world-folder.ts';
import { WRITTEN_PATH } from '../../../src/wire/staff/written-lines.ts';
import { isAlive } from '../../support/processes.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { allUp, end, until, up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const MAY_LACK = /may lack the newest lines of .*economy.*No answer came from global-1.*bluemarble status/;

test('a history has the newest call, or says which nodes keep it from knowing', async (t) => {
  const { world, basePort } = await upSixNodes(t, '--players', '2');
  await until(world, (view) => allUp(view) && (view.crowd?.trades ?? 0) > 0);
  const found = findWorld(world.folder) ?? assert.fail('the folder has a world');
  const members = livingNodes(found).filter(({ kind }) => kind === 'global');
  const signal = (name: NodeJS.Signals, nodes = members): void => {
    for (const { pid } of nodes) if (isAlive(pid)) process.kill(pid, name);
  };
  t.after(() => signal('SIGCONT'));
  const run = (...words: string[]) => runCommand([...words, '--data', world.folder]);
  const give = (gold: number) =>
    waitUntil('the gift is done', async () => {
      const args = JSON.stringify({ player: 1, gold });
      return (await run('feature', 'call', 'holdings.give', args, '--why', 'a test')).code === 0;
    });
  /** A slow machine may make the command refuse, but it must never leave the call out in silence. */
  const showsGift = async (gold: number): Promise<void> => {
    const { out } = await waitUntil('the history is whole', async () => {
      const ran = await run('world', 'audit', 'player', '1');
      return ran.code === 0 && ran;
    });
    assert.match(out, new RegExp(`${gold} gold comes to`));
  };

  await t.test('a stranger cannot make a node write', async () => {
    assert.equal((await fetch(`http://127.0.0.1:${basePort + 1}${WRITTEN_PATH}`)).status, 401);
  });

  await t.test('the console warns while all members are stalled, and a command waits for them', async () => {
    await give(321);
    signal('SIGSTOP');
    const audit = spawn(process.execPath, [...PROGRAM, 'world', 'audit', 'player', '1', '--data', world.folder]);
    const ended = Promise.all([text(audit.stdout), once(audit, 'exit')]);
    const [note, page] = await Promise.all([
      once(audit.stderr, 'data'),
      readStory({ kind: 'player', id: 1 }, { lines: 100 }, found, systemClock),
    ]).finally(() => signal('SIGCONT'));
    assert.match(String(note), /This command waits/);
    assert.match(JSON.stringify(page), MAY_LACK);
    assert.match((await ended)[0], /321 gold comes to/);
    assert.equal(audit.exitCode, 0);
  });

  await t.test('a stalled leader leaves the history whole', async () => {
    await give(432);
    const { groups } = await until(world, (view) => view.groups.every(({ leader }) => leader !== undefined));
    const leader = members.filter(({ name }) => name === groups.find(({ group }) => group === 'economy')?.leader);
    assert.equal(leader.length, 1);
    signal('SIGSTOP', leader);
    await showsGift(432).finally(() => signal('SIGCONT'));
  });

  await t.test('an export of a running world is whole', async () => {
    await waitUntil('it is done', async () => (await run('player', 'export', '#1', '--why', 'a test')).code === 0);
  });

  await t.test(
    'readers warn after a crash, also without the locks, and after another command has used the folders',
    async () => {
      await give(654);
      const nodes = [...livingNodes(found)];
      signal('SIGSTOP', nodes);
      world.process.kill('SIGKILL');
      signal('SIGKILL', nodes);
      await waitUntil('all have died', () => world.process.signalCode !== null && livingNodes(found).length === 0);
      for (const lock of globSync(join(world.folder, '*/lock-*'))) rmSync(lock);
      // `restore` does this, even if it then refuses.
      for (const { id, name } of found.topology.nodes)
        claimDataFolder({ folder: join(world.folder, name), world: found.topology.world, node: id }).release();
      const { code, err } = await run('world', 'audit', 'player', '1');
      assert.equal(code, 1);
      assert.match(err, MAY_LACK);
      assert.match((await run('world', 'undo', 'holdings.give', '--from', '2020-01-01T00:00Z')).err, MAY_LACK);
    },
  );

  await t.test('a stop right after the next start leaves the history whole', async () => {
    const again = up(t, world.folder);
    await until(again, allUp);
    await end(again, 'SIGTERM');
    const { code, out, err } = await run('world', 'audit', 'player', '1');
    assert.equal(code, 0, err);
    assert.match(out, /654 gold comes to/);
  });

  await t.test('a world that was started again and stopped in order is whole', async () => {
    const again = up(t, world.folder);
    await until(again, allUp);
    await give(543);
    await end(again, 'SIGTERM');
    const { code, out, err } = await run('world', 'audit', 'player', '1');
    assert.equal(code, 0, err);
    assert.match(out, /543 gold comes to/);
  });
});
