// A restore keeps the rows of a `joined` or `left` that has sent an event.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, mirror, t, table, world } from 'bluemarble';
import { reportVisits } from '../../../src/wire/accounts/region-visits.ts';
import { RETURN_MS, visitorsIn } from '../../../src/world/visits/region-visits.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';

const [ANN, BOB, QUIET] = [7, 8, 9];
const parts = feature('regional', { diary: table({ id: t.id, player: t.player, text: t.text(8) }), seen: event({}) });
const field = parts
  .joined(({ diary, player, send }) => {
    diary.insert({ player, text: 'joined' });
    if (player !== QUIET) send('seen', {});
  })
  .left(({ diary, player, send }) => {
    diary.insert({ player, text: 'left' });
    if (player !== QUIET) send('seen', {});
  })
  .queries({ mine: ({ diary, player }) => diary.all().flatMap((row) => (row.player === player ? row.text : [])) });
const bank = feature('linearizable', { ranks: table({ player: t.player.key }) }).on(parts, 'seen', () => {});
const arena = feature('regional', { ranks: mirror(bank, 'ranks') });

test('`joined` and `left` run in turn after a restore, whether their rows stay or go back', async (context) => {
  const game = new StoredWorld(world({ bank, field, arena }, { stock: [] }));
  const region = game.log(EU);
  const report = (player: number, isHere: boolean): void => {
    region.serve(reportVisits.name, [{ player, isHere }]);
    region.timeMs += RETURN_MS;
    region.serve(reportVisits.name, []);
  };
  report(BOB, true);
  const point = region.index;
  for (const player of [ANN, QUIET]) report(player, true);
  for (const player of [BOB, QUIET]) report(player, false);
  assert.deepEqual((await restorerOf(context, game)(point)).risks, []);
  assert.deepEqual(visitorsIn(game.partsOf(EU))?.players.get(ANN)?.told, ['field'], 'her mirror must begin again');
  const diaries = [ANN, BOB, QUIET].map((player) => {
    report(player, true);
    const answer = region.query(player, 'field.mine');
    return answer.kind === 'done' && answer.value;
  });
  assert.deepEqual(diaries, [['joined'], ['joined', 'left', 'joined'], ['joined']]);
});

test('a short absence of two players keeps no visit that exchanged nothing', async (context) => {
  const game = new StoredWorld(world({ bank, field }, { stock: [] }));
  const region = game.log(EU);
  region.serve(reportVisits.name, []);
  const point = region.index;
  for (const player of [ANN, QUIET]) region.serve(reportVisits.name, [{ player, isHere: true }]);
  for (const isHere of [false, true])
    region.serve(
      reportVisits.name,
      [ANN, QUIET].map((player) => ({ player, isHere })),
    );
  await restorerOf(context, game)(point);
  assert.deepEqual(
    Array.from(visitorsIn(game.partsOf(EU))?.players ?? [], ({ player }) => player),
    [ANN],
  );
});

test("`left` finds the mirrors of a player who doesn't come back after a restore", async (context) => {
  const ladder = feature('linearizable', { ranks: table({ player: t.player.key }) }).commands({
    rise: ({ ranks, player }) => ranks.put({ player }),
  });
  const ring = feature('regional', {
    ranks: mirror(ladder, 'ranks'),
    gone: table({ player: t.player.key }),
    seen: event({}),
  })
    .joined(({ send }) => send('seen', {}))
    .left(({ ranks, gone, player }) => void (ranks.get(player) && gone.put({ player })))
    .queriesBy('operator', { count: ({ gone }) => gone.all().length });
  const press = feature('linearizable', {}).on(ring, 'seen', () => {});
  const game = new StoredWorld(world({ ladder, ring, press }, { stock: [] }));
  const region = game.log(EU);
  const join = (player: number): void => {
    for (const _ of ['mirrors', 'rule']) {
      region.serve(reportVisits.name, [{ player, isHere: true }]);
      game.links.send(EU, ECONOMY);
      game.links.send(ECONOMY, EU);
    }
  };
  game.log(ECONOMY).ask(ANN, 'ladder.rise');
  join(BOB);
  const point = region.index;
  join(ANN);
  await restorerOf(context, game)(point);
  region.serve(reportVisits.name, [{ player: ANN, isHere: false }]);
  region.timeMs += RETURN_MS;
  region.serve(reportVisits.name, []);
  const answer = region.query(0, 'ring.count');
  assert.equal(answer.kind === 'done' && answer.value, 1);
});

test('a player who leaves and joins in one entry keeps the earlier `joined` too', async (context) => {
  const quiet = parts
    .joined(({ diary, player }) => void diary.insert({ player, text: 'joined' }))
    .left(({ send }) => send('seen', {}));
  const game = new StoredWorld(world({ bank, field: quiet }, { stock: [] }));
  const region = game.log(EU);
  region.serve(reportVisits.name, []);
  const point = region.index;
  for (const isHere of [true, false]) region.serve(reportVisits.name, [{ player: ANN, isHere }]);
  region.timeMs += RETURN_MS;
  region.serve(reportVisits.name, [{ player: ANN, isHere: true }]);
  await restorerOf(context, game)(point);
  assert.deepEqual(visitorsIn(game.partsOf(EU))?.players.get(ANN)?.told, ['field']);
});
