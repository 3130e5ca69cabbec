// Plays a recording into the client of one checkout, and prints what a frame costs as JSON.
//
// `client-frames.ts` runs it as a process: `replay.ts CHECKOUT RECORDING GAME`. No socket or timer is real.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { deserialize } from 'node:v8';
import type { Me } from '../../examples/quest/bots/bot.ts';
import type quest from '../../examples/quest/world.ts';
import type { Socket } from '../../src/client/connection.ts';
import type * as Shipped from '../../src/client/index.ts';
import { allocatedBy, countCalls } from '../../test/costs/counters.ts';
import { restartClientTime, useClientTime } from '../planet/client-time.ts';
import { prove } from '../proof.ts';
import { LightBot } from '../whole-game/light-bot.ts';
import { ADDRESS, digestEvents, type Recording, type TapeEvent } from './tape.ts';

export interface FrameCosts {
  readonly microseconds: number;
  readonly calls: number;
  readonly allocatedBytes: number;
}

/** So many clients play each tape while the time is measured. Fewer would fit into the processor's caches. */
const COPIES = 6;

type Listener = (event: { readonly code: number; readonly data: unknown }) => void;

const [checkout = '', file = '', game] = process.argv.slice(2);
const { tapes, warmAtMs, endAtMs } = deserialize(readFileSync(file)) as Recording;
const { connect } = (await import(pathToFileURL(join(checkout, 'src/client/index.ts')).href)) as typeof Shipped;

/** A shipped client whose gateway is a tape. */
class Replayer {
  readonly #listeners = new Map<string, Listener>();
  readonly #entered: (me: Me) => void;
  #me: Me | undefined;

  constructor(entered: (me: Me) => void) {
    this.#entered = entered;
  }

  take(event: TapeEvent): void {
    if (event.kind === 'message') this.#listeners.get('message')?.({ code: 0, data: event.data });
    else if (event.kind === 'call') void this.#me?.session.client.ask(event.call, event.args);
    else if (event.kind === 'open') this.#listeners.get('open')?.({ code: 0, data: '' });
    else void this.#enter();
  }

  async #enter(): Promise<void> {
    const listeners = this.#listeners;
    class WebSocket implements Socket {
      binaryType = '';
      readonly bufferedAmount = 0;
      send(): void {}
      close(): void {}
      addEventListener(type: string, listener: Listener): void {
        listeners.set(type, listener);
      }
    }
    const me = await connect<typeof quest>(ADDRESS, { WebSocket }).enter({ name: 'bot', password: 'long enough' });
    await me.position.enter().orThrow();
    this.#me = new LightBot(me).me;
    this.#entered(me);
  }
}

/** After a page has read `figures`, the client remembers each change for smooth drawing. */
function playGame({ position }: Me): void {
  if (game !== 'page') return;
  position.on(() => {});
  prove(position.figures.length > 0, 'a page has nothing to draw');
}

function takeStep({ players, event }: { readonly players: readonly Replayer[]; readonly event: TapeEvent }): void {
  for (const player of players) player.take(event);
}

/** Plays the warm-up, and returns a function that plays the rest. */
async function warmUp(copies: number, entered: (me: Me, tape: number) => void): Promise<() => Promise<void>> {
  const clock = restartClientTime(0);
  const steps = tapes
    .flatMap(({ events }, tape) => {
      const players = Array.from({ length: copies }, () => new Replayer((me) => entered(me, tape)));
      // A bot's call comes before the messages of its millisecond.
      return events.map((event) => ({ players, event, turn: event.atMs - Number(event.kind === 'call') / 2 }));
    })
    .sort((one, other) => one.turn - other.turn);
  const turns = [...Map.groupBy(steps, ({ turn }) => turn).values()];
  const playUntil = async (untilMs: number): Promise<void> => {
    const fromMs = clock.monotonicMs();
    for (const turn of turns) {
      const atMs = turn[0]?.event.atMs ?? 0;
      if (atMs <= fromMs || atMs > untilMs) continue;
      clock.advance(atMs - clock.monotonicMs());
      turn.forEach(takeStep);
      await new Promise((resolve) => process.nextTick(resolve));
    }
    clock.advance(untilMs - clock.monotonicMs());
  };
  await playUntil(warmAtMs);
  return () => playUntil(endAtMs);
}

async function measureTime(frames: number): Promise<Omit<FrameCosts, 'calls'>> {
  const play = await warmUp(COPIES, playGame);
  let microseconds = 0;
  const bytes = await allocatedBy(async () => {
    const before = process.cpuUsage();
    await play();
    const { user, system } = process.cpuUsage(before);
    microseconds = user + system;
  });
  return { microseconds: microseconds / frames / COPIES, allocatedBytes: bytes / frames / COPIES };
}

/** Counting turns V8's compilers off, so it comes last. */
async function measureCalls(frames: number): Promise<number> {
  const calls = await countCalls();
  const play = await warmUp(1, playGame);
  await calls();
  await play();
  return (await calls()) / frames;
}

async function checkEvents(): Promise<void> {
  const digests = new Map<number, () => string>();
  const play = await warmUp(1, (me, tape) => digests.set(tape, digestEvents(me)));
  await play();
  const wrong = tapes.filter(({ digest }, tape) => digests.get(tape)?.() !== digest);
  prove(wrong.length === 0, `${wrong.length} games have heard other events than in the recording`);
}

useClientTime();
const frames = tapes.flatMap(({ events }) => events).filter(({ kind, atMs }) => kind === 'message' && atMs > warmAtMs);
const time = await measureTime(frames.length);
await checkEvents();
const costs: FrameCosts = { ...time, calls: await measureCalls(frames.length) };
process.stdout.write(JSON.stringify(costs));
