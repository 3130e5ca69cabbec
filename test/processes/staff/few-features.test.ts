// Operators' tools in a real world that has no stock feature, and whose own features have stock names.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test from 'node:test';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { consoleOf, freeConsoleAddress, signInAs } from '../../support/console-page.ts';
import { untilNight } from '../../support/nightly.ts';
import { addressOf, enter } from '../../support/page-player.ts';
import { player, valueOf } from '../../support/players.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, end, until, type Up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** Each feature has a call that a tool makes of the stock feature, but returns something else. */
const OWN_WORLD = `
import { call, feature, t, table, world } from 'bluemarble';
const chat = feature('regional', { lines: table({ line: t.id, by: t.player.index, words: t.text(80).personal }) })
  .commands({
    say: call({ takes: { words: t.text(80) } }, ({ lines, player }, { words }) => void lines.insert({ by: player, words })),
  });
const counter = () => feature('linearizable', { counts: table({ player: t.player.key, count: t.counter }) })
  .commands({ add: ({ counts, player }) => counts.add(player, { count: 1 }) })
  .queries({ mine: () => 7, of: () => 7, invitations: () => 7 });
const own = { chat, mail: counter(), land: counter(), guilds: counter(), locks: counter(), reports: counter() };
export default world(own, { stock: [], newPlayers: { gold: 0, items: [] } });
`;
const SAY = { 'chat.say': { kind: 'command', promise: 'regional' } } as const;
/** No tool may use these words here. The studio's features have none of them in their names. */
const STOCK_WORDS = /letter|parcel|craft|auction|friend|quest\b|talk|messages|wolf|wolves|beast/i;

function bluemarble({ folder }: Up, words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ran> {
  return runCommand([...words, '--data', folder], env);
}

/** Runs a command that must succeed, and returns all that it printed. */
async function run(world: Up, ...words: string[]): Promise<string> {
  const { code, out, err } = await bluemarble(world, words);
  assert.equal(code, 0, `${words.join(' ')}: ${out}${err}`);
  assert.doesNotMatch(out + err, STOCK_WORDS, words.join(' '));
  return out + err;
}

test(
  "operators' tools work in a world without stock features, whose own features have stock names",
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'own.ts');
    writeFileSync(file, OWN_WORLD);
    const { world, basePort } = await upSixNodes(
      t,
      '--world',
      file,
      '--engine',
      'archive=sqlite:',
      '--console',
      await freeConsoleAddress(),
    );
    await until(world, allUp);
    const ann = await player(t, { name: 'ann', ports: [basePort + 4], calls: SAY });
    valueOf(await ann.call('holdings.open', null));
    valueOf(await ann.ask('chat.say', { words: 'good morning' }));

    await t.test('who and export show only what the world has', () => testLookingUp(world, basePort));
    await t.test('a command that needs a stock feature names it', () => testMissing(world));
    await t.test('staff give, ban and read the audit log', () => testStaff(world));
    await t.test('status, metrics and the public audit name no stock feature', () => testStatus(world, basePort));
    await t.test("the archive has the studio's rows, and no stock table", () => testArchive(world));
    await t.test('the dashboard offers only what the world has', { skip: withoutBrowser || untilNight }, (each) =>
      testDashboard(each, world),
    );
    await t.test("an erasure blanks the studio's chat", () => testErasure(world, basePort));
    await t.test('a backup is whole, and a region is restored', { skip: untilNight }, () => testRestore(world));
  },
);

async function testLookingUp(world: Up, basePort: number): Promise<void> {
  const shown = await run(world, 'player', 'who', 'ann');
  assert.match(shown, /^player \d+ .*\n {2}holdings +0 gold, 0 items\n {2}log-ins +password$/);
  // A person with a staff key has no folder that names the studio's features.
  const { out: key } = await bluemarble(world, ['access', 'staff', 'add', 'mara', '--role', 'moderator']);
  const { out, err } = await bluemarble(
    { ...world, folder: join(world.folder, 'none') },
    ['player', 'who', 'ann', '--json'],
    {
      BLUEMARBLE_STAFF_KEY: key,
      BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${basePort + 4}`,
    },
  );
  const { isRegionUnknown, ...fields } = JSON.parse(out || assert.fail(err));
  assert.equal(isRegionUnknown, fields.region === null, 'a staff key reaches only one gateway');
  assert.deepEqual(Object.keys(fields).slice(5), ['holdings', 'bans', 'log-ins']);
  const { rows, purposes } = JSON.parse(await run(world, 'player', 'export', 'ann'));
  assert.equal(rows.find(({ of }: { of: string }) => of === 'chat.lines').row.words, 'good morning');
  assert.match(purposes['chat.lines'].why, /studio's privacy notice/);
}

async function testMissing(world: Up): Promise<void> {
  for (const [noun, feature] of [
    ['player', 'reports'],
    ['feature', 'locks'],
  ] as const) {
    const { code, err } = await bluemarble(world, [noun, feature]);
    assert.equal(code, 1);
    assert.ok(err.includes(`{ stock: [${feature}] }`), err);
  }
  const { err } = await bluemarble(world, ['feature', 'call', 'auctions.search']);
  assert.ok(err.includes('{ stock: [auctions] }'), err);
}

async function testStaff(world: Up): Promise<void> {
  await run(world, 'feature', 'call', 'holdings.give', '{"player":1,"gold":5}', '--why', 'ticket 1');
  assert.match(await run(world, 'world', 'audit', 'player', 'ann'), /5 gold comes to player 1/);
  assert.match(await run(world, 'player', 'gift', '--to', 'all', '--gold', '1', '--why', 'outage'), /confirm \d+/);
  assert.match(await run(world, 'world', 'undo', 'holdings.give', '--from', '2020-01-01T00:00Z'), /5 gold/);
  assert.match(await run(world, 'player', 'mute', 'ann', '--for', '1h', '--reason', 'rude'), /is muted/);
  assert.equal(await run(world, 'player', 'appeals'), 'There are no open appeals.');
  assert.match(await run(world, 'player', 'remove-guests'), /never played: 0/);
}

async function testStatus(world: Up, basePort: number): Promise<void> {
  assert.doesNotMatch(await run(world, 'status'), /TROUBLE/);
  for (const port of [basePort + 1, basePort + 4]) {
    for (const path of ['/metrics', '/v1/audit']) {
      const answer = await fetch(`http://127.0.0.1:${port}${path}`);
      assert.equal(answer.status, 200);
      assert.doesNotMatch(await answer.text(), /craft|auction|friends|quests\.|wilds|guilds\.audit/);
    }
  }
}

