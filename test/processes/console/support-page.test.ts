// Staff of every rank look after players in the console, in a real browser and a real world with two realms.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { connect } from '../../../src/client/index.ts';
import { type Window, withoutBrowser } from '../../support/browser.ts';
import {
  confirm,
  type ConsoleWorld,
  realConsole,
  fill,
  inspect,
  openAsStranger,
  preview,
  signInAs,
} from '../../support/console-page.ts';
import { order } from '../../support/real-world.ts';
import type staffedGame from '../../support/studio/staffed-game.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../support/studio/staffed-game.ts', import.meta.url), 'utf8');
const MARKUP = '<img src=x>';
const FORMULA = '=HYPERLINK("http://127.0.0.1")';
const DAY_MS = 86_400_000;

async function enter(t: TestContext, { gateway }: ConsoleWorld, logIn: string, realm: string) {
  const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
  const me = await connect<typeof staffedGame>([gateway], patience).enter(
    { name: logIn, password: 'long enough' },
    { realm },
  );
  t.after(() => me.session.close());
  await me.position.enter();
  return me;
}
type Player = Awaited<ReturnType<typeof enter>>;

interface Scene {
  readonly world: Awaited<ReturnType<typeof realConsole>>;
  /** She is player 1, and plays in eu. */
  readonly ann: Player;
  /** He is player 2, is called Bao Lin, and plays in asia. */
  readonly bao: Player;
  readonly mara: Page;
  readonly milo: Page;
  readonly lena: Page;
}

const goodsOf = (player: Player) => player.holdings.mine().orThrow();
const pagesOf = (page: Page) => page.getByRole('navigation', { name: 'Pages' }).getByRole('link').allInnerTexts();
const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const follow = (page: Page, name: string | RegExp) => page.getByRole('link', { name, exact: true }).first().click();
const open = (page: Page, hash: string) => page.goto(new URL(hash, page.url()).href);

async function downloaded(page: Page): Promise<string> {
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Download CSV' }).click(),
  ]);
  return text(await file.createReadStream());
}

async function meetStranger({ world }: Scene): Promise<void> {
  const { page } = await openAsStranger(world, '#/players/2');
  await page.getByLabel('staff key').fill('bm_guessed');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').waitFor();
  await inspect(page, 'sign-in');
  assert.doesNotMatch(await page.locator('body').innerText(), /Bao|Players/);
  const status =
    await page.evaluate(`fetch('/v1/ask', { method: 'POST', headers: { 'content-type': 'application/json' },
    body: '{"kind":"player","text":"#2"}' }).then(({ status }) => status)`);
  assert.equal(status, 401);

  // The ticket's address still works after the sign-in, and a revoked person's screen empties by itself.
  const key = await world.command('access', 'staff', 'add', 'tom', '--role', 'support');
  const linked = await openAsStranger(world, `#key=${key.trim()}`);
  await linked.page.getByText("A link can't sign you in here.").waitFor();
  assert.doesNotMatch(linked.page.url(), /bm_/);
  await linked.page.context().close();
  await page.clock.install();
  await page.reload();
  await page.getByLabel('staff key').fill(key.trim());
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Bao Lin' }).waitFor();
  assert.doesNotMatch(await page.evaluate('JSON.stringify([sessionStorage, localStorage, document.cookie])'), /bm_/);
  // The page gets five seconds of its own time, however slow this machine is.
  await page.clock.pauseAt((await page.evaluate<number>('Date.now()')) + 30_000);
  await world.command('access', 'staff', 'remove', 'tom');
  await page.clock.runFor(5_000);
  await page.getByLabel('staff key').waitFor();
  assert.doesNotMatch(await page.locator('body').innerText(), /Bao/);
  await page.context().close();
}

async function seeOwnPages({ mara, milo, lena }: Scene): Promise<void> {
  const [support, moderator, lead] = [await pagesOf(mara), await pagesOf(milo), await pagesOf(lena)];
  assert.deepEqual(
    [support, moderator, lead].map((pages) => ['Players', 'Cases', 'Staff log'].filter((page) => pages.includes(page))),
    [['Players'], ['Players', 'Cases'], ['Players', 'Cases', 'Staff log']],
  );
  await mara.getByText('Real world.').waitFor();
  await open(mara, '#/cases');
  await mara.getByText("the role support doesn't include this page").waitFor();
  await follow(mara, 'Players');
  await mara.getByRole('searchbox').fill('nobody');
  await mara.route('**/v1/ask', (route) => route.fulfill({ json: {} }));
  await mara.keyboard.press('Enter');
  await mara.getByText("The world doesn't answer.").waitFor();
  await mara.unroute('**/v1/ask');
  await mara.keyboard.press('Enter');
  await mara.getByText('Nobody is called "nobody".').waitFor();
  await inspect(mara, 'search');
}

