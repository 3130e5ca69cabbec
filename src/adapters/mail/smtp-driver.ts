// Loads nodemailer, turns a mail server's address into its options, and reads its errors.
//
// It's apart from `smtp.ts`, so that the package's public types don't need nodemailer.
// Invariant: a password or a code leaves this machine only over TLS, to a server with a valid certificate.
import { domainToASCII } from 'node:url';
import type { SMTPTransportOptions } from 'nodemailer';
import { InvalidInputError } from '../../base/errors.ts';
import { isLoopback } from '../../base/host.ts';
import { missingDriver } from '../node/keys/engine-tls.ts';

/** nodemailer's own limits reach ten minutes. */
const STEP_MS = 10_000;
export const DRIVER = 'nodemailer';
/**
 * With these failures, the server hasn't got the mail. `ECONNECTION` is less sure, but a busy server may just close the
 * connection, and a second mail does less harm than none.
 */
const UNREACHED: readonly unknown[] = [
  'ECONNECTION',
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EAI_AGAIN',
  'CONNECT_TIMEOUT',
  'GREETING_TIMEOUT',
];

/** A failure as nodemailer reports it. */
interface SmtpFailure extends NodeJS.ErrnoException {
  readonly responseCode?: number;
  readonly originalCode?: string;
  readonly timeoutType?: string;
}

/** Throws `StartError` with what to install. */
export function smtpDriver(): Promise<typeof import('nodemailer')> {
  return import('nodemailer').catch(missingDriver(DRIVER, 'smtpMailer'));
}

/** Returns nodemailer's options. It ignores the address's query, by which nodemailer would turn TLS off or log mails. */
export function smtpServerAt(address: string): SMTPTransportOptions {
  const url = URL.parse(address.trim());
  if (url === null || !['smtp:', 'smtps:'].includes(url.protocol) || url.hostname === '') {
    // Nodes log the code, and no message.
    const error = new InvalidInputError("the mail server's address must begin with smtps:// or smtp://");
    throw Object.assign(error, { code: 'BAD_SMTP_URL' });
  }
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const secure = url.protocol === 'smtps:';
  const auth = { user: decodeURIComponent(url.username), pass: decodeURIComponent(url.password) };
  return {
    host,
    port: Number(url.port) || (secure ? 465 : 587),
    secure,
    requireTLS: !secure && !isLoopback(host),
    ignoreTLS: !secure && isLoopback(host),
    ...(auth.user !== '' && { auth }),
    dnsTimeout: STEP_MS,
    connectionTimeout: STEP_MS,
    greetingTimeout: STEP_MS,
    socketTimeout: STEP_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  };
}

/**
 * Returns the sender's domain, by which we greet the server. nodemailer would take the machine's name, or `[127.0.0.1]`
 * for a short one. Google's relay often refuses such a greeting.
 */
export function greetingOf(from: string): string {
  return domainToASCII(/@([^\s@<>()]*)[^@]*$/.exec(from)?.[1] ?? '');
}

/** Throws the failure with the fields that a gateway reads. In SMTP, a reply with 4xx asks for a later try. */
export function rethrowMarked(failure: SmtpFailure): never {
  const { responseCode: status, code, originalCode, timeoutType } = failure;
  const isUnreached = [code, originalCode, timeoutType].some((each) => UNREACHED.includes(each));
  throw Object.assign(failure, {
    status,
    isTemporary: status === undefined ? isUnreached : status >= 400 && status < 500,
  });
}
