// Features come, go, get other names and return while players call and servers fail, in a simulated world.
//
// Each change is that of a published file. The simulator compares all copies after each entry.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { done as answered } from '../../../src/base/errors.ts';
import { Random } from '../../../src/base/random.ts';
import type { Pending } from '../../../src/client/world-calls.ts';
import { planChange } from '../../../src/host/core/world-change.ts';
import { remembered, todaysStock } from '../../../src/host/core/kept-code.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { logFeaturesOf, seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { Victim } from '../../../src/sim/simulate/places.ts';
import type { SagaView } from '../../../src/wire/calls/saga-calls.ts';
import { nothing } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type SagaFeature, sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { valueOf } from '../../support/players.ts';

/** A book in which each call adds a line. */
const book = () =>
  feature('linearizable', { lines: table({ line: t.id, text: t.text(20) }) })
    .commands({ write: takes({ text: t.text(20) }, ({ lines }, { text }) => lines.insert({ text })) })
    .queries({ all: ({ lines }) => lines.all(0, 100) });
const camp = feature('regional', { fires: table({ fire: t.id, wood: t.int }) })
  .commands({ light: ({ fires }) => fires.insert({ wood: 1 }) })
  .queries({ fires: ({ fires }) => fires.all(0, 100) });
const polls = feature('convergent', { votes: table({ player: t.player.key, choice: t.text(20) }) })
  .commands({ vote: takes({ choice: t.text(20) }, ({ votes, player }, { choice }) => votes.put({ player, choice })) })
  .queries({ mine: ({ votes, player }) => votes.get(player)?.choice ?? '' });
const purse = feature('linearizable', { holdings, gifts: table({ gift: t.id }) })
  .commands({ count: ({ gifts }) => gifts.insert({}) })
  .queries({ all: ({ gifts }) => gifts.all(0, 100) });

/** Purchases that are paid and then end with this step. */
const orders = (last: string): Feature => {
  const outside = (name: string) => ({ name, args: nothing, value: nothing, isOutside: true });
  const buy = saga('buy', 1, nothing)
    .step('payment', outside('charge'), () => null)
    .step(last, outside(last), () => null);
  const answer = async () => answered(null);
  return sagaFeature({
    name: 'orders',
    version: 1,
    sagas: [buy],
    outside: { charge: answer, [last]: answer },
  }) as unknown as Feature;
};

interface File {
  readonly name: string;
  readonly features: readonly Feature[];
  readonly retired?: readonly string[];
  /** As the operator's command takes the name back that the file says nothing of. */
  readonly takenBack?: readonly Feature[];
}

const notes = book();
const FILES: readonly File[] = [
  { name: 'begins', features: world({ notes }) },
  { name: 'features of each kind come', features: [...world({ notes, camp, polls, purse }), orders('thanks')] },
  {
    name: 'one gets another name',
    features: [...world({ letters: book().was('notes'), camp, polls, purse }), orders('receipt')],
  },
  { name: 'three go', features: world({ letters: book().was('notes') }), retired: ['camp', 'purse', 'orders'] },
  { name: 'they return', features: [...world({ letters: book().was('notes'), camp, polls, purse }), orders('stars')] },
  {
    name: 'the name is back',
    features: [...world({ notes: book().was('letters'), camp, polls, purse }), orders('stars')],
  },
  {
    name: 'it has the other one again',
    features: [...world({ letters: book().was('notes'), camp, polls, purse }), orders('thanks')],
  },
  {
    name: 'that is taken back',
    features: [...world({ notes, camp, polls, purse }), orders('stars')],
    takenBack: [...world({ notes: book().was('letters'), camp, polls, purse }), orders('stars')],
  },
];

interface Player {
  readonly [feature: string]: Readonly<Record<string, (args?: unknown) => Pending<unknown, string>>>;
}

