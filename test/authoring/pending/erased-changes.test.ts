// An erasure reaches the texts in changes that wait for an outcome, whoever has made the command.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, world } from 'bluemarble';
import { type AskLog, eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { ZonedRegion } from '../../sim/steps/zones/zoned-region.ts';
import { by } from '../../support/zoned-logs.ts';

const [ANN, BOB, CAT] = [1, 2, 3];
const shop = feature('linearizable', {}).requests({ pay: takes({}, () => reject('no')) });
const town = feature('regional', {
  signs: table({ player: t.player.key, text: t.text(40) }),
  walls: table({ id: t.id, text: t.visibleText(40) }),
}).commands({
  write({ signs, walls, player }) {
    signs.insert({ player, text: `sign of ${player}` });
    walls.insert({ text: `wall of ${player}` });
  },
  clean({ signs, walls, ask }) {
    for (const { player } of signs.all()) signs.delete(player);
    for (const { id } of walls.all()) walls.delete(id);
    return ask(shop, 'pay', {});
  },
});

test("an erasure leaves no text in the rows that another player's open command has deleted", async () => {
  const all = new ZonedRegion(world({ shop, town }));
  const { region } = all;
  const { machine } = region.primary;
  const ask: AskLog = async (mode, command) =>
    mode === 'query'
      ? machine.query(command, region.index, region.nowMs)
      : machine.apply({ index: ++region.index, timeMs: region.nowMs, command }).reply;
  const kept = () =>
    Buffer.from(machine.snapshot())
      .toString('latin1')
      .match(/(sign|wall) of \d/g);
  for (const player of [ANN, BOB]) region.append('town.write', null, by(player, 1));
  region.append('town.clean', null, by(CAT, 1));
  assert.deepEqual([region.rows('town.signs'), kept()?.length], [[], 4]);
  assert.ok(await eraseInLog(ANN, ask, []));
  assert.deepEqual(kept(), ['sign of 2', 'wall of 2']);
});
