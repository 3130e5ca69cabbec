// Records what the bots of `whole-game` receive in a simulated world. The recording is the same on every machine.
import { type Me, sleep } from '../../examples/quest/bots/bot.ts';
import type quest from '../../examples/quest/world.ts';
import type { SocketConstructor } from '../../src/client/connection.ts';
import { connect, type Entrance } from '../../src/client/index.ts';
import { WATCH } from '../../src/wire/clients/live-queries.ts';
import { restartClientTime, useClientTime, useRealTime } from '../planet/client-time.ts';
import { PlanetWorld } from '../planet/world.ts';
import { prove } from '../proof.ts';
import { forgetBots, startBot } from '../whole-game/quest-bots.ts';
import { ADDRESS, digestEvents, type Recording, START_MS, type Tape, type TapeEvent } from './tape.ts';

/** They fill a channel of the town and one of the meadow. */
const BOTS = 50;
const LOG_IN_EVERY_MS = 50;
const WARM_UP_SECONDS = 15;
const SECONDS = 20;
const SEED = 1;

export async function record(): Promise<Recording> {
  useClientTime();
  try {
    await import('bluemarble/register');
    const { default: game } = await import('../../examples/quest/world.ts');
    const clock = restartClientTime(SEED);
    const world = new PlanetWorld(game, clock, SEED);
    clock.advance(START_MS);
    await world.grow(1, 0);
    const [realm] = world.realms;
    prove(realm !== undefined, 'the world has no realm');
    const starts = Array.from({ length: BOTS }, (_, number) => recordBot(world.socketTo(realm), number));
    const cuts = await world.run("the bots' log-in", Promise.all(starts));
    await world.pass(WARM_UP_SECONDS);
    const warmAtMs = performance.now();
    await world.pass(SECONDS);
    const tapes = cuts.map((cut) => cut());
    const calls = tapes.flatMap(({ events }) => events).filter(({ kind, atMs }) => kind === 'call' && atMs > warmAtMs);
    prove(calls.length > BOTS, `the bots have made only ${calls.length} calls`);
    return { tapes, warmAtMs, endAtMs: performance.now() };
  } finally {
    forgetBots();
    useRealTime();
  }
}

/** Starts a bot. The result returns its tape so far. */
async function recordBot(Socket: SocketConstructor, number: number): Promise<() => Tape> {
  await sleep(number * LOG_IN_EVERY_MS);
  const events: TapeEvent[] = [{ kind: 'enter', atMs: performance.now() }];
  const enter = (): Promise<Me> =>
    connect<typeof quest>(ADDRESS, { WebSocket: tapped(Socket, events) }).enter({
      name: `bot${number}`,
      password: 'long enough',
    });
  const me = await startBot({ enter } as Entrance<typeof quest>, number);
  const digest = digestEvents(me);
  const { client } = me.session;
  const ask = client.ask.bind(client);
  client.ask = (call, args, options) => {
    // A client repeats its watches by itself.
    if (call !== WATCH) events.push({ kind: 'call', atMs: performance.now(), call, args });
    return ask(call, args, options);
  };
  return () => ({ events: [...events], digest: digest() });
}

function tapped(Socket: SocketConstructor, events: TapeEvent[]): SocketConstructor {
  return class extends Socket {
    override addEventListener(type: string, listener: (event: never) => void): void {
      super.addEventListener(type as 'message', (event) => {
        if (type === 'open' || type === 'message')
          events.push({ kind: type, atMs: performance.now(), data: event.data });
        listener(event as never);
      });
    }
  };
}
