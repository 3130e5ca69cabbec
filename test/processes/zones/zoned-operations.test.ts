// An operator publishes, exports, restores and takes a backup in a real world with a zone, while players fight.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import type bossWorld from '../../../examples/boss.ts';
import { connect } from '../../../src/client/index.ts';
import { northOfEdge, ZONE } from '../../support/edge-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const BOSS = readFileSync(join(import.meta.dirname, '../../../examples/boss.ts'), 'utf8');
const patient = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };

async function run({ folder }: Up, ...words: string[]): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  assert.equal(code, 0, `${words.join(' ')}: ${out} ${err}`);
  return out;
}

async function refusal({ folder }: Up, ...words: string[]): Promise<string> {
  const { code, err } = await runCommand([...words, '--data', folder]);
  assert.notEqual(code, 0);
  return err;
}

/** Returns the player's rows of the raid, as the export has them. */
async function exported(world: Up, player: number): Promise<readonly Record<string, number>[]> {
  const { rows } = JSON.parse(await run(world, 'player', 'export', String(player), '--why', 'a test')) as {
    readonly rows: readonly { readonly of: string; readonly row: Record<string, number> }[];
  };
  return ['raid.fighters', 'raid.wounds'].map((table) => {
    const [found, ...more] = rows.filter(({ of }) => of === table);
    assert.deepEqual(more, []);
    return found?.row ?? assert.fail(`the export lacks ${table}`);
  });
}

test("an operator's commands see a region and its zone as one", { skip: untilNight }, async (t) => {
  const [port, file] = [await freeBasePort(), join(studioFolder(t), 'boss.ts')];
  writeFileSync(file, BOSS);
  const world = up(t, folderOf(t), '--world', file, '--port', String(port));
  await until(world, allUp);
  const summoned = JSON.stringify({ place: northOfEdge(5), health: 1_000_000 });
  const boss = Number(/\d+/.exec(await run(world, 'feature', 'call', 'raid.summon', summoned, '--region', 'eu'))?.[0]);
  const me = await connect<typeof bossWorld>(urlOf(port + 8), patient).enter();
  t.after(() => me.session.close());
  await me.position.enter(northOfEdge(-12)).orThrow();
  await waitUntil('the fighter sees the boss', () => me.position.things.size > 0);
  let [strikes, isOver] = [0, false];
  const fight = (async () => {
    for (; !isOver; strikes++) {
      await me.raid.strike({ boss }).orThrow();
      await new Promise((next) => setTimeout(next, 100));
    }
  })();
  const { lat, lon } = northOfEdge(1_300);
  await run(world, 'node', 'add', 'eu-2', '--kind', 'region');
  await run(
    world,
    'region',
    'zone',
    'split',
    'eu',
    '--at',
    `${lat / 1e7},${lon / 1e7}`,
    '--km',
    '1',
    '--no-simulation',
  );
  await exported(world, me.session.player);

  writeFileSync(file, BOSS.replaceAll('fighters', 'heroes'));
  assert.match(await refusal(world, 'publish', file), /eu has zones, and raid\.fighters can't be removed/);
  writeFileSync(file, BOSS.replace('burns: t.counter', 'burns: t.counter, level: t.int.default(3)'));
  assert.match(await run(world, 'publish', file), /Simulated with all of your [1-9]/);
  assert.equal((await exported(world, me.session.player))[0]?.['level'], 3);
  for (const log of ['eu', ZONE])
    assert.match(
      await refusal(world, 'region', 'restore', log, '--to', '2', '--force'),
      /rows would be doubled or lost/,
    );

  const [backup, confirmed] = [join(world.folder, '..', 'backup'), strikes];
  await run(world, 'backup', backup);
  isOver = true;
  await fight;
  me.session.close();
  await end(world, 'SIGTERM');
  const restored = up(t, join(world.folder, '..', 'restored'), '--replace', '--backup', backup);
  await until(restored, (view) => allUp(view) && view.regions.every(({ primary }) => primary !== undefined));
  const [fighter, wound] = await exported(restored, me.session.player);
  assert.equal(fighter?.['strikes'], wound?.['damage']);
  assert.ok(Number(wound?.['damage']) >= confirmed);
  await end(restored, 'SIGTERM');
});
