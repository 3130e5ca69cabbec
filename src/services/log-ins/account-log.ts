// The way to the log that has the accounts: asks it, and makes tokens for the sessions that it opens.
//
// `accounts.ts` and `own-account.ts` ask through it. The only services that know calls of a feature: those that no player may make.
import { invariant, type Outcome, rejected } from '../../base/errors.ts';
import type { Secrets } from '../../runtime/ports.ts';
import { EMAILS } from '../../wire/accounts/email.ts';
import type { LoggedIn, NewDevice, OpenedSession } from '../../wire/calls/calls.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import {
  ACCOUNT_SESSIONS,
  type GroupRefusal,
  isBoundSession,
  isSessionRefusal,
  serviceCommand,
} from '../../wire/calls/command.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';
import { NOTE_SESSION, noteSession } from '../../wire/economy/restriction-calls.ts';
import { openSession } from '../../system/accounts.ts';
import { confirmLogIn, MAY_BE_LATE, openByPassword, openInSession } from '../../system/proofs.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { KnownShards } from '../calls/shard-calls.ts';
import type { Caller } from './log-in-line.ts';
import { RewindGuard, type RewindGuardOptions } from './rewind-guard.ts';
import { issueToken, readToken, readTokenSince, signingAfter, type TokenFacts } from './token.ts';

const UNKNOWN: GroupRefusal & CommonRefusal = 'unknown-call';
/** A client with a place stays on its link. */
const ASK_AGAIN: Outcome<never> = { kind: 'unavailable', retryAfterMs: 50, place: 1 };

export interface AccountLogOptions extends RewindGuardOptions {
  readonly calls: RewindGuardOptions['calls'] & Pick<GroupCalls, 'ask'>;
  readonly secrets: Secrets;
  /** Names the region of players without a position. A publish or a new realm may change it. */
  readonly region: () => string;
  readonly shards?: Pick<KnownShards, 'calls'> | undefined;
  /** With realms, `realm-door.ts` finds each session's home. */
  leavesUnplaced?(): boolean;
}

/** Finds out who a player is at another service, such as Google or Steam. */
export interface ProvesIdentities {
  /** Rejects as `unknown-service` or `ticket-refused`. */
  prove(
    service: string,
    ticket: string,
    nonce: string | null,
  ): Promise<Outcome<{ readonly issuer: string; readonly subject: string }>>;
}

/** A player and the hash of their password. */
export interface Credential {
  readonly player: number;
  readonly credential: Uint8Array;
}

/** Says who logs in, and which device the world shall know from then on. */
export interface Opener {
  readonly caller: Caller;
  readonly device: NewDevice | null;
}

/** A session as the log opened it. Only `proofs` says whether the player is a guest. */
export type Opened = OpenedSession & { readonly isGuest?: boolean };

export class AccountLog {
  readonly guard: RewindGuard;
  readonly #o: AccountLogOptions;
  /** Has the doubt for which each link was last told to ask again. */
  readonly #doubts = new WeakMap<Caller['link'], string>();
  #lastNumber = 0;

  constructor(options: AccountLogOptions) {
    this.#o = options;
    this.guard = new RewindGuard(options);
  }

  /** A world with its own `accounts` may lack the stock feature `proofs`. */
  get hasProofs(): boolean {
    return this.#o.calls.hasStock('proofs.open');
  }

  /** What a log-in comes to that needs proofs, where there are none. */
  get withoutProofs(): Outcome<never> {
    return rejected(UNKNOWN, 'players of this world log in by name and password');
  }

  /** Whether the world has the option `email`. */
  get hasEmails(): boolean {
    return this.#o.calls.find(`${EMAILS}.issue`) !== undefined;
  }

  ask<Args, Value>(name: string, shape: Shape<Args, Value>, args: Args): Promise<Outcome<Value>> {
    return new Promise((settle) => this.guard.serve(name, shape, args, settle));
  }

  /**
   * Asks for a session. If the log-in may be late, the client must ask again on the same link (`late-log-ins.ts`).
   * A client that has got in at another gateway doesn't, although its link here may seem to stand.
   */
  async askToLogIn<Args>(
    name: string,
    shape: Shape<Args, Opened>,
    args: Args,
    { link }: Caller,
  ): Promise<Outcome<Opened>> {
    let outcome = await this.ask(name, shape, args);
    const known = this.#doubts.get(link);
    if (known !== undefined && known === doubtIn(outcome)) {
      const confirmed = await this.ask('proofs.confirm', confirmLogIn, { doubt: known });
      if (confirmed.kind === 'done') outcome = await this.ask(name, shape, args);
    }
    const doubt = doubtIn(outcome);
    if (doubt === undefined) return outcome;
    this.#doubts.set(link, doubt);
    return ASK_AGAIN;
  }

