// The GDScript client in real worlds: accounts, the owners of watches, settings, purchases and realms.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { run } from '../../support/backed-world.ts';
import { openCutLink } from '../../support/cut-link.ts';
import { devProject } from '../../support/dev-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { startGodot, withoutGodot } from '../../support/godot.ts';
import { readPage } from '../../support/manual.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';

const REALMS = fileURLToPath(new URL('../../support/door-world.ts', import.meta.url));
const FAIR = fileURLToPath(new URL('../../support/studio/fair-world.ts', import.meta.url));

/** Returns a function that calls a method of the script, and gives its result. */
async function stepsOf(t: TestContext, script: string, gateway: string, files: Record<string, string> = {}) {
  const godot = await startGodot(t, { main: `tests/accounts/${script}.gd`, args: [gateway], files });
  return (...step: readonly string[]) => godot.ask(step);
}

function listing(page: string, file: string): string {
  const blocks = readPage(page).split(/```(?:gdscript)?\n/);
  return blocks.find((block) => block.startsWith(`# ${file}\n`)) ?? assert.fail(`${page} lacks ${file}`);
}

test('a Godot game under dev', { skip: withoutGodot }, async (t) => {
  const project = await devProject(t, readFileSync(FAIR, 'utf8'));
  const dev = project.run();
  const { address, folder } = await dev.next('ready');

  await t.test('has accounts and watches', async (own) => {
    const step = await stepsOf(own, 'accounts', address);
    await own.test('a guest signs up and stays the same player, and a log-out ends token and key', async () => {
      assert.deepEqual(await step('sign_up_and_log_out'), {
        wasGuest: true,
        guestLogOut: 'LAST_PROOF',
        isSamePlayer: true,
        hasToken: false,
        proofs: ['gil', 1, true],
        again: 'NAME_TAKEN',
        wrong: 'WRONG_CREDENTIALS',
        ticket: 'UNKNOWN_SERVICE',
        code: 'WRONG_CODE',
        resumed: 'TOKEN_EXPIRED',
        isForgotten: true,
      });
    });
    await own.test('a call before the log-in, and a log-in that another one ends, say why they fail', async () => {
      const details = ['nobody is logged in: await enter() or another log-in first', 'another log-in has begun'];
      assert.deepEqual(await step('call_early_and_enter_twice'), details);
    });
    await own.test('a guest links a service and a password, unlinks the service, and ends a device', async () => {
      assert.deepEqual(await step('link_and_unlink'), {
        isGuest: false,
        onlyService: 'LAST_PROOF',
        left: ['lin', 0, 1],
        endedDevice: 'SIGNED_OUT',
        isSamePlayer: true,
        gold: 10,
      });
    });
    await own.test("a player enters by support's code, which sets their password", async () => {
      const { code } = JSON.parse(await run(folder, 'player', 'reset-password', 'lin', '--json')) as { code: string };
      assert.deepEqual(await step('enter_by_code', code), ['lin', 'NONE']);
    });
    await own.test('odd arguments and watches are refused, and cost no connection', async () => {
      const reasons = [...Array<string>(5).fill('bad-arguments'), 'unknown-call', 'unknown-call', 'not-watchable'];
      assert.deepEqual(await step('send_odd_arguments'), reasons);
    });
    await own.test('a character outlasts a new password, and logs its account out', async () => {
      assert.deepEqual(await step('play_characters'), {
        own: 'BAD_ARGUMENTS',
        stranger: 'NO_SUCH_CHARACTER',
        plays: true,
        gold: 10,
        left: [1, 1, true],
        areLoggedOut: [true, true],
      });
    });
    await own.test("a browser's log-in begins below the gateway's prefix, with the digest of its nonce", async () => {
      const [page = '', nonce = ''] = (await step('browser_log_in', 'wss://127.0.0.1:9/game/v1/ws?key=1')) as string[];
      const { origin, pathname, searchParams } = new URL(page);
      assert.equal(origin + pathname, 'https://127.0.0.1:9/game/v1/log-in/my%20steam');
      const digest = hash('sha256', nonce, 'base64url');
      assert.deepEqual(Object.fromEntries(searchParams), { nonce: digest, to: 'http://127.0.0.1:9/?a=b' });
    });
    await own.test('a player signs up with a mailed code', async () => {
      assert.equal(await step('ask_for_code', 'no address'), 'BAD_EMAIL');
      assert.equal(await step('ask_for_code', 'em@example.com'), 'NONE');
      let code: string | undefined;
      while (code === undefined) code = /\w{4}(?:-\w{4}){3}/.exec((await dev.next('printed')).text)?.[0];
      assert.deepEqual(await step('sign_up_by_email', 'em@example.com', code), ['em@example.com', true]);
    });
    await own.test('a watch ends with its owner, but not if the owner gets another parent', async () => {
      assert.deepEqual(await step('watch_with_owners'), {
        isSynced: true,
        kept: [1, true],
        reparented: [1, true],
        addedLater: [1, true],
        removed: [0, false],
        freed: [0, false],
        queued: [0, false],
        stopped: [0, false],
        keepsResult: false,
        leaks: 0,
      });
    });
  });

  await t.test("has typed settings and purchases, by the guide's listings", async (own) => {
    await project.command('feature', 'types', '--gdscript', FAIR, '--out', 'world.gd');
    const types = readFileSync(join(project.folder, 'world.gd'), 'utf8');
    const files = {
      'world.gd': types,
      'fair.gd': listing('docs/reference/gdscript.md', 'fair.gd'),
      'shop.gd': listing('docs/build/godot-purchases.md', 'shop.gd'),
    };
    const link = await openCutLink(own, Number(new URL(address).port));
    const step = await stepsOf(own, 'shopper', `ws://127.0.0.1:${link.port}`, files);
    assert.deepEqual(await step('enter_as_guest'), { redeem: ['LINK_FIRST', 'link-first'], fair: false });

    await own.test("a designer's change reaches the watch, without the values that players don't see", async () => {
      await run(folder, 'world', 'calendar', 'plan', 'tuning.lootTimes=2', 'tuning.winterFair=true', '--why', 'a fair');
      assert.deepEqual(await step('see_fair'), { winterFair: true });
    });
    await own.test('an order whose answer is lost, and which is paid offline, is delivered once', async () => {
      await step('sign_up');
      link.cut = 'answer';
      await step('begin_until_cut');
      link.cut = 'none';
      const checkout = String(await step('checkout_address'));
      link.cut = 'answer';
      for (const _twice of [1, 2]) assert.equal((await fetch(`${checkout}?pay`, { method: 'POST' })).status, 200);
      await step('wait_until_cut');
      link.cut = 'none';
      assert.deepEqual(await step('see_delivery'), { orders: 1, hasTag: true, gold: 110 });
      assert.deepEqual(await step('redeem', 'made-up'), ['made-up', 'not-bought', 110]);
    });
  });
  await dev.end();
});

test('a Godot player lists realms, travels and queues', { skip: untilNight || withoutGodot }, async (t) => {
  const world = up(t, folderOf(t), '--world', REALMS, '--realms', 'eu,asia', '--port', `${await freeBasePort()}`);
  const { nodes } = await until(world, (view) => allUp(view) && view.realms?.length === 2);
  const inAsia = nodes.find(({ name }) => name === 'asia-1')?.playersAt ?? assert.fail('asia has no gateway');
  const step = await stepsOf(t, 'realms', inAsia);
  assert.deepEqual(await step('list_until_pinged'), ['eu', 'asia']);
  assert.deepEqual(await step('travel'), { from: 'eu', mars: 'UNKNOWN_REALM', to: 'asia', canceled: 'UNCERTAIN' });
  await run(world.folder, 'realm', 'set', 'eu', '--players-max', '1');
  assert.deepEqual(await step('queue'), [1, 1]);
  await run(world.folder, 'realm', 'set', 'eu', '--players-max', '9');
  assert.deepEqual(await step('leave_queue'), ['eu', 0]);
  assert.equal(await end(world, 'SIGTERM'), 0);
});
