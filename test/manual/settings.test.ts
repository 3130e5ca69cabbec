// The weekend event and the stall of the manual.
import assert from 'node:assert/strict';
import test from 'node:test';
import { dataTable, feature, holdings, reject, settings, t, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { Planned } from '../../src/wire/settings/calendar-calls.ts';
import { readPage } from '../support/manual.ts';

const PAGE = readPage('docs/build/settings.md');
const rows = [
  { kind: 'axe', price: 120 },
  { kind: 'flask', price: 15 },
];

const tuning = settings({
  lootTimes: t.int(1, 5).default(1),
  winterFair: t.flag.default(false).seen,
});
const hunt = feature('regional', { tuning }).queries({
  reward: ({ tuning }) => 10 * tuning.lootTimes,
});

const WARES = dataTable(rows, { kind: t.identifier(32).key, price: t.int(1, 500) }, { overridable: ['price'] });
const prices = settings({ wares: WARES });

const stall = feature('regional', { prices, goods: holdings.with({ kinds: WARES }) })
  .queries({ wares: ({ prices }) => prices.wares.all() })
  .commands({
    buy: takes(
      { kind: t.word('axe', 'flask'), price: t.int },
      ({ prices, goods, player }, { kind, price }) =>
        prices.wares.get(kind)?.price === price ? goods.give(player, kind) : reject('price-changed'),
      { costs: ({ kind }, { prices }) => ({ gold: prices.wares.get(kind)?.price ?? 0 }) },
    ),
  });

test('the weekend event takes under ten lines, and does what the manual prints', async () => {
  const [code = '', command = '', printed = ''] = Array.from(
    PAGE.matchAll(/^```\w+\n([^]*?)\n```$/gm),
    ([, text]) => text,
  );
  assert.ok(`${code}\n${command}`.split('\n').length < 10);
  const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const game = await simulate(world({ hunt, land }, { topology: 'small' }), { realms: ['eu', 'asia'], pingMs: 150 });
  await game.settings.setTimeZone('Europe/Berlin');
  await game.settings.setTimeZone('Asia/Tokyo', 'asia');
  const [me, fairs] = [await game.player('bao', 'asia'), [] as boolean[]];
  const decorate = (isFair: boolean): void => void fairs.push(isFair);
  me.hunt.tuning.watch(({ winterFair }) => decorate(winterFair));
  const [from, until] = Array.from(command.matchAll(/"(2027.+?)"/g), ([, time]) => time);
  const values = { 'tuning.lootTimes': 2, 'tuning.winterFair': true };
  const planned = await game.call('$calendar.plan', { values, from, until, isLocal: true }).orThrow();
  assert.deepEqual((planned as Planned).sentences, printed.split('\n').slice(0, -2));
  await game.pass('61 min');
  assert.equal(await me.hunt.reward().orThrow(), 20);
  assert.deepEqual(fairs, [false, true]);
});

test('a test plans an event and a price, and a player pays only the price that they saw', async () => {
  const game = await simulate(world({ hunt, stall }, { topology: 'small', newPlayers: { gold: 100 } }));
  const me = await game.player('ann');
  await game.settings.plan({ 'tuning.lootTimes': 2 }, { from: '1 h', until: '2 d' });
  await game.pass('2 h');
  assert.equal(await me.hunt.reward().orThrow(), 20);
  await game.settings.set({ 'prices.wares.flask.price': 9 });
  assert.equal((await me.stall.wares().orThrow())[1]?.price, 9);
  await assert.rejects(me.stall.buy({ kind: 'flask', price: 15 }).orThrow(), /price-changed/);
  await me.stall.buy({ kind: 'flask', price: 9 }).orThrow();
  assert.equal((await me.holdings.mine().orThrow()).gold, 91);
  // @ts-expect-error The setting is a number.
  await assert.rejects(game.settings.set({ 'tuning.lootTimes': true }), /can't be true/);
  // @ts-expect-error The name is misspelled.
  await assert.rejects(game.settings.set({ 'tuning.lootTime': 2 }), /Did you mean/);
  // @ts-expect-error The option is called isLocal.
  await assert.rejects(game.settings.plan({ 'tuning.lootTimes': 2 }, { local: true }), /no option "local": .*isLocal/);
  // @ts-expect-error Only a plan has an end.
  await assert.rejects(game.settings.set({ 'tuning.lootTimes': 2 }, { until: '1 h' }), /no option "until"/);
  // @ts-expect-error Nobody can override a key.
  await assert.rejects(game.settings.set({ 'prices.wares.axe.kind': 'x' }), /has no setting/);
});
