// A zone or shard blanks an erased player's texts in rows that arrive late. No command names those rows.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { FIRST_ZONE_AT } from '../../../src/sim/simulate/division.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import { blankingTaps } from '../../../src/world/zones/moving-erasures.ts';

const author = { author: t.player };
const words = { ...author, text: t.text(9).personal };
const road = feature('regional', { signs: table({ id: t.id, place: t.place, ...words }) })
  .commands({
    post: takes(author, ({ signs }, args) => signs.insert({ ...args, place: FIRST_ZONE_AT, text: 'Hello' }).id),
  })
  .queries({ read: takes({ id: t.int }, ({ signs }, { id }) => signs.get(id)?.text ?? null) });
const roads = world({ road }, { stock: [] });

/** Sends a row of an erased player into a zone, and returns the rule that differs. */
async function play(): Promise<string | undefined> {
  const game = await simulate(roads, { shards: 1, twin: { accept: ['road.read', 'road.signs'] } });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await game.call('erasures.erase', { player: ann.session.player, by: 'mia', days: 0 }).orThrow();
  await game.pass('5 s');
  const id = await bob.road.post({ author: ann.session.player }).orThrow();
  await game.pass('1 s');
  assert.equal(await bob.road.read({ id }).orThrow(), '');
  const { accepted, difference } = await game.twin();
  return (accepted[0] ?? difference)?.rule;
}

test('the whole world blanks a text when a zone does so for an erasure', async () => {
  assert.equal(await play(), undefined);
});

test('the twin test still finds a blank text that no erasure explains', async ({ mock }) => {
  mock.method(blankingTaps, 'get', () => undefined);
  assert.equal(await play(), 'road.read');
});