async function play(seed: number): Promise<void> {
  const random = new Random(`live features ${seed}`);
  const [first = assert.fail(), ...later] = FILES;
  let world = {
    folder: 'none',
    topology: withAllFeatures(seedTopology({ world: 'live' }), first.features),
    stock: todaysStock(),
  };
  let own = remembered({ file: 'world.ts', features: first.features, digest: first.name });
  const copy = { topology: world.topology, states: new Map(), wallMs: 0, digest: first.name, earlier: new Map() };
  const game = new SimulatedGame(first.features, { seed, regions: true, copy });
  await game.start();
  const [ann, ben] = [(await game.player('ann', 'eu')) as Player, (await game.player('ben', 'asia')) as Player];
  const done = async (player: Player, call: string, args?: unknown): Promise<unknown> => {
    const [part = '', name = ''] = call.split('.');
    return valueOf(await (player[part]?.[name] ?? assert.fail(call))(args));
  };
  const written = { lines: 0, fires: 0, gifts: 0 };
  const playOn = async (features: readonly Feature[]): Promise<void> => {
    const names = features.map(({ name }) => name);
    const pages = names.includes('notes') ? 'notes' : 'letters';
    await done(ben, `${pages}.write`, { text: 'a line' });
    written.lines += 1;
    assert.equal(((await done(ann, `${pages}.all`)) as readonly unknown[]).length, written.lines, 'no line is missing');
    if (!names.includes('camp')) return;
    await Promise.all([
      done(ann, 'camp.light'),
      done(ben, 'purse.count'),
      done(ann, 'polls.vote', { choice: `${written.fires}` }),
    ]);
    [written.fires, written.gifts] = [written.fires + 1, written.gifts + 1];
    assert.equal(((await done(ann, 'camp.fires')) as readonly unknown[]).length, written.fires, 'fires burn on');
    assert.equal(((await done(ann, 'purse.all')) as readonly unknown[]).length, written.gifts);
    assert.equal(await done(ann, 'polls.mine'), `${written.fires - 1}`);
  };
  await playOn(first.features);
  let now = first.features;
  const begun: { readonly order: number; readonly steps: readonly string[] }[] = [];
  /** Its steps, once it is over. */
  const ended = async (order: number): Promise<readonly string[]> => {
    for (;;) {
      const { state, steps } = (await done(ann, 'orders.saga', { saga: order })) as SagaView;
      if (state === 'done' || state === 'undone') return steps.map(({ name }) => name);
      await game.pass('1 s');
    }
  };
  for (const { name: digest, features, retired = [], takenBack = features } of later) {
    const sold = now.find(({ name }) => name === 'orders') as SagaFeature | undefined;
    if (sold !== undefined) {
      const { saga: order } = (await done(ann, 'orders.buy')) as { readonly saga: number };
      begun.push({ order, steps: sold.sagas[0]?.steps.map(({ name }) => name) ?? [] });
    }
    const file = { file: 'world.ts', features: takenBack, retired, digest };
    const { topology }: { readonly topology: Topology } = planChange({ ...world, own }, file);
    const change = game.become(features, digest, logFeaturesOf(topology));
    const victims: readonly (Victim | undefined)[] = [
      undefined,
      'leader of economy',
      'primary of eu',
      'leader of economy',
    ];
    const victim = random.pick(victims);
    if (victim !== undefined) {
      await game.pass(`${random.integer(1, 400)} ms`);
      game.kill(victim);
    }
    await change;
    await game.heal();
    await playOn(features);
    now = features;
    [world, own] = [{ ...world, topology }, remembered(file)];
    if (!now.some(({ name }) => name === 'orders')) continue;
    for (const { order, steps } of begun.splice(0)) {
      const went = await ended(order);
      assert.deepEqual(went, steps.slice(0, went.length), 'a saga ends as it was written when it began');
    }
  }
  game.check();
  game.finish();
  game.end();
}

for (const seed of [1, 2, 3]) {
  test(`features come, go, get other names and return with all that they had, whoever fails meanwhile (seed ${seed})`, () =>
    play(seed));
}
