// Log-ins by e-mail at a gateway: mails codes, and takes them back for a sign-up, a link or a new password.
//
// `accounts.ts` and `own-account.ts` offer its calls. The log decides (`system/emails.ts`), so all gateways agree.
// 1. Without a right code or password, a caller gets the same answers for known and unknown addresses, after the same
//    questions to the log.
// 2. A code leaves this file only in its mail. The log gets digests that need the world's key, and end with a restore.
import { ByteWriter } from '../../base/bytes.ts';
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { Cache, Entropy, Secrets } from '../../runtime/ports.ts';
import {
  findAddress,
  findFormerAddress,
  issueCode,
  linkAddress,
  MAILS_FROM_NETWORK,
  MAILS_TO_ADDRESS,
  registerAddress,
  resetByAddress,
} from '../../system/emails.ts';
import { proofsOf, readAccount } from '../../system/proofs.ts';
import { CODE_BYTES, formatDigits, readDigits } from '../../wire/accounts/access-code.ts';
import {
  type CodeRequest,
  type EmailCode,
  EMAIL_ISSUER,
  type EmailLogIn,
  EMAILS,
  mailboxOf,
  readAddress,
} from '../../wire/accounts/email.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { LoggedIn, LogIn, NewDevice, OpenedSession } from '../../wire/calls/calls.ts';
import type { AccountLog, Credential, Opened, Opener } from './account-log.ts';
import type { Caller, Turn } from './log-in-line.ts';
import type { MailSender } from './mail-sender.ts';
import { earlyAt, earlyIn, siteOf } from './networks.ts';
import type { Newcomers } from './newcomers.ts';
import { signingAfter, toBase64Url } from './token.ts';

/** Beside the first bytes of tokens and slips, which are signed with the same key. */
const DIGEST = 40;
/** This many of a code's 16 digits select its row. */
const SELECTOR_LENGTH = 4;
const NO_EMAIL = rejected('no-email', 'the world file lacks the option email');
const BAD_EMAIL = rejected('bad-email');
const WRONG_CODE = rejected('wrong-code');
const TOO_MANY_MAILS = rejected('too-many-mails');
const NOT_NOW: Outcome<never> = { kind: 'unavailable', retryAfterMs: 1_000 };

type Purpose = CodeRequest['purpose'];
type Entering = Promise<Outcome<LoggedIn>>;

/** The caller who wants to log in. */
export interface Asker {
  readonly caller: Caller;
  readonly nonce: string;
  readonly device: NewDevice | null;
  readonly renews?: string | undefined;
  /** The player's network. */
  readonly address?: string | undefined;
}

/** The work that log-ins by name and by e-mail share. */
export interface PasswordWork {
  /** Waits in the line of slow hashes, and counts a guess for `who.name`. */
  inTurn(who: LogIn, caller: Caller, work: (turn: Turn) => Entering): Entering;
  /** Checks the password of the player whom `find` returns. It takes as long if there is none. */
  logIn(who: LogIn, asker: Asker, find: () => Promise<Outcome<Credential>>): Entering;
  refusalOfNew(network: string | undefined): Promise<Outcome<never> | undefined>;
}

export interface EmailLogInsOptions {
  readonly log: AccountLog;
  readonly secrets: Secrets;
  readonly cache: Cache;
  readonly passwords: PasswordWork;
  readonly newcomers: Pick<Newcomers, 'charge'>;
  readonly mailing: { readonly entropy: Entropy; readonly sender: MailSender };
}

export class EmailLogIns {
  readonly #o: EmailLogInsOptions;

  constructor(options: EmailLogInsOptions) {
    this.#o = options;
  }

