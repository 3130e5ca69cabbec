// Each mistake in the options of `world()` gets a sentence that says what to write.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, InvalidInputError, world } from 'bluemarble';
import { type Feature, nothing, saga, sagaFeature } from 'bluemarble/feature';
import { chat, freight, guilds, mail, quests, reports, rewards, roster, wilds } from 'bluemarble/stock';
import { exportedFeatures } from '../../../src/presets/exported-features.ts';
import { refuseUnsound } from '../../../src/presets/sound-features.ts';
import type { StockOf } from '../../../src/wire/calls/offer.ts';
import { setupOf } from '../../../src/world/core/world-setup.ts';

const empty = () => feature('linearizable', {});
const [post] = world({ post: empty() }) as readonly Feature[] as [Feature];

function assertRefused(make: () => readonly Feature[], sentence: RegExp): void {
  assert.throws(
    () => refuseUnsound(make()),
    (error) => error instanceof InvalidInputError && sentence.test(error.message),
    String(sentence),
  );
}

/** A world file in JavaScript can pass anything. */
const by = (options: unknown) => (): readonly Feature[] => world({}, options as never);

test('the options travel with the features, and the type knows the listed names', () => {
  const chosen = world({}, { stock: [chat, mail], newPlayers: { gold: 5 } }, post);
  const trade = { allows: 'offers', guards: [] };
  assert.deepEqual(setupOf(chosen), { stock: ['chat', 'mail'], newPlayers: { gold: 5, items: [] }, trade });
  assert.equal(chosen.at(-1), post);
  const [none, plain] = [world({}, { stock: [] }), world({}, post)];
  assert.deepEqual([setupOf(none), setupOf(plain), [...plain]], [{ stock: [], trade }, undefined, [post]]);
  // @ts-expect-error A world without options has no stock features.
  void ('land' satisfies StockOf<typeof plain>);
  // @ts-expect-error The world doesn't list it.
  void ('land' satisfies StockOf<typeof chosen>);
  // @ts-expect-error The world lists nothing.
  void ('chat' satisfies StockOf<typeof none>);
  void (['chat', 'mail'] satisfies StockOf<typeof chosen>[]);
});

test('a listed feature whose needs are missing names each one to add', () => {
  assertRefused(by({ stock: [reports] }), /"reports" needs the stock feature "chat": add chat to stock$/);
  assertRefused(() => world({ chat: empty() }, { stock: [reports] }), /your own "chat" .* remove reports from stock/);
  assertRefused(by({ stock: [roster, quests] }), /add guilds to stock; .* add rewards to stock$/);
  assertRefused(by({ stock: [wilds, freight] }), /add spoils to stock; .* add stash to stock$/);
});

test('a name that is used twice is refused', () => {
  assertRefused(by({ stock: [chat, mail, chat] }), /stock lists "chat" twice/);
  assertRefused(() => world({ chat: empty() }, { stock: [chat] }), /remove chat from stock, or give yours another/);
  assertRefused(() => world({}, { stock: [mail] }, { ...post, name: 'mail' }), /remove mail from stock/);
  assertRefused(() => world({ succession: empty() }, { stock: [guilds] }), /comes with the stock feature "guilds"/);
});

test("the system's names are refused, and a file without options may have its own chat", () => {
  assertRefused(() => world({ gifts: empty() }, { stock: [] }), /every world has the feature "gifts": give yours/);
  assertRefused(() => exportedFeatures(world({ gifts: empty() })), /every world has the feature "gifts"/);
  refuseUnsound(exportedFeatures(world({ chat: empty() })));
});

test('anything but stock features in stock is refused, and so are stock features elsewhere', () => {
  assertRefused(by({ stock: ['mail'] }), /the text "mail" in stock is no stock feature: write import { mail }/);
  assertRefused(by({ stock: [chat, empty()] }), /the entry at position 2 in stock is no stock feature/);
  assertRefused(by({ stock: [undefined] }), /the entry at position 1 in stock is no stock feature/);
  assertRefused(by({ stock: chat }), /stock must be a list of stock features/);
  assertRefused(by([chat]), /must be an object/);
  assertRefused(by(chat), /"chat" is a stock feature: list it as/);
  assertRefused(() => world({ chat } as never), /"chat" is a stock feature: list it as/);
  assertRefused(() => world({}, post, { stock: [] } as never), /must be its second argument/);
});

test('unknown options and invalid starting goods are refused', () => {
  assertRefused(by({ stok: [] }), /has no option "stok": write stock or newPlayers/);
  assertRefused(by({ stock: [], retired: ['mail'] }), /write export const retired = /);
  const giving = (newPlayers: unknown) => by({ stock: [], newPlayers });
  assertRefused(giving(5), /newPlayers must be an object/);
  assertRefused(giving({ coins: 5 }), /newPlayers has no option "coins": write gold or items/);
  for (const gold of [-1, 0.5, '5', NaN, 1e10]) assertRefused(giving({ gold }), /gold must be a whole number/);
  for (const items of ['sword', [''], [7], ['x'.repeat(33)], Array(17).fill('x')]) {
    assertRefused(giving({ items }), /items must list up to 16 kinds/);
  }
});

test("a studio's feature or saga that needs an unlisted stock feature is told to list it", () => {
  assertRefused(
    () => world({}, { stock: [] }, { ...post, needs: ['mail'] }),
    /"post" needs "mail", .* add mail to stock/,
  );
  const pay = saga('pay', 1, nothing).step('one', { name: 'rewards.pay', args: nothing, value: nothing }, () => null);
  const prizes = sagaFeature({ name: 'prizes', version: 1, sagas: [pay] }) as Feature;
  assertRefused(() => world({}, { stock: [] }, prizes), /names "rewards.pay", .* add rewards to stock/);
  refuseUnsound(world({}, { stock: [rewards] }, prizes));
});

test('apiLevel: 4 changes nothing, and any other level is refused with the way forward', () => {
  assert.deepEqual(setupOf(world({}, { apiLevel: 4, stock: [chat] })), setupOf(world({}, { stock: [chat] })));
  assert.deepEqual(setupOf(world({}, { apiLevel: 4 })), setupOf(world({}, {})));
  for (const apiLevel of [1, 2, 3, 5, '4', null])
    assertRefused(by({ apiLevel }), /Remove apiLevel from world\(\).*docs\/upgrade\/0\.5\.0\.md/);
});
