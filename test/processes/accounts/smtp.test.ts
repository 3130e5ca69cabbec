// `smtpMailer` against a real SMTP server on loopback.
import assert from 'node:assert/strict';
import test from 'node:test';
import { greetingOf, smtpServerAt } from '../../../src/adapters/mail/smtp-driver.ts';
import { smtpMailer } from '../../../src/adapters/mail/smtp.ts';
import type { Mail } from '../../../src/wire/accounts/email.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { startSmtpServer } from '../../support/smtp-server.ts';

const from = 'My Game <accounts@example.com>';
const MAIL: Mail = { to: 'ann@example.com', purpose: 'reset', code: 'CODE', subject: 'Reset', text: 'Enter CODE' };

async function send(url: string, mail: Mail): Promise<unknown> {
  return smtpMailer({ from }).send(mail, { secrets: { SMTP_URL: url }, signal: new AbortController().signal });
}

test('a mail reaches its one address, and a line break adds no header', async (t) => {
  const { url, mails } = await startSmtpServer(t);
  await assert.rejects(send(url, { ...MAIL, to: 'ann@example.com\r\nBcc: eve@example.com' }), /one plain address/);
  await send(url, { ...MAIL, subject: 'Reset\r\nBcc: eve@example.com' });
  assert.deepEqual(
    mails.map(({ to }) => to),
    [['ann@example.com']],
  );
  assert.match(mails[0]?.text ?? '', /^From: My Game <accounts@example.com>[^]*Enter CODE/m);
  assert.doesNotMatch(mails[0]?.text ?? '', /^Bcc/m);
  await assert.rejects(send(url.replace('game:', 'game:wrong'), MAIL), { code: 'EAUTH', isTemporary: false });
});

test('a server whose certificate is not trusted gets no mail, whatever the address asks for', async (t) => {
  const { url, mails } = await startSmtpServer(t, true);
  await assert.rejects(send(`${url}?tls.rejectUnauthorized=false`, MAIL), /certificate/);
  assert.deepEqual(mails, []);
});

test("the greeting names the sender's domain", async (t) => {
  const { url, mails } = await startSmtpServer(t);
  await send(url, MAIL);
  assert.equal(mails[0]?.greeting, 'example.com');
  const senders = ['a@example.com', '"Fun @ home" <a@Example.com>', 'a@example.com (Farm)', 'Hof <a@bär.example>'];
  assert.deepEqual(senders.map(greetingOf), ['example.com', 'example.com', 'example.com', 'xn--br-via.example']);
});

test('a reply with 4xx and a server that is down ask for a later try, and a reply with 5xx does not', async (t) => {
  const { url } = await startSmtpServer(t);
  await assert.rejects(send(url, { ...MAIL, to: '451@example.com' }), { status: 451, isTemporary: true });
  await assert.rejects(send(url, { ...MAIL, to: '503@example.com' }), { status: 503, isTemporary: false });
  await assert.rejects(send(`smtp://127.0.0.1:${await freeBasePort()}`, MAIL), { isTemporary: true });
});

test('a server on another machine must offer TLS', () => {
  const { port, requireTLS, ignoreTLS } = smtpServerAt('smtp://mail.example.com?ignoreTLS=true');
  assert.deepEqual([port, requireTLS, ignoreTLS], [587, true, false]);
  assert.throws(() => smtpServerAt('mail.example.com:25'), { code: 'BAD_SMTP_URL' });
});