/** Presses Tab until the element has the focus. */
async function tabTo(page: Page, target: Locator): Promise<void> {
  await target.waitFor();
  for (let presses = 0; presses < 40; presses++) {
    if (await target.evaluate((element: { matches(selector: string): boolean }) => element.matches(':focus'))) return;
    await page.keyboard.press('Tab');
  }
  assert.fail(`the keyboard doesn't reach ${String(target)}`);
}

async function returnByKeyboard({ bao, mara, milo }: Scene): Promise<void> {
  const { item } = await bao.smith.forge({ engraving: MARKUP }).orThrow();
  await bao.smith.sharpen({ item }).orThrow();
  await bao.smith.melt({ item }).orThrow();
  await open(milo, '#/players/2/history');
  const name = `Return sword #${item} to Bao Lin`;
  const late = await preview(milo, name);
  await late.getByLabel('Reason for the staff log').fill('ticket 812');

  await mara.getByRole('searchbox').fill('bao lin');
  await mara.keyboard.press('Enter');
  for (const target of [mara.getByRole('link', { name: 'History' }), mara.getByRole('button', { name })]) {
    await tabTo(mara, target);
    await mara.keyboard.press('Enter');
  }
  await mara.getByText(`They get a new sword with the same properties (bonus: 4, engraving: ${MARKUP}).`).waitFor();
  await inspect(mara, 'return');
  await mara.keyboard.type('ticket 812');
  await mara.keyboard.press('Enter');
  await mara.getByText('returned by mara').waitFor();
  await mara.getByText(`By mara of the staff: ticket 812 (returns item ${item})`).waitFor();
  await inspect(mara, 'history');

  // A colleague has had the same preview open all the while.
  await milo.keyboard.press('Enter');
  await late.getByText(/^mara returned this on/).waitFor();
  await milo.keyboard.press('Escape');
  assert.deepEqual(
    (await goodsOf(bao)).items.map(({ kind, props }) => [kind, props]),
    [['sword', { bonus: 4, engraving: MARKUP }]],
  );

  await follow(mara, `sword #${item}`);
  await card(mara, 'Now').getByText('destroyed').waitFor();
  await mara.getByText('Its properties changed (bonus: 3').waitFor();
  await inspect(mara, 'item');
}

async function returnTogether({ bao, mara, milo }: Scene): Promise<void> {
  const { item } = await bao.smith.forge({ engraving: 'twice' }).orThrow();
  await bao.smith.melt({ item }).orThrow();
  const bothHaveSent = Promise.withResolvers<void>();
  let sent = 0;
  const returnOn = async (page: Page): Promise<void> => {
    await page.route('**/v1/ask', async (route) => {
      const isCall = typeof (route.request().postDataJSON() as { id?: unknown }).id === 'string';
      if (isCall && (sent += 1) === 2) bothHaveSent.resolve();
      if (isCall) await bothHaveSent.promise;
      await route.continue();
    });
    await confirm(page.getByRole('dialog'));
    await page.unrouteAll({ behavior: 'wait' });
  };
  for (const page of [mara, milo]) {
    await open(page, '#/players');
    await open(page, `#/items/${item}`);
    await (await preview(page, `Return sword #${item} to Bao Lin`)).getByLabel('Reason for the staff log').waitFor();
  }
  await Promise.all([mara, milo].map(returnOn));
  assert.equal((await goodsOf(bao)).items.filter(({ props }) => props['engraving'] === 'twice').length, 1);
}

async function giveOnce({ ann, mara }: Scene): Promise<void> {
  await open(mara, '#/players/1/history');
  const form = await preview(mara, 'Give goods', { Gold: '1.000', 'Stacks and currencies': '50 gems, 3 flask' });
  await form.getByText(`"1.000" isn't clear`).waitFor();
  await fill(form, { Gold: '1,000', Items: 'crown' });
  await form.getByText('the catalogue has no "crown"').waitFor();
  await fill(form, { Items: 'helmet' });
  await form.getByText('Give 1,000 gold, 1 × helmet, 50 × gems and 3 × flask to ann?').waitFor();
  await form.getByLabel('Reason for the staff log').fill('ticket 813');

  const sent: string[] = [];
  await mara.route('**/v1/ask', async (route) => {
    const { id } = route.request().postDataJSON() as { id?: unknown };
    // The world gets the first call, and its answer is lost.
    if (typeof id !== 'string' || sent.push(id) > 1) return route.continue();
    await route.fetch();
    await route.fulfill({ json: { error: 'the proxy has lost its server' } });
  });
  await form.getByRole('button', { name: 'Give', exact: true }).dblclick();
  await form.getByText('this may have happened').waitFor();
  await inspect(mara, 'uncertain');
  await mara.reload();
  await form.getByRole('button', { name: 'Repeat the same call' }).click();
  await mara.getByRole('status').getByText('Done.').waitFor();
  await mara.unroute('**/v1/ask');
  assert.deepEqual(sent, [sent[0], sent[0]]);
  assert.equal((await goodsOf(ann)).gold, 1_100);
  await card(mara, 'History').getByText('1,000 gold').waitFor();
}