function inArchive({ folder }: Up, query: string, file = 'archive.db'): readonly unknown[] {
  using database = new DatabaseSync(join(folder, file), { readOnly: true, timeout: 10_000 });
  const rows = database.prepare(query).all();
  return rows.map(({ value }) => value);
}

const TABLES = "select name as value from sqlite_schema where type = 'table' order by name";
const ARCHIVED_WORDS = `select "row" ->> 'words' as value from things where kind = 'chat.lines'`;

async function testArchive(world: Up): Promise<void> {
  await waitUntil('the archive has the line', () => inArchive(world, ARCHIVED_WORDS).includes('good morning'));
  const tables = inArchive(world, TABLES);
  const ofRows = ['accounts', 'archive', 'balances', 'gaps', 'items', 'moves', 'names', 'places', 'things'];
  const ofSums = ['earnings', 'gold_days', 'payments', 'player_days', 'summed_days'];
  assert.deepEqual(tables, [...ofRows, ...ofSums].toSorted());
}

async function testDashboard(t: test.TestContext, world: Up): Promise<void> {
  const { page, errors } = await openWindow(await openBrowser(t), await addressOf(world), { isPlain: true });
  const look = async (tab: string, awaited: string): Promise<string> => {
    await page.getByRole('tab', { name: tab }).click();
    await page.getByRole('tabpanel').getByText(awaited).first().waitFor();
    const shown = await page.locator('#panels').innerText();
    assert.doesNotMatch(shown, STOCK_WORDS, tab);
    return shown;
  };
  await look('Features', 'chat');
  await look('Health', 'use chat');
  await look('Numbers', 'Your features');
  await enter(page, 'bob');
  assert.doesNotMatch(await look('Play', '0 gold'), /This land/);
  await look('Features', 'good morning');
  await page.getByRole('textbox', { name: 'words' }).fill('hello');
  await page.getByRole('button', { name: 'say' }).click();
  assert.equal(await page.locator('output').innerText(), 'done');

  const address = await page.getByRole('link', { name: 'Staff console' }).getAttribute('href');
  const browser = page.context().browser() ?? assert.fail();
  const { page: desk } = await signInAs(
    await consoleOf(world, new URL(address ?? '').origin, browser),
    'otto',
    'operator',
  );
  await desk.getByRole('link', { name: 'Cases' }).click();
  await desk.getByText('No appeal is open.').waitFor();
  assert.doesNotMatch(await desk.getByRole('main').innerText(), /Reports/);
  await desk.getByRole('link', { name: 'Players' }).click();
  await desk.getByRole('searchbox').fill('ann');
  await desk.keyboard.press('Enter');
  await desk.getByText('Log-in name', { exact: true }).waitFor();
  assert.doesNotMatch(await desk.getByRole('main').innerText(), /reports|guild|letter|orders|can't be read/i);
  assert.deepEqual(errors, []);
}

async function testErasure(world: Up, basePort: number): Promise<void> {
  const [, call = ''] =
    /confirm (\d+)/.exec(await run(world, 'player', 'erase', 'ann', '--in', '0', '--why', 'asked')) ?? [];
  const { out: key } = await bluemarble(world, ['access', 'staff', 'add', 'lena', '--role', 'lead']);
  const lena = { BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${basePort + 4}` };
  const confirmed = await bluemarble(world, ['access', 'confirm', call], lena);
  assert.equal(confirmed.code, 0, confirmed.err);
  await waitUntil('the line is blank', () => !inArchive(world, ARCHIVED_WORDS).includes('good morning'));
}

async function testRestore(world: Up): Promise<void> {
  const backup = join(world.folder, '..', 'backup');
  await run(world, 'backup', backup);
  await run(world, 'region', 'checkpoint', 'west');
  const [{ checkpoints }] = JSON.parse(await run(world, 'region', 'checkpoints', 'west', '--json'));
  assert.equal(await end(world, 'SIGINT'), 0);
  assert.match(await world.out, /No problems found/);
  await run(world, 'world', 'archive', '--in', 'sqlite:other.db');
  assert.deepEqual(inArchive(world, TABLES, 'other.db'), inArchive(world, TABLES));
  assert.doesNotMatch(await run(world, 'region', 'restore', 'west', '--to', String(checkpoints[0].sequence)), /job/);
}
