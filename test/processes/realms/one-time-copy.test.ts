// A real world with two realms and a zone is copied once while it runs, and once while it's stopped.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from 'bluemarble/client';
import { gatewaysOf, run } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { end, folderOf, up } from '../../support/real-world.ts';
import type settled from '../../support/settled-realms.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../support/settled-realms.ts', import.meta.url), 'utf8');
const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };

async function start(t: TestContext, ...words: string[]) {
  const world = up(t, folderOf(t), ...words, '--start-limit', '5m');
  const gateways = [...(await gatewaysOf(world))];
  const enter = async (name: string, realm: string) => {
    const me = await connect<typeof settled>(gateways, patience).enter(
      { name, password: 'a long password' },
      { realm },
    );
    t.after(() => me.session.close());
    await me.position.enter();
    return me;
  };
  return { world, ann: await enter('ann', 'eu'), bao: await enter('bao', 'asia') };
}

test('a one-time copy keeps the play of all realms and zones', { skip: untilNight }, async (t) => {
  const [file, running, stopped] = [join(studioFolder(t), 'world.ts'), folderOf(t), folderOf(t)];
  writeFileSync(file, SOURCE);
  const first = await start(t, '--world', file, '--realms', 'eu,asia', '--port', String(await freeBasePort()));
  const { folder } = first.world;
  await run(folder, 'region', 'zone', 'split', 'asia', '--map', 'hills', '--no-simulation');
  const chests = [await first.ann.camp.settle().orThrow(), await first.bao.camp.settle().orThrow()] as const;
  await first.ann.camp.store({ id: chests[0], gold: 30 }).orThrow();
  await first.bao.camp.store({ id: chests[1], gold: 40 }).orThrow();
  await run(folder, 'backup', running);
  await first.ann.camp.store({ id: chests[0], gold: 5 }).orThrow();
  // Their sessions outlast the restore, so they would reconnect and replace the new ones.
  for (const player of [first.ann, first.bao]) player.session.close();
  assert.equal(await end(first.world, 'SIGTERM'), 0);

  const { world, ann, bao } = await start(t, '--backup', running, '--replace');
  assert.deepEqual([ann.session.realm, bao.session.realm], ['eu', 'asia']);
  assert.deepEqual([(await ann.purse.mine().orThrow()).gold, (await bao.purse.mine().orThrow()).gold], [70, 60]);
  await bao.camp.store({ id: chests[1], gold: 1 }).orThrow();
  await bao.camp.wander().orThrow();
  await ann.session.travel('asia').orThrow();
  assert.equal(await end(world, 'SIGTERM'), 0);

  await run(world.folder, 'backup', stopped);
  const { out, err } = await runCommand(['backup', '--rehearse', stopped]);
  assert.match(out + err, /all checks passed/);
});
