// Words the world's mails, and hands them to the studio's mailer.
//
// `email-log-ins.ts` calls it, and never waits for it: the time of an answer must not show whether a mail went out.
// A mailer runs as one try of an effect, with the same secrets, limits and care for messages. No log queues a mail,
// because it would then store the code. A player whose mail is lost asks for another.
import type { Clock, EffectHost, Logger } from '../../runtime/ports.ts';
import type { Mail, Mailer } from '../../wire/accounts/email.ts';
import { toJsonBytes } from '../../world/sagas/effects.ts';
import { type TriedEffect, tryEffect } from '../sagas/effect-try.ts';

const TRY_MS = 30_000;
const UNDER_WAY_MAX = 200;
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
  #underWay = 0;
  #failure: { readonly text: string; readonly atMs: number; readonly count: number } | undefined;

  constructor(options: MailSenderOptions) {
    this.#o = options;
  }

  /** Whether the mailer has all the mails that it may have at once. */
  get isBusy(): boolean {
    return this.#underWay >= UNDER_WAY_MAX;
  }

  send({ to, purpose, code }: Pick<Mail, 'to' | 'purpose' | 'code'>): void {
    const [subject, first] = WORDS[purpose];
    const text = [first, ...(code === null ? [] : [code, ONCE]), ...(purpose === 'removed' ? [] : [NOT_YOU])].join(
      '\n\n',
    );
    const mail = { to, purpose, code, subject, text };
    const { clock, showMail } = this.#o;
    if (showMail !== undefined) return showMail(mail);
    this.#underWay += 1;
    // The player's answer leaves first.
    clock.wakeAt(clock.monotonicMs() + 1, () => this.#try(mail));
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

  #try(mail: Mail): void {
    const mailer = this.#o.mailer();
    const effect: TriedEffect | undefined = mailer && {
      secrets: mailer.secrets ?? [],
      tryMs: TRY_MS,
      refuses: [],
      readInput: (given) => given,
      readResult: () => null,
      run: (_input, { secrets, signal }) => mailer.send(mail, { secrets, signal }),
    };
    tryEffect(effect, { call: 'email.send', key: mail.purpose, args: toJsonBytes(null) }, this.#o, (said) => {
      this.#underWay -= 1;
      const [count, atMs] = [(this.#failure?.count ?? 0) + 1, this.#o.clock.monotonicMs()];
      this.#failure = said.outcome === 'done' ? undefined : { text: said.reason, atMs, count };
    });
  }
}
