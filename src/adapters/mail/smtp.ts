// Sends the world's mails by SMTP, through the optional package nodemailer.
//
// World files pass `smtpMailer` as the option `email`, and `services/log-ins/mail-sender.ts` calls it.
import { InvalidInputError } from '../../base/errors.ts';
import { type Mail, type Mailer, readAddress } from '../../wire/accounts/email.ts';
import { DRIVER, greetingOf, rethrowMarked, smtpDriver, smtpServerAt } from './smtp-driver.ts';

/** The options of `smtpMailer`. */
export interface SmtpOptions {
  /** The sender, such as `My Game <accounts@example.com>`. */
  readonly from: string;
  /**
   * The environment variable that has the server's address, such as `smtps://user:password@mail.example.com`. The default
   * is `SMTP_URL`.
   */
  readonly secret?: string;
  /** Words a mail in place of the English default. */
  readonly compose?: (mail: Mail) => { readonly subject: string; readonly text: string; readonly html?: string };
}

/** Returns the option `email` for a world that sends its mails by SMTP. It needs the package `nodemailer`. */
export function smtpMailer({ from, secret = 'SMTP_URL', compose = (mail) => mail }: SmtpOptions): Mailer {
  if (typeof from !== 'string' || !from.includes('@') || /[\r\n]/.test(from))
    throw new InvalidInputError(
      "smtpMailer needs the sender on one line: write from: 'My Game <accounts@example.com>'",
    );
  const mailer: Mailer = {
    secrets: [secret],
    async send(mail, { secrets }) {
      if (readAddress(mail.to) !== mail.to) throw new InvalidInputError('a mail needs one plain address');
      const { subject, text, html } = compose(mail);
      const server = { ...smtpServerAt(secrets[secret] ?? ''), name: greetingOf(from) };
      const transport = (await smtpDriver()).createTransport(server);
      try {
        await transport
          .sendMail({ from, to: { name: '', address: mail.to }, subject, text, html })
          .catch(rethrowMarked);
      } finally {
        transport.close();
      }
    },
  };
  return Object.assign(mailer, { driver: DRIVER });
}

/** Whether `smtpMailer` has made this mailer. */
export function usesSmtp(mailer: Mailer | undefined): boolean {
  return mailer !== undefined && 'driver' in mailer && mailer.driver === DRIVER;
}
