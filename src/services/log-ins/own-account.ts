// What players who are logged in do with their account: link other services, change the password, see and end their devices.
//
// Player sessions call it. A call that changes what a session may do returns a new session, which the client resumes.
import { type Outcome, rejected } from '../../base/errors.ts';
import { parseCallerArgs } from '../../wire/broken-limits.ts';
import type { Pace } from '../../base/pace.ts';
import type { Secrets } from '../../runtime/ports.ts';
import { type OpenedSession, ownAccountCalls, type Ticket } from '../../wire/calls/calls.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { characterCalls } from '../../wire/accounts/character-calls.ts';
import { EMAIL_ISSUER, emailCalls } from '../../wire/accounts/email.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';
import type { Infer } from '../../wire/schema.ts';
import {
  endDevice,
  hasName,
  linkIdentity,
  logOut,
  proofsOf,
  readAccount,
  setPassword,
  unlinkIdentity,
} from '../../system/proofs.ts';
import { type Account, readCredential } from '../../system/accounts.ts';
import type { AccountLog } from './account-log.ts';
import type { Characters } from './characters.ts';
import type { EmailLogIns } from './email-log-ins.ts';
import type { PasswordGuesses } from './password-guesses.ts';
import type { Caller, LogInLine } from './log-in-line.ts';
import type { Newcomers } from './newcomers.ts';
import type { ProvenTickets } from './proven-tickets.ts';

/** Of each kind: a change costs two slow hashes, or another service a question. */
const CHANGES: Pace = { everyMs: 10_000, burst: 10 };
const NEEDS_PASSWORD = rejected<CommonRefusal>(
  'bad-arguments',
  'a player needs their password to remove their address: call account.unlinkEmail',
);

export interface OwnAccountOptions {
  readonly log: AccountLog;
  /** Where slow hashes wait for their turn. */
  readonly line: LogInLine;
  readonly guesses: PasswordGuesses;
  readonly newcomers: Pick<Newcomers, 'charge'>;
  readonly secrets: Secrets;
  readonly tickets: ProvenTickets;
  readonly characters: Characters;
  readonly emails: EmailLogIns;
}

/** Who asks, and in which session. */
export interface Owner extends OpenedSession {
  readonly caller: Caller;
  readonly address?: string | undefined;
}

/** Throws `InvalidInputError` for what the call doesn't take. */
export type OwnCall = (args: unknown, owner: Owner) => Promise<Outcome<unknown>>;

export class OwnAccount {
  /** By name. */
  readonly calls: ReadonlyMap<string, OwnCall>;
  readonly #o: OwnAccountOptions;

