// Runs the shipped client against sockets that exist only in memory, in virtual time.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Client } from '../../src/client/client.ts';
import { knownCalls } from '../../src/client/known-calls.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

export const GATEWAY = 'ws://a.invalid/v1/ws';
export const LOGGED_IN = { player: 12, session: 40, expiresAtMs: 1.79e12, token: 't40', region: 'eu' };
export const ANN = { name: 'ann', password: 'correct horse' };
const LIMITS = { deadlineMs: 10_000, unavailableMs: 5_000, outstandingMax: 8, waitingMax: 8 };
const STEP_MS = 500;

/** Returns the gateway's messages for one call. */
export type Answers = (call: string, id: number) => readonly string[];

export const admit: Answers = (_, id) => [doneWith(id, JSON.stringify(LOGGED_IN))];

export function doneWith(id: number, json: string): string {
  return `{"id":${id},"outcome":{"kind":"done","value":${json}}}`;
}

/** Returns the result of `play`. Throws if the client throws, or if `play` outlasts the client's deadlines. */
export async function withClient<Value>(answers: Answers, play: (client: Client) => Promise<Value>): Promise<Value> {
  const clock = new VirtualClock();
  const after = (ms: number, then: () => void) => clock.wakeAt(clock.monotonicMs() + ms, then);
  const client = new Client(
    { urls: [GATEWAY], stored: undefined, keepCredentials: true, limits: LIMITS, random: () => 0.5 },
    knownCalls({}),
    socketFor(answers, (then) => after(1, then)),
    { nowMs: () => clock.monotonicMs(), wallMs: () => clock.wallMs(), after },
  );
  const ends: PromiseSettledResult<Value>[] = [];
  void Promise.allSettled([play(client)]).then((settled) => ends.push(...settled));
  while (ends.length === 0 && clock.monotonicMs() < 4 * LIMITS.deadlineMs) {
    clock.advance(STEP_MS);
    await nextTurn();
  }
  client.close();
  if (ends[0]?.status === 'fulfilled') return ends[0].value;
  throw ends[0]?.reason ?? new Error('a call was never settled');
}

function socketFor(answers: Answers, soon: (then: () => void) => void): ConstructorParameters<typeof Client>[2] {
  return class {
    binaryType = '';
    readonly bufferedAmount = 0;
    readonly #listeners = new Map<string, (event: never) => void>();

    constructor() {
      soon(() => this.#listeners.get('open')?.({} as never));
    }

    addEventListener(type: string, listener: (event: never) => void): void {
      this.#listeners.set(type, listener);
    }

    send(text: string | Uint8Array): void {
      for (const { call, id } of [JSON.parse(String(text))].flat())
        for (const data of answers(call, id)) soon(() => this.#listeners.get('message')?.({ data } as never));
    }

    close(): void {
      this.#listeners.clear();
    }
  };
}
