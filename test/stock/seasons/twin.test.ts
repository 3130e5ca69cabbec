// The twin test finds no difference in a world with seasons, although each shard has its own copy of the ranking.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { enter, goldOf, idOf, PAID_MS, passToEnd, seasonWorld, startSeasons } from '../../support/season-world.ts';

/** Simulated worlds begin at 1,800,000,000,000, and the twin test judges every entry until the season's end. */
const SOON = { days: 1, beginsAt: 1_800_000_020_000 };

for (const shape of [{ shards: 3 }, { realms: ['eu', 'asia'] }]) {
  test(`a season is the same in one log and with ${Object.keys(shape).join()}`, async () => {
    const game = await startSeasons({ ...shape, twin: true }, seasonWorld(SOON, 'realms' in shape));
    const [ann, bao] = [await enter(game, 'ann'), await enter(game, 'bao', shape.realms?.[1])];
    await ann.field.earn({ points: 3 }).orThrow();
    await bao.shop.earn({ points: 4 }).orThrow();
    await game.pass('13 s');
    assert.equal((await bao.seasons.around({}).orThrow()).mine?.rank, 1);
    await game.call('seasons.remove', { player: idOf(ann) }).orThrow();
    await passToEnd(game, ann, PAID_MS);
    assert.equal(await goldOf(bao), 1_000);
    assert.equal((await game.twin()).difference, null);
  });
}
