// A gateway's mails against services with limits, on a virtual clock.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { AT_ONCE_MIN, UNSENT_MAX, UNSENT_MS_MAX } from '../../../src/services/log-ins/mail-queue.ts';
import { MailSender } from '../../../src/services/log-ins/mail-sender.ts';
import { timesReached } from '../../support/reached-limits.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const TAKES_MS = 500;
const BUSY = { isTemporary: true };

/** A service that needs `TAKES_MS` for a mail. It throws the error that `refusal` returns. */
function service(refusal: (to: string, open: number, nowMs: number) => object | false) {
  const clock = new VirtualClock();
  const self = { arrived: [] as string[], tries: 0, open: 0 };
  async function send({ to }: { readonly to: string }): Promise<void> {
    self.tries += 1;
    const error = refusal(to, self.open, clock.monotonicMs());
    if (error) throw Object.assign(new Error('refused'), error);
    self.open += 1;
    await new Promise<void>((wake) => clock.wakeAt(clock.monotonicMs() + TAKES_MS, wake));
    self.open -= 1;
    self.arrived.push(to);
  }
  const effects = { logsMessages: false, secret: () => undefined, contain: <Result>(run: () => Result) => run() };
  const gateway = () => new MailSender({ clock, effects, logger: { log() {} }, mailer: () => ({ send }) });
  async function pass(ms: number, stepMs = 100): Promise<void> {
    for (let passed = 0; passed < ms; passed += stepMs) {
      clock.advance(stepMs);
      await settled();
    }
  }
  return Object.assign(self, { clock, gateway, pass });
}

function ask(sender: MailSender, count: number, name = 'player'): MailSender {
  for (let at = 0; at < count; at++) sender.send({ to: `${name}${at}@example.com`, purpose: 'verify', code: 'CODE' });
  return sender;
}

for (const [gateways, connections] of [
  [1, 3],
  [1, 1],
  [4, 3],
] as const)
  test(`each mail of ${gateways} gateways arrives once at a service with ${connections} connections`, async () => {
    const mail = service((_to, open) => open >= connections && BUSY);
    const senders = Array.from({ length: gateways }, (_, at) => ask(mail.gateway(), 20 / gateways, `at${at}-`));
    await mail.pass(45_000);
    assert.deepEqual([mail.arrived.length, new Set(mail.arrived).size, mail.clock.timers], [20, 20, 0]);
    assert.ok(senders.every((each) => each.trouble() === undefined));
  });

test('each mail arrives at a service that takes two a second', async () => {
  const taken = new Map<number, number>();
  const mail = service((_to, _open, nowMs) => {
    const second = Math.floor(nowMs / 1_000);
    return (taken.set(second, (taken.get(second) ?? 0) + 1).get(second) ?? 0) > 2 && { status: 429 };
  });
  ask(mail.gateway(), 60);
  await mail.pass(60_000);
  assert.equal(mail.arrived.length, 60);
  assert.ok(mail.tries < 180, `${mail.tries} tries`);
});

test('a service without limits gets a crowd of mails within seconds', async () => {
  const mail = service(() => false);
  ask(mail.gateway(), 300);
  await mail.pass(100);
  assert.equal(mail.open, AT_ONCE_MIN);
  await mail.pass(5_000);
  assert.equal(mail.arrived.length, 300);
});

test('`status` reports a service that is down, and its mails arrive once it is back', async () => {
  const mail = service((_to, _open, nowMs) => nowMs < 60_000 && { cause: { code: 'ECONNREFUSED' } });
  const sender = ask(mail.gateway(), 5);
  await mail.pass(59_000, 500);
  assert.match(sender.trouble() ?? '', /failed to send the last 5 mails/);
  await mail.pass(35_000, 500);
  assert.deepEqual([mail.arrived.length, sender.trouble()], [5, undefined]);
});

test('a mail is not repeated after a lasting refusal, or if it may have gone out', async () => {
  for (const error of [{}, { status: 401 }, { status: 500 }, { status: 503, isTemporary: false }]) {
    const mail = service(() => error);
    ask(mail.gateway(), 1);
    await mail.pass(5_000, 500);
    assert.deepEqual([mail.tries, mail.clock.timers], [1, 0]);
  }
});

test('mails that are always deferred hold up no others, and are dropped in the end', async () => {
  const mail = service((to) => to.startsWith('typo') && BUSY);
  const sender = ask(mail.gateway(), 30, 'typo');
  await mail.pass(15_000, 500);
  ask(sender, 1);
  await mail.pass(2_000);
  assert.deepEqual(mail.arrived, ['player0@example.com']);
  timesReached('unsent-mails');
  await mail.pass(UNSENT_MS_MAX + 60_000, 10_000);
  assert.deepEqual([timesReached('unsent-mails'), mail.clock.timers], [30, 0]);
});

test('a gateway with too many unsent mails is busy until some have gone out', async () => {
  const mail = service(() => false);
  const sender = ask(mail.gateway(), UNSENT_MAX - 1);
  assert.equal(sender.isBusy, false);
  assert.equal(ask(sender, 1).isBusy, true);
  await mail.pass(1_000);
  assert.equal(sender.isBusy, false);
});
