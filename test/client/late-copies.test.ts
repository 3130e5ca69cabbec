// A gateway repeats a command during a failover. Its first copy can reach the log after the player's next call.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { ASK_DEADLINE_MS } from '../../src/services/calls/route.ts';
import { decodeCommand, encodeCommand } from '../../src/wire/calls/command.ts';
import { MailingWorld, reasonOf } from '../support/mailing-world.ts';

async function withAnn(t: TestContext) {
  const [w, entries] = [new MailingWorld(), [] as Uint8Array[]];
  const [ann, log] = [await w.signUp(), w.tiny.group('auth')];
  t.after(() => ann.session.close());
  log.conduct = (command) => (entries.push(command.slice()), 'apply');
  return {
    w,
    account: ann.account,
    /** Gives the log this command again, or the try that another gateway sent `earlierMs` before it. */
    repeat(call: string, earlierMs: number) {
      const first = entries.map((entry) => decodeCommand(entry)).find((each) => each.call === call) ?? assert.fail();
      const [number, answeredBelow] = [first.number - earlierMs, first.answeredBelow - earlierMs];
      log.propose(encodeCommand({ ...first, number, answeredBelow }), () => {});
    },
    async linked() {
      const { identities } = await ann.account.proofs().orThrow();
      return identities.filter(({ issuer }) => issuer === 'steam').map(({ subject }) => subject);
    },
  };
}

for (const [copy, earlierMs, laterMs] of [
  ['a copy', 0, 0],
  ['a copy', 0, 2 * ASK_DEADLINE_MS],
  ["another gateway's try", 300, 0],
] as const) {
  test(`${copy} of a link doesn't undo the unlink that came ${laterMs} ms after it`, async (t) => {
    const { w, account, repeat, linked } = await withAnn(t);
    await account.link({ steam: 'first' }).orThrow();
    await w.tiny.clock.live(laterMs);
    await account.unlink({ issuer: 'steam' }).orThrow();
    repeat('proofs.link', earlierMs);
    assert.deepEqual(await linked(), []);
  });

  test(`${copy} of an unlink doesn't undo the link that came ${laterMs} ms after it`, async (t) => {
    const { w, account, repeat, linked } = await withAnn(t);
    await account.link({ steam: 'first' }).orThrow();
    await account.unlink({ issuer: 'steam' }).orThrow();
    await w.tiny.clock.live(laterMs);
    await account.link({ steam: 'second' }).orThrow();
    repeat('proofs.unlink', earlierMs);
    assert.deepEqual(await linked(), ['second']);
  });
}

test('links of one millisecond each get their own answer', async (t) => {
  const { account, linked } = await withAnn(t);
  const calls = [account.unlink({ issuer: 'steam' }), account.link({ steam: 'a' }), account.link({ steam: 'b' })];
  assert.deepEqual((await Promise.all(calls)).map(reasonOf), ['not-linked', 'done', 'done']);
  assert.deepEqual((await linked()).toSorted(), ['a', 'b']);
});
