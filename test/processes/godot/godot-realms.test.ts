// A Godot game at a ping of 150 ms, in a real world with two realms: it walks on tiles and on a level, travels and queues.
import assert from 'node:assert/strict';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { withoutGodot } from '../../support/godot.ts';
import { type Game, startGame, writeFair } from '../../support/godot/fair.ts';
import { openRelay } from '../../support/godot/relay.ts';
import { SAMPLE_POINTS } from '../../support/levels.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const PING_MS = 150;
const OVER_THE_RAMP = [SAMPLE_POINTS.westOfRamp, { x: 6, y: 0, z: -8 }, { x: 14, y: 4, z: -8 }, SAMPLE_POINTS.onBridge];

interface ListedRealm {
  readonly name: string;
  readonly pingMs: number;
  readonly isFull: boolean;
}

function isAt(found: unknown, point: object): boolean {
  return Object.entries(point).every(([axis, at]) => Math.abs(Object(found)[axis] - at) < 0.05);
}

async function assertUncorrected(game: Game): Promise<void> {
  assert.deepEqual(
    (await game.act<string[]>('news')).filter((news) => news.startsWith('corrected')),
    [],
  );
}

test('a Godot game plays in two realms at a ping of 150 ms', { skip: withoutGodot }, async (t) => {
  const [file, port] = [writeFair(t), String(await freeBasePort())];
  const world = up(t, folderOf(t), '--world', file, '--realms', 'eu,asia', '--players', '0', '--port', port);
  const { nodes } = await until(world, (view) => allUp(view) && view.realms?.length === 2);
  const gateway = nodes.find(({ name }) => name === 'asia-1')?.playersAt ?? assert.fail('asia has no gateway');
  const ann = await startGame(t, file, await openRelay(t, PING_MS), [gateway]);
  const entrance = connect(gateway, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  const bob = await entrance.enter({ name: 'bob', password: 'long enough', realm: 'asia' });
  t.after(() => bob.session.close());
  await bob.position.enter().orThrow();
  const bobSees = (point: object): Promise<unknown> =>
    waitUntil('bob sees ann there', () => bob.position.figures.some((each) => !each.isMe && isAt(each, point)));
  const annSees = (point: object): Promise<unknown> =>
    waitUntil('ann sees bob there', async () => isAt(await ann.act('figure', bob.session.player), point));
  const realmsAre = (what: string, holds: (realm: ListedRealm) => boolean): Promise<unknown> =>
    waitUntil(what, async () => (await ann.act<ListedRealm[]>('realms')).filter(holds).length === 2);
  await ann.act('start', '');

  await t.test("it lists the realms, and enters one through the other's gateway", async () => {
    await realmsAre('both realms have a ping', ({ pingMs }) => pingMs >= PING_MS * 0.9);
    await ann.act('enter', 'ann', 'eu');
    await ann.hears('entered');
    assert.deepEqual([await ann.act('enter_map'), await ann.act('plant')], ['done', 'done']);
    const planter = await ann.act('player');
    await waitUntil('ann sees her flag', async () => String(await ann.act('flags')) === String(planter));
  });

  await t.test("it travels, and sees the other realm's players in place of its things", async () => {
    assert.equal(await ann.act('travel', 'mars'), 'rejected unknown-realm in eu');
    assert.equal(await ann.act('travel', 'asia'), 'done in asia');
    await annSees({ x: 0.5, y: 0.5 });
    assert.deepEqual(await ann.act('flags'), []);
  });

  await t.test('it walks on tiles up to a wall without a correction, and both players see each other', async () => {
    await ann.act('news');
    const stands = await ann.act<{ x: number }>('walk_east', 9.5);
    assert.ok(stands.x < 10, JSON.stringify(stands));
    await bobSees(stands);
    await waitUntil('bob arrives', () => bob.position.walkTo({ x: 2.5, y: 1.5 }, 50) !== 'walking');
    await annSees({ x: 2.5, y: 1.5 });
    await assertUncorrected(ann);
  });

  await t.test("it walks up a level's ramp without a correction, and is put back when it flies", async () => {
    assert.equal(await ann.act('climb'), 'done');
    await Reflect.get(bob, 'fair').climb().orThrow();
    await ann.hears('map keep');
    await annSees(SAMPLE_POINTS.spawn);
    await ann.act('news');
    for (const point of OVER_THE_RAMP) await ann.act('walk_on_level', point);
    await bobSees(SAMPLE_POINTS.onBridge);
    await assertUncorrected(ann);
    await ann.act('fly', 8);
    await waitUntil('ann is corrected', async () => String(await ann.act('news')).includes('corrected'));
    const feet = await ann.act('feet');
    assert.ok(isAt(feet, { y: SAMPLE_POINTS.onBridge.y }), JSON.stringify(feet));
  });

  await t.test("it shows its place in a full realm's queue, and enters once there is room", async () => {
    const limit = async (playersMax: string): Promise<void> => {
      const { code, err } = await runCommand([
        'realm',
        'set',
        'asia',
        '--players-max',
        playersMax,
        '--data',
        world.folder,
      ]);
      assert.equal(code, 0, err);
    };
    await ann.act('start', '');
    await limit('1');
    await realmsAre('only asia is full', ({ name, isFull }) => isFull === (name === 'asia'));
    await ann.act('enter', 'eve', 'asia');
    await ann.hears('queued at 1');
    await limit('9');
    await ann.hears('entered');
  });
});
