// A running world gains log-ins by e-mail. A player then recovers a password by a real mail, at another gateway.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';
import { SMTP_PASSWORD, startSmtpServer } from '../../support/smtp-server.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WITH = fileURLToPath(new URL('../../support/email-world.ts', import.meta.url));
const WITHOUT = fileURLToPath(new URL('../../support/one-character-world.ts', import.meta.url));
const email = 'ann@example.com';

test('a player recovers a password by a real mail, and logs out at every gateway', { skip: untilNight }, async (t) => {
  const { url, mails } = await startSmtpServer(t);
  process.env['SMTP_URL'] = url;
  const { world, basePort } = await upSmall(t, '--world', WITHOUT, '--json');
  await until(world, allUp);
  const at = (node: number) => connect(urlOf(basePort + node), { findGateways: false });
  const run = (...words: string[]) => runCommand([...words, '--data', world.folder]);
  const codes: string[] = [];
  const mailed = async (node: number, purpose: 'verify' | 'reset'): Promise<string> => {
    assert.equal((await at(node).sendCode({ email, purpose })).kind, 'done');
    const { to, text } = await waitUntil('the mail arrives', () => mails[codes.length] ?? false);
    assert.deepEqual(to, [email]);
    codes.push(/^(?:\w{4}-){3}\w{4}/m.exec(text)?.[0] ?? assert.fail(text));
    return codes.at(-1) ?? '';
  };
  const home = at(4);
  const guest = await home.enter();
  t.after(() => guest.session.close());
  const published = await run('publish', WITH);
  assert.equal(published.code, 0, published.err);

  await home.signUp({ email, code: await mailed(5, 'verify'), password: 'correct horse' });
  const me = await at(6).resetPassword({ email, code: await mailed(4, 'reset'), password: 'another horse' });
  t.after(() => me.session.close());
  assert.equal(me.session.player, guest.session.player);
  await waitUntil('the former session is over', () => guest.session.state === 'logged-out');
  await assert.rejects(at(5).logIn({ email, password: 'correct horse' }), { reason: 'wrong-credentials' });

  const stored = me.session.stored ?? assert.fail();
  await me.session.logOut().orThrow();
  for (const node of [4, 5, 6]) {
    await waitUntil('the gateway refuses the token', async () => {
      const outcome = await at(node).resume(stored).outcome();
      if (outcome.kind === 'done') outcome.value.session.close();
      return outcome.kind === 'rejected';
    });
  }

  assert.match((await run('player', 'export', '#1', '--why', 'a request')).out, /ann@example\.com/);
  assert.match((await run('publish', WITHOUT)).err, /has the option email/);
  for (const file of readdirSync(world.folder, { recursive: true, withFileTypes: true })) {
    const text = file.isFile() ? readFileSync(join(file.parentPath, file.name), 'latin1') : '';
    for (const secret of [...codes, SMTP_PASSWORD, url, 'another horse']) assert.ok(!text.includes(secret), file.name);
  }
});
