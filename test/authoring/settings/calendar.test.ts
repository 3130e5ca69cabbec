// What staff can plan, what the calendar refuses, and what it tells them.
//
// A simulated world begins on Friday 15 January 2027, at 08:00 UTC.
import assert from 'node:assert/strict';
import test from 'node:test';
import { dataTable, feature, settings, t, world } from 'bluemarble';
import { type Game, simulate } from 'bluemarble/test';
import {
  type CellsPage,
  type EntriesPage,
  ENTRY_BYTES_MAX,
  OPEN_BYTES_MAX,
  type Planned,
  type SettingsList,
} from '../../../src/wire/settings/calendar-calls.ts';
import tuned from '../../support/settings-world.ts';

type Calling = Pick<Game<unknown>, 'call'>;
const LOOT = { 'tuning.lootTimes': 2 };

const ask = async <Value>(game: Calling, name: string, args: object = {}): Promise<Value> =>
  (await game.call(`$calendar.${name}`, args).orThrow()) as Value;
const entriesOf = async (game: Calling, past = false) => (await ask<EntriesPage>(game, 'entries', { past })).entries;

async function refusalOf(game: Calling, name: string, args: object): Promise<string> {
  const outcome = await game.call(`$calendar.${name}`, args);
  return outcome.kind === 'rejected' ? `${outcome.reason}: ${outcome.detail}` : outcome.kind;
}

function worldWith(own: ReturnType<typeof settings>) {
  const shop = feature('regional', { own }).queries({ all: ({ own }) => ({ ...(own as object) }) });
  return world({ shop }, { topology: 'small' });
}

