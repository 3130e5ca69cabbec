// An operator keeps the door of a real world from the terminal, against today's client and that of 0.4.0.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { connect, type Player } from 'bluemarble/client';
import { sessionStore } from 'bluemarble/stores';
import { memoryStore } from '../../../src/client/device-store.ts';
import { run } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { releasedSources, withoutRelease } from '../../support/released-sources.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const RELEASE = 'e418477';
const WHY = ['--why', 'update 1.4'];
const PATIENT = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const SOURCE = `
import { world } from 'bluemarble';
export const logIns = { steam: ({ ticket }) => ticket };
export default world({});
`;

test('the door of a real world holds through a restart, and everybody returns', async (t) => {
  const [file, folder] = [join(studioFolder(t), 'world.ts'), folderOf(t)];
  writeFileSync(file, SOURCE);
  const words = ['--world', file, '--topology', 'one', '--port', String(await freeBasePort())];
  let world = up(t, folder, ...words);
  const urls = (await until(world, allUp)).nodes.flatMap(({ playersAt }) => playersAt ?? []);
  const door = (...more: string[]) => run(folder, 'world', 'door', ...more);
  const game = (version = '1.4.2', device = memoryStore()) => connect<unknown>(urls, { ...PATIENT, version, device });
  const kept = <Me extends Player<unknown>>(me: Me): Me => (t.after(() => me.session.close()), me);
  const accounts = () => run(folder, 'feature', 'call', 'accounts.count');
  const [guestDevice, mia] = [memoryStore(), { name: 'mia', password: 'long enough' }];
  const ann = kept(await game().enter({ name: 'ann', password: 'long enough' }));
  const guest = await game('1.4.2', guestDevice).enter();
  for (const me of [guest, await game().enter(mia), await game().enter({ steam: 'bob' })]) me.session.close();
  await run(folder, 'access', 'staff', 'add', 'mia', '--role', 'support', '--player', 'mia');
  const skip = withoutRelease(RELEASE);
  const released = skip
    ? undefined
    : ((await import(pathToFileURL(join(releasedSources(t, RELEASE, 'src'), 'src/client/index.ts')).href)) as {
        readonly connect: typeof connect;
      });
  const old = released && kept(await released.connect<unknown>(urls, PATIENT).enter({ ...mia, name: 'old' }));

  await t.test('a preview changes nothing, and an announcement reaches a player who is online', async () => {
    assert.match(
      await door('maintenance', 'New lands', '--preview', ...WHY),
      /^Nothing was changed.*\nMaintenance is on/,
    );
    assert.match(await door('show'), /^The world is open to all games\.\nPlayers have logged in with: 1\.4\.2\.$/);
    await door('announce', 'Fair tonight', '--for', '1h', ...WHY);
    await waitUntil('ann reads it', () => ann.session.door.announcement?.text === 'Fair tonight');
  });

  await t.test('maintenance refuses each way in, makes no account, and admits staff', async () => {
    const before = await accounts();
    const { maintenance, staffPlayers } = JSON.parse(
      await door('maintenance', 'New lands', '--for', '1h', '--json', ...WHY),
    );
    assert.deepEqual([maintenance.isOn, staffPlayers], [true, 1]);
    await waitUntil('ann is out', () => ann.session.state === 'connecting');
    const ways = [
      game().enter(),
      game('1.4.2', guestDevice).enter(),
      game('1.4.2', guestDevice).signUp({ ...mia, name: 'guest' }),
      game().enter({ steam: 'bob' }),
      game().enter({ steam: 'newcomer' }),
      game().signUp({ ...mia, name: 'newcomer' }),
      game().resume(ann.session.stored ?? assert.fail()),
    ];
    for (const [at, outcome] of (await Promise.all(ways.map((way) => way.outcome()))).entries())
      assert.deepEqual(
        [at, outcome.kind === 'rejected' && outcome.reason, outcome.door?.maintenance],
        [at, 'maintenance', maintenance],
      );
    assert.equal(await accounts(), before);
    kept(await game().enter(mia));
    await waitUntil('status says so', async () => /DOOR +Maintenance is on/.test(await statusOf(folder)));
  });

  await t.test("a released client's log-in gets a sentence", { skip }, async () => {
    const entering = released?.connect<unknown>(urls, PATIENT).enter({ ...mia, name: 'ann' });
    await assert.rejects(async () => entering, { reason: 'maintenance', message: /New lands \(about \d+ min left\)/ });
  });

  await t.test('a page waits at the door through a restart, and all return after `open`', async () => {
    const page = sessionStore<Player<unknown>>('door');
    t.after(page.close);
    await page.enter(() => game('1.4.2', guestDevice).enter());
    assert.deepEqual([page.get().state, page.get().door?.refusal], ['logged-out', 'maintenance']);
    const entered = page.enter(() => game('1.4.2', guestDevice).enter({ atDoor: page.atDoor }));
    await waitUntil('the page waits', () => page.get().state === 'entering' && page.get().error === undefined);
    await waitUntil('the page shows why', () => page.get().door?.refusal === 'maintenance');
    await end(world, 'SIGTERM');
    world = up(t, folder, ...words);
    await until(world, allUp);
    await assert.rejects(game().enter({ ...mia, name: 'ann' }), { reason: 'maintenance' });
    assert.deepEqual(
      [page.get().state, ann.session.state, old?.session.state ?? 'connecting'],
      ['entering', 'connecting', 'connecting'],
    );
    for (let time = 0; time < 2; time++) assert.match(await door('open', ...WHY), /^The world is open/);
    assert.equal((await entered)?.session.player, guest.session.player);
    await waitUntil('all are back', () => [ann, old ?? ann].every(({ session }) => session.state === 'ready'));
    assert.deepEqual([page.get().door?.maintenance, page.get().door?.announcement?.text], [null, 'Fair tonight']);
  });

  await t.test('a typo in the lowest version is refused, and a right one turns older games away', async () => {
    const typo = await runCommand(['world', 'door', 'require-version', '14', '--data', folder, ...WHY]);
    assert.deepEqual([typo.code, typo.out], [1, '']);
    assert.match(typo.err, /14 may lock everybody out.*Players have 1\.4\.2\. If the version is right, add --force\./);
    await door('require-version', '1.4', ...WHY);
    await assert.rejects(game('1.3.9').enter(), { reason: 'client-too-old', message: /version 1\.4 or later/ });
    assert.equal(ann.session.state, 'ready');
    await waitUntil('the released client is out', () => (old?.session.state ?? 'logged-out') === 'logged-out');
    assert.throws(() => game('latest'), /one to four numbers/);
  });
});
