// One simulated player of a running world: logs in, acts, pauses and acts again.
//
// The crowd has as many as were asked for, a drill some of each kind. The owner says what the player does next, and
// who takes notes of the calls. Players of the simulator are `sim/play/client.ts`.
import type { Outcome } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import type { ArgsOf, CallOptions, Client, LogIn, PlayCall, ValueOf } from '../client/index.ts';
import { retryUntilDecided, pause } from './insist.ts';
import type { OutcomeKind } from './tally.ts';

/** A request of a player to the world. */
export interface AskedCall extends CallOptions {
  readonly player: number;
  readonly call: string;
  readonly args: unknown;
}

/** Gets each request before it is sent, and returns what takes its outcome. */
export type Note = (asked: AskedCall) => (outcome: Outcome<unknown>) => void;

export class Player {
  readonly client: Client;
  readonly #random: Random;
  readonly #notes: readonly Note[];

  constructor(o: { readonly client: Client; readonly random: Random; readonly notes: readonly Note[] }) {
    this.client = o.client;
    this.#random = o.random;
    this.#notes = o.notes;
  }

  /** Their number in the world; 0 before they logged in. */
  get number(): number {
    return this.client.player;
  }

  /** For a part of what they do, so that a new draw there changes nothing else. */
  random(part: string): Random {
    return this.#random.split(part);
  }

  call<Name extends PlayCall>(call: Name, args: ArgsOf<Name>, options?: CallOptions): Promise<Outcome<ValueOf<Name>>> {
    return this.noted({ call, args, ...options }, () => this.client.call(call, args, options));
  }

  /** A call that was drawn, and has no type here. */
  ask({ call, args }: Pick<AskedCall, 'call' | 'args'>, options?: CallOptions): Promise<Outcome<unknown>> {
    return this.noted({ call, args, ...options }, () => this.client.ask(call, args, options));
  }

  async noted<Value>(asked: Omit<AskedCall, 'player'>, send: () => Promise<Outcome<Value>>): Promise<Outcome<Value>> {
    const answered = this.#notes.map((note) => note({ ...asked, player: this.number }));
    const outcome = await send();
    for (const note of answered) note(outcome);
    return outcome;
  }

  /** Makes the account, or logs in if an earlier run has made it; false when the world did not let them in. */
  async logIn(account: LogIn, giveUp: AbortSignal, isKnown: boolean = false): Promise<boolean> {
    const { client } = this;
    const register = () => this.noted({ call: 'account.register', args: null }, () => client.register(account));
    const logIn = () => this.noted({ call: 'account.logIn', args: null }, () => client.logIn(account));
    const first = await retryUntilDecided(isKnown ? logIn : register, giveUp);
    const outcome = first?.kind === 'rejected' ? await retryUntilDecided(isKnown ? register : logIn, giveUp) : first;
    return outcome?.kind === 'done';
  }

  /** Acts and pauses in turn until `closing`; resolves when the last call has its outcome. */
  async play(
    act: (random: Random) => Promise<unknown>,
    [pauseMsMin, pauseMsMax]: readonly [number, number],
    closing: AbortSignal,
  ): Promise<void> {
    const pauses = this.#random.split('pauses');
    const actions = this.#random.split('actions');
    while (await pause(pauses.integer(pauseMsMin, pauseMsMax), closing)) await act(actions);
  }
}

/** Counts each call with the time that it took. */
export function timed(record: (call: string, kind: OutcomeKind, durationMs: number) => void): Note {
  return ({ call }) => {
    const askedMs = performance.now();
    return ({ kind }) => record(call, kind, performance.now() - askedMs);
  };
}
