// A call reaches a row by its ID from any log of the region, though no client watches the things around it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { feature, reject, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { EdgeWorld, GATEWAY, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';

const rock = { rock: t.int };
const quarry = feature('regional', {
  rocks: table({ id: t.id, place: t.place.seen, hits: t.int }),
  miners: table({ player: t.player.key, hits: t.counter }),
})
  .commands({
    drop: takes({ place: t.place }, ({ rocks }, { place }) => rocks.insert({ place, hits: 0 }).id),
    hit: takes(rock, ({ rocks, miners, player }, { rock: id }) => {
      const found = rocks.get(id);
      if (!found) return reject('gone');
      miners.add(player, { hits: 1 });
      return rocks.update(id, { hits: found.hits + 1 }).hits;
    }),
    smash: takes(rock, ({ rocks }, { rock: id }) => (rocks.get(id) ? void rocks.delete(id) : reject('gone'))),
  })
  .queries({
    hits: takes(rock, ({ rocks, miners, player }, { rock: id }) => [
      rocks.get(id)?.hits ?? -1,
      miners.get(player)?.hits ?? 0,
    ]),
  });

test('players on both sides of an edge reach each rock by its ID, and a smashed rock is gone for both', async () => {
  const edge = await new EdgeWorld(world({ quarry }, { stock: [] })).start();
  const enter = async (name: string, metres: number) => {
    const { link, session } = await edge.world.player(name, GATEWAY);
    assert.equal((await edge.answer(link, 'position.enter', northOfEdge(metres)))['kind'], 'done');
    let number = 0;
    return async (call: string, args: object): Promise<unknown> => {
      const id = call === 'hits' ? {} : { commandId: `${session}.${++number}` };
      for (let tries = 0; tries < 100; tries++) {
        const frame = link.send({ call: `quarry.${call}`, args, ...id });
        await edge.until(`${call} is answered`, () => link.outcome(frame) !== undefined);
        const { kind, value, reason } = link.outcome(frame) ?? {};
        if (kind === 'done' || kind === 'rejected') return reason ?? value;
        await edge.world.clock.live(100);
      }
      return assert.fail(`${call} stays undecided`);
    };
  };
  const [north, south] = [await enter('north', 15), await enter('south', -15)];
  const stayed = await south('drop', { place: northOfEdge(-13) });
  const moved = await south('drop', { place: northOfEdge(12) });
  assert.equal(await edge.change(SPLIT), 'done');
  await edge.finished();
  await edge.until('one stands in the zone', () => edge.playersIn(ZONE) === 1);
  const bornInZone = await north('drop', { place: northOfEdge(13) });
  assert.ok(Number(bornInZone) > Number(moved) + 1, `the zone has numbered the rock: ${moved}, ${bornInZone}`);

  for (const [at, id] of [stayed, moved, bornInZone].entries()) {
    const args = { rock: id };
    assert.deepEqual([await north('hit', args), await south('hit', args)], [1, 2]);
    for (const player of [north, south]) assert.deepEqual(await player('hits', args), [2, at + 1]);
    await north('smash', args);
    for (const player of [north, south]) {
      assert.deepEqual(await player('hits', args), [-1, at + 1]);
      assert.equal(await player('hit', args), 'gone');
    }
  }
  for (const id of [0, Number(stayed) + 99, Number(bornInZone) + 99, 2 ** 49])
    assert.deepEqual([await north('hit', { rock: id }), await south('hit', { rock: id })], ['gone', 'gone']);

  const last = await north('drop', { place: northOfEdge(14) });
  await edge.world.kill(edge.world.primaryOf(ZONE) ?? assert.fail('the zone has no primary'));
  assert.equal(await south('hit', { rock: last }), 1, 'the call waits for the next primary, and runs once');
  assert.deepEqual(edge.world.failures, []);
});
