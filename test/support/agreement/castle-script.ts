// One script for `castle-world.ts`, which runs in every kind of world.
import type { AnyCalls } from 'bluemarble/test';
import type castle from './castle-world.ts';
import { type Actor, ending, FRAME_MS, type Seen, sightOf, type Stage } from './stage.ts';

type Castle = Stage<typeof castle>;
type Hero = Actor<typeof castle>;
type Cast = Readonly<Record<'ann' | 'bob' | 'cid', Hero>>;

export async function playCastle(stage: Castle): Promise<Seen> {
  const cast = { ann: await stage.enter('ann'), bob: await stage.enter('bob'), cid: await stage.enter('cid') };
  for (const scene of [shop, makeMistakes, explore, raid, leave]) await scene(stage, cast);
  return stage.seen;
}

async function shop({ seen, settles }: Castle, { ann, bob }: Cast): Promise<void> {
  const [watched, pushes]: [unknown[], unknown[]] = [[], []];
  ann.shop.note.watch((note) => watched.push(note));
  for (const each of [ann, bob]) each.shop.delivered.on((value) => pushes.push(value));
  await settles('a live query begins', () => watched);
  seen['a command'] = await ending(ann.shop.order({ gold: 10, note: 'rope' }));
  seen['a rejection'] = await ending(bob.shop.order({ gold: 101, note: 'ship' }));
  seen['a rule that throws'] = await ending(ann.shop.spoil());
  seen['queries'] = [await ending(ann.shop.note()), await ending(bob.shop.note())];
  await ann.diary.write().orThrow();
  await settles('a live query, a timer and a convergent row', async () => [
    watched,
    pushes,
    await ending(ann.diary.mine()),
  ]);
}

async function makeMistakes({ seen, settles }: Castle, { bob }: Cast): Promise<void> {
  const call = (name: string, args?: unknown) =>
    ending((bob as unknown as AnyCalls)['shop']?.[name]?.(args) ?? Promise.reject(new Error(name)));
  seen['a wrong type'] = await call('order', { gold: 'ten', note: '' });
  seen['a missing field'] = await call('order', { gold: 1 });
  seen['a long text'] = await call('order', { gold: 1, note: 'far too long' });
  seen['arguments beyond a frame'] = await call('order', { gold: 1, note: 'x'.repeat(100_000) });
  seen['an unknown call'] = await call('steal');
  seen["an operator's call"] = await call('close');
  seen['a long answer'] = String(await call('text', { length: 20_000 })).length;
  seen['an answer beyond the limit'] = String(await call('text', { length: 2_000_000 })).slice(0, 200);
  seen['more calls than may be under way'] = new Set(await Promise.all(Array.from({ length: 70 }, () => call('note'))));
  const results = { shown: 0, refused: 0 };
  const stops = Array.from({ length: 70 }, (_, length) =>
    bob.shop.text.watch(
      { length },
      () => results.shown++,
      () => results.refused++,
    ),
  );
  await settles('too many live queries', () => results);
  for (const stop of stops) stop();
}

async function explore(stage: Castle, { ann, bob, cid }: Cast): Promise<void> {
  const { seen, settles } = stage;
  const news: string[] = [];
  const gate = { x: 4.5, y: 1.5 };
  const view = () => [sightOf(bob), bob.position.map?.isClosed(gate), news];
  bob.castle.news.on(({ text }) => news.push(text));
  for (const each of [ann, bob, cid]) await each.position.enter();
  await settles('the hall', () => [...view(), whereIs(ann), ann.position.map?.speed]);
  const door = keyOf(bob, 'castle.doors');
  seen['a door from afar'] = await ending(ann.castle.unlock({ door }));
  await walk(stage, ann, 3.5);
  await settles('players near', async () => [await ending(ann.castle.count()), await ending(bob.castle.count())]);
  seen['a door from near'] = await ending(ann.castle.unlock({ door }));
  seen['requests'] = [await ending(ann.castle.toll()), await ending(ann.castle.toll())];
  await settles('an open door and an event', async () => [
    ...view(),
    ann.position.map?.isClosed(gate),
    (await ann.holdings.mine().orThrow()).gold,
  ]);
  await walk(stage, ann, 9.5);
  await settles('one player meets a lair', () => [...view(), whereIs(ann)]);
  await walk(stage, cid, 9.5);
  await settles('a second player follows', async () => [...view(), await ending(ann.castle.count())]);
}

async function raid({ seen, settles }: Castle, { ann, bob, cid }: Cast): Promise<void> {
  seen['a party'] = [
    await ending(bob.parties.accept({ from: ann.session.player })),
    (await ann.parties.invite({ player: bob.session.player })).kind,
    (await bob.parties.accept({ from: ann.session.player })).kind,
    await ending(bob.parties.queue({ name: 'vault' })),
    (await ann.parties.queue({ name: 'vault' })).kind,
  ];
  const views = () => [ann, bob, cid].map((each) => [whereIs(each), sightOf(each)]);
  await settles('an instance', views, '4 s');
  await settles('a mirror', async () => [await ending(bob.castle.partySize()), await ending(bob.castle.count())]);
  await ann.castle.wake({ hound: keyOf(ann, 'castle.hounds') }).orThrow();
  await settles("a creature's turn", () => sightOf(bob));
  await ann.castle.close().orThrow();
  await settles('the instance closes', () => [sightOf(bob), whereIs(bob)], '4 s');
}

async function leave({ seen, settles, enter }: Castle, { bob, cid }: Cast): Promise<void> {
  const other = cid.session.player;
  const traces = async () => [await ending(bob.shop.visits({ of: other })), await ending(bob.castle.find({ other }))];
  seen['before a log-out'] = await traces();
  cid.session.close();
  await settles('after a log-out', async () => [await traces(), sightOf(bob)], '20 s');
  const again = await enter('cid');
  await again.position.enter();
  await settles('a return', async () => [await traces(), whereIs(again)]);
}

async function walk(stage: Castle, { position }: Hero, x: number): Promise<void> {
  if (!('walkTo' in position)) return position.moveTo({ x, y: 1.5 });
  while (position.walkTo({ x, y: 1.5 }, FRAME_MS) === 'walking') await stage.frame();
}

function whereIs({ position: { map, point } }: Hero): unknown {
  return map && point && [map.name, map.isInstance, Math.floor(point.x), Math.floor(point.y)];
}

function keyOf({ position }: Hero, table: string): number {
  return Number([...position.things.values()].find(({ of }) => of === table)?.key);
}