  sendCode({ email, purpose }: CodeRequest, from: string | undefined): Promise<Outcome<null>> {
    return this.#withAddress(email, async (to) => {
      const { mailing } = this.#o;
      if (mailing.sender.isBusy) return NOT_NOW;
      const network = from === undefined ? null : this.#digest('network', from);
      // The log has the real count. This one spares it the entries of a flood.
      if (await this.#isFlood(from)) return TOO_MANY_MAILS;
      const address = await this.#countedAs(purpose, to);
      if (address === undefined) return TOO_MANY_MAILS;
      const isFormer = purpose === 'reset' && (await this.#isFormer(to));
      if (typeof isFormer === 'object') return isFormer;
      const known = await this.#find(to);
      if (known.kind !== 'done' && known.kind !== 'rejected') return known;
      const owner = known.kind === 'done' ? known.value.player : 0;
      const code = formatDigits(mailing.entropy.bytes(CODE_BYTES));
      const issued = await this.#ask('issue', issueCode, {
        ...this.#coded(purpose, to, code),
        owner,
        address,
        network,
      });
      if (issued.kind !== 'done') return issued.kind === 'rejected' ? rejected(issued.reason) : issued;
      const isUseful = isFormer || (purpose === 'reset') === (owner !== 0);
      if (isUseful) mailing.sender.send({ to, purpose, code });
      else if (purpose === 'verify') mailing.sender.send({ to, purpose: 'taken', code: null });
      return done(null);
    });
  }

  async #isFlood(from: string | undefined): Promise<boolean> {
    return from !== undefined && (await earlyIn(this.#o, siteOf(from), { name: 'mails', ...MAILS_FROM_NETWORK })) > 0;
  }

  /**
   * Returns the key under which the log counts this mail, or `undefined` if its mailbox has had enough. A code works
   * only for its own address, so aliases never use up the plain address's share. Resets reach only verified addresses.
   */
  async #countedAs(purpose: Purpose, to: string): Promise<string | undefined> {
    const own = this.#digest('address', purpose, to);
    if (purpose === 'reset') return own;
    const mailbox = this.#digest('mailbox', mailboxOf(to));
    const early = await earlyAt(this.#o.cache, `mailbox/${mailbox}`, MAILS_TO_ADDRESS);
    if (mailboxOf(to) === to) return own;
    return early > 0 ? undefined : mailbox;
  }

  /** Returns whether the address can still reset its former player's password, or why the log gave no answer. */
  async #isFormer(email: string): Promise<boolean | Outcome<never>> {
    const found = await this.#o.log.ask(`${EMAILS}.findFormer`, findFormerAddress, { email });
    // A leader of the previous release doesn't know the query.
    return found.kind === 'done' ? found.value.isFormer : found.kind !== 'rejected' && found;
  }

  /** Runs a change that gives the player the address `next`, or none. Their former address then gets a mail. */
  async notifyingFormer<Value>(
    player: number,
    next: string | null,
    change: () => Promise<Outcome<Value>>,
    hasChanged: (value: Value) => boolean = () => true,
  ): Promise<Outcome<Value>> {
    const known = await this.#addressOf(player);
    if (known.kind !== 'done') return known;
    const to = known.value;
    const outcome = await change();
    // After a lost answer, the repeat would no longer find the former address.
    const mayHaveChanged = outcome.kind === 'uncertain' || (outcome.kind === 'done' && hasChanged(outcome.value));
    if (mayHaveChanged && to !== undefined && to !== next)
      this.#o.mailing.sender.send({ to, purpose: 'removed', code: null });
    return outcome;
  }

  /** Runs a change of the password, which may remove a doubtful address. That address then gets a mail. */
  async notifyingDoubtful<Value>(player: number, change: () => Promise<Outcome<Value>>): Promise<Outcome<Value>> {
    const before = await this.#addressOf(player);
    if (before.kind !== 'done') return before;
    const [to, outcome] = [before.value, await change()];
    if (to === undefined) return outcome;
    const after = await this.#addressOf(player);
    if (after.kind === 'done' && after.value === undefined)
      this.#o.mailing.sender.send({ to, purpose: 'removed', code: null });
    return outcome;
  }

  async #addressOf(player: number): Promise<Outcome<string | undefined>> {
    const ways = await this.#o.log.ask('proofs.of', proofsOf, { player });
    if (ways.kind !== 'done') return ways;
    return { ...ways, value: ways.value.identities.find(({ issuer }) => issuer === EMAIL_ISSUER)?.subject };
  }

  logIn({ email, password }: EmailLogIn, asker: Asker): Entering {
    return this.#withAddress(email, (address) =>
      this.#o.passwords.logIn({ name: this.#digest('log-in', address), password }, asker, () => this.#find(address)),
    );
  }

  register(given: EmailCode, asker: Asker): Entering {
    return this.#withCode('verify', given, asker, async (asked, turn) => {
      // An earlier attempt that has made the hash was counted already.
      const refusal = await this.#o.passwords.refusalOfNew(turn.credential === undefined ? asker.address : undefined);
      if (refusal !== undefined) return refusal;
      turn.credential ??= await this.#o.secrets.hashPassword(given.password);
      return this.#ask('register', registerAddress, { ...asked, credential: turn.credential });
    });
  }

  reset(given: EmailCode, asker: Asker): Entering {
    return this.#withCode('reset', given, asker, async (asked, turn) => {
      turn.credential ??= await this.#o.secrets.hashPassword(given.password);
      return this.#ask('reset', resetByAddress, { ...asked, credential: turn.credential });
    });
  }

  /** An existing password must be right. Otherwise a stolen session could add an address, and then reset the password. */
  link(given: EmailCode, { player, session, ...asker }: Omit<Asker, 'nonce'> & OpenedSession): Entering {
    const { log, secrets } = this.#o;
    return this.#withCode('verify', given, { ...asker, nonce: `link ${session}` }, async (asked) => {
      const known = await log.ask('proofs.account', readAccount, { player });
      if (known.kind !== 'done') return known;
      const hasPassword = known.value.credential.length > 0;
      if (hasPassword && !(await secrets.verifyPassword(given.password, known.value.credential)))
        return rejected('wrong-credentials');
      const refusal = hasPassword ? undefined : await this.#o.newcomers.charge(asker.address, ['sign-ups']);
      if (refusal !== undefined) return refusal;
      const credential = hasPassword ? known.value.credential : await secrets.hashPassword(given.password);
      const link = () => this.#ask('link', linkAddress, { ...asked, credential, player, session });
      return this.notifyingFormer(player, asked.email, link, (made) => made.session !== null);
    }).then((outcome) => log.tellEconomy(outcome));
  }

  /** Runs `use` in the line of slow hashes, and makes a token for the session that it opens. */
  #withCode(
    purpose: Purpose,
    { email: typed, code: typedCode, password }: EmailCode,
    { caller, nonce, device }: Asker,
    use: (asked: CodeUse, turn: Turn) => Promise<Outcome<{ readonly session: Opened | null }>>,
  ): Entering {
    const { log, passwords } = this.#o;
    return this.#withAddress(typed, async (email) => {
      const code = readDigits(typedCode);
      if (code === undefined) return WRONG_CODE;
      const coded = this.#coded(purpose, email, code);
      const asked = { ...coded, email, attempt: this.#digest('attempt', nonce), device: log.hashed(device) };
      // Guesses count for the code, so a stranger's guesses don't make the address's owner wait.
      return passwords.inTurn({ name: coded.selector, password: code + password }, caller, async (turn) => {
        const used = await use(asked, turn);
        if (used.kind === 'rejected' && used.reason === 'repeated')
          return this.#again({ email, password }, { device, caller });
        if (used.kind !== 'done') return used.kind === 'rejected' ? rejected(used.reason) : used;
        const { session } = used.value;
        return session === null ? WRONG_CODE : log.withToken({ ...used, value: session }, device !== null);
      });
    });
  }

  /** The answer to the first attempt was lost. The player gets in only while the password is still the account's. */
  async #again({ email, password }: EmailLogIn, opener: Opener): Entering {
    const known = await this.#find(email);
    if (known.kind !== 'done') return known.kind === 'rejected' ? WRONG_CODE : known;
    const isRight = await this.#o.secrets.verifyPassword(password, known.value.credential);
    return isRight ? this.#o.log.openByPassword(known.value, opener) : WRONG_CODE;
  }

  async #withAddress<Value>(
    typed: string,
    work: (address: string) => Promise<Outcome<Value>>,
  ): Promise<Outcome<Value>> {
    if (!this.#o.log.hasEmails) return NO_EMAIL;
    const address = readAddress(typed);
    return address === undefined ? BAD_EMAIL : work(address);
  }

  #find(email: string): Promise<Outcome<Credential>> {
    return this.#ask('find', findAddress, { email });
  }

  /** The log gets a published option some moments after this gateway. */
  async #ask<Args, Value>(call: string, shape: Shape<Args, Value>, args: Args): Promise<Outcome<Value>> {
    const outcome = await this.#o.log.ask(`${EMAILS}.${call}`, shape, args);
    return outcome.kind === 'rejected' && outcome.reason === 'unknown-call' ? NOT_NOW : outcome;
  }

  /** A code works only for its own address and purpose. */
  #coded(purpose: Purpose, address: string, code: string): Pick<CodeUse, 'selector' | 'code'> {
    return {
      selector: this.#digest('selector', purpose, address, code.slice(0, SELECTOR_LENGTH)),
      code: this.#digest('code', purpose, address, code),
    };
  }

  #digest(...words: readonly string[]): string {
    const { secrets, log } = this.#o;
    const facts = new ByteWriter().u8(DIGEST).text(JSON.stringify(words)).finish();
    return secrets.digest(toBase64Url(signingAfter(secrets, log.guard.rewind).sign(facts)));
  }
}

interface CodeUse {
  readonly email: string;
  readonly selector: string;
  readonly code: string;
  readonly attempt: string;
  readonly device: NewDevice | null;
}
