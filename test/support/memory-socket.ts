// Lets the shipped client play in a world of this process, in virtual time.
//
// The counted worlds of `test/costs` and `bench/planet` use it.
import { setImmediate as turn } from 'node:timers/promises';
import type { Socket, SocketConstructor } from '../../src/client/connection.ts';
import type { PlayerLink, PlayerListener } from '../../src/runtime/ports.ts';
import type { VirtualClock } from './virtual-clock.ts';

type Listener = (event: { readonly code: number; readonly data: unknown }) => void;
/** Calls `deliver` later, in order. An opening or a closing has no frame. */
export type Carry = (deliver: () => void, frame?: string | Uint8Array) => void;

let links = 0;

export function memorySocket(
  gateway: PlayerListener | undefined,
  toGateway: Carry,
  toPlayer: Carry,
): SocketConstructor {
  return class implements Socket {
    binaryType = '';
    readonly bufferedAmount = 0;
    readonly #listeners = new Map<string, Listener>();
    readonly #link: PlayerLink = {
      number: ++links,
      sendText: (text) => this.#receive(text, text),
      sendBinary: (bytes) => this.#receive(bytes, new Uint8Array(bytes).buffer),
      queuedBytes: () => 0,
      close: (code) => toPlayer(() => this.#listeners.get('close')?.({ code, data: '' })),
    };

    constructor() {
      gateway?.opened(this.#link);
      toPlayer(() => this.#listeners.get('open')?.({ code: 0, data: '' }));
    }

    addEventListener(type: string, listener: Listener): void {
      this.#listeners.set(type, listener);
    }

    send(data: string | Uint8Array): void {
      toGateway(
        () => (typeof data === 'string' ? gateway?.text(this.#link, data) : gateway?.binary(this.#link, data)),
        data,
      );
    }

    close(): void {
      toGateway(() => gateway?.closed(this.#link));
    }

    #receive(frame: string | Uint8Array, data: unknown): boolean {
      toPlayer(() => this.#listeners.get('message')?.({ code: 0, data }), frame);
      return true;
    }
  };
}

/** A real loop reads all that has arrived before it does deferred work. That is how commands share a write. */
export function deferUntilRead(clock: VirtualClock): void {
  clock.defer = (run) => void clock.wakeAt(clock.monotonicMs(), run);
}

/** Calls `tick` for each millisecond until the work is over. Returns `false` if that takes longer than `msMax`. */
export async function tickUntil(work: Promise<unknown>, msMax: number, tick: () => void): Promise<boolean> {
  const progress = { isOver: false };
  const end = (): void => void (progress.isOver = true);
  work.then(end, end);
  for (let passedMs = 0; !progress.isOver && passedMs <= msMax; passedMs++) {
    tick();
    await turn();
  }
  return progress.isOver;
}
