// What the planet's players do: some only change maps, and the others play the whole game.
import { type Me, sleep, untilDone } from '../../examples/quest/bots/bot.ts';
import type quest from '../../examples/quest/world.ts';
import type { Outcome } from '../../src/base/errors.ts';
import { connect, type Entrance } from '../../src/client/index.ts';
import { mustBeDone, mustEqual } from '../proof.ts';
import { startBot } from '../whole-game/quest-bots.ts';
import type { Site } from './shape.ts';
import type { PlanetWorld } from './world.ts';

const LOG_IN_EVERY_MS = 50;
const TRIP_MS = 2_000;

export interface Call {
  readonly site: Site;
  readonly name: string;
  /** It's absent while the call is under way. */
  end?: { readonly kind: Outcome<unknown>['kind']; readonly afterMs: number };
}

function logIn(world: PlanetWorld, site: Site, name: string): Promise<Me> {
  // The socket never dials this address.
  const entrance = connect<typeof quest>('ws://127.0.0.1:1', { WebSocket: world.socketTo(site) });
  return entrance.enter({ name, password: 'long enough' });
}

/** They play in the first site, and watch no query. */
export function startTravellers(world: PlanetWorld, count: number): Promise<Me[]> {
  const start = async (_: unknown, number: number): Promise<Me> => {
    await sleep(number * LOG_IN_EVERY_MS);
    const me = await logIn(world, world.shape.sites[0] as Site, `traveller${number}`);
    await untilDone(() => me.position.enter());
    await sleep(TRIP_MS);
    return me;
  };
  return Promise.all(Array.from({ length: count }, start));
}

/**
 * Takes each traveller to the meadow and back. Returns the number of map changes, and throws unless all succeed.
 * Changes share entries, so each costs less with more travellers.
 */
export async function travel(travellers: readonly Me[], roundTrips: number): Promise<number> {
  const maps = Array.from({ length: roundTrips }, () => ['meadow', 'town']).flat();
  const go = async ({ session, position }: Me, number: number): Promise<void> => {
    await sleep((number * TRIP_MS) / travellers.length);
    for (const map of maps) {
      mustBeDone('a map change', await session.client.ask('places.settle', { map }));
      await sleep(TRIP_MS);
      mustEqual("a traveller's map", position.map?.name, map);
    }
  };
  await Promise.all(travellers.map(go));
  return travellers.length * maps.length;
}

/** Gives each site an equal run of the bots, so that a town's bots share a site. They add their calls to `calls`. */
export async function startBots(world: PlanetWorld, count: number, calls: Call[]): Promise<void> {
  const { sites } = world.shape;
  const start = async (_: unknown, number: number): Promise<void> => {
    await sleep((number % (count / sites.length)) * LOG_IN_EVERY_MS);
    const site = sites[Math.floor((number * sites.length) / count)] as Site;
    const entrance = { enter: () => logIn(world, site, `player${number}`) } as Entrance<typeof quest>;
    const { client } = (await startBot(entrance, number)).session;
    const ask = client.ask.bind(client);
    client.ask = async (name, args, options) => {
      const call: Call = { site, name };
      const fromMs = performance.now();
      calls.push(call);
      const outcome = await ask(name, args, options);
      call.end = { kind: outcome.kind, afterMs: performance.now() - fromMs };
      return outcome;
    };
  };
  await Promise.all(Array.from({ length: count }, start));
}
