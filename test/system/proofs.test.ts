// Proofs in their log: identities, devices and codes, and who stays a guest.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takeReachedLimits } from '../../src/base/reached-limits.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { BOUND_SESSIONS, sessionPlace } from '../../src/wire/calls/command.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { PREVIOUS_REVISION, REVISION } from '../../src/world/core/revision.ts';
import { accounts, ACCOUNTS_MAX } from '../../src/system/accounts.ts';
import { LATE_LOG_IN_MS } from '../../src/system/late-log-ins.ts';
import { moderation } from '../../src/system/moderation.ts';
import {
  RESET_RESTRICTION_MS,
  CODE_MS,
  DEVICES_MAX,
  FORGOTTEN_AFTER_MS,
  IDENTITIES_MAX,
  LATE_KEY_MS,
  proofs,
} from '../../src/system/proofs.ts';
import { type createGroupMachine, createVersionedMachine } from '../../src/world/group-machine.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type Answer, AskedGroup, reasonOf, START_MS } from '../support/asked-group.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';

const groups: AskedGroup[] = [];
const steam = { issuer: 'steam', subject: '7656' };
const google = { issuer: 'https://accounts.example', subject: 'ada' };
const credential = Uint8Array.of(1, 2, 3);

/** Stands for the SHA-256 of a text. */
const digest = (text: string | number): string => `${text}`.padEnd(43, '-');
const device = (name: string, isKept = true) => ({ device: digest(name), key: digest(`${name} 1`), name, isKept });
const keyOf = (name: string, keyNumber: number, next = keyNumber + 1) => ({
  device: digest(name),
  key: digest(`${name} ${keyNumber}`),
  keyNumber,
  next: digest(`${name} ${next}`),
});

interface Session {
  readonly player: number;
  readonly session: number;
  readonly isGuest: boolean;
}

class Desk extends AskedGroup {
  constructor(machineOf?: typeof createGroupMachine) {
    super([accounts as Feature, moderation as Feature, proofs as Feature], undefined, machineOf);
    groups.push(this);
  }

  /** In a session that goes on, unless said. */
  override serve(call: string, args: object): Answer {
    return super.serve(call, { session: BOUND_SESSIONS - 1, ...args });
  }

  session(call: string, args: object): Session {
    return valueOf(this.serve(`proofs.${call}`, args)) as Session;
  }

  reason(call: string, args: object): string {
    return reasonOf(this.serve(`proofs.${call}`, args));
  }

  proofsOf(player: number): {
    readonly name: string;
    readonly hasPassword: boolean;
    readonly devices: readonly { readonly number: number; readonly name: string }[];
    readonly identities: readonly object[];
  } {
    return valueOf(this.query(0, 'proofs.of', { player })) as never;
  }
}

function isBound({ session }: Session): boolean {
  return session >= BOUND_SESSIONS;
}

function valueOf(answer: Answer): unknown {
  return answer.kind === 'done' ? answer.value : assert.fail(`${answer.reason}: ${answer.detail}`);
}

test('an identity makes a player, and is that player from then on', () => {
  const desk = new Desk();
  const first = desk.session('identify', { ...steam, device: null });
  desk.restart();
  const again = desk.session('identify', { ...steam, device: null });
  assert.deepEqual([first.player, again.player, again.isGuest], [1, 1, false]);
  assert.notEqual(again.session, first.session);
  assert.equal(desk.session('identify', { ...steam, subject: '7657', device: null }).player, 2);
  // Whoever registers later is numbered on.
  const registered = valueOf(desk.serve('accounts.register', { name: 'ada', credential, nonce: 'n' })) as Session;
  assert.equal(registered.player, 3);
});

