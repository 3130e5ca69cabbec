// A restore keeps the rows of a `joined` or `left` that has sent an event.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, mirror, t, table, world } from 'bluemarble';
import { reportVisits } from '../../../src/wire/accounts/region-visits.ts';
import { RETURN_MS, visitorsIn } from '../../../src/world/region-visits.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { EU, StoredWorld } from '../../support/stored-world.ts';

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
