// Players travel in quick succession, and right after their world has got realms.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, push, t, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const landWith = (realms: boolean) => feature('regional', { maps: tilemaps({ town }, { start: 'town', realms }) });
const ferry = feature('linearizable', { welcome: push({ to: t.text(32) }) }).travelled(({ tell, player }, { to }) =>
  tell(player, 'welcome', { to }),
);
const options = { topology: 'small', stock: [] } as const;
const withRealms = world({ land: landWith(true), ferry }, options);

test('a player who is online when realms are published learns their realm', async () => {
  const game = await simulate(world({ land: landWith(false) }, options), { walking: true, pingMs: 150 });
  const ann = await game.player('ann');
  assert.equal(ann.session.realm, undefined);
  await game.publish(withRealms);
  await game.pass('1 s');
  assert.equal(ann.session.realm, 'eu');
});

test('travels that a player asks for at once run in their order', async () => {
  const game = await simulate(withRealms, { realms: ['eu', 'asia'], walking: true, pingMs: 150 });
  const ann = await game.player('ann', 'eu');
  const heard: string[] = [];
  ann.ferry.welcome.on(({ to }) => heard.push(to));
  const outcomes = await Promise.all(['asia', 'asia', 'mars', 'eu', 'asia'].map((to) => ann.session.travel(to)));
  await game.pass('2 s');
  assert.deepEqual(
    outcomes.map(({ kind }) => kind),
    ['done', 'done', 'rejected', 'done', 'unavailable'],
  );
  assert.deepEqual([ann.session.realm, heard], ['eu', ['asia', 'eu']]);
});

test('a traveller gets no push again that they have got in their former realm', async () => {
  const game = await simulate(withRealms, { realms: ['eu', 'asia'], walking: true, pingMs: 60 });
  const ann = await game.player('ann', 'asia');
  const heard: string[] = [];
  ann.ferry.welcome.on(({ to }) => heard.push(to));
  await game.pass('3 s');
  await ann.session.travel('eu').orThrow();
  await game.pass('2 s');
  assert.deepEqual(heard, ['eu']);
});
