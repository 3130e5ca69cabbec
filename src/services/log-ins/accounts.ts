// Registering, logging in and resuming: the calls that turn a link into a player's link.
//
// Player sessions call it. Passwords are hashed here at the gateway and never travel further; the
// group that holds accounts sees hashes and opens sessions; the token then proves a session to every
// gateway. Players with a device key, or a ticket of another service, need no slow hash.
import { ByteWriter, isEqual } from '../../base/bytes.ts';
import { type Outcome, rejected } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import type { Cache, Identity } from '../../runtime/ports.ts';
import { readCode } from '../../wire/accounts/access-code.ts';
import { parseCallerArgs } from '../../wire/broken-limits.ts';
import {
  type DeviceProof,
  type LoggedIn,
  type LogIn,
  logInCalls,
  newDevice,
  type NewDevice,
  type Ticket,
} from '../../wire/calls/calls.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { playArgs } from '../../wire/accounts/character-calls.ts';
import { emailCalls } from '../../wire/accounts/email.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';
import { type Infer, nullable } from '../../wire/schema.ts';
import { readCredential, registerAccount } from '../../system/accounts.ts';
import {
  enterAsGuest,
  identify,
  knowsDevice,
  logInByDevice,
  proofs,
  readAccount,
  useCode,
} from '../../system/proofs.ts';
import type { PlayerRoom } from '../core/player-room.ts';
import type { Feature } from '../../world/core/feature.ts';
import { callOf } from '../../world/core/named-calls.ts';
import { AccountLog, type AccountLogOptions, type Credential, type ProvesIdentities } from './account-log.ts';
import { Characters } from './characters.ts';
import { EmailLogIns, type EmailLogInsOptions } from './email-log-ins.ts';
import { PasswordGuesses } from './password-guesses.ts';
import { type Caller, LogInLine, type Turn } from './log-in-line.ts';
import { alwaysCounting, earlyAt } from './networks.ts';
import { Newcomers, type Share } from './newcomers.ts';
import { OwnAccount } from './own-account.ts';
import { ProvenTickets } from './proven-tickets.ts';
import { renew } from './renewals.ts';
import type { RewindGuard } from './rewind-guard.ts';
import { toBase64Url, withHome } from './token.ts';

/** New guests of a whole world, from all addresses together. A launch brings fewer. */
const GUESTS: Pace = { everyMs: 10, burst: 20_000 };
/** Log-ins without a slow hash wait for the log of the accounts alone, which takes many at a time. */
const QUICK_TURNS = { turnsMax: 256, turnMs: 1 };
/** Two or three seconds of work: longer than any crowd of test players makes it. */
const LONG_LINE = 100;
/** Beside the first bytes of tokens and slips, which are signed with the same key. */
const ATTEMPT = 4;
/** Who repeats a registration with its nonce is taken for the one who began it: it can't be short. */
const NONCE_LENGTH_MIN = 16;
const SIGN_UP: readonly Share[] = ['sign-ups', 'newcomers'];

/** Returns the players whom any issuer calls so. */
const FIND = callOf<{ readonly subject: string }, readonly number[]>(proofs as Feature, 'find');

export interface AccountsOptions extends AccountLogOptions, Pick<EmailLogInsOptions, 'mailing'> {
  readonly cache: Cache;
  /** Says when the world has no room for new players. */
  readonly room?: Pick<PlayerRoom, 'isClosed'> | undefined;
  /** Finds out who a player is at another service; absent where none can be asked. */
  readonly identities?: ProvesIdentities | undefined;
}

/** What a frame says of a log-in besides its arguments. */
export interface Entrant {
  readonly caller: Caller;
  /** Makes a repeat the same registration: after `uncertain` ask again with the same one. */
  readonly nonce: string;
  /** Unchecked: the device that the world shall know from then on. */
  readonly device: unknown;
  /** The client's last token, if it sends a password from memory. */
  readonly renews?: string | undefined;
  /** As `PlayerLink` has it. */
  readonly address?: string | undefined;
  /** A ticket that would create a player gets this answer. */
  readonly ifNew?: Outcome<never> | undefined;
}
interface Known extends Entrant {
  readonly device: NewDevice | null;
}

/** Throws `InvalidInputError` for what the call doesn't take. */
type Way = (args: unknown, entrant: Entrant) => Promise<Outcome<LoggedIn>>;

export class Accounts {
  /** The calls that log in, by name; `account.resume` asks no log. */
  readonly ways: ReadonlyMap<string, Way>;
  /** What players who are logged in do with their account. */
  readonly own: OwnAccount;
  readonly #o: AccountsOptions;
  readonly #log: AccountLog;
  readonly #tickets: ProvenTickets;
  readonly #line: LogInLine;
  readonly #quick: LogInLine;
  readonly #newcomers: Newcomers;
  readonly #guesses: PasswordGuesses;
  readonly #emails: EmailLogIns;
  #decoy: Promise<Uint8Array> | undefined;

