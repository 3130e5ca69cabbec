// Maps and instances move between a region and its zones while players fight on them.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { joinedMapAnswers } from '../../../src/wire/page/joined-map-views.ts';
import { encodeMapViews, framesOfMapViews } from '../../../src/wire/page/map-views.ts';
import { layeredWorld } from '../../support/layered-world.ts';
import { type Hero, MapZones } from '../../support/map-zones.ts';
import { untilNight } from '../../support/nightly.ts';

const [ZONE, SECOND_ZONE] = ['eu-105', 'eu-106'];
const merge = { kind: 'merge-zone', zone: ZONE } as const;

/** One hero fights in town, one on the meadow, and one in each of two vaults. All walk to and fro. */
async function fightEverywhere(): Promise<MapZones> {
  const game = await MapZones.begin();
  const heroes: Hero[] = [];
  for (const name of ['ann', 'bob', 'cyd', 'dee']) heroes.push(await game.appear(name));
  const [, bob, cyd, dee] = heroes as [Hero, Hero, Hero, Hero];
  await game.go(bob, 'field.travel', { to: 'meadow' });
  for (const hero of [cyd, dee]) await game.go(hero, 'field.descend');
  await game.pass(200);
  for (const hero of heroes) {
    Object.assign(hero, { isFighting: true, isWalking: true, longestWaitMs: 0 });
    hero.placed.length = 0;
    hero.link.motion.length = 0;
  }
  return game;
}

function assertNobodyWasMoved({ heroes }: MapZones): void {
  for (const { placed, corrections } of heroes) assert.deepEqual([placed, corrections], [[], []]);
}

/** Returns the list of maps, and the scene of a page that follows a player. */
function dashboardOf({ world }: MapZones, player: number): ReturnType<typeof framesOfMapViews> {
  const question = { wantsList: true, requests: [{ map: null, player, thing: null, tilesFrom: null }] };
  const answers = [...world.nodes.values()].map((node) => encodeMapViews(node.maps?.(question)));
  return framesOfMapViews(joinedMapAnswers(answers) ?? new Uint8Array(0));
}

test('players fight and walk on while half of them go to a zone and come back', async () => {
  const game = await fightEverywhere();
  assert.equal(await game.split(null), 'done');
  await game.finished();
  await game.standIn(ZONE, 2);
  assert.equal(await game.change(merge), 'done');
  await game.finished();
  await game.standIn('eu', 4);
  await game.finish();
  assertNobodyWasMoved(game);
  for (const { longestWaitMs } of game.heroes) assert.ok(longestWaitMs < 1_000, `${longestWaitMs} ms`);
});

test('portals lead between zones, doors hold there, and a player appears in the zone of their map', async () => {
  const game = await MapZones.begin();
  const ann = await game.appear('ann');
  assert.match(await game.split('moor'), /There is no map "moor"/);
  assert.match(await game.split(null, 'asia'), /none of the world's maps/);
  assert.equal(await game.split('meadow'), 'done');
  await game.finished();
  assert.match(await game.split('town', ZONE), /can't be split/);
  await game.go(ann, 'field.travel', { to: 'meadow' });
  assert.deepEqual([ann.map?.name, game.spaceOf(ZONE).players, game.spaceOf('eu').players], ['meadow', 1, 0]);
  await game.command(ann, 'field.strike');
  const { list, scenes } = dashboardOf(game, (await game.tally(ann)).player);
  assert.match(list, /"meadow".*?\[1,1,2\].*"town".*?\[2,0,2\]/);
  assert.match(scenes.join(), /"name":"meadow".*field\.trolls/);
  ann.stepTo(9.5, game.nowMs);
  ann.stepTo(11.5, game.nowMs + 1);
  await game.until('the door has stopped her', () => ann.corrections.includes('blocked'));
  await game.answer(ann, 'position.leave', null);
  await game.answer(ann, 'position.appear', null);
  assert.deepEqual(ann.placed.at(-1), ann.placeOf(9.5));
  await game.finish();
  await game.go(ann, 'field.travel', { to: 'town' });
  assert.deepEqual([game.spaceOf(ZONE).players, game.spaceOf('eu').players], [0, 1]);
  await game.finish();
});

test('instances spread over all logs whichever opens them, and a closing sends players back to another zone', async () => {
  const game = await MapZones.begin(2);
  const [ann, bob] = [await game.appear('ann'), await game.appear('bob')];
  for (const map of ['town', 'vault']) {
    assert.equal(await game.split(map), 'done');
    await game.finished();
  }
  await game.standIn(ZONE, 2);
  const { player } = await game.tally(ann);
  const ids = new Set<number>();
  for (const opens of ['field.descend', 'queue.match']) {
    const hosts = new Set<string>();
    for (let x = 1.5; hosts.size < 2; x++) {
      ann.stepTo(x, game.nowMs);
      await game.pass(100);
      await game.go(ann, opens, opens === 'queue.match' ? { players: [player] } : {});
      const id = ann.map?.id ?? 0;
      assert.ok(!ids.has(id) && x < 9);
      ids.add(id);
      const host = ['eu', SECOND_ZONE].find((log) => game.spaceOf(log).players === 1) ?? '';
      hosts.add(host);
      assert.equal(game.spaceOf(host).instances, 1);
      await game.command(ann, 'field.strike');
      await game.finish();
      await game.pass(400);
      await game.command(bob, 'field.close', { id });
      await game.until('she is back', () => ann.map?.name === 'town');
      assert.deepEqual(ann.placed.at(-1), ann.placeOf(x));
      assert.deepEqual([game.spaceOf(ZONE).players, game.spaceOf(host).instances], [2, 0]);
    }
  }
});

const KILLS = ['eu', ZONE].flatMap((log) => [0, 100, 200, 320, 500, 800].map((afterMs) => ({ log, afterMs })));

for (const { log, afterMs } of KILLS) {
  test(
    `no strike or place is lost if the primary of ${log} dies ${afterMs} ms into a split and a merge of maps`,
    { skip: untilNight },
    async () => {
      const game = await fightEverywhere();
      const dies = async (): Promise<void> => {
        await game.pass(afterMs);
        await game.failOver(log);
        await game.finished();
      };
      await game.pass(3_500);
      assert.equal(await game.split(null), 'done');
      await game.until('the zone knows its plots', () => (game.world.latestTopology.moves ?? []).length > 0);
      await dies();
      await game.standIn(ZONE, 2);
      assert.equal(await game.change(merge), 'done');
      await dies();
      await game.standIn('eu', 4);
      await game.finish();
      assertNobodyWasMoved(game);
    },
  );
}

test('a world with layers tells a client that lacks them why it cannot appear', async () => {
  const game = await MapZones.begin(0, layeredWorld());
  const { link } = await game.world.player('ann', nodeId(7));
  const refused = link.send({ call: 'position.appear', args: null });
  const taken = link.send({ call: 'position.appear', args: { layers: true } });
  await game.until('she has appeared', () => link.outcome(taken)?.['kind'] === 'done');
  assert.match(JSON.stringify(link.outcome(refused)), /"needs-layers".*Update the game's BlueMarble client/);
});
