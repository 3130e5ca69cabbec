// Kinds of rows that our examples lack, but a studio may have: numbered rows of a thing, and very many rows.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, reject, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { placeIn } from '../../sim/steps/zones/zone-game.ts';
import { EAST, type Said, type TailedLog } from '../../sim/steps/zones/zoned-region.ts';
import { EDIT_ROWS, ERASED } from '../../../src/wire/personal.ts';
import { READ_MAX } from '../../../src/world/personal/find-rows.ts';
import { ERASURE_PAGES_MAX } from '../../../src/world/zones/moving-erasures.ts';
import { POINTER_CHECK_MS } from '../../../src/world/zones/pointers.ts';
import { untilNight } from '../../support/nightly.ts';
import { by, SEAL, text, zoned } from '../../support/zoned-logs.ts';

const nightly = { skip: untilNight };
const valueOf = (said: Said): unknown => (said.kind === 'done' ? said.value : text(said));

const smith = feature('linearizable', { unlocked: event({ chest: t.int }) }).commandsBy('operator', {
  unlock: takes({ chest: t.int }, ({ send }, args) => send('unlocked', args)),
});
const cellar = feature('regional', {
  chests: table({ id: t.id, place: t.place, isOpen: t.flag }),
  gems: table({ id: t.id, chest: t.int.index }).zonedBy('chest', { of: 'chests' }),
})
  .commandsBy('operator', {
    bury({ chests, gems }) {
      const chest = chests.insert({ place: placeIn(0), isOpen: false }).id;
      return { chest, gems: [gems.insert({ chest }).id, gems.insert({ chest }).id] };
    },
    steal: takes({ gem: t.int }, ({ gems }, { gem }) => gems.delete(gem) || reject('gone')),
  })
  .queries({ has: takes({ gem: t.int }, ({ gems }, { gem }) => gems.get(gem) !== undefined) })
  .on(smith, 'unlocked', ({ chests }, { chest }) => void chests.update(chest, { isOpen: true }));

interface Buried {
  readonly chest: number;
  readonly gems: readonly number[];
}

test('a deleted row that belonged to a thing is gone for every log, however long the thing stays', () => {
  const { all, region, east, settle } = zoned(world({ smith, cellar }));
  const { gems } = valueOf(region.append('cellar.bury', null)) as Buried;
  region.append('$zones.seal', SEAL);
  settle();
  assert.equal(text(east.append('cellar.steal', { gem: gems[0] })), 'done');
  const ask = (log: TailedLog, gem: number, hops = 3): unknown => {
    const said = log.query('cellar.has', { gem }, 1);
    return said.kind === 'rejected' && hops > 0 ? ask(all.log(Number(said.detail)), gem, hops - 1) : valueOf(said);
  };
  for (let checks = 0; checks < 5; checks++) {
    for (const log of all.logs)
      assert.deepEqual(
        gems.map((gem) => ask(log, gem)),
        [false, true],
      );
    settle(POINTER_CHECK_MS);
  }
  assert.deepEqual([east.rows('cellar.gems').length, all.faults], [1, []]);
});

test("a handler that throws for want of a zone's row is no fault, and runs in that zone", () => {
  const { all, region, east, settle } = zoned(world({ smith, cellar }));
  region.append('$zones.seal', SEAL);
  settle();
  const { chest } = valueOf(east.append('cellar.bury', null)) as Buried;
  all.group.append('smith.unlock', { chest });
  settle();
  assert.deepEqual([east.rows('cellar.chests').map((row) => row['isOpen']), all.faults], [[true], []]);
});

test('an erasure ends with a search that takes several entries, and goes on after a failover', nightly, () => {
  const board = feature('regional', {
    signs: table({ id: t.id, place: t.place, author: t.player, words: t.text(8).personal }),
  }).commandsBy('operator', {
    fill: takes({ author: t.player, count: t.int }, ({ signs }, { author, count }) => {
      for (let made = 0; made < count; made++) signs.insert({ place: placeIn(0), author, words: 'hello' });
    }),
  });
  const { region, settle } = zoned(world({ board }));
  region.append('board.fill', { author: 1, count: 1 });
  region.append('board.fill', { author: 2, count: ERASURE_PAGES_MAX * READ_MAX });
  region.append('board.fill', { author: 1, count: 1 });
  const words = (): readonly unknown[] =>
    region.rows('board.signs').flatMap((row) => (row['author'] === 1 ? [row['words']] : []));
  region.append(EDIT_ROWS, [{ of: ERASED, key: 1, was: {}, set: {} }]);
  assert.deepEqual(words(), ['', 'hello']);
  region.commit();
  region.failOver();
  settle();
  assert.deepEqual([words(), region.isDue], [['', ''], false]);
});

test('a player with more rows than an entry may change goes to a zone and back, and so do others', nightly, () => {
  const [batch, count] = [35_000, 105_000];
  const diary = feature('regional', {
    desks: table({ id: t.id, place: t.place }),
    pages: table({ player: t.player.key, page: t.int.key }),
  })
    .commands({
      fill: takes({ from: t.int, to: t.int }, ({ pages, player }, { from, to }) => {
        for (let page = from; page < to; page++) pages.insert({ player, page });
      }),
    })
    .queries({ first: ({ pages, player }) => pages.get({ player, page: 0 }) });
  const { all, region, east, standing } = zoned(world({ diary }));
  for (let from = 0; from < count; from += batch)
    region.append('diary.fill', { from, to: from + batch }, by(1, 1 + from / batch));
  region.append('diary.fill', { from: 0, to: 1 }, by(2, 1));
  const hasAll = (log: TailedLog): boolean =>
    [1, 2].every((player) => log.query('diary.first', null, player).kind === 'done');
  for (const [from, to] of [
    [region, east],
    [east, region],
  ] as const) {
    to.append('$zones.claim', [1, 2]);
    for (let rounds = 0; rounds < 2_000 && !hasAll(to); rounds++) {
      all.nowMs += 250;
      all.round();
      assert.deepEqual([all.faults, standing(EAST).kept], [[], []]);
    }
    assert.deepEqual([from.rows('diary.pages').length, to.rows('diary.pages').length], [0, count + 1]);
  }
});

test("a timer that moves to a zone with an earlier time runs once, when that zone's time has come", () => {
  const garden = feature('regional', {
    crops: table({ id: t.id, place: t.place, sownAt: t.int, ripeAt: t.time, yields: t.int }),
  })
    .commandsBy('operator', {
      sow: ({ crops, now }) => crops.insert({ place: placeIn(0), sownAt: now, ripeAt: now + 1_000, yields: 0 }).id,
    })
    .queries({
      look: takes({ id: t.int }, ({ crops, now }, { id }) => {
        const crop = crops.get(id);
        return crop && { ageMs: now - crop.sownAt, yields: crop.yields };
      }),
    })
    .at('crops.ripeAt', ({ crops }, { id, yields }) => void crops.update(id, { yields: yields + 1 }));
  const { all, region, east, settle } = zoned(world({ garden }));
  region.skewMs = 600_000;
  const id = valueOf(region.append('garden.sow', null));
  region.append('$zones.seal', SEAL);
  const lookAfter = (ms: number): unknown => {
    settle(ms);
    return valueOf(east.query('garden.look', { id }, 1));
  };
  assert.deepEqual(lookAfter(0), { ageMs: -600_000, yields: 0 });
  assert.deepEqual(lookAfter(600_999), { ageMs: 999, yields: 0 });
  assert.deepEqual([lookAfter(1), all.faults], [{ ageMs: 1_000, yields: 1 }, []]);
});
