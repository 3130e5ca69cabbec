// A real world on one machine loses the disks of each realm in turn, and an operator restores them under play.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { gatewaysOf, run, untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { assertAgrees, costOf, type Fire, playLedger } from '../../support/ledger.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { folderOf, order, until, up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const SOURCE = readFileSync(new URL('../../support/ledger-world.ts', import.meta.url), 'utf8');
const SITES = { asia: ['asia-1', 'asia-2', 'asia-3'], ...(!untilNight && { eu: ['node-1', 'node-2', 'node-3'] }) };

test('a lost realm comes back from the backup, and a living one is left alone', async (t) => {
  const [file, folder] = [join(studioFolder(t), 'world.ts'), folderOf(t)];
  writeFileSync(file, SOURCE);
  const port = String(await freeBasePort());
  const world = up(t, folder, '--world', file, '--realms', 'eu,asia', '--port', port, '--start-limit', '5m');
  const restore = async (...words: string[]) => {
    const { code, out } = await runCommand(['realm', 'restore', ...words, '--json', '--data', folder]);
    return { code, ...JSON.parse(out) };
  };
  const finish = await playLedger(await gatewaysOf(world), ['eu', 'asia'], t.signal);
  await run(folder, 'backup', '--to', folderOf(t));
  assert.match((await restore('asia', '--accept-loss')).text, /Nothing was changed.*asia-1 still runs/);
  assert.equal((await restore('mars')).code, 2);

  const fires: Fire[] = [];
  for (const [realm, nodes] of Object.entries(SITES)) {
    await untilBackedUp(world);
    await order(world, { kind: 'kill', nodes });
    fires.push({ realm, atMs: Date.now() });
    for (const node of nodes) rmSync(join(folder, node), { recursive: true });
    if (realm === 'eu') assert.partialDeepStrictEqual(await restore(realm), { code: 1, state: 'preview' });
    const begun = await restore(realm, '--accept-loss', '--no-wait');
    assert.partialDeepStrictEqual(begun, { code: 0, state: 'unfinished', isChanged: true });
    assert.equal((await restore(realm, '--accept-loss')).isChanged, false);
    await until(world, ({ unfinished }) => unfinished?.length === 0);
  }
  await untilBackedUp(world);
  const accounts = await finish();
  const { list } = JSON.parse(await run(folder, 'player', 'sanctions', '--json'));
  assertAgrees(
    accounts,
    fires,
    list.map(({ player }: { player: number }) => player),
  );
  for (const fire of fires) {
    const cost = costOf(accounts, fire);
    t.diagnostic(`${fire.realm}: ${JSON.stringify(cost)}`);
    assert.ok(cost.doneMeanwhile > 0 && Number.isFinite(cost.back));
  }
});
