// Words the world's mails, and hands them to the studio's mailer.
//
// `email-log-ins.ts` calls it, and never waits for it: the time of an answer must not show whether a mail went out.
// A mailer runs as one try of an effect, with the same secrets, limits and care for messages. Mails wait in memory,
// because a log would store the code. A player whose mail is lost asks for another.
import { noteLimit } from '../../base/reached-limits.ts';
import type { Clock, EffectHost, Logger } from '../../runtime/ports.ts';
import type { Mail, Mailer } from '../../wire/accounts/email.ts';
import { toJsonBytes } from '../../world/sagas/effects.ts';
import { type TriedEffect, tryEffect } from '../sagas/effect-try.ts';
import { MailQueue, type TryResult } from './mail-queue.ts';

const TRY_MS = 30_000;
/** A mail counts as failed after this many deferrals, although its tries go on. */
const DEFERRALS_REPORTED = 4;
/** With these HTTP statuses, a service asks for a later try. */
const BUSY_STATUSES: readonly unknown[] = [408, 429, 502, 503];
/** With these causes, `fetch` hasn't reached the service. */
const UNREACHED_CODES: readonly unknown[] = ['ECONNREFUSED', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'];
/** A mistyped address fails too, so `status` reports only this many failures in a row. */
const FAILURES_REPORTED = 3;
/** It reports them for this long, unless a later mail goes out. */
const REPORTED_MS = 600_000;
const NOT_YOU = "If you didn't ask for this, ignore this mail. Nothing has changed.";
const ONCE = 'It works once, for one hour. Never give it to anybody, not even to support.';
const WORDS: Readonly<Record<Mail['purpose'], readonly [subject: string, first: string]>> = {
  verify: ['Confirm your e-mail address', 'Enter this code in the game to confirm your address:'],
  reset: ['Reset your password', 'Enter this code in the game to set a new password:'],
  taken: ['You already have an account', 'This address already has an account. Log in, or reset your password.'],
  removed: [
    'Your address was removed from your account',
    "Somebody who knows your password has replaced or removed this address. If that wasn't you, reset your password " +
      'in the game with this address, within seven days. If no code comes, ask support.',
  ],
};

export interface MailSenderOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly effects?: EffectHost | undefined;
  /** Gets each mail in place of the mailer. */
  readonly showMail?: ((mail: Mail) => void) | undefined;
  /** Returns the mailer of today's code. */
  readonly mailer: () => Mailer | undefined;
}

export class MailSender {
  readonly #o: MailSenderOptions;
  readonly #queue: MailQueue;
  #failure: { readonly text: string; readonly atMs: number; readonly count: number } | undefined;

  constructor(options: MailSenderOptions) {
    this.#o = options;
    this.#queue = new MailQueue(options.clock);
  }

  /** Whether so many mails wait that players must ask for their codes later. */
  get isBusy(): boolean {
    return this.#queue.isFull;
  }

  send({ to, purpose, code }: Pick<Mail, 'to' | 'purpose' | 'code'>): void {
    const [subject, first] = WORDS[purpose];
    const text = [first, ...(code === null ? [] : [code, ONCE]), ...(purpose === 'removed' ? [] : [NOT_YOU])].join(
      '\n\n',
    );
    const mail = { to, purpose, code, subject, text };
    const { showMail } = this.#o;
    if (showMail !== undefined) return showMail(mail);
    this.#queue.add({
      attempt: (tries, ended) => this.#try(mail, tries, ended),
      dropped: () => noteLimit('unsent-mails'),
    });
  }

  /** Returns a warning for operators, or `undefined` while mails go out. */
  trouble(): string | undefined {
    const { clock, effects, showMail } = this.#o;
    if (showMail !== undefined || effects === undefined) return undefined;
    const missing = this.#o.mailer()?.secrets?.find((name) => (effects.secret(name) ?? '') === '');
    if (missing !== undefined) return `players get no mails, because this gateway's environment lacks ${missing}`;
    const failure = this.#failure;
    if (failure === undefined || failure.count < FAILURES_REPORTED) return undefined;
    if (clock.monotonicMs() - failure.atMs > REPORTED_MS) return undefined;
    return `the option email failed to send the last ${failure.count} mails: ${failure.text}. Look for effect-failed in the node's log`;
  }

  #try(mail: Mail, tries: number, ended: (result: TryResult) => void): void {
    const mailer = this.#o.mailer();
    let isDeferred = false;
    const effect: TriedEffect | undefined = mailer && {
      secrets: mailer.secrets ?? [],
      tryMs: TRY_MS,
      refuses: [],
      readInput: (given) => given,
      readResult: () => null,
      async run(_input, { secrets, signal }) {
        try {
          return await mailer.send(mail, { secrets, signal });
        } catch (cause) {
          isDeferred = isDeferral(cause);
          throw cause;
        }
      },
    };
    tryEffect(effect, { call: 'email.send', key: mail.purpose, args: toJsonBytes(null) }, this.#o, (said) => {
      if (said.outcome === 'done') this.#failure = undefined;
      else this.#noteFailure(said.reason, isDeferred ? tries === DEFERRALS_REPORTED : tries <= DEFERRALS_REPORTED);
      ended(said.outcome === 'done' ? 'sent' : isDeferred ? 'deferred' : 'failed');
    });
  }

  /** `counts` is true at most once for each mail. */
  #noteFailure(text: string, counts: boolean): void {
    this.#failure = { text, atMs: this.#o.clock.monotonicMs(), count: (this.#failure?.count ?? 0) + Number(counts) };
  }
}

/** Whether a mailer's error says that the mail didn't go out, and that a later try may work. */
function isDeferral(error: unknown): boolean {
  const { isTemporary, status, cause } = Object(error) as Readonly<Record<string, unknown>>;
  if (typeof isTemporary === 'boolean') return isTemporary;
  return BUSY_STATUSES.includes(status) || UNREACHED_CODES.includes(Object(cause).code);
}
