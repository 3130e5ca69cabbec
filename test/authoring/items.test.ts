// A studio keeps stacks, properties and equipment in the ledger, and changes its catalogue while players hold goods.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type CatalogueOptions, feature, holdings, reject, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { catalogueLines } from '../../src/host/code/catalogue-change.ts';
import type { ItemsAudit, ItemsView } from '../../src/wire/economy/goods.ts';
import { ChangingLog } from '../support/changing-log.ts';

const [ANN, BOB] = [1, 2];
const [AXE, FLASK, ROPE] = [{ kind: 'axe', slot: 'weapon' }, { kind: 'flask', stack: 5 }, { kind: 'rope' }] as const;
const props = { bonus: t.int(0, 9), wear: t.int };
const unless = (refused: string | undefined) => (refused === undefined ? null : reject(refused));
const [amount, item] = [{ kind: t.text(32), count: t.int }, { item: t.int }];

function featuresWith(changes: Partial<CatalogueOptions> = {}) {
  const options = { kinds: [AXE, FLASK, ROPE], props, currencies: ['gems'], bag: 3 };
  const parts = { goods: holdings.with({ ...options, ...changes } as typeof options) };
  const loot = feature('linearizable', parts).commands({
    give: takes(amount, ({ goods, player }, { kind, count }) => unless(goods.give(player, kind, { count }))),
    equip: takes(item, ({ goods, player }, args) => unless(goods.equip(player, args.item))),
    unequip: takes(item, ({ goods, player }, args) => unless(goods.unequip(player, args.item))),
    upgrade: takes(item, ({ goods, player }, args) => unless(goods.setProps(args.item, { bonus: 2 }, player))),
    worn: ({ goods, player }) => goods.equipped(player)['weapon']?.props.bonus ?? null,
  });
  const pawn = feature('linearizable', { ...parts }).commands({
    hold: takes(amount, ({ goods, player }, stack) => unless(goods.hold(player, { stacks: [stack] }))),
    pass: takes(amount, ({ goods, player }, stack) => unless(goods.pass(player, BOB, { stacks: [stack] }))),
    lock: takes(item, ({ goods, player }, args) => unless(goods.hold(player, { items: [args.item] }))),
  });
  return { loot, pawn };
}

const fileWith = (changes?: Partial<CatalogueOptions>) => world(featuresWith(changes), { stock: [] });
const mine = (log: ChangingLog, player = ANN) => log.ask(player, 'holdings.mine') as ItemsView;

function opened(file: ConstructorParameters<typeof ChangingLog>[0] = fileWith()): ChangingLog {
  const log = new ChangingLog(file);
  for (const player of [ANN, BOB]) log.ask(player, 'holdings.open');
  return log;
}

test('a bag counts the places of stacks, but not currencies or equipped items', () => {
  const log = opened();
  const give = (kind: string, count = 1) => log.ask(ANN, 'loot.give', { kind, count });
  assert.deepEqual([give('axe'), give('flask', 10), give('gems', 500)], [null, null, null]);
  assert.deepEqual([give('flask'), give('Axe'), give(' axe ')], ['bag-full', 'unknown-kind', 'unknown-kind']);
  assert.deepEqual([log.ask(ANN, 'loot.equip', { item: 1 }), give('flask')], [null, null]);
  assert.equal(log.ask(ANN, 'loot.unequip', { item: 1 }), 'bag-full');
  log.restart();
  assert.deepEqual(mine(log).bag, { used: 3, size: 3 });
});

test('a slot holds one item, an equipped item is not set aside, and a locked one keeps its properties', () => {
  const log = opened();
  log.ask(ANN, 'loot.give', { kind: 'axe', count: 2 });
  for (const id of [1, 2]) log.ask(ANN, 'loot.equip', { item: id });
  assert.deepEqual(
    [2, 1].map((id) => log.ask(ANN, 'pawn.lock', { item: id })),
    ['item-equipped', null],
  );
  assert.deepEqual(
    [1, 2].map((id) => log.ask(ANN, 'loot.upgrade', { item: id })),
    ['item-locked', null],
  );
  log.restart();
  assert.deepEqual(mine(log).items, [
    { id: 1, kind: 'axe', locked: true, props: { bonus: 0, wear: 0 }, slot: null },
    { id: 2, kind: 'axe', locked: false, props: { bonus: 2, wear: 0 }, slot: 'weapon' },
  ]);
});

test('the audit counts each kind, and a release frees the stacks that a removed feature holds', () => {
  const log = opened();
  log.ask(ANN, 'loot.give', { kind: 'gems', count: 50 });
  assert.equal(log.ask(ANN, 'pawn.hold', { kind: 'gems', count: 51 }), 'not-enough-items');
  log.ask(ANN, 'pawn.hold', { kind: 'gems', count: 30 });
  log.ask(ANN, 'pawn.pass', { kind: 'gems', count: 10 });
  const { stacks } = log.ask(0, 'holdings.audit') as ItemsAudit;
  assert.deepEqual(stacks, [{ kind: 'gems', minted: 50, held: 30, locked: 20 }]);
  assert.equal(log.publish(world({ loot: featuresWith().loot }, { stock: [] })), undefined);
  assert.deepEqual(log.release('pawn'), { gold: 0, items: 20, isDone: true });
  log.restart();
  assert.deepEqual(mine(log).stacks, [{ kind: 'gems', count: 40, locked: 0 }]);
});