async function sanction({ bao, milo }: Scene): Promise<void> {
  await open(milo, '#/players/2');
  const ban = await preview(milo, 'Ban', { 'How long': '40d', 'What the player reads': 'bot' });
  await ban.getByText('Only a lead decides about bans of more than 30 days.').waitFor();
  await fill(ban, { 'How long': '1440' });
  await ban.getByText(`"1440" isn't clear`).waitFor();
  await ban.getByRole('button', { name: 'Cancel' }).click();

  await confirm(await preview(milo, 'Hold goods', { 'How long': 'for good', 'What the player reads': 'we look' }));
  const shorter = await preview(milo, 'Hold goods', { 'How long': '1m', 'What the player reads': 'we look' });
  await shorter.getByText('Bao Lin has a hold for good, which would stay. To shorten it, choose "Change"').waitFor();
  await milo.keyboard.press('Escape');
  await confirm(await preview(milo, 'Change the hold of Bao Lin', { 'How long': '2 Weeks' }));
  const [{ atMs, untilMs } = assert.fail('the hold stays')] = await bao.moderation.mine().orThrow();
  assert.equal(untilMs, atMs + 14 * DAY_MS);
  await card(milo, 'Sanctions')
    .getByText(/^Goods held until/)
    .waitFor();
  await inspect(milo, 'player');
  await confirm(await preview(milo, 'End the hold of Bao Lin'));
  assert.deepEqual(await bao.moderation.mine().orThrow(), []);
}

async function workCases(t: TestContext, { world, bao, milo, lena }: Scene): Promise<void> {
  const cho = await enter(t, world, 'cho', 'asia');
  await cho.chat.say({ channel: 'region', text: 'Good morning!' }).orThrow();
  const { region, number } = await bao.chat.say({ channel: 'region', text: MARKUP }).orThrow();
  await cho.reports.message({ region, number, why: 'insult', text: 'He <b>began</b>.' }).orThrow();
  await waitUntil('the report is listed', async () => {
    await open(milo, '#/players');
    await follow(milo, 'Cases');
    await card(milo, 'Reports')
      .getByText(/No report|insult/)
      .waitFor();
    return milo.getByText(MARKUP).isVisible();
  });
  await inspect(milo, 'cases');
  await follow(milo, /^Report \d+$/);
  await milo.locator('.meant').getByText(MARKUP).waitFor();
  await confirm(await preview(milo, 'Mute', { 'How long': '1d', 'What the player reads': 'insults' }));
  await milo.getByText(/^Muted until/).waitFor();
  await inspect(milo, 'report');
  await confirm(await preview(milo, 'Close the report', { 'I have acted': '', 'What you found': 'muted for a day' }));
  await milo.getByText('No report is open.').waitFor();

  const [mute = assert.fail('he is muted')] = await bao.moderation.mine().orThrow();
  await bao.moderation.appeal({ number: mute.number, text: 'It was my <b>brother</b>.' }).orThrow();
  await follow(lena, 'Cases');
  await follow(lena, /^Appeal \d+$/);
  await card(lena, 'The player writes').getByText('It was my <b>brother</b>.').waitFor();
  await card(lena, 'Chat').getByText('Good morning!').waitFor();
  await inspect(lena, 'appeal');
  await confirm(await preview(lena, 'Decide', { 'End the mute': '', 'Answer to the player': 'We believe you.' }));
  assert.deepEqual(await bao.moderation.mine().orThrow(), []);
}

