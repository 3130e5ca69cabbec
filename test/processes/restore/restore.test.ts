// Checkpoints of a region with real processes: taken, listed, damaged, gone back to.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { newerCheckpoint } from '../../support/foreign-files.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, folderOf, pidsOf, until, up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const HOLDERS = ['west', 'east', 'spare'];

interface Listed {
  readonly node: string;
  readonly checkpoints: readonly { readonly sequence?: number; readonly condition: string }[];
}

/** All copies of `west` are healthy, and one of them is its primary. */
function isLevel({ regions }: WorldView): boolean {
  const west = regions.find(({ region }) => region === 'west');
  return west?.isSought === false && west.copies.every(({ isHealthy }) => isHealthy);
}

function bluemarble(...words: string[]): { code: number | null; out: string; err: string } {
  const run = spawnSync(process.execPath, [...PROGRAM, ...words], { encoding: 'utf8' });
  return { code: run.status, out: run.stdout, err: run.stderr };
}

function listed(folder: string): readonly Listed[] {
  return JSON.parse(bluemarble('region', 'checkpoints', 'west', '--json', '--data', folder).out) as Listed[];
}

/** Leaves all as a restore that is cut off before the last copy takes its place; where that copy lies. */
function cutOff(folder: string): string {
  assert.equal(bluemarble('region', 'restore', 'west', '--to', String(endOf(folder)), '--data', folder).code, 0);
  const last = join(folder, 'spare', 'regions');
  renameSync(join(last, 'west'), join(last, 'west.restored'));
  renameSync(join(last, 'west.aside-2'), join(last, 'west'));
  const topology = join(folder, 'topology.json');
  const data = join(folder, 'spare');
  const alone = bluemarble('node', '--topology', topology, '--name', 'spare', '--data', data);
  assert.equal(alone.code, 2);
  assert.match(alone.err, /A restore of west was cut off/);
  return last;
}

/** Says so again and again, until it is answered as is wanted. */
async function notify(words: readonly string[], wanted: RegExp): Promise<void> {
  await waitUntil(`${words.join(' ')} is answered with ${String(wanted)}`, () => {
    const { out, err } = bluemarble(...words);
    return wanted.test(out + err);
  });
}

/** The entry at which the log of `west` ends, as a vain restore tells. */
function endOf(folder: string): number {
  const { err } = bluemarble('region', 'restore', 'west', '--to', '99999999', '--data', folder);
  return Number(/ends at entry (\d+)/.exec(err)?.[1]);
}

/** Says it in `west` until it is done; the place of the log is not told, so checkpoints must tell. */
async function say(client: Client, text: string): Promise<void> {
  valueOf(await client.call('chat.say', { channel: 'region', text }));
}

async function history(client: Client): Promise<readonly string[]> {
  const said = valueOf(await client.call('chat.history', { channel: 'region' }));
  return said.map(({ text }) => text);
}

/** Has the copies save until all three have done so at the same new place; that place. */
function checkpointed(folder: string, than: number): Promise<number> {
  return waitUntil('the copies have saved a common place', () => {
    bluemarble('region', 'checkpoint', 'west', '--data', folder);
    const newest = listed(folder).map(({ checkpoints }) => checkpoints.at(-1)?.sequence ?? 0);
    return newest.every((sequence) => sequence > than && sequence === newest[0]) && newest[0];
  });
}

test(
  'a region goes back to what it was, all copies alike, and what was there is kept',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    const { folder } = world;
    await until(world, allUp);
    const ada = await player(t, { name: 'ada', ports: [basePort + 4] });
    await say(ada, 'early');
    const early = await checkpointed(folder, 0);
    await say(ada, 'late');
    await checkpointed(folder, early);
    assert.deepEqual(await history(ada), ['early', 'late']);
    const refused = bluemarble('region', 'restore', 'west', '--to', String(early), '--data', folder);
    assert.equal(refused.code, 1);
    assert.match(refused.err, /is running\. Stop it first with .*With --force, west, east, spare restart/);
    ada.close();

    const pids = pidsOf(await until(world, allUp));
    for (const place of ['0', '99999999', '2126-01-01']) {
      const vain = bluemarble('region', 'restore', 'west', '--to', place, '--force', '--data', folder);
      assert.equal(vain.code, 1, place);
      assert.match(vain.err, /Nothing of west is that old|The log of west ends at entry/);
    }
    assert.deepEqual(pidsOf(await until(world, allUp)), pids, 'nobody was ended in vain');
    const forced = bluemarble('region', 'restore', 'west', '--to', String(early), '--force', '--data', folder);
    assert.equal(forced.code, 0, forced.err);
    await until(world, allUp);
    const bob = await player(t, { name: 'bob', ports: [basePort + 4] });
    assert.deepEqual(await history(bob), ['early']);
    await say(bob, 'again');
    assert.deepEqual(await history(bob), ['early', 'again']);
    bob.close();
    for (const node of HOLDERS) {
      assert.ok(readdirSync(join(folder, node, 'regions')).includes('west.aside-1'), node);
    }
    assert.equal(await end(world, 'SIGTERM'), 0);
    const nowhere = bluemarble('region', 'restore', 'nowhere', '--to', '1', '--data', folder);
    assert.equal(nowhere.code, 2);
    assert.match(nowhere.err, /There is no region "nowhere"/);

    const last = cutOff(folder);
    const copy = join(folder, 'west', 'regions', 'west');
    const file =
      readdirSync(copy)
        .filter((name) => name.startsWith('checkpoint-'))
        .at(-1) ?? '';
    const bytes = readFileSync(join(copy, file));
    bytes[bytes.length - 6] = (bytes[bytes.length - 6] ?? 0) ^ 1;
    writeFileSync(join(copy, file), bytes);
    const damaged = bluemarble('region', 'checkpoints', 'west', '--data', folder);
    assert.equal(damaged.code, 1);
    assert.match(damaged.out, /damaged: its checksum is wrong/);
    const second = up(t, folder);
    await until(second, allUp);
    assert.ok(readdirSync(last).includes('west.aside-2'), 'the restore is finished');
    const cleo = await player(t, { name: 'cleo', ports: [basePort + 4] });
    assert.deepEqual(await history(cleo), ['early', 'again']);
    cleo.close();
    assert.equal(await end(second, 'SIGTERM'), 0);
  },
);