test('a world gains a catalogue, and a publish keeps what players hold readable', () => {
  const plain = () => world({}, { stock: [], newPlayers: { items: ['rope'] } });
  const log = opened(plain());
  assert.equal(log.publish(fileWith()), undefined);
  log.ask(ANN, 'loot.give', { kind: 'flask', count: 2 });
  assert.match(log.publish(fileWith({ kinds: [AXE, FLASK] })) ?? '', /still hold "rope"/);
  assert.match(log.publish(fileWith({ kinds: [AXE, ROPE, { kind: 'flask' }] })) ?? '', /must still stack/);
  assert.match(log.publish(fileWith({ kinds: [AXE, FLASK, { ...ROPE, stack: 9 }] })) ?? '', /can't stack/);
  assert.match(log.publish(fileWith({ props: { wear: t.int } })) ?? '', /"bonus" must keep its name/);
  assert.match(log.publish(plain()) ?? '', /can't go back/);
  assert.equal(log.publish(fileWith({ props: { ...props, crit: t.int.default(7) } })), undefined);
  log.restart();
  assert.deepEqual(mine(log).items[0]?.props, { bonus: 0, wear: 0, crit: 7 });
});

test('a catalogue hides its last properties, and no other property takes their values', () => {
  const log = opened();
  log.ask(ANN, 'loot.give', { kind: 'axe', count: 1 });
  log.ask(ANN, 'loot.upgrade', { item: 1 });
  assert.equal(log.publish(fileWith({ props: {} })), undefined);
  log.restart();
  assert.deepEqual(mine(log).items[0]?.props, {});
  assert.match(log.publish(fileWith({ props: { name: t.text(9).kept } })) ?? '', /hidden property "bonus"/);
  assert.match(log.publish(fileWith({ props: { bonus: t.flag } })) ?? '', /with the same type/);
  assert.match(log.publish(fileWith({ props: { bonus: t.int(0, 1) } })) ?? '', /item 1 has 2/);
  assert.equal(log.publish(fileWith({ props: { bonus: t.int(0, 2) } })), undefined);
  assert.equal(log.publish(fileWith()), undefined);
  assert.deepEqual(mine(log).items[0]?.props, { bonus: 2, wear: 0 });
});

test('equipment and its properties survive the death of the leader', async () => {
  const newPlayers = { items: ['axe', 'flask'] };
  await simulate(world(featuresWith(), { stock: [], newPlayers }), {}, async (game) => {
    const ann = await game.player('ann');
    await ann.loot.equip({ item: 1 }).orThrow();
    await ann.loot.upgrade({ item: 1 }).orThrow();
    game.kill('leader of economy');
    await game.heal();
    assert.equal(await ann.loot.worn().orThrow(), 2);
  });
});

test('a rule asks whether goods fit, and the error of a rule that ignores a full bag says so', () => {
  const goods = holdings.with({ kinds: [AXE, FLASK], currencies: ['gems'], bag: 1 });
  const loot = feature('linearizable', { goods }).commands({
    drop: takes(amount, ({ goods: bags, player }, { kind, count }) =>
      bags.fits(player, kind, { count }) ? unless(bags.give(player, kind, { count })) : { lost: kind },
    ),
    careless: ({ goods: bags, player }) => void bags.give(player, 'axe'),
  });
  const log = opened(world({ loot }, { stock: [] }));
  const drop = (kind: string, count = 1) => log.ask(ANN, 'loot.drop', { kind, count });
  assert.deepEqual([drop('axe', 2), drop('flask', 4), drop('flask')], [{ lost: 'axe' }, null, null]);
  assert.deepEqual([drop('flask'), drop('axe'), drop('saw')], [{ lost: 'flask' }, { lost: 'axe' }, { lost: 'saw' }]);
  assert.equal(drop('gems', 99), null);
  const causes: unknown[] = [];
  log.failed = ({ cause }) => void causes.push(cause);
  assert.equal(log.ask(ANN, 'loot.careless'), 'faulty-call');
  assert.match(String(causes[0]), /went on although holdings.give refused with "bag-full".*ask fits\(/);
});

test('a catalogue says which name it has twice', () => {
  assert.throws(() => fileWith({ kinds: [{ kind: 'gems' }] }), /the kind "gems" and the currency "gems"/);
  assert.throws(() => fileWith({ kinds: [ROPE, ROPE] }), /has "rope" twice/);
});

test('publish names the kinds that a change adds and drops', () => {
  const changed = fileWith({ kinds: [AXE, FLASK, { kind: 'saw' }] });
  assert.deepEqual(catalogueLines(fileWith(), changed), ['the catalogue adds "saw"', 'the catalogue drops "rope"']);
  assert.deepEqual(catalogueLines(changed, changed), []);
});
