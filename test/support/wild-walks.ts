// A player of a world in memory looks for things of the wilds, and walks to them. An operator plants them.
import assert from 'node:assert/strict';
import { issueKey } from '../../src/services/outside/service-key.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import type { SeenThing } from '../../src/wire/space/things.ts';
import { REGION, type SeedWorld } from './seed-world.ts';
import { plainSecrets } from './tiny-world.ts';
import { METRE, PARIS, type WorldWalker } from './world-walker.ts';

/** Waits for a thing whose table and kind contain `of`. */
export async function seeThing(seed: SeedWorld, who: WorldWalker, of: string): Promise<SeenThing> {
  for (let seconds = 0; seconds < 300; seconds++) {
    await seed.clock.live(800);
    // A client also says so while its player stands still.
    await who.goTo(who.place);
    const found = who.things.find((thing) => `${thing.of} ${String(thing.row['kind'])}`.includes(of));
    if (found !== undefined) return found;
  }
  return assert.fail(`no ${of} in five minutes`);
}

/** Walks there as fast as players may. */
export async function walkTo(seed: SeedWorld, who: WorldWalker, to: () => Place): Promise<void> {
  for (let steps = 0; steps < 200; steps++) {
    const { lat, lon } = to();
    const [north, east] = [lat - who.place.lat, lon - who.place.lon];
    const far = Math.max(Math.abs(north), Math.abs(east));
    if (far < 60) return;
    const share = Math.min(1, 90 / far);
    await who.goTo({ lat: who.place.lat + Math.round(north * share), lon: who.place.lon + Math.round(east * share) });
  }
  await seed.clock.live(100);
}

/** Puts things north of Paris: each kind with its distance in metres. Use it in the world of `tame-world.ts`. */
export async function plant(
  seed: SeedWorld,
  finds: Readonly<Record<string, number>>,
  beasts: Readonly<Record<string, number>> = {},
): Promise<void> {
  const placed = (things: Readonly<Record<string, number>>): readonly object[] =>
    Object.entries(things).map(([kind, metres]) => ({
      kind,
      place: { lat: PARIS.lat + metres * METRE, lon: PARIS.lon },
    }));
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: seed.clock.wallMs() + 60_000, calls: undefined });
  const args = { finds: placed(finds), beasts: placed(beasts) };
  const asked = seed.node(REGION).call?.({ call: 'wilds.grow', args, key, id: 'plant', region: 'eu', why: 'a test' });
  await seed.clock.live(500);
  const answer = await asked;
  assert.equal(answer?.kind, 'done', JSON.stringify(answer));
}
