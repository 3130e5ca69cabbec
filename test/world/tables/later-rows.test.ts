// Rows that events and timers add count for the players who caused them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, event, feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { shortageCommand } from '../../../src/world/core/memory-budget.ts';
import { MEMORY } from '../../../src/world/tables/player-shares.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { CAMP_OPTIONS, wares as goods } from '../../support/camp-world.ts';

const USED_UP = 'storage-used-up';
/** It counts as a little over 100 kB, so 10 pages fill a share of 1 MB. */
const PAGE = 'w'.repeat(50_000);
const pages = () => table({ id: t.id, text: t.text(0, PAGE.length) }).storageShare(1);

/** Returns how many calls pass before the first one is refused. It gives up at 30. */
async function passingIn(
  game: { pass(time: '1 s'): PromiseLike<unknown> },
  call: () => PromiseLike<{ readonly kind: string }>,
): Promise<number> {
  for (let count = 0; count < 30; count++) {
    const outcome = await call();
    if (outcome.kind !== 'done') {
      assert.equal(Reflect.get(outcome, 'reason'), USED_UP);
      return count;
    }
    await game.pass('1 s');
  }
  return 30;
}

async function press() {
  const desk = feature('regional', {
    ordered: event({}),
    dedicated: event({ to: t.player }),
    waved: event({}),
    filed: event({}),
  }).commands({
    order: ({ send }) => send('ordered', {}),
    dedicate: takes({ to: t.player }, ({ send }, { to }) => send('dedicated', { to })),
    wave: ({ send }) => send('waved', {}),
    file: ({ send }) => send('filed', {}),
    rest: () => {},
  });
  const print = feature('linearizable', { pages: pages() })
    .queries({ count: ({ pages: all }) => all.count })
    .on(desk, 'ordered', ({ pages: all }) => void all.insert({ text: PAGE }))
    .on(desk, 'dedicated', ({ pages: all }) => void all.insert({ text: PAGE }))
    .on(desk, 'waved', () => {});
  const archive = feature('regional', { pages: pages() }).on(
    desk,
    'filed',
    ({ pages: all }) => void all.insert({ text: PAGE }),
  );
  const game = await simulate(world({ desk, print, archive }, { stock: [], divisible: false }));
  const [ann, bob, cid] = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
  const passing = passingIn.bind(undefined, game);
  return { ann, bob, cid, passing };
}

test('a player pays for the rows that their events add in another log or their own, and no event is lost', async () => {
  const { ann, bob, cid, passing } = await press();
  for (let count = 0; count < 20; count++) await bob.desk.wave().orThrow();
  // The first page is within what a log adds before it bills anybody.
  assert.equal(await passing(() => ann.desk.order()), 11);
  assert.equal(await ann.print.count().orThrow(), 11);
  assert.equal((await ann.desk.rest()).kind, 'done');
  // Each of the three regions adds a page.
  assert.equal(await passing(() => cid.desk.file()), 4);
  assert.equal(await passing(() => bob.desk.wave()), 30);
});

test('the sender of an event pays, and not the player whom it names', async () => {
  const { ann, bob, passing } = await press();
  assert.equal(await passing(() => ann.desk.dedicate({ to: bob.session.player })), 11);
  assert.equal((await bob.desk.order()).kind, 'done');
});

test('a player pays for the rows of a second hop, also with shards and zones', async () => {
  const desk = feature('regional', { ordered: event({}), waved: event({}) }).commands({
    order: ({ send }) => send('ordered', {}),
    wave: ({ send }) => send('waved', {}),
  });
  const office = feature('linearizable', { approved: event({}) })
    .on(desk, 'ordered', ({ send }) => send('approved', {}))
    .on(desk, 'waved', () => {});
  const print = feature('linearizable', { pages: pages() }).on(
    office,
    'approved',
    ({ pages: all }) => void all.insert({ text: PAGE }),
  );
  for (const options of [{}, { shards: 2, zones: 2 }]) {
    const game = await simulate(world({ desk, office, print }, { stock: [] }), options);
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    for (let count = 0; count < 20; count++) await bob.desk.wave().orThrow();
    const passed = await passingIn(game, () => ann.desk.order());
    assert.ok(passed >= 10 && passed <= 14, String(passed));
    assert.equal((await bob.desk.wave()).kind, 'done');
  }
});

