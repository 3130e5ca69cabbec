// A test's random numbers depend only on its seed and the runs of its own rules.
//
// Studios' tests rely on the numbers in this file. If one changes, correct the engine, and never the number.
import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, event, feature, reject, t, table, takes, world } from 'bluemarble';
import { simulate, type SimulateOptions } from 'bluemarble/test';

const inn = feature('linearizable', {
  notes: table({ player: t.player.key, text: t.text(200), at: t.time.optional }),
  told: event({ player: t.player }),
  oracle: effect({ takes: { player: t.player }, returns: { luck: t.int } }, () => ({ luck: 0 })),
})
  .commands({
    roll: takes({ asks: t.flag.default(false) }, ({ random, oracle, player }, { asks }) => {
      if (asks) oracle.start({ player });
      return [random.int(0, 999), Math.floor(Math.random() * 1_000)];
    }),
    lose: ({ random }) => reject('lost', String(random.int(0, 999))),
    wait: ({ notes, player, now, send }) => {
      notes.update(player, { at: now + 1_000 });
      send('told', { player });
    },
  })
  .queries({ note: ({ notes, player }) => notes.get(player)?.text ?? '' })
  .joined(({ notes, player, random }) => notes.put({ player, text: `joined ${random.int(0, 999)}`, at: null }))
  .at('notes.at', ({ notes, random }, { player, text }) =>
    notes.update(player, { text: `${text}, timer ${random.int(0, 999)}`, at: null }),
  )
  .finished('oracle', ({ notes, random }, outcome, { player }) => {
    const text = `${notes.get(player)?.text}, luck ${outcome.kind === 'done' && outcome.value.luck} ${random.int(0, 999)}`;
    notes.update(player, { text });
  });
const crier = feature('linearizable', { heard: table({ player: t.player.key, luck: t.int }) })
  .on(inn, 'told', ({ heard, random }, { player }) => heard.put({ player, luck: random.int(0, 999) }))
  .queries({ luck: ({ heard, player }) => heard.get(player)?.luck ?? null });
const field = feature('regional', { finds: table({ player: t.player.key, worth: t.int }) }).commands({
  dig: ({ finds, player, random }) => finds.put({ player, worth: random.int(0, 999) }).worth,
});
const diary = feature('convergent', { moods: table({ player: t.player.key, mood: t.int }) }).commands({
  muse: ({ random }) => random.int(0, 999),
});
const dicing = world({ inn, crier, field, diary }, { stock: [] });

const ROLLS = [
  [476, 23],
  [926, 637],
];
const DIGS = [740, 343];

function drawn(options: SimulateOptions, isDisturbed: boolean): Promise<unknown> {
  return simulate(dicing, options, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const first = [await ann.inn.roll({}).orThrow(), await ann.field.dig().orThrow()];
    if (isDisturbed) {
      await Promise.all([bob.inn.roll({}), bob.field.dig(), ann.inn.lose()]);
      game.kill('leader of economy');
      game.kill('primary of eu');
      await game.pass('7 s');
      await game.heal();
    }
    const second = [await ann.inn.roll({ asks: isDisturbed }).orThrow(), await ann.field.dig().orThrow()];
    game.check();
    return [first, second];
  });
}
const TWO_ROUNDS = [0, 1].map((round) => [ROLLS[round], DIGS[round]]);

test('a seed gives fixed numbers, and another seed gives others', async () => {
  assert.deepEqual(await drawn({ seed: 7 }, false), TWO_ROUNDS);
  assert.notDeepEqual(await drawn({ seed: 8 }, false), TWO_ROUNDS);
});

test("other players, time, elections, an effect's key, shards and zones move no number", async () => {
  assert.deepEqual(await drawn({ seed: 7, twin: true }, true), TWO_ROUNDS);
});

test('timers, handlers, visits, effects, convergent commands and refusals have fixed numbers', async () => {
  const game = await simulate(dicing, { seed: 7 });
  const ann = await game.player('ann');
  await game.pass('2 s');
  await ann.inn.wait().orThrow();
  await game.pass('2 s');
  await ann.inn.roll({ asks: true }).orThrow();
  for (let tries = 0; tries < 20 && !(await ann.inn.note().orThrow()).includes('luck'); tries++) await game.pass('1 s');
  const losses = [await ann.inn.lose(), await ann.inn.lose()].map((each) => each.kind === 'rejected' && each.detail);
  const moods = [await ann.diary.muse().orThrow(), await ann.diary.muse().orThrow()];
  assert.deepEqual(
    [await ann.inn.note().orThrow(), await ann.crier.luck().orThrow(), ...losses, ...moods],
    ['joined 15, timer 146, luck 177 311', 78, '425', '208', 606, 481],
  );
});

test('a run that a failover drops uses up no numbers', async () => {
  const game = await simulate(dicing, { seed: 7 });
  const ann = await game.player('ann');
  await ann.field.dig().orThrow();
  game.cut('eu');
  assert.equal(await ann.field.dig(null, { ack: 'one' }).orThrow(), DIGS[1]);
  await game.pass('8 s');
  await game.heal();
  assert.equal(await ann.field.dig().orThrow(), DIGS[1]);
});
