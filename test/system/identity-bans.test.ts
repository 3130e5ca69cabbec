// A ban stays with its identities, staff remove a thief's identity, and no sanction shortens another.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ENDED_LINK_MS } from '../../src/system/former-proofs.ts';
import { BOUND_SESSIONS, serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { foundingVersions } from '../../src/system/frozen/released-features.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { BAR_CHECK_MS } from '../../src/system/identity-bans.ts';
import { isOfKind } from '../../src/system/account-notes.ts';
import { LATE_LOG_IN_MS } from '../../src/system/late-log-ins.ts';
import { moderation } from '../../src/system/moderation.ts';
import { proofs } from '../../src/system/proofs.ts';
import { type createGroupMachine } from '../../src/world/group-machine.ts';
import { findPersonal, FIND_PERSONAL } from '../../src/wire/personal.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

const DAY_MS = 86_400_000;
const TODAY = [accounts, moderation, proofs] as readonly unknown[] as readonly Feature[];
const steam = { issuer: 'steam', subject: '76561198000000001' };
const google = { issuer: 'https://accounts.example', subject: 'ada' };
const code = 'code'.padEnd(43, '-');
const password = { name: 'ada', credential: Uint8Array.of(1), device: null };
const player = 1;

function valueOf<Value>(answer: Answer): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(`${answer.reason}: ${answer.detail}`);
}

/** Player 1 has a password, Steam and Google. */
class Desk extends AskedGroup {
  constructor(machineOf?: typeof createGroupMachine) {
    super(TODAY, undefined, machineOf);
    this.enter(steam);
    this.must('proofs.link', google);
    this.must('proofs.setPassword', password);
  }

  /** Calls about player 1, in a session that goes on. */
  try(call: string, args: object = {}): Answer {
    const said = { reason: 'sold gold', note: '', by: 'mara', forMs: null, report: null };
    return this.serve(call, { player, session: BOUND_SESSIONS - 1, ...said, ...args });
  }

  must<Value>(call: string, args: object = {}): Value {
    return valueOf(this.try(call, args));
  }

  /** Returns the player who enters, or the refusal. */
  enter(identity: object): number | string {
    const answer = this.serve('proofs.identify', { ...identity, device: null });
    return answer.kind === 'done' ? valueOf<{ player: number }>(answer).player : answer.reason;
  }

  reset(): void {
    this.must('proofs.addCode', { code });
    this.must('proofs.useCode', { code, ...password });
  }

  pass(ms: number): void {
    this.timeMs += ms;
    this.apply(new Uint8Array(1));
  }

  bars(): readonly object[] {
    const find = { name: FIND_PERSONAL, shape: findPersonal };
    const reply = this.machine.query(serviceQuery(find, { player, from: null }), this.index, this.timeMs);
    return (serviceValue(find, reply) ?? assert.fail()).rows.filter(
      ({ of, key }) => of === 'proofs.barred' && !isOfKind({ hash: String(key) }, 'signed-out'),
    );
  }

  ends(): readonly (readonly [string, number | null])[] {
    const mine = valueOf<readonly { kind: string; untilMs: number | null }[]>(this.query(player, 'moderation.mine'));
    return mine.map(({ kind, untilMs }) => [kind, untilMs && untilMs - this.timeMs]);
  }
}

const WAYS_OUT: Readonly<Record<string, (desk: Desk) => void>> = {
  'the player unlinks': (desk) => desk.must('proofs.unlink', steam),
  'staff remove': (desk) => desk.must('proofs.removeIdentity', steam),
  'a reset code removes': (desk) => desk.reset(),
  'an erasure removes': (desk) => desk.must('proofs.forgetIdentities'),
};

for (const [who, remove] of Object.entries(WAYS_OUT)) {
  test(`an identity that ${who} during a ban is refused until the ban is lifted`, () => {
    const desk = new Desk();
    const other = desk.enter({ ...steam, subject: 'other' });
    desk.must('moderation.banLonger');
    remove(desk);
    desk.restart();
    desk.pass(400 * DAY_MS);
    assert.equal(desk.enter(steam), 'identity-banned');
    assert.equal(reasonOf(desk.try('proofs.link', { player: other, ...steam })), 'identity-banned');
    assert.ok(!Buffer.from(desk.machine.snapshot()).includes(steam.subject), 'only a hash stays');
    desk.must('moderation.unbanLonger');
    assert.equal(desk.enter(steam), 3);
  });

  test(`an identity that ${who} without a ban is free after a year at most, and leaves nothing behind`, () => {
    const desk = new Desk();
    desk.must('moderation.mute');
    remove(desk);
    desk.pass(who === 'a reset code removes' ? ENDED_LINK_MS : LATE_LOG_IN_MS);
    assert.deepEqual(desk.bars(), []);
    assert.equal(desk.enter(steam), 2);
  });
}