test('a player pays for the rows of `.finished`, `.reported` and the turns of their creatures', async () => {
  const post = effect({ takes: {} }, async () => {});
  const pets = table({ id: t.id, owner: t.player, place: t.place, thinksAt: t.time });
  const yard = feature('regional', { goods, post, pets, pages: pages() })
    .commands({
      boast: (it) => void it.post.start({}),
      beg: (it) => void it.goods.give(it.player, 'axe').reportTo('given'),
      tame: (it) => void it.pets.insert({ owner: it.player, place: { lat: 48, lon: 2 }, thinksAt: it.now }),
      jot: (it) => void it.pages.insert({ text: '' }),
    })
    .finished('post', (it) => void it.pages.insert({ text: PAGE }))
    .reported('given', {}, (it) => void it.pages.insert({ text: PAGE }))
    .at(
      'pets.thinksAt',
      (it, { id }) => {
        it.pages.insert({ text: PAGE });
        it.pets.update(id, { thinksAt: it.now + 1_000 });
      },
      { sees: 10 },
    );
  const game = await simulate(world({ yard }, CAMP_OPTIONS));
  const [ann, bob, cid] = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
  assert.ok((await passingIn(game, () => ann.yard.boast())) < 20);
  assert.equal(await passingIn(game, () => bob.yard.beg()), 10);
  await cid.position.enter({ lat: 48, lon: 2 });
  await cid.yard.tame().orThrow();
  assert.ok((await passingIn(game, () => cid.yard.jot())) < 20);
});

function mill() {
  const works = feature('linearizable', {
    pages: pages(),
    presses: table({ id: t.id, owner: t.player, dueAt: t.time }),
    jobs: table({ id: t.id, dueAt: t.time }),
  })
    .commands({
      build: ({ presses, player, now }) => void presses.insert({ owner: player, dueAt: now + 1_000 }),
      queue: ({ jobs, now }) => void jobs.insert({ dueAt: now + 1_000 }),
      pulp: ({ pages: all }) => all.all().forEach(({ id }) => all.delete(id)),
    })
    .queries({ count: ({ pages: all }) => all.count })
    .at('presses.dueAt', ({ presses, pages: all, now }, { id }) => {
      all.insert({ text: PAGE });
      presses.update(id, { dueAt: now + 1_000 });
    })
    .at('jobs.dueAt', ({ jobs, pages: all }, { id }) => {
      jobs.delete(id);
      all.insert({ text: PAGE });
    });
  const group = new AuthoredGroup(world({ works }, { divisible: false }));
  const [ann, bob] = [group.player(1), group.player(2)];
  const pass = (seconds: number): void => {
    for (let second = 0; second < seconds; second++) {
      group.timeMs += 1_000;
      bob('holdings.open');
    }
  };
  return { group, ann, bob, pass };
}

test("a player's repeating timer waits at twice their share, and goes on when its rows are gone", () => {
  const { group, ann, bob, pass } = mill();
  ann('works.build');
  pass(50);
  assert.deepEqual([ann('works.count'), ann('works.build')], [20, USED_UP]);
  bob('works.pulp');
  pass(40);
  assert.ok(Number(ann('works.count')) > 0);
  assert.deepEqual(group.faults, []);
});

test('the rows of a timer that names no player count for those who add to its feature, also after a snapshot', () => {
  const { group, ann, bob, pass } = mill();
  let queued = 0;
  for (; queued < 50 && ann('works.queue') !== USED_UP; queued++) {
    group.machine.restore(group.machine.snapshot());
    pass(1);
  }
  assert.deepEqual([queued, bob('works.queue')], [11, null]);
});

test('while a heap is full, timers that add rows wait, and commands that delete rows pass', () => {
  const { group, ann, bob, pass } = mill();
  ann('works.build');
  pass(3);
  group.apply(shortageCommand(MEMORY.full));
  pass(3);
  assert.deepEqual([ann('works.count'), bob('works.queue'), bob('works.pulp')], [3, USED_UP, null]);
  group.apply(shortageCommand(MEMORY.enough));
  pass(70);
  assert.ok(Number(ann('works.count')) > 0);
});
