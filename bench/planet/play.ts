// What the planet's players do: some only change maps, and the others play the whole game.
import { type Bot, type Me, sleep, untilDone } from '../../examples/quest/bots/bot.ts';
import { takePortal } from '../../examples/quest/bots/walking.ts';
import type quest from '../../examples/quest/world.ts';
import { connect, type Entrance } from '../../src/client/index.ts';
import { tileOwnersOf } from '../../src/services/topology/growth.ts';
import type { RealmPlan } from '../../src/wire/topology/realms.ts';
import { mustEqual, prove } from '../proof.ts';
import { LightBot } from '../whole-game/light-bot.ts';
import { startBot } from '../whole-game/quest-bots.ts';
import type { PlanetWorld } from './world.ts';
import { type TimedCall, timeCalls } from '../timed-calls.ts';

const LOG_IN_EVERY_MS = 50;
const TRIP_MS = 2_000;

export interface Call extends TimedCall {
  readonly realm: string;
}

function logIn(world: PlanetWorld, realm: RealmPlan, name: string): Promise<Me> {
  // The socket never dials this address.
  const entrance = connect<typeof quest>('ws://127.0.0.1:1', { WebSocket: world.socketTo(realm) });
  return entrance.enter({ name, password: 'long enough' }, { realm: realm.name });
}

/** They enter the last realm. `travellers` has those who land in its newest zone, which is `log`. */
export async function startTravellers(
  world: PlanetWorld,
  count: number,
): Promise<{ log: number; travellers: Bot[]; all: Bot[] }> {
  const realm = world.realms.at(-1) as RealmPlan;
  const start = async (_: unknown, number: number): Promise<Bot> => {
    await sleep(number * LOG_IN_EVERY_MS);
    const me = await logIn(world, realm, `traveller${number}`);
    await untilDone(() => me.position.enter());
    await sleep(TRIP_MS);
    return new LightBot(me);
  };
  const all = await Promise.all(Array.from({ length: count }, start));
  const log = world.topology.regions.findLast(({ zoneOf }) => zoneOf === realm.region)?.number ?? realm.region;
  const owners = tileOwnersOf(world.topology, realm.region);
  const travellers = all.filter(({ map }) => map && owners.logAt(map.placeOf({ x: 0, y: 0 })) === log);
  prove(travellers.length > 0, 'no traveller has landed in the newest zone. Give the run more travellers');
  return { log, travellers, all };
}

/** Walks each traveller through the portals, to the meadow and back. Returns the number of map changes, or throws. */
export async function travel(travellers: readonly Bot[], roundTrips: number): Promise<number> {
  const maps = Array.from({ length: roundTrips }, () => ['meadow', 'town']).flat();
  const go = async (bot: Bot, number: number): Promise<void> => {
    await sleep((number * TRIP_MS) / travellers.length);
    for (const map of maps) {
      await takePortal(bot);
      await sleep(TRIP_MS);
      mustEqual("a traveller's map", bot.map?.name, map);
    }
  };
  await Promise.all(travellers.map(go));
  return travellers.length * maps.length;
}

/** Starts `count` bots in each realm. They add their calls to `calls`. */
export async function startBots(world: PlanetWorld, count: number, calls: Call[]): Promise<void> {
  const start = async (realm: RealmPlan, number: number): Promise<void> => {
    await sleep(number * LOG_IN_EVERY_MS);
    const entrance = { enter: () => logIn(world, realm, `bot${realm.region}x${number}`) } as Entrance<typeof quest>;
    const { client } = (await startBot(entrance, number)).session;
    timeCalls(client, (call) => calls.push(Object.assign(call, { realm: realm.name })));
  };
  await Promise.all(
    world.realms.flatMap((realm) => Array.from({ length: count }, (_, number) => start(realm, number))),
  );
}
