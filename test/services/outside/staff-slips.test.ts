// Gateways and the dashboard stop a slip of staff before a log gets it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, world as studioWorld } from 'bluemarble';
import { askDesk } from '../../support/console-desks.ts';
import { correctRow } from '../../../src/host/staff/rows/row-commands.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import type { StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import { steps, write } from '../../support/rows-game.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

const reasonOf = (answer: StaffAnswer): string => (answer.kind === 'rejected' ? answer.reason : answer.kind);

test('a sanction from outside lasts for good only if the call says so', async (context) => {
  const world = await StaffedWorld.open(context);
  const { player } = await world.enter();
  const mute = (span: object) => world.ask('moderation.replace', { player, kind: 'mute', reason: 'spam', ...span });
  for (const span of [{}, { forMs: '' }, { forMs: '60000' }, { forMs: 'soon' }, { for: '1d' }])
    assert.equal(reasonOf(await mute(span)), 'bad-arguments', JSON.stringify(span));
  const leftMs = async (forMs: unknown): Promise<number> => {
    const answer = await mute({ forMs });
    assert.ok(answer.kind === 'done');
    return ((answer.value as { readonly untilMs: number | null }).untilMs ?? Infinity) - world.seed.clock.wallMs();
  };
  assert.equal(Math.round((await leftMs('1d')) / 3_600_000), 24);
  assert.deepEqual([await leftMs('good'), await leftMs(null)], [Infinity, Infinity]);
});

test('`rows set` reads 1,250 as a whole number, and refuses it for a number with a fraction', async (context) => {
  const wares = table({ id: t.int.key, stock: t.int, price: t.decimal(3) });
  const shop = feature('linearizable', { wares }).commandsBy('operator', { write });
  const world = await StaffedWorld.open(context, studioWorld({ shop }, { stock: [] }));
  await world.valueOf('shop.write', steps(['wares', 'put', { id: 1, stock: 1, price: 1_250 }]));
  const codeOf = async (where: string, to: string) =>
    (await world.run((...rest) => correctRow({ table: 'shop.wares', where: [where], to: [to], why: 'slip' }, ...rest)))
      .code;
  assert.equal(await codeOf('id=1', 'stock=1,250'), 0);
  assert.notEqual(await codeOf('price=1,250', 'stock=2'), 0);
  assert.notEqual(await codeOf('stock=1,250', 'price=2,250'), 0);
  assert.equal(await codeOf('stock=1,250', 'price=2.25'), 0);
});

test('a second erasure of a player can only come sooner', async (context) => {
  const world = await StaffedWorld.open(context);
  const { player } = await world.enter();
  const reasons = [];
  for (const days of [3, 7, 1]) {
    const { staffCall = 0 } = await world.ask('erasures.erase', { player, days }, { by: 'mara' });
    reasons.push(reasonOf(await world.confirm(staffCall)));
  }
  assert.deepEqual(reasons, ['done', 'not-allowed', 'done']);
});

test('the dashboard learns which tables and columns staff can correct', async () => {
  const rows = () => table({ player: t.player.key, isOpen: t.flag });
  const features = {
    bank: feature('linearizable', { holdings, debts: rows() }),
    inn: feature('linearizable', { doors: rows() }),
  };
  const own = () => studioWorld(features, { stock: [] }) as readonly Feature[];
  const answer = await askDesk({ kind: 'editable-columns' }, { own: own(), clock: new VirtualClock() });
  assert.ok(answer?.kind === 'editable-columns');
  assert.deepEqual(answer.tables['inn.doors'], { isOpen: { kind: 'flag' } });
  assert.match(JSON.stringify(answer.tables['bank.debts']), /may promise gold or items/);
});
