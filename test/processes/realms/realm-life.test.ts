// An operator adds a realm to a real world, backs it up, merges it, frees its nodes, and brings it back.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from 'bluemarble/client';
import { problemsOf } from '../../../src/wire/status/troubles.ts';
import { gatewaysOf, run, untilBackedUp } from '../../support/backed-world.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, folderOf, order, until, up, type Up } from '../../support/real-world.ts';
import type settled from '../../support/settled-realms.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../support/settled-realms.ts', import.meta.url), 'utf8');
const NIGHTLY = { skip: untilNight };
const WHY = ['--why', 'a ticket'];

async function enter(t: TestContext, world: Up, name: string, realm = 'eu') {
  const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
  const me = await connect<typeof settled>(await gatewaysOf(world), patience).enter(
    { name, password: 'long enough' },
    { realm },
  );
  t.after(() => me.session.close());
  await me.position.enter();
  return me;
}
type Player = Awaited<ReturnType<typeof enter>>;

function untilHas(me: Player, realm: string, gold: number): Promise<unknown> {
  return waitUntil(`the player has ${gold} gold in ${realm}`, async () => {
    const purse = await me.purse.mine();
    return purse.kind === 'done' && purse.value.gold === gold && me.session.realm === realm;
  });
}

/** Runs a command, and has a second person confirm it. */
async function confirmed(world: Up, person: string, ...words: string[]): Promise<void> {
  const asked = await runCommand([...words, ...WHY, '--data', world.folder]);
  const [, call = ''] = /confirm (\d+)/.exec(asked.out + asked.err) ?? assert.fail(asked.err);
  const [gateway = ''] = await gatewaysOf(world);
  const env = { BLUEMARBLE_STAFF_KEY: person, BLUEMARBLE_STAFF_URL: `http://${new URL(gateway).host}` };
  const { code, err } = await runCommand(['access', 'confirm', call, '--data', world.folder], env);
  assert.equal(code, 0, err);
}

const signsIn = ({ folder }: Up) => run(folder, 'rows', 'find', 'camp.signs', '--json', ...WHY);