  constructor(given: AccountsOptions) {
    const { clock, secrets } = given;
    const options = { ...given, cache: alwaysCounting(given.cache, clock) };
    this.#o = options;
    this.#tickets = new ProvenTickets(options);
    this.#log = new AccountLog(options);
    this.#line = new LogInLine(clock, secrets);
    this.#quick = new LogInLine(clock, secrets, QUICK_TURNS);
    this.#newcomers = new Newcomers(options);
    this.#guesses = new PasswordGuesses(options);
    const characters = new Characters({ ...options, log: this.#log, newcomers: this.#newcomers });
    const emails = this.#openEmails();
    this.#emails = emails;
    const tickets = this.#tickets;
    const shared = { log: this.#log, line: this.#line, guesses: this.#guesses, newcomers: this.#newcomers };
    this.own = new OwnAccount({ ...options, ...shared, tickets, characters, emails });
    const play = way({ args: playArgs }, (asked, { caller }) =>
      this.#quickly(`${asked.player} ${asked.token}`, caller, () => characters.play(asked)),
    );
    this.ways = new Map([
      ['account.register', once(logInCalls.register, (who, entrant) => this.#register(who, entrant))],
      ['account.logIn', way(logInCalls.logIn, (who, entrant) => this.#logIn(who, entrant))],
      ['account.enterAsGuest', way(logInCalls.enterAsGuest, (device, entrant) => this.#enterAsGuest(device, entrant))],
      ['account.logInByDevice', way(logInCalls.logInByDevice, (proof, entrant) => this.#logInByDevice(proof, entrant))],
      ['account.logInBy', way(logInCalls.logInBy, (ticket, entrant) => this.#logInBy(ticket, entrant))],
      ['account.logInByCode', way(logInCalls.logInByCode, (given, entrant) => this.#logInByCode(given, entrant))],
      ['account.play', play],
      ['account.logInByEmail', way(emailCalls.logInByEmail, (who, entrant) => emails.logIn(who, entrant))],
      [
        'account.registerByEmail',
        once(emailCalls.registerByEmail, (given, entrant) => emails.register(given, entrant)),
      ],
      ['account.resetPassword', once(emailCalls.resetPassword, (given, entrant) => emails.reset(given, entrant))],
    ]);
  }

  #openEmails(): EmailLogIns {
    return new EmailLogIns({
      ...this.#o,
      log: this.#log,
      newcomers: this.#newcomers,
      passwords: {
        inTurn: (who, caller, work) => this.#inTurn('register', { who, caller }, work),
        logIn: (who, asker, find) => this.#logIn(who, asker, find),
        refusalOfNew: (network) => this.#refusalOfNew(network, SIGN_UP),
      },
    });
  }

  /** Mails a code. It needs no log-in. Throws `InvalidInputError` for what the call doesn't take. */
  sendCode(args: unknown, { address }: Entrant): Promise<Outcome<null>> {
    return this.#emails.sendCode(parseCallerArgs(emailCalls.sendCode.args, args), address);
  }

  get guard(): RewindGuard {
    return this.#log.guard;
  }

  /** How many players wait in line to be let in. */
  waiting(): number {
    return this.#line.count() + this.#quick.count();
  }

  /** What an operator should know while many players wait to be let in; `undefined` while few do. */
  trouble(): string | undefined {
    const waiting = this.waiting();
    if (waiting < LONG_LINE)
      return this.guard.trouble() ?? this.#newcomers.trouble() ?? this.#o.mailing.sender.trouble();
    return `${waiting} players wait in line to log in, and all get in one after another. More gateways, on cores of their own, shorten the wait`;
  }

  /**
   * Trusts the token's signature. The wall clock only spares an expired session the way to the groups,
   * which judge by the log's time.
   */
  resume(token: string): Outcome<LoggedIn> {
    const session = this.#log.read(token);
    if (session === undefined) return rejected('token-invalid');
    return session.expiresAtMs <= this.#o.clock.wallMs() ? rejected('token-expired') : { kind: 'done', value: session };
  }

  /** Returns a token for the same session with this home, or `undefined` if a rewind has lost the session. */
  withHome(token: string, shard: number): string | undefined {
    return withHome(this.#o.secrets, token, this.guard.rewind, shard);
  }

  async #register(who: LogIn, { nonce, caller, device, address }: Known): Promise<Outcome<LoggedIn>> {
    const { name, password } = who;
    return this.#inTurn('register', { who, caller }, async (turn) => {
      const known = await this.#log.ask('accounts.readCredential', readCredential, { name });
      if (known.kind !== 'done' && known.kind !== 'rejected') return known;
      // An earlier attempt that has made the hash was counted already.
      const isNew = known.kind === 'rejected';
      const counted = turn.credential === undefined ? address : undefined;
      const refusal = isNew ? await this.#refusalOfNew(counted, SIGN_UP) : undefined;
      if (refusal !== undefined) return refusal;
      // Of a name that is taken it is either its own repeat or `name-taken`: no hash would be stored, so none is made.
      const credential =
        known.kind === 'done'
          ? known.value.credential
          : (turn.credential ??= await this.#o.secrets.hashPassword(password));
      const made = await this.#log.ask('accounts.register', registerAccount, { name, nonce, credential });
      if (made.kind !== 'done' || device === null || !this.#log.hasProofs) return this.#log.withToken(made);
      const opened = await this.#log.openInSession(made.value, { device, caller });
      // A repeat of the registration gets the same answer after a new password.
      return opened.kind === 'rejected' && opened.reason === 'session-ended' ? rejected('name-taken') : opened;
    });
  }

  /** `wrong-credentials` tells neither by its words nor by its time whether the name exists. */
  async #logIn(
    who: LogIn,
    { caller, device, renews }: Known,
    find = (): Promise<Outcome<Credential>> =>
      this.#log.ask('accounts.readCredential', readCredential, { name: who.name }),
  ): Promise<Outcome<LoggedIn>> {
    const { password } = who;
    return this.#inTurn('log-in', { who, caller }, async (turn) => {
      const known = await find();
      if (known.kind === 'rejected') {
        await this.#o.secrets.verifyPassword(password, await this.#decoyHash());
        return rejected('wrong-credentials');
      }
      if (known.kind !== 'done') return known;
      const { credential } = known.value;
      if (turn.credential === undefined || !isEqual(turn.credential, credential)) {
        if (!(await this.#o.secrets.verifyPassword(password, credential))) return rejected('wrong-credentials');
        turn.credential = credential;
        this.#guesses.passed(`log-in/${who.name}`, caller.address);
      }
      return renews === undefined
        ? this.#log.openByPassword(known.value, { device, caller })
        : renew(this.#log, { account: known.value, token: renews, device, caller, nowMs: this.#o.clock.wallMs() });
    });
  }

  /** A repeat with the same key finds the same player, since the client has made it. */
  #enterAsGuest(device: NewDevice, { caller, address }: Known): Promise<Outcome<LoggedIn>> {
    return this.#quickly(device.device, caller, async () => {
      const hashed = this.#log.hashed(device);
      const refusal = await this.#refusalOfNew(address);
      if (refusal !== undefined) {
        // The first attempt may have made the guest.
        const known = await this.#log.ask('proofs.knowsDevice', knowsDevice, { device: hashed.device });
        if (known.kind !== 'done') return known;
        if (!known.value.isKnown) return refusal;
      }
      const retryAfterMs = await earlyAt(this.#o.cache, 'guests', GUESTS);
      if (retryAfterMs > 0) return { kind: 'unavailable', retryAfterMs };
      return this.#log.withToken(await this.#log.ask('proofs.enterAsGuest', enterAsGuest, hashed), true);
    });
  }

  #logInByDevice({ device, key, keyNumber, next }: DeviceProof, { caller }: Known): Promise<Outcome<LoggedIn>> {
    const { digest } = this.#o.secrets;
    return this.#quickly(device, caller, async () => {
      const hashed = { device: digest(device), key: digest(key), next: digest(next), keyNumber };
      const outcome = await this.#log.ask('proofs.logInByDevice', logInByDevice, hashed);
      if (outcome.kind !== 'done') return outcome;
      const { session } = outcome.value;
      return session === null ? rejected('signed-out') : this.#log.withToken({ ...outcome, value: session }, true);
    });
  }

  #logInBy(ticket: Ticket, entrant: Known): Promise<Outcome<LoggedIn>> {
    const { nonce, device, address } = entrant;
    // The nonce is optional. Without a device either, only the address tells callers apart.
    const marks = ['log-in', nonce, device?.key, nonce === '' && device === null ? address : undefined];
    return this.#tickets.use(ticket, { ...entrant.caller, marks }, (identity, caller) =>
      this.#logInAs(identity, { ...entrant, caller }),
    );
  }

  #logInAs({ issuer, subject }: Identity, { caller, device, address, ifNew }: Known): Promise<Outcome<LoggedIn>> {
    return this.#quickly(`${issuer} ${subject}`, caller, async () => {
      if (this.#isFull || address !== undefined || ifNew !== undefined) {
        const known = await this.#log.ask(FIND.name, FIND.shape, { subject });
        if (known.kind !== 'done') return known;
        const refusal = known.value.length === 0 ? (ifNew ?? (await this.#refusalOfNew(address))) : undefined;
        if (refusal !== undefined) return refusal;
      }
      const opened = await this.#log.askToLogIn(
        'proofs.identify',
        identify,
        {
          issuer,
          subject,
          device: this.#log.hashed(device),
        },
        caller,
      );
      return this.#log.withToken(opened, device !== null);
    });
  }

  /** Counts a new account for this address. Returns why it can't be made now, or `undefined`. */
  async #refusalOfNew(address: string | undefined, shares?: readonly Share[]): Promise<Outcome<never> | undefined> {
    return this.#isFull ? rejected('world-full') : this.#newcomers.charge(address, shares);
  }

  get #isFull(): boolean {
    return this.#o.room?.isClosed === true;
  }

  async #logInByCode(
    { code: typed, name, password }: Infer<typeof logInCalls.logInByCode.args>,
    { caller, device }: Known,
  ): Promise<Outcome<LoggedIn>> {
    const code = readCode(typed);
    if (!this.#log.hasProofs) return this.#log.withoutProofs;
    if (code === undefined) return rejected('wrong-code');
    const { player } = code;
    // Nobody can guess 80 bits. So guesses count for the code, and a stranger's don't make its player wait.
    return this.#inTurn(
      'log-in',
      { who: { name: this.#o.secrets.digest(code.code), password }, caller },
      async (turn) => {
        const known = await this.#log.ask('proofs.account', readAccount, { player });
        if (known.kind !== 'done') return known.kind === 'rejected' ? rejected('wrong-code') : known;
        // The code seeds the salt, so the stored hash proves which code has set the password.
        turn.credential ??= await this.#o.secrets.hashPassword(password, code.code);
        const asked = {
          player,
          code: this.#o.secrets.digest(code.code),
          name,
          credential: turn.credential,
          device: this.#log.hashed(device),
        };
        const used = await this.#log.ask('proofs.useCode', useCode, asked);
        const isLate =
          used.kind === 'rejected' && used.reason === 'wrong-code' && isEqual(turn.credential, known.value.credential);
        // The answer to the first attempt was lost, and the code is used up.
        return isLate
          ? this.#log.openByPassword(known.value, { device, caller })
          : this.#log.withToken(used, device !== null);
      },
    );
  }

  /** `key`: nobody else can send it. */
  #quickly(key: string, caller: Caller, work: () => Promise<Outcome<LoggedIn>>): Promise<Outcome<LoggedIn>> {
    if (!this.#log.hasProofs) return Promise.resolve(this.#log.withoutProofs);
    const name = this.#o.secrets.digest(key);
    return this.#quick.serve({ key: name, name, caller }, work);
  }

  /**
   * One who asks again is known by name and password, which nobody else has; only a digest of them is kept. Each new pair
   * counts as a guess, so that nobody finds a password by the place that it has in the line.
   */
  async #inTurn(
    call: 'register' | 'log-in',
    { who: { name, password }, caller }: { readonly who: LogIn; readonly caller: Caller },
    work: (turn: Turn) => Promise<Outcome<LoggedIn>>,
  ): Promise<Outcome<LoggedIn>> {
    const attempt = new ByteWriter().u8(ATTEMPT).text(name).text(password).finish();
    const key = toBase64Url(this.#o.secrets.sign(attempt));
    const early = this.#line.knows(key) ? undefined : await this.#guesses.charge(`${call}/${name}`, caller.address);
    return early ?? this.#line.serve({ key, name, caller }, work);
  }

  /** A hash that no password fits, made once: checking against it takes as long as the real thing. */
  #decoyHash(): Promise<Uint8Array> {
    this.#decoy ??= this.#o.secrets.hashPassword('nobody').catch((cause: unknown) => {
      this.#decoy = undefined;
      throw cause;
    });
    return this.#decoy;
  }
}

const mayBeDevice = nullable(newDevice);

/** A way that the world takes only once. Its nonce tells a repeat from another caller. */
function once<Args>(...[shape, run]: Parameters<typeof way<Args>>): Way {
  const missing: CommonRefusal = 'command-id-missing';
  return way(shape, async (args, entrant) =>
    entrant.nonce.length < NONCE_LENGTH_MIN
      ? rejected(missing, 'commandId must be 128 random bits as text, the same for every repeat')
      : run(args, entrant),
  );
}

function way<Args>(
  { args }: Pick<Shape<Args, unknown>, 'args'>,
  run: (args: Args, entrant: Known) => Promise<Outcome<LoggedIn>>,
): Way {
  return (given, entrant) =>
    run(parseCallerArgs(args, given), { ...entrant, device: mayBeDevice.parse(entrant.device, 'device') });
}
