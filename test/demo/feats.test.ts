import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { STORE } from '../../src/wire/calls/levels.ts';
import { playerId } from '../../src/base/id.ts';
import { type Feats, feats } from '../../src/demo/feats.ts';
import { hunting, killsCounted } from '../../src/demo/hunting.ts';
import { answersOf, AskedCopies } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { entryContext } from '../support/entry-context.ts';

const ADA = 1;
const [EU, ASIA] = [103, 104];
const featsOf = (world: AskedCopies, copy: number): Feats => world.value(copy, 9, 'feats.of', { player: ADA }) as Feats;

test('kills of all regions add up, however often and in whatever order they are told', () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = new Random(`feats ${seed}`);
    const world = new AskedCopies([feats], 3);
    const highest = new Map([
      [EU, 0],
      [ASIA, 0],
    ]);
    for (let step = 0; step < 30; step++) {
      const region = random.pick([EU, ASIA]) ?? EU;
      const count = random.integer(1, 12);
      world.emit(random.integer(0, 2), killsCounted, { player: ADA, quarry: 'boar', count }, region);
      highest.set(region, Math.max(highest.get(region) ?? 0, count));
      if (random.chance(1, 4)) world.notify(random.integer(0, 2), random.integer(0, 2));
    }
    world.join();
    const count = [...highest.values()].reduce((sum, each) => sum + each);
    for (const copy of [0, 1, 2])
      assert.deepEqual(featsOf(world, copy).kills, [{ quarry: 'boar', count }], `seed ${seed}`);
  }
});

test('what was unlocked in two regions counts from the earlier one, and stays', () => {
  const world = new AskedCopies([feats]);
  const firstMs = world.timeMs;
  world.ask(1, ADA, 'feats.unlock', { achievement: 'lighthouse' });
  world.timeMs += 5_000;
  const later = world.value(0, ADA, 'feats.unlock', { achievement: 'lighthouse' });
  assert.deepEqual(later, { achievement: 'lighthouse', sinceMs: firstMs + 5_000 });
  world.join();
  const expected = { achievement: 'lighthouse', sinceMs: firstMs };
  for (const copy of [0, 1]) {
    assert.deepEqual(featsOf(world, copy).achievements, [expected]);
    assert.deepEqual(world.value(copy, ADA, 'feats.unlock', { achievement: 'lighthouse' }), expected);
  }
});

test('an achievement for kills is unlocked by those of all regions', () => {
  const world = new AskedCopies([feats], 1);
  const unlock = (achievement: string): string => reasonOf(world.ask(0, ADA, 'feats.unlock', { achievement }));
  assert.equal(unlock('dragon-hunter'), 'unknown-achievement');
  for (const [region, count] of [
    [EU, 1],
    [ASIA, 2],
  ] as const) {
    assert.equal(unlock('bear-hunter'), 'not-earned');
    world.emit(0, killsCounted, { player: ADA, quarry: 'bear', count }, region);
  }
  assert.equal(unlock('bear-hunter'), 'done');
  featsOf(world, 0);
  assert.deepEqual(new Map([...world.reasons].toSorted()), new Map([...answersOf(feats)].toSorted()));
});

test('a region’s log counts each kill once, and a hunter needs his time', () => {
  const log = new AskedGroup([hunting]);
  const hunt = (quarry: string): string => reasonOf(log.ask(ADA, 'hunting.hunt', { quarry }));
  assert.deepEqual([hunt('wolf'), hunt('boar'), hunt('dragon')], ['done', 'too-soon', 'unknown-quarry']);
  log.timeMs += 2_000;
  const command = log.command(ADA, 'hunting.hunt', { quarry: 'wolf' });
  const answers = [log.apply(command), log.apply(command)].map((reply) => log.answer('hunting.hunt', reply));
  for (const answer of answers) assert.deepEqual(answer.kind === 'done' && answer.value, { quarry: 'wolf', count: 2 });
  log.restart();
  const mine = log.query(ADA, 'hunting.mine');
  assert.deepEqual(mine.kind === 'done' && mine.value, [{ quarry: 'wolf', count: 2 }]);
});

test('what could not be told of a kill is told with the next ones, whoever kills', () => {
  const state = hunting.create(new Map());
  const told: unknown[] = [];
  const hunt = (player: number, order: number, isOpen: boolean): void => {
    const context = entryContext(order, order * 10_000);
    hunting.commands['hunt']?.apply(
      state,
      { quarry: 'boar' },
      {
        ...context,
        player: playerId(player),
        emit: (event, args, { to }) => {
          if (isOpen) told.push({ event: event.name, args: decodeWith(event.args, encodeWith(event.args, args)), to });
          return isOpen;
        },
      },
    );
  };
  hunt(ADA, 1, false);
  hunt(ADA, 2, false);
  hunt(2, 3, true);
  const of = (player: number, count: number): object => {
    return { event: killsCounted.name, args: { player, quarry: 'boar', count }, to: STORE };
  };
  assert.deepEqual(told, [of(2, 1), of(ADA, 2)]);
  hunt(2, 4, true);
  assert.deepEqual(told.slice(2), [of(2, 2)]);
});