test(
  'a world whose copies a newer version has written does not start, and keeps them',
  { skip: untilNight },
  async (t) => {
    const { world } = await upSixNodes(t);
    const { folder } = world;
    await until(world, allUp);
    const first = await checkpointed(folder, 0);
    assert.equal(await end(world, 'SIGTERM'), 0);
    const before = HOLDERS.flatMap((node) => {
      const copy = join(folder, node, 'regions', 'west');
      const names = readdirSync(copy).filter((name) => name.startsWith('checkpoint-'));
      return names.map((name) => ({ path: join(copy, name), bytes: readFileSync(join(copy, name)) }));
    });
    for (const { path, bytes } of before) writeFileSync(path, newerCheckpoint(bytes));
    const refused = up(t, folder);
    await once(refused.process, 'exit');
    assert.equal(refused.process.exitCode, 2);
    const newest = before.at(-1)?.path ?? '';
    const err = await refused.err;
    assert.match(err, /is whole, but this code can't read it .*format \d+, this program knows/);
    assert.ok(
      before.some(({ path }) => err.includes(path)),
      err,
    );
    const vain = bluemarble('region', 'restore', 'west', '--to', '5', '--data', folder);
    assert.equal(vain.code, 1);
    assert.ok(
      before.some(({ path }) => vain.err.startsWith(path)),
      vain.err,
    );
    const list = bluemarble('region', 'checkpoints', 'west', '--data', folder);
    assert.equal(list.code, 1);
    assert.match(list.out, /^ {2}foreign: it has format \d+, this program knows \d+ \(\S+, [\d,]+ B\)$/m);
    assert.equal(list.out.split('spare')[1]?.split(basename(newest)).length, 2, 'a file is named once');
    for (const node of HOLDERS) {
      const beside = readdirSync(join(folder, node, 'regions'));
      assert.ok(!beside.some((name) => name.includes('aside')), beside.join(' '));
    }

    for (const { path, bytes } of before) writeFileSync(path, bytes);
    const again = up(t, folder);
    await until(again, allUp);
    assert.ok(listed(folder).every(({ checkpoints }) => (checkpoints.at(-1)?.sequence ?? 0) >= first));
    assert.equal(await end(again, 'SIGTERM'), 0);
  },
);

test(
  'a region without any copy waits for one, or for an operator who takes the loss',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    const { folder } = world;
    await until(world, allUp);
    const ada = await player(t, { name: 'ada', ports: [basePort + 4] });
    await say(ada, 'kept');
    ada.close();
    await until(world, isLevel);
    assert.equal(await end(world, 'SIGTERM'), 0);
    const moved = (from: string, to: string): void => {
      for (const node of HOLDERS) {
        const regions = join(folder, node, 'regions');
        renameSync(join(regions, from), join(regions, to));
      }
    };

    moved('west', 'west.away');
    const without = up(t, folder);
    await until(without, allUp);
    await notify(['node', 'promote', 'west', 'east', '--data', folder], /--accept-loss.*all data of west is lost/);
    assert.equal(await end(without, 'SIGTERM'), 0);

    moved('west', 'west.empty');
    moved('west.away', 'west');
    const back = up(t, folder);
    await until(back, isLevel);
    const bob = await player(t, { name: 'bob', ports: [basePort + 4] });
    assert.deepEqual(await history(bob), ['kept']);
    bob.close();
    assert.equal(await end(back, 'SIGTERM'), 0);

    moved('west', 'west.away');
    const lost = up(t, folder);
    await until(lost, allUp);
    await notify(['node', 'promote', 'west', 'east', '--accept-loss', '--data', folder], /east is primary of west/);
    await until(lost, isLevel);
    const cleo = await player(t, { name: 'cleo', ports: [basePort + 4] });
    assert.deepEqual(await history(cleo), []);
    cleo.close();
    assert.equal(await end(lost, 'SIGTERM'), 0);
  },
);

test('a folder without a world and a time that is none are refused', (t) => {
  const folder = folderOf(t);
  const none = bluemarble('region', 'restore', 'west', '--to', '1', '--data', folder);
  assert.equal(none.code, 2);
  assert.match(none.err, /There is no world in/);
  const wrong = bluemarble('region', 'restore', 'west', '--to', 'yesterday', '--data', folder);
  assert.equal(wrong.code, 2);
  assert.match(wrong.err, /a log position such as 1234, or a time such as/);
});
