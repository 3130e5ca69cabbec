// `bluemarble dev --realms`: players list realms, queue and travel, while files are saved and the option changes.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { memoryStore } from '../../../src/client/device-store.ts';
import { connect } from '../../../src/client/index.ts';
import { devProject } from '../../support/dev-project.ts';
import { CAMPS_FILE, type Camps } from '../../support/dev-realms-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ONE_REALM = CAMPS_FILE.replace(', realms: true', '');
const DOUBLED = CAMPS_FILE.replace('STEP = 1', 'STEP = 10');

/** A slow machine may not answer the first time. */
async function entered(t: TestContext, address: string, name: string, realm?: string) {
  const me = await waitUntil(`${name} is in the world`, () =>
    connect<Camps>(address)
      .enter({ name, password: 'long enough', realm })
      .catch(() => undefined),
  );
  t.after(() => me.session.close());
  await me.position.enter();
  return me;
}

test('players of `dev --realms` choose a realm, queue and travel, through a save and a restart', async (t) => {
  const { save, run, command } = await devProject(t, CAMPS_FILE);
  const dev = run('--realms', 'eu,asia');
  const { address } = await dev.next('ready');
  const listed = await connect<Camps>(address).realms();
  assert.deepEqual(listed.kind === 'done' && listed.value.map(({ name, state }) => `${name} ${state}`), [
    'eu open',
    'asia open',
  ]);
  const [ann, bao] = [await entered(t, address, 'ann', 'eu'), await entered(t, address, 'bao', 'asia')];
  assert.deepEqual([await ann.camp.light().orThrow(), await bao.camp.light().orThrow()], [1, 1]);
  assert.equal(await bao.hero.train().orThrow(), 1);

  // On a busy machine, `status` may report a slow log and end with 1.
  assert.match(await command('status').catch(({ stdout, stderr }) => stdout + stderr), /^asia +open/m);
  assert.match(await command('realm', 'set', 'asia', '--players-max', '1'), /asia is full at 1/);
  let place = 0;
  const inLine = (told: number): void => void (place = told);
  const waiting = connect<Camps>(address, { device: memoryStore() }).enter({ realm: 'asia', inLine });
  await waitUntil('the guest waits', () => place === 1);
  save('world.ts', DOUBLED);
  await dev.next('saved');
  assert.deepEqual([await bao.camp.light().orThrow(), await bao.hero.train().orThrow()], [20, 11]);
  await bao.session.travel('eu').orThrow();
  const guest = await waiting;
  guest.session.close();
  assert.equal(guest.session.realm, 'asia');
  assert.deepEqual([await bao.camp.light().orThrow(), await bao.hero.train().orThrow()], [20, 21]);
  save('world.ts', ONE_REALM);
  assert.match((await dev.next('refused')).why, /This world has realms.*`realms: true`/);
  save('world.ts', DOUBLED);
  for (const { session } of [ann, bao]) session.close();
  await dev.end();

  const again = run();
  await again.next('ready');
  const back = await entered(t, address, 'bao');
  assert.equal(back.session.realm, 'eu');
  assert.match(await command('realm', 'list', '--json'), /"playersMax": ?1\b/);
  await back.session.travel('asia').orThrow();
  assert.deepEqual([await back.camp.light().orThrow(), await back.hero.train().orThrow()], [30, 31]);
  await again.end();
});

test('a stored world keeps its data while it gains realms, and moves its ports', { skip: untilNight }, async (t) => {
  const { save, run, command } = await devProject(t, ONE_REALM);
  const play = async (words: readonly string[], realm: string): Promise<readonly number[]> => {
    const dev = run(...words);
    const ann = await entered(t, (await dev.next('ready')).address, 'ann');
    if (ann.session.realm !== undefined && ann.session.realm !== realm) await ann.session.travel(realm).orThrow();
    const counts = [await ann.camp.light().orThrow(), await ann.hero.train().orThrow()];
    ann.session.close();
    await dev.end();
    return counts;
  };
  assert.deepEqual(await play([], 'eu'), [1, 1]);
  await assert.rejects(
    command('dev', '--realms', 'eu,asia', '--port', String(await freeBasePort())),
    /start: 'town', realms: true/,
  );
  save('world.ts', CAMPS_FILE);
  assert.deepEqual(await play(['--realms', 'eu,asia'], 'asia'), [1, 2]);
  save('world.ts', DOUBLED);
  assert.deepEqual(await play(['--realms', 'asia,eu,us,oce'], 'oce'), [10, 12]);
  assert.deepEqual(await play(['--port', String(await freeBasePort())], 'eu'), [20, 22]);
});
