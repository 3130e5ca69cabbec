// A gateway without a network: it keeps accounts and sessions, describes calls, and answers as it is told.
//
// `Socket` is what a client is given as its WebSocket. Everything arrives in the order in which it was sent.
import type { Outcome } from '../../src/base/errors.ts';
import type { Socket, SocketConstructor } from '../../src/client/connection.ts';
import type { DescribedCalls } from '../../src/wire/calls/described-calls.ts';
import {
  closings,
  formatOutcome,
  formatPush,
  parsePlayerFrame,
  type PlayerFrame,
} from '../../src/wire/clients/player.ts';

interface Account {
  readonly player: number;
  readonly password: string;
}

export class TinyGateway {
  readonly accounts: Map<string, Account> = new Map();
  readonly asked: PlayerFrame[] = [];
  readonly urls: string[] = [];
  /** By call; any other is done with `null`. */
  readonly answers: Map<string, Outcome<unknown>> = new Map();
  /** `undefined`: a gateway of the first releases. */
  described: DescribedCalls | undefined;
  areSessionsOver = false;
  /** Answers to the next log-ins: each has to ask again. */
  line: { readonly place: number }[] = [];
  /** Called whenever a client asks. */
  notify: () => void = () => undefined;
  /** Nobody listens at its address. */
  isDown = false;
  readonly Socket: SocketConstructor;
  readonly #links = new Set<FakeSocket>();

  constructor(described?: DescribedCalls) {
    this.described = described;
    const received = (link: FakeSocket, text: string): void => this.#received(link, text);
    const opened = (link: FakeSocket): void => {
      if (this.isDown) link.end(1006);
      else this.#links.add(link);
    };
    const { urls } = this;
    this.Socket = class extends FakeSocket {
      constructor(url: string) {
        super(received);
        urls.push(url);
        opened(this);
      }
    };
  }

  push(push: string, value: unknown): void {
    for (const link of this.#links) link.notify(formatPush(push, JSON.stringify(value)));
  }

  /** Frames of motion or of things. */
  show(frames: readonly Uint8Array[]): void {
    for (const link of this.#links) for (const frame of frames) link.notify(frame.slice().buffer);
  }

  /** As a gateway does whose node stops. */
  leave(): void {
    for (const link of this.#links) link.end(closings['node-leaving'].code);
    this.#links.clear();
  }

  calls(): readonly string[] {
    return this.asked.map(({ call }) => call);
  }

  #received(link: FakeSocket, text: string): void {
    const frame = parsePlayerFrame(text);
    this.asked.push(frame);
    this.notify();
    const outcome =
      this.answers.get(frame.call) ??
      (frame.call.startsWith('account.') ? this.#account(frame) : { kind: 'done', value: null });
    const isIn = frame.call.startsWith('account.') && outcome.kind === 'done';
    if (isIn && frame.calls !== undefined && this.described !== undefined && frame.calls !== this.described.version) {
      link.notify(formatPush('calls', JSON.stringify(this.described)));
    }
    link.notify(formatOutcome(frame.id, outcome));
  }

  #account({ call, args }: PlayerFrame): Outcome<unknown> {
    const {
      name = '',
      password = '',
      token,
    } = args as { readonly name?: string; readonly password?: string; readonly token?: string };
    if (call === 'account.resume') return this.areSessionsOver ? refused('token-expired') : loggedIn(Number(token));
    const waits = this.line.shift();
    if (waits !== undefined) return { kind: 'unavailable', retryAfterMs: 20, ...waits };
    const known = this.accounts.get(name);
    if (call === 'account.logIn')
      return known?.password === password ? loggedIn(known.player) : refused('wrong-credentials');
    if (known !== undefined) return refused('name-taken');
    const player = this.accounts.size + 1;
    this.accounts.set(name, { player, password });
    return loggedIn(player);
  }
}

function refused(reason: string): Outcome<unknown> {
  return { kind: 'rejected', reason };
}

function loggedIn(player: number): Outcome<unknown> {
  return {
    kind: 'done',
    value: { player, session: player * 1_000, expiresAtMs: 86_400_000, token: String(player), region: 'eu' },
  };
}

type Listener = (event: { readonly code: number; readonly data: unknown }) => void;

class FakeSocket implements Socket {
  binaryType = '';
  readonly bufferedAmount = 0;
  readonly #received: (link: FakeSocket, text: string) => void;
  readonly #listeners = new Map<string, Listener[]>();
  #isOver = false;

  constructor(received: (link: FakeSocket, text: string) => void) {
    this.#received = received;
    queueMicrotask(() => this.#notify('open', {}));
  }

  addEventListener(type: string, listener: Listener): void {
    this.#listeners.set(type, [...(this.#listeners.get(type) ?? []), listener]);
  }

  send(data: string | Uint8Array): void {
    if (typeof data === 'string') queueMicrotask(() => this.#isOver || this.#received(this, data));
  }

  close(): void {
    this.end(1000);
  }

  notify(data: string | ArrayBuffer): void {
    queueMicrotask(() => this.#notify('message', { data }));
  }

  end(code: number): void {
    if (this.#isOver) return;
    this.#isOver = true;
    queueMicrotask(() => {
      for (const listener of this.#listeners.get('close') ?? []) listener({ code, data: undefined });
    });
  }

  #notify(type: string, event: { readonly data?: unknown }): void {
    if (this.#isOver) return;
    for (const listener of this.#listeners.get(type) ?? []) listener({ code: 0, data: event.data });
  }
}
