// A real SMTP server on loopback, which demands a log-in and keeps the mails that it gets.
import { once } from 'node:events';
import type { Server } from 'node:net';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fetchedPackages } from './fetched-packages.ts';
import { freeBasePort } from './free-base-port.ts';
import type { Ending } from './players.ts';

export const SMTP_PASSWORD = 'the p@ssword of the mail server';

/** The parts of `smtp-server` that this file uses. */
interface ServerOptions {
  readonly secure: boolean;
  readonly allowInsecureAuth: boolean;
  readonly disableReverseLookup: boolean;
  onAuth(logIn: { username: string; password: string }, session: unknown, answer: Answer): void;
  onData(stream: Readable, session: Session, answer: Answer): void;
  onRcptTo(to: { address: string }, session: unknown, answer: Answer): void;
}
interface Session {
  readonly envelope: { rcptTo: { address: string }[] };
  readonly hostNameAppearsAs: string;
}
type Answer = (error: Error | null, result?: object) => void;

export interface ReceivedMail {
  readonly to: readonly string[];
  /** The name by which the client has greeted. */
  readonly greeting: string;
  /** The headers and the body. */
  readonly text: string;
}

let load: NodeJS.Require | undefined;

/** With `secure`, it has a certificate that nobody trusts. It refuses an address such as `451@example.com` with that code. */
export async function startSmtpServer(t: Ending, secure = false): Promise<{ url: string; mails: ReceivedMail[] }> {
  const mails: ReceivedMail[] = [];
  load ??= fetchedPackages(['smtp-server@3.23.9']);
  const server = new (load('smtp-server').SMTPServer as new (options: ServerOptions) => Server)({
    secure,
    allowInsecureAuth: true,
    disableReverseLookup: true,
    onAuth: ({ username, password }, _session, answer) =>
      password === SMTP_PASSWORD ? answer(null, { user: username }) : answer(new Error('wrong password')),
    onRcptTo: ({ address }, _session, answer) =>
      answer(/^\d{3}@/.test(address) ? Object.assign(new Error('no'), { responseCode: parseInt(address) }) : null),
    onData: (stream, { envelope, hostNameAppearsAs: greeting }, answer) =>
      void text(stream).then((whole) => {
        mails.push({ to: envelope.rcptTo.map(({ address }) => address), greeting, text: whole });
        answer(null);
      }),
  });
  // A client that refuses the certificate breaks the connection.
  server.on('error', () => {});
  const port = await freeBasePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => new Promise<void>((resolve) => server.close(() => resolve())));
  return { url: `smtp${secure ? 's' : ''}://game:${encodeURIComponent(SMTP_PASSWORD)}@127.0.0.1:${port}`, mails };
}