  /**
   * Asks a command that the log must run only once, because a late copy would undo the owner's next one.
   * The time numbers these commands, and each one ends all earlier ones, also those of the owner's former gateway.
   */
  async askOnce<Args, Value>(
    owner: OpenedSession,
    name: string,
    shape: Shape<Args, Value>,
    args: Args,
  ): Promise<Outcome<Value>> {
    const number = (this.#lastNumber = Math.max(this.#lastNumber + 1, Math.floor(this.#o.clock.wallMs())));
    const head = {
      session: ACCOUNT_SESSIONS + owner.session,
      sessionExpiresAtMs: owner.expiresAtMs,
      number,
      answeredBelow: number,
    };
    const [call, body] = [this.#o.calls.find(name), serviceCommand({ name, shape }, args, head)];
    invariant(call !== undefined, `the world has the call ${name}`);
    const outcome = await new Promise<Outcome<Value>>((resolve) =>
      this.guard.whenSafe(name, (settle) => this.#o.calls.ask({ call, value: shape.value, body, settle }), resolve),
    );
    // The owner can act on the end of their session, but on no other refusal of the gateway's.
    const hasEnded = outcome.kind === 'rejected' && outcome.reason === 'session-expired';
    return isSessionRefusal(outcome) && !hasEnded ? { kind: 'uncertain' } : outcome;
  }

  /** Logs a player in whose password fits this hash. Rejects as `wrong-credentials` if the hash has changed since. */
  openByPassword({ player, credential }: Credential, { device, caller }: Opener): Promise<Outcome<LoggedIn>> {
    return this.#open(player, device, () =>
      this.askToLogIn(
        'proofs.openByPassword',
        openByPassword,
        { player, credential, device: this.hashed(device) },
        caller,
      ),
    );
  }

  /** Gives a player their next session. Rejects as `session-ended` if this one has ended. */
  openInSession(
    { player, session }: Pick<OpenedSession, 'player' | 'session'>,
    { device, caller }: Opener,
  ): Promise<Outcome<LoggedIn>> {
    return this.#open(player, device, () =>
      this.askToLogIn('proofs.openInSession', openInSession, { player, session, device: this.hashed(device) }, caller),
    );
  }

  /** `byProof` checks the proof and opens the session in one entry, so no new password can come in between. */
  async #open(
    player: number,
    device: NewDevice | null,
    byProof: () => Promise<Outcome<Opened>>,
  ): Promise<Outcome<LoggedIn>> {
    if (this.hasProofs) return this.withToken(await byProof(), device !== null);
    return this.withToken(await this.ask('accounts.openSession', openSession, { player }));
  }

  /** The session ends at `latestEndMs`, if that comes before its usual end. */
  async withToken(
    opened: Outcome<Opened>,
    isRemembered = false,
    latestEndMs: number = Infinity,
  ): Promise<Outcome<LoggedIn>> {
    if (opened.kind !== 'done') return opened;
    const { player, session, expiresAtMs: usualEndMs, isGuest = false } = opened.value;
    const expiresAtMs = Math.min(usualEndMs, latestEndMs);
    if (isBoundSession(session)) this.tellEconomy(opened);
    // The world may accept a loss while the shard is looked up.
    const secrets = signingAfter(this.#o.secrets, this.guard.rewind);
    const shards = this.#o.shards?.calls;
    const isUnplaced = this.#o.leavesUnplaced?.() === true;
    const shard = isUnplaced ? 0 : ((await shards?.homeOf(player)) ?? 0);
    const token = issueToken(secrets, {
      player,
      session,
      expiresAtMs,
      shorterByMs: usualEndMs - expiresAtMs,
      shard,
      isGuest,
      isHome: shards?.hasHomes === true,
      isUnplaced,
    });
    return {
      ...opened,
      value: { player, session, expiresAtMs, token, region: this.#o.region(), isGuest, isRemembered },
    };
  }

  /**
   * Tells the economy of a session that binds or frees its player's goods. The log-in doesn't wait, so it works without the economy.
   * If the note is lost, the player's next command there does the same.
   */
  tellEconomy<Session extends Opened>(opened: Outcome<Session>): Outcome<Session> {
    const { calls } = this.#o;
    if (opened.kind !== 'done' || !calls.hasStock(NOTE_SESSION)) return opened;
    const { player, session, isGuest: mayBeGuest = false } = opened.value;
    calls.serve(NOTE_SESSION, noteSession, { player, session, mayBeGuest }, () => {});
    return opened;
  }

  /** Reads a token of this world, unless a rewind has lost its session. */
  factsIn(token: string): TokenFacts | undefined {
    return readTokenSince(this.#o.secrets, token, this.guard.rewind);
  }

  /** The session of a token that players may still resume with. */
  read(token: string): LoggedIn | undefined {
    const facts = this.factsIn(token);
    if (facts === undefined || this.#namesLostHome(token, facts)) return undefined;
    const { player, session, expiresAtMs, isGuest = false } = facts;
    return { player, session, expiresAtMs, token, region: this.#o.region(), isGuest, isRemembered: false };
  }

  /** A session that a restore has kept may have travelled to a later realm. Its player would wait for that one for good. */
  #namesLostHome(token: string, { shard = 0, isHome }: TokenFacts): boolean {
    const [{ rewind }, { secrets, shards }] = [this.guard, this.#o];
    if (isHome !== true || shard === 0 || shards?.calls?.logs.includes(shard) === true) return false;
    return rewind !== undefined && readToken(signingAfter(secrets, rewind), token) === undefined;
  }

  /** The world keeps no secret. */
  hashed<Device extends NewDevice>(device: Device): Device;
  hashed(device: NewDevice | null): NewDevice | null;
  hashed(device: NewDevice | null): NewDevice | null {
    const { secrets } = this.#o;
    return device && { ...device, device: secrets.digest(device.device), key: secrets.digest(device.key) };
  }
}

function doubtIn(outcome: Outcome<unknown>): string | undefined {
  return outcome.kind === 'rejected' && outcome.reason === MAY_BE_LATE ? outcome.detail : undefined;
}