test('an identity is linked to one player, who may not lose the last proof', () => {
  const desk = new Desk();
  const guest = desk.session('enterAsGuest', device('phone'));
  const other = desk.session('identify', { ...google, device: null });
  assert.deepEqual([guest.isGuest, other.isGuest], [true, false]);
  assert.deepEqual([isBound(guest), isBound(other)], [true, false], 'guests give nothing away');
  assert.equal(desk.reason('link', { player: guest.player, ...steam }), 'done');
  const linked = desk.session('open', { player: guest.player, device: null });
  assert.deepEqual([linked.isGuest, isBound(linked)], [false, false]);
  assert.ok(sessionPlace(linked.session) > sessionPlace(guest.session));
  assert.equal(desk.reason('link', { player: guest.player, ...steam }), 'done', 'a repeat');
  const taken = desk.serve('proofs.link', { player: guest.player, ...google });
  assert.deepEqual(
    [taken.kind, taken.kind === 'rejected' && [taken.reason, taken.detail]],
    ['rejected', ['taken', 'player 2 has it']],
  );
  assert.equal(desk.reason('link', { player: 9, ...steam, subject: 'x' }), 'no-such-account');
  assert.equal(desk.reason('unlink', { player: guest.player, issuer: 'steam' }), 'last-proof');
  assert.equal(desk.reason('unlink', { player: guest.player, issuer: 'epic' }), 'not-linked');
  desk.session('setPassword', { player: guest.player, name: 'ada', credential, device: null });
  assert.equal(desk.reason('unlink', { player: guest.player, issuer: 'steam' }), 'done');
  assert.deepEqual(desk.proofsOf(guest.player).identities, []);
  for (let count = 0; count < IDENTITIES_MAX; count++)
    desk.session('link', { player: guest.player, issuer: `issuer ${count}`, subject: 'a' });
  assert.equal(desk.reason('link', { player: guest.player, ...steam }), 'too-many-identities');
  assert.equal(
    desk.reason('link', { player: guest.player, issuer: 'issuer 0', subject: 'a' }),
    'done',
    'a repeat needs no room',
  );
});

test('an identity that leaves a banned player is refused, and only a linked one can be removed', () => {
  const desk = new Desk();
  const [{ player }, other] = [
    desk.session('identify', { ...steam, device: null }),
    desk.session('enterAsGuest', device('phone')),
  ];
  desk.serve('moderation.banLonger', { player, reason: 'why', note: '', by: 'mara', forMs: null, report: null });
  assert.equal(desk.reason('removeIdentity', { player, ...steam, by: 'mara' }), 'done');
  assert.equal(desk.reason('removeIdentity', { player, ...steam, by: 'mara' }), 'not-linked');
  assert.equal(desk.reason('forgetIdentities', { player }), 'done');
  assert.equal(desk.reason('identify', { ...steam, device: null }), 'identity-banned');
  assert.equal(desk.reason('link', { player: other.player, ...steam }), 'identity-banned');
});

test('a first password keeps an identity, and a second one ends its link', () => {
  const desk = new Desk();
  let { player, session } = desk.session('identify', { ...steam, device: null });
  for (const [byte, reason] of ['done', 'link-ended'].entries()) {
    const password = { name: 'ann', credential: Uint8Array.of(byte), device: null };
    ({ player, session } = desk.session('setPassword', { player, session, ...password }));
    assert.equal(desk.reason('identify', { ...steam, device: null }), reason);
  }
});

test('a guest comes back by the key of the device, which is another one each time', () => {
  const desk = new Desk();
  const guest = desk.session('enterAsGuest', device('phone'));
  assert.equal(desk.session('enterAsGuest', device('phone')).player, guest.player, 'the answer was lost');
  const knows = (name: string): unknown => valueOf(desk.query(0, 'proofs.knowsDevice', { device: digest(name) }));
  assert.deepEqual([knows('phone'), knows('tablet')], [{ isKnown: true }, { isKnown: false }]);
  assert.equal(desk.reason('enterAsGuest', { ...device('phone'), key: digest('a guess') }), 'device-known');
  for (const number of [1, 2, 3]) {
    const { session } = valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', number))) as { session: Session };
    assert.deepEqual([session.player, session.isGuest], [guest.player, true]);
    desk.restart();
  }
  assert.equal(desk.reason('logInByDevice', keyOf('tablet', 1)), 'unknown-device');
  assert.equal(desk.proofsOf(guest.player).name, '#1');
});

