// A studio's effects keep their promises in a simulated world.
import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, feature, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { planFeatureChange } from '../../../src/presets/changes/feature-change.ts';
import { remembered } from '../../../src/presets/changes/former-world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { retryEvents } from '../../../src/wire/events/skipped-events.ts';
import { untilNight } from '../../support/nightly.ts';

let realRuns = 0;
const letter = { player: t.player, text: t.visibleText(20) };
const OPTIONS = { stock: [] } as const;

function office(guarantee: 'linearizable' | 'regional', { isBroken = false, more = {} } = {}) {
  const mail = effect({ takes: { ...letter, ...more }, returns: { id: t.int }, refuses: ['full'] }, () => ({
    id: ++realRuns,
  }));
  const rows = table({ player: t.player.key, ends: t.list(t.text(40), 20) });
  const notes = (guarantee === 'regional' ? rows : rows.ownedBy('player')) as typeof rows;
  return feature(guarantee as 'regional', { mail, notes })
    .commands({
      post: takes({ text: letter.text }, (context, { text }) => {
        context.mail.start({ player: context.player, text });
        if (text === 'regretted') return reject('regretted');
      }),
    })
    .finished('mail', (context, outcome, { player, ...rest }) => {
      const end = [...Object.values(rest), outcome.kind === 'done' ? outcome.value.id : outcome.kind].join(' ');
      context.notes.put({ player, ends: [...(context.notes.get(player)?.ends ?? []), end] });
      if (isBroken) throw new Error('a broken rule');
    })
    .queries({ ends: (context) => (context.notes.get(context.player)?.ends ?? []).toSorted() });
}

/** A fire's timer starts its effect in the zone that has the fire. */
const beacon = feature('regional', {
  mail: effect({ takes: { fire: t.int, text: t.text(9) }, refuses: ['full'], returns: { id: t.int } }, () => ({
    id: ++realRuns,
  })),
  fires: table({ id: t.id, place: t.place, at: t.time.optional, ends: t.int.default(0) }),
})
  .commands({
    light: ({ fires, now }) => fires.insert({ place: { lat: 488_566_000, lon: 23_522_000 }, at: now + 500 }).id,
  })
  .at('fires.at', ({ mail }, { id }) => mail.start({ fire: id, text: 'lit' }))
  .finished('mail', ({ fires }, _outcome, { fire }) => {
    const row = fires.get(fire);
    return row && fires.update(fire, { ends: row.ends + 1 });
  })
  .queries({ ends: takes({ fire: t.int }, ({ fires }, { fire }) => fires.get(fire)?.ends) });

/** Only real gateways know this call. */
async function retrySkipped(given: unknown): Promise<void> {
  const game = given as SimulatedGame;
  const calls = game.judged.workload.calls as Map<string, object>;
  calls.set('events.retry', { ...calls.get('$effects.skip'), ...retryEvents, name: 'events.retry' });
  await game.call('events.retry', { after: 0 }).orThrow();
}

test('each committed start has one key and one outcome, with shards, zones and a killed leader', async () => {
  const keys: string[] = [];
  const opened = Promise.withResolvers<void>();
  const mail = async ({ text }: { text: string }, { key }: { key: string }) => {
    keys.push(key);
    await opened.promise;
    return text === 'fat' ? reject('full') : { id: 7 };
  };
  const both = world({ bank: office('linearizable'), camp: office('regional'), beacon }, OPTIONS);
  const game = await simulate(both, {
    twin: true,
    effects: { 'bank.mail': mail, 'camp.mail': mail, 'beacon.mail': mail },
  });
  const players = [await game.player('ann'), await game.player('bob')] as const;
  const fire = await players[0].beacon.light().orThrow();
  const offices = players.flatMap(({ bank, camp }) => [bank, camp]);
  for (const each of offices) for (const text of ['hi', 'regretted', 'fat']) await each.post({ text });
  await game.pass('1 s');
  assert.equal(keys.length, 9);
  assert.equal(new Set(keys.map((key) => key.split('-').at(-1))).size, 3, 'the hub, the region and a zone');
  game.kill('leader of economy');
  await game.heal();
  await game.pass('1 s');
  await game.merge('eu-105');
  opened.resolve();
  await game.pass('3 s');
  assert.deepEqual([keys.length, new Set(keys).size], [18, 9]);
  assert.equal(await players[0].beacon.ends({ fire }).orThrow(), 1);
  for (const each of offices) assert.deepEqual(await each.ends().orThrow(), ['fat rejected', 'hi 7']);
  game.check();
});