async function approve({ ann, mara, milo, lena }: Scene): Promise<void> {
  await open(mara, '#/players/1');
  for (const Gold of ['900,000', '800,000']) {
    const form = await preview(mara, 'Give goods', { Gold });
    await form.getByText('This exceeds your daily limit').waitFor();
    await confirm(form, FORMULA);
    await mara.getByText('This waits for a second person. Nothing is done yet.').waitFor();
  }
  await follow(mara, /^Request \d+$/);
  await mara.getByText('You asked for this, so a colleague must approve it.').waitFor();
  assert.equal((await goodsOf(ann)).gold, 1_100);
  await follow(milo, 'Approvals');
  await milo.getByText("Your role can't approve this.").first().waitFor();
  assert.equal(await milo.getByRole('button', { name: 'Approve' }).count(), 0);

  await follow(lena, 'Approvals');
  const request = (gold: string): Locator => lena.getByRole('region').filter({ hasText: `Give ${gold} gold to ann` });
  await request('900,000').getByText('900,000 gold, for 1 player.').waitFor();
  await inspect(lena, 'approvals');
  await request('800,000').getByRole('button', { name: 'Decline' }).click();
  await confirm(lena.getByRole('dialog'));
  await request('900,000').getByRole('button', { name: 'Approve' }).click();
  await lena.getByRole('dialog').getByText('Give 900,000 gold to ann?').waitFor();
  assert.doesNotMatch(await lena.getByRole('dialog').innerText(), /failed/);
  await lena.getByRole('dialog').getByRole('button', { name: 'Approve' }).click();
  await lena.getByText('Nothing waits for a second person.').waitFor();
  assert.equal((await goodsOf(ann)).gold, 901_100);
}

async function useTools({ ann, bao, mara }: Scene): Promise<void> {
  await ann.smith.score({ points: 9, motto: FORMULA }).orThrow();
  await bao.smith.score({ points: 5, motto: 'gift\u202eexe.txt' }).orThrow();
  await follow(mara, 'Tools');
  const form = await preview(mara, 'Open Smith: compensate', { Player: 'Bao Lin', Gold: '25', 'Boost for': '90m' });
  await form.getByText('Smith: compensate for Bao Lin (gold: 25, boost for: 1 hour 30 minutes)?').waitFor();
  await form.getByText('Bao Lin gets 25 gold.').waitFor();
  await inspect(mara, 'tool');
  await confirm(form);
  assert.equal((await goodsOf(bao)).gold, 125);
  assert.equal(await mara.getByText('Reset scores').count(), 0, 'only leads have that tool');

  await mara.getByRole('form', { name: 'Smith: best' }).getByRole('button', { name: 'Show' }).click();
  await mara.getByRole('cell', { name: 'gift\ufffdexe.txt' }).waitFor();
  await inspect(mara, 'tools');
  const [, first, second] = (await downloaded(mara)).split('\r\n');
  assert.deepEqual([first, second], [`1,1,9,"'${FORMULA.replaceAll('"', '""')}"`, '2,1,6,"gift\ufffdexe.txt"']);
}

async function correctAndRename({ ann, bao, lena }: Scene): Promise<void> {
  // The world's `.replied` throws, so this call gets no answer.
  void bao.town.buy();
  await bao.heroes.train().orThrow();
  await ann.account.characters.create().orThrow();
  await open(lena, '#/players/2/rows');
  await card(lena, 'Ranks').getByText('2 of 2 from the highest, 1 from the lowest').waitFor();
  const form = await preview(lena, 'Correct the row 2 of heroes.heroes', { Level: '61' });
  await form.getByText('It can be at most 60.').waitFor();
  await fill(form, { Level: '12' });
  await form.getByText('In a row of heroes.heroes, change level from 1 to 12?').waitFor();
  await confirm(form);
  await lena.getByRole('cell', { name: '12', exact: true }).first().waitFor();
  assert.equal(await bao.heroes.train().orThrow(), 13);
  await lena.getByText(/^town.buy in .* has asked smith.buy \(kind: flask\)/).waitFor();
  await inspect(lena, 'rows');

  await follow(lena, 'Overview');
  await confirm(await preview(lena, 'Rename Bao Lin', { 'New name': 'Bao Chen' }));
  await lena.getByRole('heading', { name: 'Bao Chen', exact: true }).waitFor();
  await open(lena, '#/players/1');
  await card(lena, 'Characters').getByText('has the log-ins').waitFor();
}

async function resetPassword(t: TestContext, { world, mara }: Scene): Promise<void> {
  await open(mara, '#/players/1');
  await confirm(await preview(mara, 'Reset the password of ann'));
  const code = await card(mara, 'Log-ins').locator('code').innerText();
  const again = await connect([world.gateway]).enter({ code, password: 'a new password' });
  t.after(() => again.session.close());
  assert.equal(again.session.player, 1);
}

