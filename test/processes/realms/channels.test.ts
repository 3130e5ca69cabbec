// Channels on real processes: through a restore to a checkpoint, a split, and a party that meets across zones.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { connect, type Player } from '../../../src/client/index.ts';
import type channelWorld from '../../support/channel-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

type Me = Player<typeof channelWorld>;

const patient = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const idOf = ({ position }: Me): number | undefined => position.map?.id;

async function run({ folder }: Up, ...words: string[]): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  assert.equal(code, 0, `${words.join(' ')}: ${out} ${err}`);
  return out;
}

/** Numbers the players' channels in the order in which they appear, and counts the marks that each player sees. */
function untilSeated(players: readonly Me[], channels: string, marks: string): Promise<unknown> {
  return waitUntil(`the players are on the channels ${channels}, and see ${marks} marks`, () => {
    const seating = players.map((me) => [...new Set(players.map(idOf))].indexOf(idOf(me)));
    return seating.join('') === channels && players.map(({ position }) => position.things.size).join('') === marks;
  });
}

test('channels return with a checkpoint, a split divides them, and a party meets across zones', async (t) => {
  const [port, file] = [await freeBasePort(), join(studioFolder(t), 'world.ts')];
  copyFileSync(join(import.meta.dirname, '../../support/channel-world.ts'), file);
  const world = up(t, folderOf(t), '--world', file, '--port', String(port));
  await until(world, allUp);
  const enter = async (): Promise<Me> => {
    const me = await connect<typeof channelWorld>(urlOf(port + 8), patient).enter();
    t.after(() => me.session.close());
    await me.position.enter().orThrow();
    await me.field.mark().orThrow();
    return me;
  };
  const [ann, bob, cid] = [await enter(), await enter(), await enter()];
  await untilSeated([ann, bob, cid], '001', '221');

  await run(world, 'region', 'checkpoint', 'eu');
  const listed = JSON.parse(await run(world, 'region', 'checkpoints', 'eu', '--json')) as {
    checkpoints: { sequence: number }[];
  }[];
  const saved = Math.max(...listed.flatMap(({ checkpoints }) => checkpoints.map(({ sequence }) => sequence)));
  await cid.field.mark().orThrow();
  await ann.field.go({ to: 'meadow' }).orThrow();
  await untilSeated([ann, bob, cid], '012', '022');
  await run(world, 'region', 'restore', 'eu', '--to', String(saved), '--force');
  await until(world, allUp);
  await untilSeated([ann, bob, cid], '001', '221');
  const all = [ann, bob, cid, await enter()];
  await untilSeated(all, '0011', '2222');

  await ann.parties.invite({ player: cid.session.player }).orThrow();
  await cid.parties.accept({ from: ann.session.player }).orThrow();
  await run(world, 'node', 'add', 'spare', '--kind', 'region');
  await run(world, 'region', 'zone', 'split', 'eu', '--no-simulation');
  assert.notEqual(await ann.field.mark().orThrow(), await cid.field.mark().orThrow());
  await untilSeated(all, '0011', '3333');
  for (const { field } of [cid, ann]) await field.go({ to: 'meadow' }).orThrow();
  await untilSeated(all, '0102', '0303');
  await end(world, 'SIGTERM');
});