test('an outcome arrives once though its rule throws, and publishes remove, rename and change its feature', async ({
  mock,
}) => {
  const warned = mock.method(process, 'emitWarning', () => {}).mock;
  let isUp = true;
  const mail = () => (isUp ? { id: 7 } : assert.fail('the service is down'));
  const first = world({ bank: office('linearizable', { isBroken: true }) }, OPTIONS);
  const game = await simulate(first, { effects: { 'bank.mail': mail } });
  const ann = await game.player('ann');
  await ann.bank.post({ text: 'early' }).orThrow();
  await assert.rejects(game.pass('1 s'), /a broken rule/);
  isUp = false;
  await ann.bank.post({ text: 'late' }).orThrow();
  await game.pass('1 min');
  assert.partialDeepStrictEqual(await game.call('$effects.sagas').orThrow(), [
    { name: 'bank.mail', state: 'stuck', player: 0 },
  ]);
  assert.equal(warned.calls.filter((call) => /bank.mail failed.*is down/.test(String(call.arguments[0]))).length, 1);
  await game.publish(world({ bank: feature('linearizable', { notes: office('linearizable').parts.notes }) }, OPTIONS));
  const vault = office('linearizable', { more: { stamp: t.int.default(3) } }).was('bank');
  await game.publish(world({ vault }, OPTIONS));
  isUp = true;
  await game.pass('1 min');
  for (const _ of [1, 2]) await retrySkipped(game);
  assert.deepEqual(await ann.bank.ends().orThrow(), ['early 3 7', 'late 3 7']);
  game.check();
});

test('an erasure reaches a skipped outcome whose effect a publish has removed', async () => {
  const game = await simulate(world({ bank: office('linearizable', { isBroken: true }) }, OPTIONS), {
    effects: { 'bank.mail': () => ({ id: 7 }) },
  });
  const ann = await game.player('ann');
  await ann.bank.post({ text: 'my secret' }).orThrow();
  await assert.rejects(game.pass('1 s'), /a broken rule/);
  await game.publish(world({ bank: feature('linearizable', { notes: office('linearizable').parts.notes }) }, OPTIONS));
  await game.call('erasures.erase', { player: ann.session.player, by: 'mara', days: 0 }).orThrow();
  await game.pass('10 s');
  await game.publish(world({ bank: office('linearizable') }, OPTIONS));
  await retrySkipped(game);
  const rows = await game.call('bank.rows-of', { table: 'notes' }).orThrow();
  assert.partialDeepStrictEqual(rows, [{ ends: ['- 7'] }]);
});

test("an erasure blanks a waiting effect's input, and the effect ends as uncertain", { skip: untilNight }, async () => {
  const texts: string[] = [];
  const game = await simulate(world({ bank: office('linearizable') }, OPTIONS), {
    regions: true,
    effects: { 'bank.mail': ({ text }, { retryAfter }) => retryAfter(texts.push(text) * 600_000) },
  });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await ann.bank.post({ text: 'mine' }).orThrow();
  await bob.bank.post({ text: 'stays' }).orThrow();
  await game.pass('1 s');
  await game.call('erasures.erase', { player: ann.session.player, by: 'mara', days: 0 }).orThrow();
  await game.pass('2 h');
  assert.deepEqual(texts.slice(0, 4), ['mine', 'stays', '-', 'stays']);
  assert.deepEqual(await bob.bank.ends().orThrow(), ['stays uncertain']);
});