test('a real world gains a realm, and lives through a kill, a backup, a merge and a restore', async (t) => {
  const [file, folder, copy, bucket] = [join(studioFolder(t), 'world.ts'), folderOf(t), folderOf(t), folderOf(t)];
  writeFileSync(file, SOURCE);
  const world = up(t, folder, '--world', file, '--wan', '--port', String(await freeBasePort()));
  await enter(t, world, 'ann');
  const { newestAtMs: beforeRealmMs } = JSON.parse(await run(folder, 'backup', '--to', bucket, '--json'));
  await run(folder, 'realm', 'add', 'asia', '--players-max', '9', ...(untilNight ? ['--no-simulation'] : []));
  const bao = await enter(t, world, 'bao', 'asia');
  const id = await bao.camp.settle().orThrow();
  await order(world, { kind: 'kill', nodes: ['asia-1'] });
  await bao.camp.store({ id, gold: 30 }).orThrow();
  await until(world, ({ realms }) => realms?.[1]?.players === 1 && realms[1].silentLogs.length === 0);
  assert.match(await statusOf(folder), /^asia +\w+ +\d +9 +\d+% +0 +2\/3/m);
  await order(world, { kind: 'restart', nodes: ['asia-1'] });
  await gatewaysOf(world);
  await run(folder, 'backup', copy);
  const beforeMergeMs = Date.now();

  let lena = '';
  await t.test('staff find, help and erase players of every realm', NIGHTLY, async (each) => {
    lena = await run(folder, 'access', 'staff', 'add', 'lena', '--role', 'lead');
    await careForTraveller(each, world, lena);
  });
  await t.test('the dashboard shows each realm', { skip: untilNight || withoutBrowser }, (each) =>
    look(each, world, bao.session.player),
  );
  await t.test('the realm takes a zone, a checkpoint, a new node and a publish', NIGHTLY, () => tend(world, file));

  const refused = await runCommand(['realm', 'merge', 'asia', 'eu', '--data', folder]);
  assert.deepEqual([refused.code, refused.err.match(/^ {2}(?!camp).*/gm)], [1, null]);
  assert.match(refused.err, /camp\.chests: the goods go to their heirs \(30 gold/);
  await run(folder, 'realm', 'merge', 'asia', 'eu', '--accept-loss');
  await untilHas(bao, 'eu', 100);
  const [, drain = ''] = /`bluemarble (node drain .*)`/.exec(await run(folder, 'realm', 'list')) ?? [];
  await run(folder, ...drain.split(' '));
  await until(world, (view) => view.nodes.length === 3 && view.realms?.[1]?.silentLogs.length === 0);
  await t.test('the merged realm keeps its history, and holds no erasure or publish up', NIGHTLY, async () => {
    assert.match(await run(folder, 'world', 'audit', 'player', 'bao'), /camp\.store/);
    const restore = await runCommand(['region', 'restore', 'realm-asia', '--to', '20', '--force', '--data', folder]);
    assert.match(restore.err, /the realm asia is merged/);
    writeFileSync(file, SOURCE.replace('call.player, 1)', 'call.player, 3)'));
    await run(folder, 'publish', file);
    await confirmed(world, lena, 'player', 'erase', 'bao', '--in', '0');
    await waitUntil('no sign has words', async () => !(await signsIn(world)).includes('my own words'));
    await until(world, (view) => problemsOf(view).length === 0);
    await untilBackedUp(world);
  });
  assert.equal(await end(world, 'SIGTERM'), 0);

  const restored = up(t, folderOf(t), '--replace', '--backup', copy, '--port', String(await freeBasePort()));
  const back = await enter(t, restored, 'bao');
  await untilHas(back, 'asia', 70);
  await back.camp.store({ id, gold: 5 }).orThrow();
  assert.match(await run(restored.folder, 'feature', 'call', 'holdings.bags', '{}', ...WHY), /gold"?: ?35\b/);
  assert.equal(await end(restored, 'SIGTERM'), 0);

  const moments = [
    [beforeRealmMs, undefined],
    [beforeMergeMs, 'open'],
    [undefined, 'merged'],
  ] as const;
  for (const [atMs, state] of moments) {
    await t.test(
      `the continuous backup restores a moment at which the realm is ${state ?? 'absent'}`,
      NIGHTLY,
      async (each) => {
        const at = atMs === undefined ? [] : ['--at', new Date(atMs).toISOString()];
        const past = up(
          each,
          folderOf(each),
          '--backup',
          bucket,
          ...at,
          '--trial',
          '--port',
          String(await freeBasePort()),
        );
        await untilHas(await enter(each, past, 'ann'), 'eu', 100);
        assert.equal((await until(past, allUp)).realms?.[1]?.state, state);
        const signs = await signsIn(past);
        assert.deepEqual([signs.includes('realm-asia'), signs.includes('my own words')], [state !== undefined, false]);
        assert.equal(await end(past, 'SIGTERM'), 0);
      },
    );
  }
});

/** The player exploits `loot` in asia, leaves a sign there, and travels on. */
async function careForTraveller(t: TestContext, world: Up, lena: string): Promise<void> {
  const { folder } = world;
  const chen = await enter(t, world, 'chen', 'asia');
  await chen.camp.settle().orThrow();
  await chen.camp.loot().orThrow();
  assert.match(await run(folder, 'player', 'who', 'chen', ...WHY), /asia[^]*101 gold/);
  await confirmed(world, lena, 'player', 'gift', '--to', 'all', '--gold', '10');
  const [sent] = await chen.gifts.mine().orThrow();
  await chen.gifts.take({ gift: sent?.gift ?? 0 }).orThrow();
  await chen.session.travel('eu');
  await untilHas(chen, 'eu', 111);
  const { plan } = JSON.parse(await run(folder, 'world', 'undo', 'camp.loot', '--from', '1h', '--json'));
  await confirmed(world, lena, 'world', 'undo', String(plan), '--do');
  await run(folder, 'world', 'undo', String(plan), '--do');
  await untilHas(chen, 'eu', 110);
  assert.match(await run(folder, 'player', 'export', 'chen', ...WHY), /my own words/);
  await confirmed(world, lena, 'player', 'erase', 'chen', '--in', '0');
  await waitUntil("only bao's sign has words", async () => (await signsIn(world)).match(/my own words/g)?.length === 1);
}

async function look(t: TestContext, { folder }: Up, inAsia: number): Promise<void> {
  const { page, errors } = await openWindow(await openBrowser(t), await run(folder, 'world', 'dashboard'));
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.getByRole('button', { name: 'eu: 1 player' }).click();
  await page.getByLabel('Legend').waitFor();
  assert.doesNotMatch(await page.getByLabel('Legend').innerText(), /signs/);
  await page.getByLabel('Find a player').fill(String(inAsia));
  await page.keyboard.press('Enter');
  await page.getByLabel('Legend').getByText('signs').waitFor();
  assert.deepEqual([await page.getByLabel('Realm', { exact: true }).inputValue(), errors], ['asia', []]);
}

async function tend(world: Up, file: string): Promise<void> {
  const { folder } = world;
  assert.match(
    await run(folder, 'region', 'zone', 'split', 'asia', '--map', 'hills', '--no-simulation'),
    /^realm-asia-\d+ now/,
  );
  assert.match(await run(folder, 'region', 'checkpoint', 'realm-asia'), /asia-\d has saved/);
  await order(world, { kind: 'kill', nodes: ['asia-3'] });
  await run(folder, 'node', 'replace', 'asia-3');
  await gatewaysOf(world);
  writeFileSync(file, SOURCE.replace('call.player, 1)', 'call.player, 2)'));
  const published = await run(folder, 'publish', file);
  assert.match(published, /calls found no new fault/);
  assert.doesNotMatch(published, /have this fault/);
}
