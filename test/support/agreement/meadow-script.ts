// One script for `meadow-world.ts`, which runs in every kind of world.
import type meadow from './meadow-world.ts';
import { ending, type Seen, sightOf, type Stage } from './stage.ts';

const north = (metres: number) => ({ lat: 488_566_000 + 90 * metres, lon: 23_522_000 });

export async function playMeadow({ seen, settles, enter }: Stage<typeof meadow>): Promise<Seen> {
  const [ann, bob] = [await enter('ann'), await enter('bob')];
  for (const each of [ann, bob]) await each.position.enter(north(0));
  await settles('two players enter', () => ending(ann.meadow.count()), '11 s');
  for (const [kind, metres] of Object.entries({ here: 5, near: 100, far: 3_000 }))
    await ann.meadow.plant({ kind, place: north(metres) }).orThrow();
  await bob.meadow.dress().orThrow();
  await settles('things in sight', () => sightOf(ann));
  for (const each of [ann, bob]) await each.meadow.leap({ to: north(3_000) }).orThrow();
  const isThere = () => ending(ann.stall.isAt({ place: north(3_000) }));
  await settles('a rule moves them', async () => [sightOf(ann), await isThere()], '4 s');
  bob.session.close();
  await settles('things after a log-out', () => sightOf(ann), '12 s');
  await settles('players after a log-out', () => ending(ann.meadow.count()));
  await ann.meadow.plant({ kind: 'hazy', place: north(3_210) }).orThrow();
  await settles('a thing just beyond the sight distance', () => sightOf(ann).some((thing) => thing.includes('hazy')));
  await ann.position.leave();
  await settles('outside the world', async () => [sightOf(ann), await isThere()]);
  return seen;
}
