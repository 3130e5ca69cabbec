// One player can't use up a region's instances, and honest players never lose theirs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { EMPTY_INSTANCES_MAX, EMPTY_RUNS_MAX } from '../../../src/world/maps/openers.ts';

const open = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps(
  { town: open, moor: open, vault: open },
  { start: 'town', instanced: ['vault'], channels: { town: 1 } },
);

const keep = feature('regional', { maps, tickets: table({ player: t.player.key, dueAt: t.time }).zonedBy('player') })
  .at('tickets.dueAt', (call, { player }) => {
    call.tickets.delete(player);
    const run = call.maps.open('vault');
    if (run) call.move(player, run.spawn);
  })
  .commands({
    descend: takes({ isFloor: t.flag, isEntered: t.flag }, (call, { isFloor, isEntered }) => {
      const here = call.maps.of(call.player);
      const run = call.maps.open('vault', { partOf: isFloor && here.isInstance ? here : undefined });
      if (!run) return reject('no-room');
      if (isEntered) call.move(call.player, run.spawn);
      return run.id;
    }),
    queue: ({ tickets, player, now }) => void tickets.put({ player, dueAt: now + 1 }),
    host: (call) => Array.from({ length: 8 }, () => call.maps.open('vault')?.id ?? 0),
    join: takes({ friend: t.player }, (call, { friend }) => call.move(call.player, call.maps.of(friend).spawn)),
    go: takes({ to: t.word('town', 'moor') }, (call, { to }) => call.move(call.player, call.maps.get(to).spawn)),
    open: takes({ ids: t.list(t.int, 100) }, (call, { ids }) => ids.filter((id) => call.maps.object(id * 2 ** 20 + 1))),
  });

async function start() {
  const game = await simulate(world({ keep }, { topology: 'small', stock: [] }), { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const { position } of [ann, bob]) position.enter();
  await game.pass('1 s');
  /** Returns the maps that the repeated step has named, and those of them that are still open. */
  const repeat = async (times: number, step: () => Promise<number | undefined | void>) => {
    const ids: number[] = [];
    while (ids.length < times) {
      const id = await step();
      await game.pass('300 ms');
      ids.push(id ?? ann.position.map?.id ?? 0);
    }
    await game.pass('1 s');
    return { ids, left: await bob.keep.open({ ids }).orThrow() };
  };
  return { game, ann, bob, repeat };
}

test('a player keeps their latest empty instances, whether a command or a timer has opened them', async () => {
  const { ann, repeat } = await start();
  const entered = await repeat(8, () => ann.keep.descend({ isFloor: false, isEntered: true }).orThrow());
  assert.deepEqual(entered.left, entered.ids.slice(-EMPTY_RUNS_MAX - 1));
  const unused = await repeat(8, () => ann.keep.descend({ isFloor: false, isEntered: false }).orThrow());
  assert.deepEqual(unused.left, unused.ids.slice(-EMPTY_RUNS_MAX));
  const queued = await repeat(8, async () => void (await ann.keep.queue().orThrow()));
  assert.deepEqual(queued.left, queued.ids.slice(-EMPTY_RUNS_MAX - 1));
});

test('a dungeon keeps its floors, up to a limit', async () => {
  const { ann, repeat } = await start();
  const { ids, left } = await repeat(EMPTY_INSTANCES_MAX + 6, () =>
    ann.keep.descend({ isFloor: true, isEntered: true }).orThrow(),
  );
  assert.deepEqual(left, ids.slice(-EMPTY_INSTANCES_MAX - 1));
});

test("a friend's instance stays, and so do the instances of one command", async () => {
  const { game, ann, bob, repeat } = await start();
  const shared = await ann.keep.descend({ isFloor: false, isEntered: true }).orThrow();
  await bob.keep.join({ friend: ann.session.player }).orThrow();
  await repeat(6, () => ann.keep.descend({ isFloor: false, isEntered: true }).orThrow());
  const arenas = await ann.keep.host().orThrow();
  await ann.keep.descend({ isFloor: false, isEntered: true }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(await bob.keep.open({ ids: [shared, ...arenas] }).orThrow(), [shared, ...arenas]);
});

test('with zones, each log bounds the empty instances that it serves', async () => {
  const { game, ann, repeat } = await start();
  await game.split('eu');
  const { left } = await repeat(20, () => ann.keep.descend({ isFloor: false, isEntered: true }).orThrow());
  assert.ok(left.length <= 2 * EMPTY_RUNS_MAX + 1, `${left.length} are open`);
  assert.equal(ann.position.map?.id, left.at(-1));
});

test('a player who comes and goes opens only one channel', async () => {
  const { ann, repeat } = await start();
  const { ids } = await repeat(6, async () => {
    await ann.keep.go({ to: 'moor' }).orThrow();
    await ann.keep.go({ to: 'town' }).orThrow();
  });
  assert.equal(new Set(ids).size, 1);
});
