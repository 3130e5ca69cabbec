import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, pose, t, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { Connection } from '../../src/client/connection.ts';
import { ThingsInSight } from '../../src/client/things.ts';
import { north, walkersInPlaza } from '../support/plaza-world.ts';

interface Viewer {
  readonly session: { readonly player: number };
  readonly position: { figuresOf(of: 'players'): readonly { player: number; pose: { aim: number } | undefined }[] };
}

function aimOf(player: Viewer, viewer: Viewer): number | undefined {
  return viewer.position.figuresOf('players').find((each) => each.player === player.session.player)?.pose?.aim;
}

test("a pose shows at once, reaches players beyond a zone's edge, and outlasts a crossing and a failover", async () => {
  const { game, ann, bob } = await walkersInPlaza();
  const things: unknown[] = [];
  bob.position.onThing((change) => things.push(change));
  ann.position.setPose({ aim: 1, animation: 'idle' });
  assert.equal(aimOf(ann, ann), 1);
  await game.pass('1 s');
  for (let aim = 2; aim <= 30; aim++) {
    ann.position.setPose({ aim, animation: 'wave' });
    await game.pass('16 ms');
  }
  await game.pass('450 ms');
  assert.equal(aimOf(ann, bob), 30);
  for (let metres = 4; metres > -20; metres -= 0.5) {
    ann.position.moveTo(north(metres));
    await game.pass('100 ms');
    assert.equal(aimOf(ann, bob), 30, `at ${metres} m`);
  }
  assert.deepEqual([things, bob.position.things.size], [[], 0]);
  game.kill('primary of eu');
  await game.pass('8 s');
  const late = await game.player('late');
  await late.position.enter(north(10)).orThrow();
  await game.pass('1 s');
  assert.deepEqual([aimOf(ann, bob), aimOf(ann, late)], [30, 30]);
  // @ts-expect-error -- the pose has no such animation
  const _mistake: Parameters<typeof ann.position.setPose>[0] = { aim: 1, animation: 'fly' };
});

test("a hidden player's pose reaches only their group, and a pose goes with its player", async (context) => {
  const frames = context.mock.method(ThingsInSight.prototype, 'saw');
  const sent = (aim: number): number =>
    frames.mock.calls.filter(({ arguments: [frame] }) => frame.things.some(({ row }) => row['aim'] === aim)).length;
  const { game, ann, bob, eve } = await walkersInPlaza();
  ann.position.setPose({ aim: 1, animation: 'idle' });
  await game.pass('1 s');
  // All four clients get it.
  assert.equal(sent(1), 4);
  await ann.plaza.side({ side: 'red', isCloaked: true }).orThrow();
  ann.position.setPose({ aim: 2, animation: 'idle' });
  await game.pass('2 s');
  assert.deepEqual([sent(2), aimOf(ann, bob), aimOf(ann, eve)], [2, 2, undefined]);
  await ann.position.leave().orThrow();
  await game.pass('5 s');
  assert.ok(frames.mock.calls.every(({ this: things }) => (things as ThingsInSight).poses.size === 0));
});

test('a flood of poses is refused, a wrong pose is reported once, and neither takes an entry', async (context) => {
  const [linked, errors] = [
    context.mock.method(Connection.prototype, 'logIn'),
    context.mock.method(console, 'error', () => {}),
  ];
  const { game, bob, eve } = await walkersInPlaza();
  // Ann has logged in first.
  const connection = linked.mock.calls[0]?.this as Connection;
  const outcomes: string[] = [];
  const before = await bob.chat.say({ channel: 'region', text: 'before' }).orThrow();
  for (let aim = 0; aim < 300; aim++) {
    const ticket = connection.ticketFor((outcome) =>
      outcomes.push(outcome.kind === 'rejected' ? outcome.reason : outcome.kind),
    );
    connection.call({
      ticket,
      call: 'position.pose',
      kind: 'position',
      promise: 'ephemeral',
      args: { aim, animation: 'idle' },
    });
  }
  eve.position.setPose({ aim: 7, animation: 'wave' });
  await game.pass('1 s');
  assert.deepEqual([outcomes.length, new Set(outcomes), aimOf(eve, bob)], [300, new Set(['done', 'too-fast']), 7]);
  assert.ok(outcomes.filter((outcome) => outcome === 'done').length <= 20);
  for (const aim of [0.5, 360]) {
    eve.position.setPose({ aim, animation: 'wave' });
    await game.pass('500 ms');
  }
  assert.equal(aimOf(eve, bob), 7);
  assert.match(
    errors.mock.calls.map((call) => String(call.arguments[0])).join('\n'),
    /^[^\n]*Nobody sees this pose: aim must be[^\n]*$/,
  );
  const after = await bob.chat.say({ channel: 'region', text: 'after' }).orThrow();
  assert.ok(after.number - before.number < 5, `${after.number - before.number} entries`);
});

test('a pose follows its player through a portal into another zone', async () => {
  const room = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const maps = tilemaps({ town: room, cave: room }, { start: 'town' });
  const ways = feature('regional', { maps, stance: pose({ aim: t.int }) }).commands({
    descend: (call) => call.move(call.player, call.maps.get('cave').placeOf({ x: 1.5, y: 0.5 })),
  });
  const game = await simulate(world({ ways }, { stock: [] }), { walking: true, zones: [{ map: 'cave' }] });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter().orThrow();
  ann.position.setPose({ aim: 9 });
  for (const me of [ann, bob]) await me.ways.descend().orThrow();
  await game.pass('3 s');
  assert.deepEqual([bob.position.map?.name, aimOf(ann, bob)], ['cave', 9]);
});

test('a pose that never changes outlasts a new optional field, and returns once it fits again', async (context) => {
  const errors = context.mock.method(console, 'error', () => {});
  const posing = (columns: object) =>
    world({ ways: feature('regional', { stance: pose({ aim: t.int, ...columns }) }) }, { stock: [] });
  const game = await simulate(posing({}), { walking: true });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter(north(0)).orThrow();
  ann.position.setPose({ aim: 9 });
  const aims: unknown[] = [];
  for (const columns of [{ sits: t.flag.optional }, { sits: t.flag }, {}]) {
    await game.publish(posing(columns));
    await game.pass('5 s');
    aims.push(aimOf(ann, bob));
  }
  assert.deepEqual(aims, [9, undefined, 9]);
  assert.match(String(errors.mock.calls[0]?.arguments[0]), /Nobody sees this pose: .*sits/);
});

test('a pose is refused outside a region, with free text, and if it is large or a second one', () => {
  const aim = pose({ aim: t.int });
  const one = feature('regional', { aim });
  // @ts-expect-error -- players stand in regions
  assert.throws(() => feature('linearizable', { aim }), /make the feature regional/);
  assert.throws(() => feature('regional', { says: pose({ words: t.list(t.text(8), 2) }) }), /free text/);
  assert.throws(() => feature('regional', { bones: pose({ all: t.list(t.int, 99) }) }), /at most 256 characters/);
  assert.throws(() => world({ one, two: feature('regional', { aim }) }), /one pose/);
});
