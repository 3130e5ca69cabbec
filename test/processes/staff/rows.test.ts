// `bluemarble rows` and the dashboard, in a real world with two shards, a zone and a continuous backup.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { steps } from '../../support/rows-game.ts';
import { freeBasePort } from '../../support/free-base-port.ts';

const GAME = fileURLToPath(new URL('../../support/rows-game.ts', import.meta.url));
const PARIS = { lat: 488_570_000, lon: 23_520_000 };

test('rows come back from before a split, and staff correct them', { skip: untilNight }, async (t) => {
  const port = String(await freeBasePort());
  const world = up(t, folderOf(t), '--topology', 'small', '--shards', '2', '--world', GAME, '--port', port);
  const run = async (words: string, ...more: string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words.split(' '), ...more, '--data', world.folder]);
    assert.equal(code, 0, `${words}: ${out} ${err}`);
    return out;
  };
  const rowsOf = async (words: string): Promise<Loose[]> => JSON.parse(await run(`rows find ${words} --json`)).rows;
  await until(world, allUp);
  await run('backup --to', join(world.folder, '..', 'bucket'));
  await run('feature call farm.write', JSON.stringify(steps(['crops', 'put', { player: 1, field: 1, kind: 'rye' }])));
  const tents = [1, 2].map((size) => ['tents', 'insert', { place: PARIS, size }]);
  await run('feature call camp.write --region eu', JSON.stringify(steps(...tents)));
  const writtenMs = Date.now();
  const { backup } = await until(world, (view) => (view.backup?.newestAtMs ?? 0) > writtenMs + 2_000);
  const at = new Date(backup?.newestAtMs ?? 0).toISOString();
  await run('node add paris --kind region');
  await run('region zone split eu --at 48.857,2.352 --km 15 --no-simulation');
  await run('rows delete camp.tents size=1 --why test');
  await run('rows set camp.tents size=2 --to size=9 --why test');
  await run('rows set farm.crops player=1 --to kind=weed --why test');
  for (const table of ['camp.tents', 'farm.crops']) {
    const [next = ''] = /rows restore .* --why/.exec(await run(`rows restore ${table} --at ${at}`)) ?? [];
    assert.match(await run(next, 'bad publish'), /^Restored (\d) of \1 /);
  }
  const found = await rowsOf('camp.tents');
  assert.deepEqual(
    found.map(({ log, row }) => [log.startsWith('eu-'), row.size]),
    [
      [true, 1],
      [true, 2],
    ],
  );
  assert.equal((await rowsOf('farm.crops player=1'))[0].row.kind, 'rye');

  await t.test('the dashboard opens on the rows, finds one and corrects it', { skip: withoutBrowser }, async () => {
    const [address = ''] = /http\S+#\S+/.exec(await run('world', 'dashboard')) ?? [];
    const { page } = await openWindow(await openBrowser(t), address, { isPlain: true });
    await page.getByRole('tab', { name: 'Features' }).click();
    const table = page.locator('figure.table', { hasText: 'tents' });
    await table.locator('option:checked', { hasText: /^eu$/ }).waitFor({ state: 'attached' });
    await table.getByLabel('Find rows').fill('size=2');
    await page.keyboard.press('Enter');
    await table.getByText('1 row', { exact: true }).waitFor();
    await table.getByRole('button', { name: 'Correct' }).click();
    await table.getByLabel('size').fill('3');
    await table.getByLabel('Reason').fill('ticket 812');
    await table.getByRole('button', { name: 'Do it' }).click();
    await table.getByText('No such row').waitFor();
    assert.equal((await rowsOf('camp.tents size=3')).length, 1);
  });
  await end(world, 'SIGINT');
});
