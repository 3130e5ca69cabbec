// Seeded seasons: players score across an end while servers die, and realms are cut off.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { untilNight } from '../../support/nightly.ts';
import { boardOf, enter, goldOfAll, idOf, passToEnd, type Player, startSeasons } from '../../support/season-world.ts';

const REALMS = ['eu', 'asia', 'us'];
const VICTIMS = REALMS.flatMap((realm) => [`leader of realm ${realm}`, `primary of realm ${realm}`] as const);
const PRIZES = [1_000, 100, 10];

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[random.integer(0, items.length - 1)] ?? assert.fail();

/** Each award is a power of two, so a score shows exactly which awards it has. */
async function play(seed: number): Promise<void> {
  const random = new Random(`seasons ${seed}`);
  const game = await startSeasons({ seed, realms: REALMS, zones: random.chance(1, 3) ? 1 : 0 });
  const players: Player[] = [];
  for (let at = 0; at < 5; at++) players.push(await enter(game, `hero-${at}`, REALMS[at % 3]));
  const [first = assert.fail()] = players;
  const { endsAt } = await first.seasons.top({}).orThrow();
  await passToEnd(game, first, -random.integer(5_000, 30_000));
  const awards: { player: Player; points: number; kind: string; askedAt: number; answeredAt: number }[] = [];
  for (let round = 0; round < 8; round++) {
    if (random.chance(1, 2)) game.cut(pick(random, REALMS));
    else game.kill(pick(random, VICTIMS));
    for (const [at, player] of players.entries()) {
      if (random.chance(1, 3)) continue;
      const [points, askedAt] = [2 ** (round * 3 + (at % 3)), player.session.now];
      const { kind } = await pick(random, [player.field, player.shop]).earn({ points });
      awards.push({ player, points, kind, askedAt, answeredAt: player.session.now });
    }
    await game.pass(`${random.integer(100, 12_000)} ms`);
    await game.heal();
    const traveller = pick(random, players);
    if ((await traveller.session.travel(pick(random, REALMS))).kind === 'done') await traveller.position.enter();
    await game.pass(`${random.integer(1, 1_500)} ms`);
  }
  await game.pass('5 min');

  const [ended, running] = [await boardOf(first, 1), await boardOf(first, 2)];
  const has = (board: number[][], { player, points }: (typeof awards)[number]) =>
    Number(((board.find(([id]) => id === idOf(player))?.[1] ?? 0) & points) !== 0);
  for (const award of awards) {
    const [before, after, at] = [has(ended, award), has(running, award), `seed ${seed}, ${award.points} points`];
    assert.ok(award.kind === 'uncertain' ? before + after <= 1 : before + after === Number(award.kind === 'done'), at);
    if (award.kind === 'done' && award.answeredAt < endsAt - 100) assert.equal(before, 1, at);
    if (award.askedAt > endsAt + 100) assert.equal(before, 0, at);
  }
  const counted = awards.reduce((sum, award) => sum + award.points * (has(ended, award) + has(running, award)), 0);
  assert.equal(
    [...ended, ...running].reduce((sum, [, points = 0]) => sum + points, 0),
    counted,
  );
  for (const player of players) {
    const rank = ended.findIndex(([id]) => id === idOf(player)) + 1;
    assert.deepEqual([await boardOf(player, 1), await boardOf(player, 2)], [ended, running]);
    assert.deepEqual(await goldOfAll(player), [PRIZES[rank - 1] ?? 0], `seed ${seed}`);
    assert.deepEqual(await player.titles.mine().orThrow(), PRIZES[rank - 1] ? [rank] : []);
  }
  game.check();
}

for (const seed of [1, 2, 3])
  test(`seed ${seed}: each point counts once in its season, and each rank is paid once`, () => play(seed));

test('thirty further seeds keep that promise', { skip: untilNight }, async () => {
  for (let seed = 4; seed < 34; seed++) await play(seed);
});