test('the former key works until the new one was used, and an older one signs the device out', () => {
  const desk = new Desk();
  const { player } = desk.session('enterAsGuest', device('phone'));
  // The answer was lost, and the game has made another next key since.
  for (const next of [2, 22])
    assert.notEqual(valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', 1, next))), { session: null });
  desk.serve('proofs.logInByDevice', { ...keyOf('phone', 22, 3), keyNumber: 2 });
  const late = desk.serve('proofs.logInByDevice', keyOf('phone', 1));
  assert.deepEqual(late.kind === 'rejected' && [late.reason, late.detail], ['other-key', '3']);
  assert.equal(desk.proofsOf(player).devices.length, 1);
  desk.timeMs += LATE_KEY_MS;
  assert.deepEqual(valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', 1))), { session: null });
  assert.equal(desk.reason('logInByDevice', keyOf('phone', 3)), 'signed-out', 'the thief, or who was robbed');
  assert.deepEqual(desk.proofsOf(player).devices, []);
});

test('a thief who puts the former key back is noticed by its number', () => {
  const desk = new Desk();
  desk.session('enterAsGuest', device('phone'));
  desk.serve('proofs.logInByDevice', keyOf('phone', 1, 66));
  desk.serve('proofs.logInByDevice', { ...keyOf('phone', 66, 1), keyNumber: 2 });
  desk.timeMs += LATE_KEY_MS;
  assert.deepEqual(valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', 1))), { session: null });
});

test('after a backup was put back, devices come with the key that they had then', () => {
  const desk = new Desk();
  const { player } = desk.session('enterAsGuest', device('phone'));
  const backup = desk.machine.snapshot();
  for (const number of [1, 2, 3]) desk.serve('proofs.logInByDevice', keyOf('phone', number));
  desk.restore(backup);
  desk.timeMs += LATE_KEY_MS;
  const later = desk.serve('proofs.logInByDevice', keyOf('phone', 4));
  assert.deepEqual(later.kind === 'rejected' && [later.reason, later.detail], ['other-key', '1']);
  const { session } = valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', 1))) as { session: Session };
  assert.equal(session.player, player);
});

test('players see their devices and end them, and a device that the game forgets ends by itself', () => {
  const desk = new Desk();
  const { player } = desk.session('identify', { ...steam, device: device('phone') });
  desk.session('open', { player, device: device('browser', false) });
  const [phone, browser] = desk.proofsOf(player).devices;
  assert.deepEqual([phone?.name, browser?.name], ['phone', 'browser']);
  assert.equal(desk.reason('endDevice', { player: player + 1, number: phone?.number }), 'no-such-device');
  assert.equal(desk.reason('endDevice', { player, number: phone?.number }), 'done');
  assert.equal(desk.reason('logInByDevice', keyOf('phone', 1)), 'signed-out');
  desk.timeMs += FORGOTTEN_AFTER_MS;
  assert.equal(desk.reason('open', { player: 99, device: null }), 'no-such-account');
  assert.deepEqual(desk.proofsOf(player).devices, []);
  assert.equal(desk.reason('logInByDevice', keyOf('browser', 1)), 'unknown-device');
  for (let count = 0; count <= DEVICES_MAX; count++) {
    desk.timeMs += 1;
    desk.session('open', { player, device: device(`device ${count}`) });
  }
  assert.deepEqual(
    [desk.proofsOf(player).devices.length, desk.proofsOf(player).devices[0]?.name],
    [DEVICES_MAX, 'device 1'],
  );
});

test('sessions end with their device, and all others with the password', () => {
  const desk = new Desk();
  const phone = desk.session('enterAsGuest', device('phone'));
  const { player } = phone;
  const browser = desk.session('open', { player, device: device('browser') });
  const ended = (): readonly (readonly [string, number])[] =>
    (
      valueOf(desk.query(0, 'moderation.list', { player })) as readonly {
        readonly kind: string;
        readonly session: number;
      }[]
    ).map(({ kind, session }) => [kind, session]);
  desk.serve('proofs.endDevice', { player, number: desk.proofsOf(player).devices[0]?.number });
  assert.deepEqual(ended(), [['ended', phone.session]]);
  const next = desk.session('setPassword', { player, name: 'ada', credential, device: null });
  assert.ok(sessionPlace(browser.session) < sessionPlace(next.session));
  assert.deepEqual(ended()[1], ['signed-out', next.session], 'the new one goes on');
});

test('earlier sessions of a device end with it, too', () => {
  const desk = new Desk();
  const phone = desk.session('enterAsGuest', device('phone'));
  const { session } = valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', 1))) as { session: Session };
  const { player } = phone;
  const other = desk.session('open', { player, device: null });
  desk.serve('proofs.endDevice', { player, number: desk.proofsOf(player).devices[0]?.number });
  const reasons = [phone, session, other].map((each) =>
    desk.reason('link', { ...google, player, session: each.session }),
  );
  assert.deepEqual(reasons, ['session-ended', 'session-ended', 'done']);
});

/** Ends a device after twelve log-ins. Returns the answers to its first session, and to one without a device. */
function answersAfterTheft(desk: Desk): readonly string[] {
  const first = desk.session('enterAsGuest', device('phone'));
  const { player } = first;
  for (let key = 1; key < 12; key++) valueOf(desk.serve('proofs.logInByDevice', keyOf('phone', key)));
  const other = desk.session('open', { player, device: null });
  desk.serve('proofs.endDevice', { player, number: desk.proofsOf(player).devices[0]?.number });
  return [first, other].map(({ session }) => desk.reason('link', { ...google, player, session }));
}

test("a thief can't keep a session by logging in more often than a device remembers", () => {
  assert.deepEqual(answersAfterTheft(new Desk()), ['session-ended', 'done']);
});

test('staff sign a player out on all devices, and a stolen one opens nothing any more', () => {
  const desk = new Desk();
  const { player, session } = desk.session('enterAsGuest', device('phone'));
  assert.equal(desk.reason('signOut', { player: 99, by: 'mara' }), 'no-such-account');
  assert.equal(desk.reason('signOut', { player, by: 'mara' }), 'done');
  assert.equal(desk.reason('logInByDevice', keyOf('phone', 1)), 'signed-out');
  assert.equal(desk.reason('link', { ...google, player, session }), 'session-ended');
});

test('a session that has ended changes nothing, whatever its gateway knows', () => {
  const desk = new Desk();
  const { player, session } = desk.session('identify', { ...steam, device: device('phone') });
  const [phone] = desk.proofsOf(player).devices;
  valueOf(desk.serve('moderation.signOut', { player, by: 'mara' }));
  const asked = { player, session, ...google, number: phone?.number, name: 'thief', credential, device: null };
  const calls = ['link', 'unlink', 'endDevice', 'setPassword'];
  assert.deepEqual(
    calls.map((call) => desk.reason(call, asked)),
    calls.map(() => 'session-ended'),
  );
  const next = desk.session('open', { player, device: null });
  assert.equal(desk.reason('link', { ...asked, session: next.session }), 'done');
});

test('staff find who an issuer calls so, and may let guests give', () => {
  const desk = new Desk();
  const { player } = desk.session('identify', { ...steam, device: null });
  assert.deepEqual(valueOf(desk.query(0, 'proofs.find', { subject: steam.subject })), [player]);
  assert.deepEqual(valueOf(desk.query(0, 'proofs.find', { subject: 'nobody' })), []);
  desk.serve('proofs.letGuestsGive', { may: true });
  const guest = desk.session('enterAsGuest', device('phone'));
  assert.deepEqual([guest.isGuest, isBound(guest)], [true, false]);
});

test('a search that leaves out players with one subject reports it', () => {
  const desk = new Desk();
  for (let issuer = 0; issuer <= IDENTITIES_MAX; issuer++)
    desk.session('identify', { issuer: `store${issuer}`, subject: '7', device: null });
  takeReachedLimits();
  desk.query(0, 'proofs.find', { subject: '7' });
  assert.deepEqual(takeReachedLimits(), [{ limit: 'listed-rows', at: 'proofs', times: 1 }]);
});

test('a new password signs all other devices out, and names a guest', () => {
  const desk = new Desk();
  valueOf(desk.serve('accounts.register', { name: 'bob', credential, nonce: 'n' }));
  const { player } = desk.session('enterAsGuest', device('phone'));
  const asked = { player, name: null, credential, device: device('laptop') };
  assert.equal(desk.reason('setPassword', asked), 'name-missing');
  assert.equal(desk.reason('setPassword', { ...asked, name: 'bob' }), 'name-taken');
  assert.equal(desk.reason('setPassword', { ...asked, player: 99 }), 'no-such-account');
  assert.equal(desk.session('setPassword', { ...asked, name: 'ada' }).isGuest, false);
  const { name, hasPassword, devices } = desk.proofsOf(player);
  assert.deepEqual([name, hasPassword, devices.map((each) => each.name)], ['ada', true, ['laptop']]);
  desk.session('setPassword', { ...asked, name: 'another' });
  assert.equal(desk.proofsOf(player).name, 'ada', 'a name stays');
  const account = valueOf(desk.query(0, 'proofs.account', { player })) as { readonly name: string };
  assert.equal(account.name, 'ada');
  assert.equal(reasonOf(desk.query(0, 'proofs.account', { player: 99 })), 'no-such-account');
  assert.equal(reasonOf(desk.query(0, 'proofs.of', { player: 99 })), 'no-such-account');
});

test('a repeat of the registration logs nobody in any more once the password is another', () => {
  const desk = new Desk();
  const registration = { name: 'bob', credential, nonce: 'of whoever sold the account' };
  const { player } = valueOf(desk.serve('accounts.register', registration)) as Session;
  assert.equal(reasonOf(desk.serve('accounts.register', registration)), 'done');
  desk.session('setPassword', { player, name: null, credential: Uint8Array.of(4), device: null });
  assert.equal(reasonOf(desk.serve('accounts.register', registration)), 'name-taken');
});

test('a code of staff is good once and for an hour, and nothing can be given away for a day', () => {
  const desk = new Desk();
  const { player } = desk.session('enterAsGuest', device('phone'));
  const asked = { player, name: 'ada', credential, device: null, code: digest('code') };
  assert.equal(desk.reason('useCode', asked), 'wrong-code');
  assert.equal(desk.reason('addCode', { player: 99, code: digest('code') }), 'no-such-account');
  desk.serve('proofs.addCode', { player, code: digest('code') });
  assert.equal(desk.reason('useCode', { ...asked, code: digest('another') }), 'wrong-code');
  desk.timeMs += CODE_MS;
  assert.equal(desk.reason('useCode', asked), 'wrong-code');
  desk.serve('proofs.addCode', { player, code: digest('code') });
  valueOf(desk.serve('accounts.register', { name: 'bob', credential, nonce: 'n' }));
  assert.equal(desk.reason('useCode', { ...asked, name: 'bob' }), 'name-taken');
  assert.equal(desk.reason('useCode', { ...asked, name: null }), 'name-missing');
  const untilMs = desk.timeMs + RESET_RESTRICTION_MS;
  const careful = desk.session('useCode', asked);
  assert.deepEqual([careful.isGuest, isBound(careful)], [false, true]);
  assert.equal(desk.reason('useCode', asked), 'wrong-code');
  desk.timeMs = untilMs;
  assert.ok(!isBound(desk.session('open', { player, device: null })));
});

test('a full world takes no new player, and still knows the old ones', () => {
  const desk = new Desk();
  const state = accounts.create(new Map());
  const beside = proofs.create(
    new Map([
      ['accounts', state],
      ['moderation', moderation.create(new Map([['accounts', state]]))],
    ]),
  );
  const context = { ...entryContext(1, 5), player: 0 as never };
  const ask = (call: string, args: object): string => {
    const decision = proofs.commands[call]?.apply(beside, args, context);
    const reason = decision?.kind === 'rejected' ? decision.reason : 'done';
    desk.reasons.set(`proofs.${call}`, new Set(desk.reasons.get(`proofs.${call}`)).add(reason));
    return reason;
  };
  assert.equal(ask('identify', { ...steam, device: null }), 'done');
  Object.defineProperty(state.parts['accounts'], 'count', { value: ACCOUNTS_MAX });
  assert.equal(ask('identify', { ...google, device: null }), 'world-full');
  assert.equal(ask('enterAsGuest', device('phone')), 'world-full');
  assert.equal(ask('identify', { ...steam, device: null }), 'done');
});

test('the audit log has no line for a log-in, and none with a proof', () => {
  const lines: AuditLine[] = [];
  const desk = new Desk(
    (features) => createVersionedMachine(onlyThese(features), NOWHERE, undefined, (line) => lines.push(line)).machine,
  );
  const { player } = desk.session('identify', { ...steam, device: device('phone') });
  desk.serve('proofs.logInByDevice', keyOf('phone', 1));
  desk.serve('proofs.addCode', { player, code: digest('code') });
  desk.session('useCode', { player, name: 'ada', credential, device: null, code: digest('code') });
  const facts = lines.flatMap((line) => line.facts ?? []).map(({ of }) => of);
  assert.deepEqual(facts, ['accounts', 'accounts', 'moderation.list', 'proofs.cautions']);
});

test("a log-out ends its own session and device, and never another player's device", () => {
  const desk = new Desk();
  const ada = desk.session('identify', { ...steam, device: device('phone') });
  const bob = desk.session('identify', { ...google, device: device('laptop') });
  const leaving = { player: ada.player, session: ada.session, device: digest('laptop') };
  assert.equal(desk.reason('logOut', leaving), 'done');
  assert.equal(desk.reason('logOut', leaving), 'session-ended');
  assert.equal(desk.reason('logInByDevice', keyOf('phone', 1)), 'signed-out');
  assert.equal(desk.proofsOf(bob.player).devices.length, 1);
});

test("a log-out ends the player's earlier sessions, unless nodes of the previous release may run", () => {
  const reasons = [PREVIOUS_REVISION, REVISION].map((foundingRevision) => {
    const desk = new Desk(
      (features) => createVersionedMachine({ ...onlyThese(features), foundingRevision }, NOWHERE).machine,
    );
    const earlier = desk.session('identify', { ...steam, device: null });
    desk.serve('proofs.logOut', { ...desk.session('identify', { ...steam, device: null }), device: null });
    return desk.reason('openInSession', { ...earlier, device: null });
  });
  assert.deepEqual(reasons, ['done', 'session-ended']);
});

test('a session opens only by the present password, or after a session that goes on', () => {
  const desk = new Desk();
  const { player, session } = desk.session('identify', { ...steam, device: null });
  const byPassword = (hash: Uint8Array) => desk.reason('openByPassword', { player, credential: hash, device: null });
  assert.equal(byPassword(new Uint8Array(0)), 'wrong-credentials');
  assert.equal(desk.reason('openInSession', { player, session, device: null }), 'done');
  desk.session('setPassword', { player, session, name: 'ada', credential, device: null });
  assert.deepEqual([byPassword(Uint8Array.of(9)), byPassword(credential)], ['wrong-credentials', 'done']);
  assert.equal(desk.reason('openInSession', { player, session, device: null }), 'session-ended');
});

test('a restore replaces the ways in of a player, and makes no account', () => {
  const desk = new Desk();
  const { player } = desk.session('identify', { ...steam, device: device('phone') });
  const ways = {
    name: 'ada',
    credential,
    isKept: false,
    identities: [],
    devices: [],
    notes: [],
    cautionEndsAtMs: null,
  };
  for (const each of [player, player + 1]) assert.equal(desk.reason('repeat', { player: each, ...ways }), 'done');
  assert.deepEqual(desk.proofsOf(player), { name: 'ada', hasPassword: true, identities: [], devices: [] });
  assert.equal(desk.reason('open', { player: player + 1, device: null }), 'no-such-account');
});

test('a log-in that would bring a device back needs a confirmation, which works once', () => {
  const desk = new Desk();
  const { player, session } = desk.session('setPassword', {
    ...desk.session('identify', { ...steam, device: null }),
    name: 'ada',
    credential,
    device: null,
  });
  for (const call of ['identify', 'openByPassword', 'openInSession']) {
    const asked = { ...steam, player, session, credential, device: device(call) };
    const endDevice = () => desk.session('endDevice', { player, number: desk.proofsOf(player).devices[0]?.number });
    desk.session(call, asked);
    endDevice();
    const refused = desk.serve(`proofs.${call}`, asked);
    assert.ok(refused.kind === 'rejected' && refused.reason === 'may-be-late', call);
    desk.session('confirm', { doubt: refused.detail });
    desk.restart();
    desk.session(call, asked);
    endDevice();
    desk.session('confirm', { doubt: refused.detail });
    assert.equal(desk.reason(call, asked), 'may-be-late', 'the confirmation was for the former row');
  }
});

test("a log-in with a device's present key numbers that key anew, and a sign-out voids its confirmation", () => {
  const desk = new Desk();
  const { player } = desk.session('identify', { ...steam, device: device('phone') });
  desk.session('logInByDevice', keyOf('phone', 1));
  const asked = { ...steam, device: { ...device('phone'), key: digest('phone 2') } };
  const confirm = () => {
    const refused = desk.serve('proofs.identify', asked);
    desk.session('confirm', { doubt: refused.kind === 'rejected' ? refused.detail : assert.fail() });
  };
  confirm();
  desk.session('endDevice', { player, number: desk.proofsOf(player).devices[0]?.number });
  confirm();
  desk.session('identify', asked);
  assert.equal(desk.reason('logInByDevice', { ...keyOf('phone', 2), keyNumber: 1 }), 'done');
});

test('a service that staff have removed makes a new player by itself after ten minutes', () => {
  const desk = new Desk();
  const { player } = desk.session('identify', { ...steam, device: null });
  desk.session('removeIdentity', { player, ...steam, by: 'mara' });
  assert.equal(desk.reason('identify', { ...steam, device: null }), 'may-be-late');
  desk.timeMs += LATE_LOG_IN_MS;
  assert.equal(desk.session('identify', { ...steam, device: null }).player, player + 1);
});

test('the previous revision doubts no log-in, as its nodes decide', () => {
  const desk = new Desk(
    (features) =>
      createVersionedMachine({ ...onlyThese(features), foundingRevision: PREVIOUS_REVISION }, NOWHERE).machine,
  );
  const asked = { ...steam, device: device('phone') };
  const { player } = desk.session('identify', asked);
  desk.session('identify', asked);
  assert.deepEqual(
    desk.proofsOf(player).devices.map(({ number }) => number),
    [2],
  );
  desk.session('removeIdentity', { player, ...steam, by: 'mara' });
  assert.equal(desk.session('identify', asked).player, player + 1);
});

test('the log keeps the latest sign-out of a player with a password, unless nodes of the previous release may run', () => {
  const times = [PREVIOUS_REVISION, REVISION].map((foundingRevision) => {
    const desk = new Desk(
      (features) => createVersionedMachine({ ...onlyThese(features), foundingRevision }, NOWHERE).machine,
    );
    desk.serve('accounts.register', { name: 'ada', credential, nonce: 'n' });
    desk.session('enterAsGuest', device('phone'));
    return [1, 2].map((player) => {
      desk.session('signOut', { player, by: 'mara' });
      desk.session('repeatSignOut', { player, atMs: START_MS - 1 });
      return valueOf(desk.query(0, 'proofs.lastSignOut', { player }));
    });
  });
  assert.deepEqual(times, [
    [{ atMs: 0 }, { atMs: 0 }],
    [{ atMs: START_MS }, { atMs: 0 }],
  ]);
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const caller of ['service', 'operator'] as const) {
    for (const [call, answers] of answersOf(proofs, caller)) {
      const reasons = groups.flatMap((group) => [...(group.reasons.get(call) ?? [])]);
      assert.deepEqual(new Set(reasons), answers, call);
    }
  }
});

test("staff see a player's ban, however many sessions the player has ended", () => {
  const desk = new Desk();
  const { player } = desk.session('identify', { ...steam, device: null });
  for (let count = 0; count < 101; count++) {
    const { session } = desk.session('open', { player, device: device(`phone ${count}`) });
    const [phone] = desk.proofsOf(player).devices;
    assert.equal(desk.reason('endDevice', { player, session, number: phone?.number }), 'done');
  }
  valueOf(desk.serve('moderation.ban', { player, forMs: 60_000, reason: 'spam', note: '', by: 'mara', report: null }));
  const listed = valueOf(desk.query(0, 'moderation.list', { player })) as readonly { readonly kind: string }[];
  assert.equal(listed.length, 100);
  assert.ok(listed.some(({ kind }) => kind === 'ban'));
});