test(
  'an erasure reaches the work of a removed effect, whose outcomes arrive once it returns',
  { skip: untilNight },
  async () => {
    const bank = office('linearizable');
    const whole = world({ bank, beacon }, OPTIONS);
    const game = await simulate(whole, { effects: { 'bank.mail': () => assert.fail('the service is down') } });
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await ann.bank.post({ text: 'mine' }).orThrow();
    await bob.bank.post({ text: 'stays' }).orThrow();
    await game.pass('1 s');
    await game.publish(world({ bank: feature('linearizable', { notes: bank.parts.notes }), beacon }, OPTIONS));
    await game.pass('2 h');
    await game.call('erasures.erase', { player: ann.session.player, by: 'mara', days: 0 }).orThrow();
    await game.pass('1 min');
    const ofAnn = ann.session.player;
    const peeking = bank.queries({
      ends: ({ notes, player }) => [ofAnn, player].flatMap((each) => notes.get(each)?.ends ?? []),
    });
    await game.publish(world({ bank: peeking, beacon }, OPTIONS));
    await game.pass('3 min');
    assert.deepEqual(await bob.bank.ends().orThrow(), ['- uncertain', 'stays uncertain']);
    game.check();
  },
);

test('without a stand-in, the seed answers, and the real function never runs', async () => {
  const game = await simulate(world({ bank: office('linearizable') }, OPTIONS));
  const ann = await game.player('ann');
  await ann.bank.post({ text: 'hi' }).orThrow();
  await game.pass('10 s');
  assert.match(String(await ann.bank.ends().orThrow()), /^hi (\d+|rejected)$/);
  assert.equal(realRuns, 0);
});

test('the plan of a publish names an effect that it removes', () => {
  const mail = effect({ takes: letter }, () => {});
  const fileWith = (part: string) => {
    const features = world(
      { bank: feature('linearizable', { [part as 'mail']: mail } as { mail: typeof mail }) },
      OPTIONS,
    );
    return { file: 'world.ts', digest: part, features };
  };
  const topology = withAllFeatures(seedTopology({ world: 'mine' }), fileWith('charge').features);
  const former = { folder: '', topology, own: remembered(fileWith('charge')) };
  assert.match(JSON.stringify(planFeatureChange(former, fileWith('bill'))), /the effect bank.charge is removed/);
});

test('the compiler and the loader refuse a wrong use', async () => {
  const mail = effect({ takes: letter }, () => {});
  const bank = feature('linearizable', { mail });
  // @ts-expect-error -- the result has the wrong type
  effect({ takes: {}, returns: { id: t.int } }, async () => ({ id: 'seven' }));
  // @ts-expect-error -- the reason isn't listed
  effect({ takes: {}, refuses: ['full'] }, async () => reject('empty'));
  // @ts-expect-error -- the secret isn't listed
  effect({ takes: {} }, (_input, { secrets }) => void secrets.KEY);
  // @ts-expect-error -- the input lacks its text
  bank.commands({ post: (context) => context.mail.start({ player: 1 }) });
  // @ts-expect-error -- a query starts nothing
  bank.queries({ post: (context) => context.mail.start({ player: 1, text: 'hi' }) });
  // @ts-expect-error -- the name is wrong
  assert.throws(() => bank.finished('male', () => {}), /there is no effect "male"/);
  // @ts-expect-error -- merging copies have no log
  assert.throws(() => world({ notes: feature('convergent', { mail }) }), /only linearizable and regional features/);
  // @ts-expect-error -- the name is wrong
  await assert.rejects(simulate(world({ bank }, OPTIONS), { effects: { 'bank.male': () => {} } }), /has no effect/);
  assert.throws(() => world({ bank: feature('linearizable', { ['m'.repeat(60)]: mail }) }, OPTIONS), /over 64 bytes/);
  assert.throws(() => effect({ takes: {}, atOnce: 0 }, () => {}), /atOnce is 0: give a whole number from 1 to 256/);
});