async function readStaffLog({ lena }: Scene): Promise<void> {
  await follow(lena, 'Staff log');
  await lena.getByRole('row', { name: /mara and lena Give 900,000 gold to ann/ }).waitFor();
  await lena.getByRole('row', { name: /Give 800,000 gold to ann declined by lena/ }).waitFor();
  await lena
    .getByRole('row', { name: /milo Look at Bao Chen/ })
    .first()
    .waitFor();
  await inspect(lena, 'staff-log');
  assert.doesNotMatch(
    await lena.getByRole('table').innerText(),
    /[{}]|Ms\b|86,?400,?000/,
    'it has no JSON and no milliseconds',
  );
  assert.ok((await downloaded(lena)).includes(`,"'=HYPERLINK(`));

  await lena.getByLabel('Staff member').fill('milo');
  await lena.keyboard.press('Enter');
  await lena.waitForURL(/#\/staff-log\?by=milo$/);
  await lena.getByRole('row', { name: /milo Mute Bao Chen until/ }).waitFor();
  await lena.getByRole('cell', { name: 'mara' }).first().waitFor({ state: 'detached' });
  await lena.getByRole('button', { name: 'Sign out', exact: true }).click();
  await lena.getByLabel('staff key').waitFor();
  await lena.reload();
  await lena.getByLabel('staff key').waitFor();
}

async function giveInFailover({ world, milo }: Scene): Promise<void> {
  await open(milo, '#/players/2');
  const form = await preview(milo, 'Give goods', { Items: 'helmet' });
  await form.getByLabel('Reason for the staff log').fill('ticket 814');
  await Promise.all([
    order(world.up, { kind: 'kill', nodes: ['leader:economy'] }),
    form.getByRole('button', { name: 'Give', exact: true }).dblclick(),
  ]);
  const [done, repeat] = [
    milo.getByRole('status').getByText('Done.'),
    milo.getByRole('button', { name: 'Repeat the same call', disabled: false }),
  ];
  while (
    await done
      .or(repeat)
      .waitFor()
      .then(() => repeat.isVisible())
  )
    await repeat.click();
  const held = await world.command('feature', 'call', 'holdings.of', '{"player":2}');
  assert.equal(held.match(/helmet/g)?.length, 1, held);
}

test('staff look after the players of two realms without a terminal', { skip: withoutBrowser }, async (t) => {
  const world = await realConsole(t, SOURCE, '--realms', 'eu,asia');
  const [ann, bao] = [await enter(t, world, 'ann', 'eu'), await enter(t, world, 'bao', 'asia')];
  await bao.names.claim({ name: 'Bao Lin' }).orThrow();
  const windows: Window[] = [];
  const signIn = async (name: string, role: string): Promise<Page> => {
    const window = await signInAs(world, name, role, '--gold-a-day', '5000', '--items-a-day', '100');
    windows.push(window);
    return window.page;
  };
  const scene = {
    world,
    ann,
    bao,
    mara: await signIn('mara', 'support'),
    milo: await signIn('milo', 'moderator'),
    lena: await signIn('lena', 'lead'),
  };

  // A step that fails leaves no dialog in the way of the next.
  t.afterEach(() => Promise.all(windows.map(({ page }) => page.keyboard.press('Escape'))));
  await t.test('a stranger sees only the sign-in, and so does a revoked person', () => meetStranger(scene));
  await t.test('people see only the pages of their role', () => seeOwnPages(scene));
  await t.test('support returns a lost item by keyboard, and nobody returns it again', () => returnByKeyboard(scene));
  await t.test('two people who confirm a return at the same moment give one item', () => returnTogether(scene));
  await t.test('a gift acts once through a double click, a lost answer and a reload', () => giveOnce(scene));
  await t.test('a sanction lasts as long as it was typed, or is refused with advice', () => sanction(scene));
  await t.test('a moderator decides a report in its chat, and a lead the appeal', () => workCases(t, scene));
  await t.test("a studio's calls are forms, and players' texts stay text in their answers", () => useTools(scene));
  await t.test('a gift beyond the daily limit waits until a lead approves it', () => approve(scene));
  await t.test('a lead corrects a row, and keeps the page of a renamed player', () => correctAndRename(scene));
  await t.test('a reset code from the console opens the account', () => resetPassword(t, scene));
  await t.test('the staff log has each deed and look under its own name', () => readStaffLog(scene));
  await t.test('a double click during a failover gives one item', () => giveInFailover(scene));
  assert.deepEqual(
    windows.flatMap(({ errors }) => errors),
    [],
  );
});