test('a bar grows with its ban, and its hash is deleted a day after the ban', () => {
  const desk = new Desk();
  desk.must('moderation.ban', { forMs: DAY_MS });
  desk.must('proofs.forgetIdentities');
  desk.must('moderation.ban', { forMs: 3 * DAY_MS });
  desk.pass(3 * DAY_MS - 1);
  assert.deepEqual([desk.enter(steam), desk.enter(google)], ['identity-banned', 'identity-banned']);
  desk.pass(1);
  assert.equal(desk.enter(steam), 2);
  assert.equal(desk.bars().length, 1);
  desk.pass(BAR_CHECK_MS);
  assert.deepEqual(desk.bars(), []);
});

test('a banned player may link their own identity again', () => {
  const desk = new Desk();
  desk.must('moderation.banLonger');
  desk.must('proofs.unlink', steam);
  desk.must('proofs.link', steam);
  desk.pass(LATE_LOG_IN_MS);
  assert.deepEqual([desk.enter(steam), desk.bars()], [player, []]);
});

test("staff remove one identity, which ends the thief's sessions and keeps the other proofs", () => {
  const desk = new Desk();
  const thief = { ...steam, subject: 'thief' };
  desk.must('proofs.link', thief);
  const key = { device: code, key: code };
  const { session } = desk.must<{ session: number }>('proofs.identify', {
    ...thief,
    device: { ...key, name: '', isKept: true },
  });
  assert.equal(reasonOf(desk.try('proofs.removeIdentity', { ...thief, player: 2 })), 'not-linked');
  desk.must('proofs.removeIdentity', thief);
  assert.equal(reasonOf(desk.try('proofs.link', { ...thief, session })), 'session-ended');
  assert.equal(reasonOf(desk.try('proofs.logInByDevice', { ...key, keyNumber: 1, next: code })), 'signed-out');
  desk.pass(LATE_LOG_IN_MS);
  assert.deepEqual([desk.enter(thief), desk.enter(steam), desk.enter(google)], [2, player, player]);
});

test('a reset code removes all identities when it is used, and none if it is refused', () => {
  const desk = new Desk();
  desk.must('proofs.addCode', { code });
  assert.equal(reasonOf(desk.try('proofs.useCode', { code: code.toUpperCase(), ...password })), 'wrong-code');
  assert.equal(desk.enter(steam), player);
  desk.reset();
  assert.deepEqual([desk.enter(steam), desk.enter(google)], ['link-ended', 'link-ended']);
  desk.pass(ENDED_LINK_MS);
  assert.deepEqual([desk.enter(steam), desk.enter(google)], [2, 3]);
  desk.must('proofs.addCode', { player: 2, code });
  assert.equal(reasonOf(desk.try('proofs.useCode', { player: 2, code, ...password })), 'name-taken');
  assert.equal(desk.enter(steam), 2);
});

for (const [kind, call] of [
  ['ban', 'banLonger'],
  ['mute', 'mute'],
  ['hold', 'hold'],
] as const) {
  test(`of two ${kind}s the one that ends later stays, in both orders, unless staff replace it`, () => {
    const spans = [DAY_MS, 7 * DAY_MS, null];
    for (const [place, first] of spans.entries()) {
      for (const [otherPlace, second] of spans.entries()) {
        const desk = new Desk();
        const longer = otherPlace > place ? second : first;
        desk.must(`moderation.${call}`, { forMs: first });
        const { untilMs } = desk.must<{ untilMs: number | null }>(`moderation.${call}`, { forMs: second });
        assert.deepEqual([desk.ends(), untilMs], [[[kind, longer]], longer && desk.timeMs + longer]);
        desk.must('moderation.replaceLonger', { kind, forMs: second });
        assert.deepEqual(desk.ends(), [[kind, second]]);
      }
    }
  });
}

test("a moderator's short ban leaves a longer one, and a lifted one counts for nothing", () => {
  const desk = new Desk();
  desk.must('moderation.ban', { forMs: 20 * DAY_MS });
  desk.must('moderation.ban', { forMs: DAY_MS });
  assert.deepEqual(desk.ends(), [['ban', 20 * DAY_MS]]);
  desk.must('moderation.unban');
  desk.must('moderation.ban', { forMs: DAY_MS });
  assert.deepEqual(desk.ends(), [['ban', DAY_MS]]);
});

test('a log begins with the first versions only if it had these features before `sessions` came', () => {
  const versionsIn = (...names: string[]) => ['moderation', 'proofs'].map((name) => foundingVersions(names)[name]);
  assert.deepEqual(versionsIn('moderation', 'proofs'), [1653036940, 2031528936]);
  assert.deepEqual(versionsIn('moderation', 'proofs', 'sessions'), [undefined, undefined]);
  assert.deepEqual(versionsIn('accounts'), [undefined, undefined]);
});
