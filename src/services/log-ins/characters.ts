// Answers the calls about an account's characters, and logs a link in as one of them.
//
// `accounts.ts` and `own-account.ts` call it. It only passes a verified session on: the log decides what that may do.
import { type Outcome, rejected } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import type { Cache } from '../../runtime/ports.ts';
import { createCharacter, deleteCharacter, listCharacters, playCharacter } from '../../system/characters.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { LoggedIn, OpenedSession } from '../../wire/calls/calls.ts';
import { CHARACTERS, type PlayArgs } from '../../wire/accounts/character-calls.ts';
import { isBoundSession } from '../../wire/calls/command.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { PlayerRoom } from '../core/player-room.ts';
import type { AccountLog } from './account-log.ts';
import type { Newcomers } from './newcomers.ts';

/** Limits the log entries and sessions of one account. All 16 characters can renew at once several times. */
const ENTRIES: Pace = { everyMs: 2_000, burst: 100 };
const NO_CHARACTERS = rejected(
  'unknown-call',
  'This world has one character for each account. For more, write world({ … }, { stock: [], characters: 3 })',
);

export interface CharactersOptions {
  readonly log: AccountLog;
  readonly calls: Pick<GroupCalls, 'find'>;
  readonly cache: Pick<Cache, 'charge'>;
  readonly newcomers: Pick<Newcomers, 'charge'>;
  readonly room?: Pick<PlayerRoom, 'isClosed'> | undefined;
}

export class Characters {
  readonly #o: CharactersOptions;

  constructor(options: CharactersOptions) {
    this.#o = options;
  }

  list(session: OpenedSession): Promise<Outcome<unknown>> {
    return this.#ask('list', listCharacters, askerOf(session));
  }

  /** A character counts as a new player of its address. */
  async create(
    nonce: string,
    session: OpenedSession & { readonly address?: string | undefined },
  ): Promise<Outcome<unknown>> {
    const { newcomers, room } = this.#o;
    return (
      (await this.#refusal(session)) ??
      (await newcomers.charge(session.address, ['characters', 'newcomers'])) ??
      this.#ask('create', createCharacter, { ...askerOf(session), nonce, isFull: room?.isClosed === true })
    );
  }

  async delete(player: number, session: OpenedSession): Promise<Outcome<unknown>> {
    return (await this.#refusal(session)) ?? this.#ask('delete', deleteCharacter, { ...askerOf(session), player });
  }

  async play({ token, player }: PlayArgs): Promise<Outcome<LoggedIn>> {
    const { log } = this.#o;
    const claimed = log.factsIn(token);
    const refusal = claimed && (await this.#refusal(claimed));
    if (refusal !== undefined) return refusal;
    // The world may have accepted a loss meanwhile, which ends tokens.
    const session = log.factsIn(token);
    if (session === undefined) return rejected('token-invalid');
    const opened = await this.#ask('play', playCharacter, { ...askerOf(session), player });
    if (opened.kind === 'rejected' && opened.reason === 'session-ended') return rejected('token-expired');
    // The account may have stopped being a guest since this character last played. `withToken` reports bound sessions.
    if (opened.kind === 'done' && !isBoundSession(opened.value.session)) log.tellEconomy(opened);
    return log.withToken(opened, false, session.expiresAtMs);
  }

  /** Refuses a later character's session. The call itself deals with a session that has ended. */
  async refusalUnlessAccount(session: OpenedSession): Promise<Outcome<never> | undefined> {
    const listed = await this.list(session);
    if (listed.kind === 'rejected') return listed.reason === 'not-the-account' ? listed : undefined;
    return listed.kind === 'done' ? undefined : listed;
  }

  async #refusal({ player }: OpenedSession): Promise<Outcome<never> | undefined> {
    if (!this.isOffered) return NO_CHARACTERS;
    const early = await this.#o.cache.charge(`characters/${player}`, ENTRIES);
    return early.kind === 'done' && early.value > 0 ? { kind: 'unavailable', retryAfterMs: early.value } : undefined;
  }

  #ask<Args, Value>(call: string, shape: Shape<Args, Value>, args: Args): Promise<Outcome<Value>> {
    return this.isOffered ? this.#o.log.ask(`${CHARACTERS}.${call}`, shape, args) : Promise.resolve(NO_CHARACTERS);
  }

  /** Whether the world has the option `characters`. */
  get isOffered(): boolean {
    return this.#o.calls.find(`${CHARACTERS}.play`) !== undefined;
  }
}

function askerOf({ player: account, session, expiresAtMs }: OpenedSession) {
  return { account, session, expiresAtMs };
}