  constructor(options: OwnAccountOptions) {
    this.#o = options;
    const { log, characters } = options;
    this.calls = new Map([
      ['account.link', owned(options, ownAccountCalls.link, (ticket, owner) => this.#link(ticket, owner))],
      [
        'account.unlink',
        owned(options, ownAccountCalls.unlink, async ({ issuer }, owner) =>
          issuer === EMAIL_ISSUER ? NEEDS_PASSWORD : this.#unlink(issuer, owner),
        ),
      ],
      [
        'account.unlinkEmail',
        owned(options, emailCalls.unlinkEmail, ({ password }, owner) => this.#unlinkEmail(password, owner)),
      ],
      [
        'account.changePassword',
        owned(options, ownAccountCalls.changePassword, (asked, owner) => this.#changePassword(asked, owner)),
      ],
      [
        'account.proofs',
        owned(options, ownAccountCalls.proofs, ({ device }, { player }) => this.#proofs(player, device)),
      ],
      [
        'account.endDevice',
        owned(options, ownAccountCalls.endDevice, ({ number }, { player, session }) =>
          log.ask('proofs.endDevice', endDevice, { player, session, number }),
        ),
      ],
      ['account.logOut', owned(options, ownAccountCalls.logOut, ({ device }, owner) => this.#logOut(device, owner))],
      [
        'account.linkEmail',
        owned(
          options,
          emailCalls.linkEmail,
          async ({ device, ...given }, owner) =>
            (await this.#tooEarly('password', owner)) ?? options.emails.link(given, { ...owner, device }),
        ),
      ],
      ['account.characters', owned(options, characterCalls.characters, (_none, owner) => characters.list(owner))],
      [
        'account.createCharacter',
        owned(options, characterCalls.createCharacter, ({ nonce }, owner) => characters.create(nonce, owner)),
      ],
      [
        'account.deleteCharacter',
        owned(options, characterCalls.deleteCharacter, ({ player }, owner) => characters.delete(player, owner)),
      ],
    ]);
  }

  /** A thief's session can't use up the tries of the owner's address. */
  #tooEarly(kind: string, { player, address }: Owner): Promise<Outcome<never> | undefined> {
    return this.#o.guesses.charge(`${kind}/${player}`, address, CHANGES);
  }

  async #link(ticket: Ticket, owner: Owner): Promise<Outcome<unknown>> {
    const { player, session, caller } = owner;
    const early = await this.#tooEarly('link', owner);
    if (early !== undefined) return early;
    return this.#o.tickets.use<unknown>(ticket, { ...caller, marks: ['link', player] }, async (identity) => {
      const { log } = this.#o;
      const linked = await log.askOnce(owner, 'proofs.link', linkIdentity, { player, session, ...identity });
      return linked.kind === 'done'
        ? log.tellEconomy(await log.openInSession({ player, session }, { device: null, caller }))
        : linked;
    });
  }

  #unlink(issuer: string, owner: Owner): Promise<Outcome<unknown>> {
    const { player, session } = owner;
    return this.#o.log.askOnce(owner, 'proofs.unlink', unlinkIdentity, { player, session, issuer });
  }

  /** The address is the owner's way back in, so a stolen session alone must not remove it. */
  #unlinkEmail(password: string, owner: Owner): Promise<Outcome<unknown>> {
    return this.#withAccount(owner, async ({ credential }) =>
      credential.length === 0 || (await this.#o.secrets.verifyPassword(password, credential))
        ? this.#o.emails.notifyingFormer(owner.player, null, () => this.#unlink(EMAIL_ISSUER, owner))
        : rejected('wrong-credentials'),
    );
  }

  /** Runs work that checks the player's password. It counts as a guess, and waits in the line of slow hashes. */
  async #withAccount(
    owner: Owner,
    work: (account: Omit<Account, 'nonce'>) => Promise<Outcome<unknown>>,
  ): Promise<Outcome<unknown>> {
    const { player, session, caller } = owner;
    const key = `password/${player}/${session}`;
    const early = await this.#tooEarly('password', owner);
    if (early !== undefined) return early;
    return this.#o.line.serve({ key, name: key, caller }, async () => {
      const known = await this.#o.log.ask('proofs.account', readAccount, { player });
      return known.kind === 'done' ? work(known.value) : known;
    });
  }

  #changePassword(
    { old, name, password, device }: Infer<typeof ownAccountCalls.changePassword.args>,
    owner: Owner,
  ): Promise<Outcome<unknown>> {
    const { log, secrets } = this.#o;
    const { player, session } = owner;
    return this.#withAccount(owner, async (account) => {
      const { credential } = account;
      const isRight = credential.length === 0 || (old !== null && (await secrets.verifyPassword(old, credential)));
      if (!isRight) {
        if (!(await secrets.verifyPassword(password, credential))) return rejected('wrong-credentials');
        // The answer to the first attempt was lost, unless a player who signed up by e-mail adds a name.
        if (name === null || hasName(account)) return log.openByPassword(account, { device, caller: owner.caller });
      }
      const refusal = credential.length === 0 ? await this.#refusalOfSignUp(name, owner) : undefined;
      if (refusal !== undefined) return refusal;
      // Adding a name changes no password, so the player's services stay linked.
      const hash = isRight ? await secrets.hashPassword(password) : credential;
      const asked = { player, session, name, credential: hash, device: log.hashed(device) };
      const made = await this.#o.emails.notifyingDoubtful(player, () =>
        log.ask('proofs.setPassword', setPassword, asked),
      );
      return log.withToken(log.tellEconomy(made), device !== null);
    });
  }

  /** A first password counts as a sign-up, unless the log is going to refuse its name. */
  async #refusalOfSignUp(name: string | null, { address }: Owner): Promise<Outcome<never> | undefined> {
    if (address === undefined || name === null) return undefined;
    const known = await this.#o.log.ask('accounts.readCredential', readCredential, { name });
    return known.kind === 'done' ? undefined : this.#o.newcomers.charge(address, ['sign-ups']);
  }

  async #logOut(device: string | null, owner: Owner): Promise<Outcome<unknown>> {
    const { player, session } = owner;
    const { log, secrets } = this.#o;
    // Every log and gateway keeps an ended session for a day.
    const early = await this.#tooEarly('log-out', owner);
    if (early !== undefined) return early;
    return log.ask('proofs.logOut', logOut, { player, session, device: device && secrets.digest(device) });
  }

  async #proofs(player: number, own: string | null): Promise<Outcome<unknown>> {
    const found = await this.#o.log.ask('proofs.of', proofsOf, { player });
    if (found.kind !== 'done') return found;
    const { name, hasPassword, identities, devices } = found.value;
    const known = own === null ? undefined : this.#o.secrets.digest(own);
    const shown = devices.map(({ device, ...rest }) => ({ ...rest, isThis: device === known }));
    return {
      ...found,
      value: { name: hasPassword && hasName({ name }) ? name : null, identities, devices: shown },
    };
  }
}

/** Every call about the account passes here, so a later character's session reaches none. */
function owned<Args>(
  { log, characters }: OwnAccountOptions,
  { args }: Pick<Shape<Args, unknown>, 'args'>,
  run: (args: Args, owner: Owner) => Promise<Outcome<unknown>>,
): OwnCall {
  return (given, owner) => {
    const asked = parseCallerArgs(args, given);
    if (!log.hasProofs) return Promise.resolve(log.withoutProofs);
    if (!characters.isOffered) return run(asked, owner).then(forPlayers);
    return characters
      .refusalUnlessAccount(owner)
      .then(async (refusal) => refusal ?? forPlayers(await run(asked, owner)));
  };
}

/** As every log refuses a session that has ended: the client logs in again, and repeats the call. */
function forPlayers(outcome: Outcome<unknown>): Outcome<unknown> {
  return outcome.kind === 'rejected' && outcome.reason === 'session-ended'
    ? rejected<GroupRefusal>('session-expired')
    : outcome;
}