test('each wrong plan is refused with a sentence, and changes nothing', async () => {
  const game = await simulate(tuned, { realms: ['eu', 'asia'] });
  const cases: readonly [object, RegExp][] = [
    [{ values: { 'tuning.lootTime': 2 } }, /^no-such-setting: .* Did you mean tuning\.lootTimes\?/],
    [{ values: { lootTimes: 2 } }, /Did you mean tuning\.lootTimes/],
    [{ values: { 'tuning.wares.axe.price': 2 } }, /^no-such-setting: .*KEY\.COLUMN.*price, shelf/],
    [{ values: { 'tuning.wares.rope.kind': 'x' } }, /^no-such-setting/],
    [{ values: { 'tuning.wares': [] } }, /^no-such-setting/],
    [{ values: JSON.parse('{"__proto__":1}') }, /^no-such-setting/],
    [{ values: { 'tuning.lootTimes': 6 } }, /^bad-value: tuning\.lootTimes can't be 6: it must be .*1 to 5/],
    [{ values: { 'tuning.lootTimes': '2' } }, /^bad-value/],
    [{ values: { 'tuning.lootTimes': null } }, /^bad-value/],
    [{ values: { ...LOOT, 'tuning.wares.rope.price': 0 } }, /^bad-value: tuning\.wares\.rope\.price/],
    [{ realms: ['mars'] }, /^no-such-realm: .*It has eu, asia/],
    [{ realms: [] }, /^no-such-realm/],
    [{ from: 'Friday' }, /^bad-time: "Friday" is no time/],
    [{ from: '2027-02-30 10:00' }, /is no time/],
    [{ from: '2027-03-01 10:00Z', isLocal: true }, /A local time has no zone/],
    [{ from: '2027-03-02', until: '2027-03-01' }, /end must come after the start/],
    [{ until: '2027-01-15 07:59' }, /end has passed already\. It's Friday 2027-01-15 08:00/],
    [{ from: '2026-01-15 09:00' }, /start has passed already/],
    [{ from: '2072-01-15' }, /5 years ahead/],
  ];
  for (const [plan, sentence] of cases)
    assert.match(await refusalOf(game, 'plan', { values: LOOT, ...plan }), sentence);
  for (const values of [{}, [], 5, { 'tuning.motto': 'a'.repeat(ENTRY_BYTES_MAX) }])
    await assert.rejects(ask(game, 'plan', { values }), /must name 1 to 200 settings|may have 16000 bytes/);
  assert.match(await refusalOf(game, 'end', { entry: 7 }), /^no-such-entry/);
  assert.match(await refusalOf(game, 'setTimeZone', { timeZone: 'UTC' }), /^bad-zone/);
  assert.match(await refusalOf(game, 'setTimeZone', { realm: 'mars', timeZone: 'UTC' }), /^no-such-realm/);
  await assert.rejects(game.settings.setTimeZone('Asia/Tokio'), /is no time zone/);
  assert.deepEqual([await entriesOf(game), await entriesOf(game, true)], [[], []]);
});

test("events for one value can't overlap in any realm, and no change of a zone makes them", async () => {
  const game = await simulate(tuned, { realms: ['eu', 'asia'] });
  const plan = (from: string, until: string, more = {}) =>
    refusalOf(game, 'plan', { values: LOOT, from: `2027-02-01 ${from}`, until: `2027-02-01 ${until}`, ...more });
  assert.equal(await plan('10:00', '12:00', { title: 'Noon' }), 'done');
  assert.equal(await plan('10:00', '12:00'), 'done', 'a repeat adds no entry');
  assert.match(
    await plan('11:59', '13:00'),
    /^overlap: .*entry 1 \("Noon"\) also sets tuning\.lootTimes on Monday 2027-02-01 11:59 UTC\./,
  );
  assert.match(await plan('09:00', '13:00', { realms: ['asia'] }), /^overlap: .*, in asia\./);
  assert.equal(await plan('10:00', '12:00', { values: { 'tuning.fair': true } }), 'done');
  assert.equal(await plan('12:00', '13:00', { realms: ['eu'] }), 'done');
  assert.equal(await plan('12:00', '13:00', { realms: ['asia'] }), 'done');
  assert.equal(await plan('20:00', '21:00', { isLocal: true }), 'done');
  await assert.rejects(game.settings.setTimeZone('Asia/Tokyo', 'asia'), /In that zone, entry 5 overlaps: entry 1/);
  await game.settings.end(1);
  await game.settings.setTimeZone('Asia/Tokyo', 'asia');
  assert.match(await plan('11:30', '11:45'), /^overlap: .*entry 5 .* in asia/);
});

test('answers and lists say in plain words what applies where and when', async () => {
  const game = await simulate(tuned, { realms: ['eu', 'asia'] });
  await game.settings.setTimeZone('Asia/Tokyo', 'asia');
  await game.settings.set({ 'tuning.lootTimes': 3 }, { realms: ['eu'] });
  const weekend = { title: 'Weekend', from: '2027-01-15T16:50', until: '2027-01-17 24:00', isLocal: true, by: 'dana' };
  assert.deepEqual(
    await ask<Planned>(game, 'plan', { ...weekend, values: { ...LOOT, 'tuning.wares.rope.price': 1 } }),
    {
      entry: 2,
      sentences: [
        'tuning.lootTimes becomes 2, in place of 3 in eu, 1 in asia.',
        'tuning.wares.rope.price becomes 1, in place of 4.',
        "It applies in all realms from Friday 2027-01-15 16:50 until Monday 2027-01-18 00:00, in each realm's local time.",
        'In eu (UTC), that is Friday 2027-01-15 16:50 to Monday 2027-01-18 00:00 UTC.',
        'In asia (Asia/Tokyo), that is now to Sunday 2027-01-17 15:00 UTC.',
      ],
    },
  );
  const list = await ask<SettingsList>(game, 'settings');
  assert.deepEqual(list.settings[0], {
    name: 'tuning.lootTimes',
    form: { kind: 'integer', min: 1, max: 5 },
    default: 1,
    isSeen: false,
    present: [
      { realms: ['eu'], value: 3, entry: 1 },
      { realms: ['asia'], value: 2, entry: 2 },
    ],
  });
  assert.deepEqual(list.sheets, [{ name: 'tuning.wares', rows: 3, columns: ['price', 'shelf'] }]);
  const { cells } = await ask<CellsPage>(game, 'cells', { sheet: 'tuning.wares', find: 'ROPE.p' });
  assert.deepEqual(
    cells.map(({ name, present }) => [name, present.map(({ value }) => value)]),
    [['tuning.wares.rope.price', [4, 1]]],
  );
  const covered = await ask<Planned>(game, 'plan', { values: { 'tuning.lootTimes': 4 }, realms: ['asia'] });
  assert.equal(covered.sentences.at(-1), 'The event in entry 2 ("Weekend") lies on top of it, until that ends.');
  assert.deepEqual((await ask<Planned>(game, 'end', { entry: 2, by: 'lena' })).sentences, [
    'The calendar ends entry 2 ("Weekend") at once.',
    'tuning.lootTimes is then 3 in eu, 4 in asia.',
    'tuning.wares.rope.price is then 4.',
  ]);
  const [ended] = await entriesOf(game, true);
  assert.deepEqual(
    [ended?.state, ended?.by, ended?.endedBy, ended?.until],
    ['ended', 'dana', 'lena', '2027-01-18 00:00'],
  );
  assert.match(await refusalOf(game, 'end', { entry: 2 }), /^already-over/);
});

test('a later usual value replaces an earlier one for good, but only where it applies', async () => {
  const game = await simulate(tuned, { realms: ['eu', 'asia'] });
  const players = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  const loots = () => Promise.all(players.map(({ hunt }) => hunt.loot().orThrow()));
  const states = async (past: boolean) => (await entriesOf(game, past)).map(({ entry, state }) => `${entry} ${state}`);
  await game.settings.set({ 'tuning.lootTimes': 2, 'tuning.fair': true });
  const inAsia = await game.settings.plan({ 'tuning.lootTimes': 3 }, { realms: ['asia'] });
  const dropped = await game.settings.plan({ 'tuning.lootTimes': 5 }, { from: '30 min' });
  const later = await game.settings.plan({ 'tuning.lootTimes': 4 }, { from: '1 h' });
  await game.settings.plan({ 'tuning.motto': 'soon over' }, { until: '1 min' });
  assert.deepEqual(await loots(), [2, 3]);
  await game.settings.end(inAsia);
  await game.settings.end(dropped);
  await game.pass('45 min');
  assert.deepEqual(await loots(), [2, 2]);
  assert.deepEqual(await states(false), ['4 planned', '1 running']);
  await game.pass('20 min');
  assert.deepEqual(await loots(), [4, 4]);
  assert.deepEqual((await entriesOf(game)).at(-1)?.values, { 'tuning.fair': true });
  await game.settings.end(later);
  assert.deepEqual(await loots(), [1, 1]);
  assert.deepEqual(await states(true), ['5 over', '4 ended', '3 cancelled', '2 ended']);
});

test('a world without realms has one time zone, and no entries for a part of it', async () => {
  const game = await simulate(worldWith(settings({ fair: t.flag.default(false) })));
  const players = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  await game.settings.setTimeZone('America/New_York');
  const plan = { values: { 'own.fair': true }, from: '2027-01-15 04:00', isLocal: true };
  assert.match(await refusalOf(game, 'plan', { ...plan, realms: ['eu'] }), /This world has no realms/);
  await assert.rejects(game.settings.setTimeZone('Asia/Tokyo', 'eu'), /no realms.*world calendar time-zone/);
  assert.deepEqual((await ask<Planned>(game, 'plan', plan)).sentences.slice(1), [
    'It applies from Friday 2027-01-15 04:00, in local time, and has no end.',
    'In America/New_York, that is Friday 2027-01-15 09:00 UTC.',
  ]);
  for (const [span, fair] of [
    ['59 min', false],
    ['2 min', true],
  ] as const) {
    await game.pass(span);
    for (const { shop } of players) assert.deepEqual(await shop.all().orThrow(), { fair });
  }
});

test('an override must name a row that the column refers to', async () => {
  const items = dataTable([{ kind: 'axe' }, { kind: 'bow' }], { kind: t.slug(8).key });
  const columns = { monster: t.slug(8).key, level: t.int.key, drops: t.list(t.slug(8), 3) };
  const loot = dataTable([{ monster: 'orc', level: 2, drops: ['axe'] }], columns, { overridable: ['drops'] });
  const game = await simulate(worldWith(settings({ loot: loot.refersTo(items, 'drops', { except: ['gold'] }) })));
  const plan = (drops: string[]) => refusalOf(game, 'plan', { values: { 'own.loot.orc,2.drops': drops } });
  assert.match(await plan(['bow', 'club']), /^bad-value: .*"club" isn't in the table of kind/);
  assert.equal(await plan(['bow', 'gold']), 'done');
});

test('a publish that makes a present or planned value invalid is refused, and passes once the entry is gone', async () => {
  const sheet = (...kinds: string[]) =>
    dataTable(
      kinds.map((kind) => ({ kind, price: 5 })),
      { kind: t.slug(8).key, price: t.int },
      { overridable: ['price'] },
    );
  const [loot, wares] = [t.int(1, 5).default(1), sheet('axe', 'bow')];
  const game = await simulate(worldWith(settings({ loot, wares })));
  const ann = await game.player('ann');
  await ask(game, 'plan', { values: { 'own.loot': 5 }, from: '2027-02-01', until: '2027-02-02', title: 'Rush' });
  await ask(game, 'plan', { values: { 'own.wares.bow.price': 2 } });
  const narrow = t.int(1, 3).default(2);
  const refused: readonly [object, RegExp][] = [
    [{ loot: narrow, wares }, /entry 1 \("Rush"\) sets own\.loot to 5, but now it must be.*calendar end 1/],
    [{ drops: loot, wares }, /sets own\.loot to 5, which this code lacks/],
    [{ loot, wares: sheet('axe') }, /entry 2 sets own\.wares\.bow\.price to 2, which this code lacks/],
  ];
  for (const [next, sentence] of refused) await assert.rejects(game.publish(worldWith(settings(next))), sentence);
  await game.settings.end(1);
  await game.publish(worldWith(settings({ loot: narrow, wares: sheet('bow', 'cap') })));
  const rows = [
    { kind: 'bow', price: 2 },
    { kind: 'cap', price: 5 },
  ];
  assert.deepEqual(await ann.shop.all().orThrow(), { loot: 2, wares: rows });
});

test('a publish brings the first settings, a feature that reads a running event, and takes them away', async () => {
  const own = settings({ loot: t.int(1, 5).default(1) });
  const [plain, options] = [{ a: feature('regional', {}) }, { topology: 'small' } as const];
  const a = feature('regional', { own }).queries({ loot: ({ own }) => own.loot });
  const b = feature('linearizable', { own }).queries({ loot: ({ own }) => own.loot });
  const first = await simulate(world(plain, options), { shards: 3 });
  await assert.rejects(first.settings.set({}), /this world has no settings/);
  const second = await first.publish(world({ a }, options));
  assert.equal(await (await second.player('ann')).a.loot().orThrow(), 1);
  await second.settings.plan({ 'own.loot': 4 }, { until: '1 h' });
  const third = await second.publish(world({ a, b }, options));
  for (const name of ['bob', 'cem', 'dan']) assert.equal(await (await third.player(name)).b.loot().orThrow(), 4);
  await assert.rejects(third.publish(world(plain, options), { retired: ['b'] }), /own\.loot to 4, which this code/);
  await third.pass('2 h');
  await third.publish(world(plain, options), { retired: ['b'] });
  const last = await third.publish(world({ a }, options), { retired: ['b'] });
  assert.equal(await (await last.player('eve')).a.loot().orThrow(), 1);
  assert.deepEqual(await entriesOf(last), []);
});

test('a full calendar refuses more, lists in pages, and reaches a later shard whole', async () => {
  const own = settings({ news: t.text(ENTRY_BYTES_MAX).default('') });
  const shop = feature('linearizable', { own }).queries({ news: ({ own }) => own.news.at(0) ?? '' });
  const game = await simulate(world({ shop }, { topology: 'small' }), { shards: 2 });
  const plan = (day: number) =>
    refusalOf(game, 'plan', {
      values: { 'own.news': String(day % 10).repeat(ENTRY_BYTES_MAX - 20) },
      from: new Date(Date.UTC(2027, 1, day)).toISOString(),
    });
  const fitting = Math.floor(OPEN_BYTES_MAX / ENTRY_BYTES_MAX);
  for (let day = 1; day <= fitting; day++) assert.equal(await plan(day), 'done');
  assert.match(await plan(99), /^calendar-full/);
  const numbers: number[] = [];
  for (let before: number | null = null, isLast = false; !isLast; isLast = before === null) {
    const page: EntriesPage = await ask(game, 'entries', { before });
    numbers.push(...page.entries.map(({ entry }) => entry));
    before = page.next;
  }
  assert.deepEqual(
    numbers,
    Array.from({ length: fitting }, (_, at) => fitting - at),
  );
  const ann = await game.player('ann');
  await game.moveToShard(ann, await game.addShard());
  await game.pass('23 d');
  assert.equal(await ann.shop.news().orThrow(), '7');
  assert.equal(await plan(99), 'done', 'the replaced entries have made room');
});
