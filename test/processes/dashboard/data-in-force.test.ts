// The dashboard of a world with designers' data.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf } from '../../support/page-player.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

test(
  'the dashboard shows the data in force, also after a publish',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const folder = studioFolder(t);
    for (const name of ['own-game.ts', 'own-game.csv'])
      copyFileSync(new URL(`../../support/studio/${name}`, import.meta.url), join(folder, name));
    const { world } = await upSmall(t, '--world', join(folder, 'own-game.ts'));
    await until(world, allUp);

    const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world), { isPlain: true });
    const data = page.getByRole('region', { name: 'Data in force' });
    await data.getByRole('row', { name: /^own-game.csv 3 [\da-f]{12}$/ }).waitFor();
    appendFileSync(join(folder, 'own-game.csv'), 'arrow,50,\n');
    // The simulator would find the mistake that this world has on purpose.
    const file = join(folder, 'own-game.ts');
    const published = await runCommand(['publish', file, '--no-simulation', '--data', world.folder]);
    assert.equal(published.code, 0, published.err);
    await data.getByRole('row', { name: /^own-game.csv 4 / }).waitFor();
    assert.deepEqual(errors, []);
  },
);
