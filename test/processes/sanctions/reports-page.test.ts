// Reports on the page: what players wrote stays text there.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import type { Feature } from '../../../src/world/core/feature.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { reports } from '../../../src/stock/reports.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { untilNight } from '../../support/nightly.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { addressOf } from '../../support/page-player.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

test(
  'staff read a report in its chat on the page, and close it there',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    await until(world, allUp);
    const known = { ports: [basePort + 4], calls: playerCalls([reports as Feature]) };
    const [ann, ben] = [await player(t, { name: 'ann', ...known }), await player(t, { name: 'ben', ...known })];
    const { region, number } = valueOf(
      await ben.call('chat.say', { channel: 'region', text: '<img src=x onerror=alert(1)>' }),
    );
    valueOf(await ann.ask('reports.message', { region, number, why: 'insult', text: null }));

    const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world));
    await page.getByText('All 6 nodes are up').waitFor();
    await page.getByRole('tab', { name: 'Support' }).click();
    const listed = page.getByRole('region', { name: 'Reports' });
    await listed.getByText('<img src=x onerror=alert(1)>').first().click();
    await listed.locator('.meant').getByText('<img src=x onerror=alert(1)>').waitFor();
    await listed.getByLabel('What you found').fill('warned');
    await listed.getByRole('button', { name: 'I have acted' }).click();
    await listed.getByText('none open').waitFor();
    assert.deepEqual(errors, []);
  },
);

test(
  'staff accept an appeal on the page, and the player may talk again',
  { skip: withoutBrowser || untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    await until(world, allUp);
    const ben = await player(t, { name: 'ben', ports: [basePort + 4], calls: playerCalls([moderation as Feature]) });
    // Somebody else than the person at the page has muted him.
    const key = execFileSync(
      process.execPath,
      [...PROGRAM, 'access', 'staff', 'add', 'mara', '--role', 'moderator', '--data', world.folder],
      { encoding: 'utf8', stdio: 'pipe' },
    ).trim();
    const muted = await fetch(`http://127.0.0.1:${basePort + 5}/v1/calls/moderation.mute`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${key}`, 'Idempotency-Key': 'mute ben' },
      body: JSON.stringify({
        args: { player: ben.player, reason: 'insults', forMs: null, report: null },
        why: 'insults',
      }),
    });
    assert.equal(muted.status, 200, await muted.text());
    const [mute] = valueOf(await ben.ask('moderation.mine', null)) as readonly { readonly number: number }[];
    valueOf(await ben.ask('moderation.appeal', { number: mute?.number, text: 'It was my <b>brother</b>.' }));

    const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world));
    await page.getByText('All 6 nodes are up').waitFor();
    await page.getByRole('tab', { name: 'Support' }).click();
    const listed = page.getByRole('region', { name: 'Appeals' });
    await listed.getByText('It was my <b>brother</b>.').click();
    await listed.getByLabel('Answer to the player').fill('We believe you.');
    await listed.getByRole('button', { name: 'End the mute' }).click();
    await waitUntil(
      'the mute is over',
      async () => (valueOf(await ben.ask('moderation.mine', null)) as readonly object[]).length === 0,
    );
    assert.deepEqual(errors, []);
  },
);
