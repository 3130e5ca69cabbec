import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { simulate } from '../../../src/sim/simulate/index.ts';
import world from '../../support/faulty-world.ts';
import { untilNight } from '../../support/nightly.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const BERLIN = { lat: 525_200_000, lon: 134_050_000 };
const GIFT = { giftCode: 'SESAME-1234', note: 'for mum' };

async function divided(t: TestContext) {
  const printed: unknown[] = [];
  t.mock.method(console, 'log', (line: unknown) => void printed.push(line));
  const game = await simulate(world, { seed: 1, twin: true });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await ann.position.enter(PARIS);
  await bob.position.enter(BERLIN);
  await game.pass('3 s');
  return { game, ann, bob, printed };
}

test('each rule prints once, with three copies, shards, a zone, a restart and a twin', async (t) => {
  const { game, ann, bob, printed } = await divided(t);
  await ann.shop.buy({ count: 1, ...GIFT }).orThrow();
  await ann.shop.buy({ count: 500, ...GIFT });
  await ann.shop.price({ count: 2 }).orThrow();
  await bob.shop.order({ count: 3 }).orThrow();
  await game.pass('2 s');
  await ann.field.dig({ count: 4 }).orThrow();
  await game.pass('2 s');
  await ann.field.dugBy({ friend: bob.session.player }).orThrow();
  await ann.field.release({ owner: bob.session.player, place: PARIS, count: 5 }).orThrow();
  await game.pass('3 s');
  await bob.field.help({ friend: ann.session.player, count: 6 }).orThrow();
  await ann.likes.like({ count: 7 }).orThrow();
  await game.kill('leader of economy');
  await game.kill('primary of eu');
  await game.pass('3 s');
  await game.heal();
  await game.pass('2 s');
  await ann.shop.buy({ count: 8, ...GIFT }).orThrow();
  await game.twin();
  assert.equal(
    printed.join(', '),
    'buy 1 <hidden>, buy 500 <hidden>, price 2, deliver 3, dig 4, pay 4, dugBy, turn 5, help 6, like 7, buy 8 <hidden>',
  );
});

test(
  "a rule's exception names its player, its arguments and its entry, and its output stays",
  { skip: untilNight },
  async (t) => {
    const { game, ann, printed } = await divided(t);
    const { player } = ann.session;
    const fails = async (work: () => PromiseLike<unknown>, rule: string, rest: string): Promise<void> => {
      const stack = new RegExp(`\\n${rule} ran for player ${player} with ${rest}:\\d+\\. To stop in it`);
      await assert.rejects(async () => void [await work(), await game.pass('3 s')], { stack });
    };
    const unlucky = { count: 13 };
    const bought = '{ count: 13, giftCode: <hidden>, note: "for mum" } in entry economy';
    await fails(() => ann.shop.buy({ ...unlucky, ...GIFT }), 'shop.buy', bought);
    await fails(() => ann.shop.price(unlucky), 'shop.price', '{ count: 13 } after entry economy');
    await fails(() => ann.likes.like(unlucky), 'likes.like', '{ count: 13 } after entry store@\\S+');
    await fails(() => ann.shop.order(unlucky), 'shop.orders.dueAt', '{ id: .*count: 13.* in entry economy');
    await fails(() => ann.field.dig(unlucky), 'field.dug', '{ digger: \\d+, count: 13 } in entry economy');
    const mole = { ...unlucky, owner: player, place: PARIS };
    await fails(() => ann.field.release(mole), 'field.moles.turnsAt', '{ id: .*count: 13.* in entry eu-\\d+');
    assert.equal(printed.join(', '), 'buy 13 <hidden>, price 13, like 13, deliver 13, dig 13, pay 13, turn 13');
  },
);
