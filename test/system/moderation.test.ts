// What staff decide about players, in the log of accounts, and how other logs learn of it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { rowsRead } from '../../src/base/step-budget.ts';
import type { Sanction } from '../../src/wire/staff/sanction-calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { SESSION_OPEN_MS } from '../../src/wire/accounts/session-length.ts';
import { APPEAL_MS } from '../../src/system/appeals.ts';
import { BAN_MS_MAX, moderation } from '../../src/system/moderation.ts';
import { sanctions } from '../../src/system/sanctions.ts';
import { ANNOUNCEMENT_ROW, MAINTENANCE_ROW, VERSION_ROW } from '../../src/wire/staff/door-calls.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

const HOUR_MS = 3_600_000;
const groups: AskedGroup[] = [];

function open(players = 3): AskedGroup {
  const group = new AskedGroup([accounts, moderation, sanctions] as readonly unknown[] as readonly Feature[]);
  for (let player = 1; player <= players; player++)
    group.serve('accounts.register', { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' });
  groups.push(group);
  return group;
}

function valueOf<Value>(answer: Answer): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(answer.reason);
}

const request = (player: number, more: object = {}): object => ({
  player,
  reason: 'sold gold',
  note: 'ticket 8',
  by: 'mara',
  forMs: HOUR_MS,
  report: null,
  ...more,
});
const changes = (group: AskedGroup, after = 0, of = 'moderation'): readonly Sanction[] =>
  valueOf<{ list: readonly Sanction[] }>(group.query(0, `${of}.changes`, { after })).list;
const kindsOf = (group: AskedGroup, player: number): readonly string[] =>
  valueOf<readonly Sanction[]>(group.query(player, 'moderation.mine')).map(({ kind }) => kind);

test('a player reads why and until when they are banned, and nothing that is for staff', () => {
  const group = open();
  const { untilMs } = valueOf<{ untilMs: number }>(group.serve('moderation.ban', request(2)));
  assert.equal(untilMs, group.timeMs + HOUR_MS);
  assert.deepEqual(
    group.notices.map(({ player, push }) => [player, push]),
    [[2, 'moderation.changed']],
  );
  const [mine] = valueOf<readonly object[]>(group.query(2, 'moderation.mine'));
  assert.deepEqual(mine, { kind: 'ban', reason: 'sold gold', atMs: group.timeMs, untilMs, number: 1 });
  assert.deepEqual(kindsOf(group, 1), []);
  group.timeMs += HOUR_MS;
  assert.deepEqual(kindsOf(group, 2), []);
});

test('each kind is imposed and lifted, and what is not there is refused', () => {
  const group = open();
  for (const [impose, lift, missing] of [
    ['ban', 'unban', 'not-banned'],
    ['mute', 'unmute', 'not-muted'],
    ['hold', 'release', 'not-held'],
  ] as const) {
    assert.equal(reasonOf(group.serve(`moderation.${impose}`, request(9))), 'no-such-player');
    assert.equal(reasonOf(group.serve(`moderation.${lift}`, { player: 2 })), missing);
    assert.equal(reasonOf(group.serve(`moderation.${impose}`, request(2))), 'done');
    assert.deepEqual(kindsOf(group, 2), [impose]);
    assert.equal(reasonOf(group.serve(`moderation.${lift}`, { player: 2 })), 'done');
    assert.deepEqual(kindsOf(group, 2), []);
  }
  assert.equal(reasonOf(group.serve('moderation.signOut', { player: 9, by: 'mara' })), 'no-such-player');
  assert.equal(reasonOf(group.serve('moderation.signOut', { player: 1, by: 'mara' })), 'done');
});

test('a ban of more than 30 days, or for good, is a call of its own', () => {
  const group = open();
  for (const forMs of [BAN_MS_MAX + 1, null]) {
    assert.equal(reasonOf(group.serve('moderation.ban', request(2, { forMs }))), 'too-long');
    assert.equal(reasonOf(group.serve('moderation.banLonger', request(2, { forMs }))), 'done');
  }
  // Moderators neither shorten it nor lift it.
  for (const [call, args] of [
    ['ban', request(2)],
    ['unban', { player: 2 }],
  ] as const)
    assert.equal(reasonOf(group.serve(`moderation.${call}`, args)), 'too-long');
  assert.equal(reasonOf(group.serve('moderation.banLonger', request(9))), 'no-such-player');
  group.timeMs += 100 * BAN_MS_MAX;
  assert.deepEqual(kindsOf(group, 2), ['ban']);
  assert.deepEqual(
    [1, 2].map(() => reasonOf(group.serve('moderation.unbanLonger', { player: 2 }))),
    ['done', 'not-banned'],
  );
});

test('a moderator replaces any sanction but a long ban, which a lead replaces', () => {
  const group = open();
  const replaced = (call: string, player: number, more: object): string =>
    reasonOf(group.serve(`moderation.${call}`, request(player, { kind: 'ban', ...more })));
  assert.deepEqual(
    [replaced('replace', 9, {}), replaced('replaceLonger', 9, {})],
    ['no-such-player', 'no-such-player'],
  );
  assert.deepEqual(
    [replaced('replace', 2, { forMs: null }), replaced('replaceLonger', 2, { forMs: null })],
    ['too-long', 'done'],
  );
  assert.deepEqual(
    [replaced('replace', 2, {}), replaced('replace', 2, { kind: 'mute', forMs: null })],
    ['too-long', 'done'],
  );
});

test('calls are closed and opened by name, but for those without which nobody could log in', () => {
  const group = open();
  const why = { reason: 'gold out of nothing', note: '', by: 'mara' };
  for (const call of ['account', 'account.logIn', 'position.enter', 'moderation.mine'])
    assert.equal(reasonOf(group.serve('moderation.close', { call, ...why })), 'always-open', call);
  assert.equal(reasonOf(group.serve('moderation.open', { call: 'trade' })), 'not-closed');
  assert.equal(reasonOf(group.serve('moderation.close', { call: 'trade', ...why })), 'done');
  const listed = valueOf<readonly Sanction[]>(group.query(0, 'moderation.list', { player: null }));
  assert.deepEqual(
    listed.map(({ kind, call, reason }) => [kind, call, reason]),
    [['closed', 'trade', 'gold out of nothing']],
  );
  assert.equal(reasonOf(group.serve('moderation.open', { call: 'trade' })), 'done');
  assert.deepEqual(valueOf(group.query(0, 'moderation.list', { player: null })), []);
});

test('another log that takes the changes page by page, some twice, has the whole list', () => {
  const [auth, other] = [open(50), open()];
  for (let player = 1; player <= 50; player++) auth.serve('moderation.mute', request(player));
  auth.serve('moderation.unmute', { player: 7 });
  const copy = (): void => {
    for (;;) {
      const { upTo } = valueOf<{ upTo: number }>(other.query(0, 'sanctions.known', {}));
      const list = changes(auth, upTo);
      if (list.length === 0) return;
      for (let twice = 0; twice < 2; twice++) other.serve('sanctions.learn', { list });
    }
  };
  copy();
  const all = (group: AskedGroup, of: string): readonly Sanction[] => {
    const found: Sanction[] = [];
    for (let page = changes(group, 0, of); page.length > 0; page = changes(group, found.at(-1)?.change, of))
      found.push(...page);
    return found;
  };
  assert.equal(all(other, 'sanctions').length, 50);
  assert.deepEqual(all(other, 'sanctions'), all(auth, 'moderation'));
  const before = all(auth, 'moderation');
  auth.serve('moderation.ban', request(3));
  copy();
  // A page of before, that comes late.
  other.serve('sanctions.learn', { list: before.slice(0, 32) });
  other.restart();
  assert.deepEqual(all(other, 'sanctions'), all(auth, 'moderation'));
});

test('gateways hear of a change from each log that learns it, and once', () => {
  const [auth, other] = [open(), open()];
  auth.serve('moderation.ban', request(2));
  const list = changes(auth);
  other.serve('sanctions.learn', { list });
  assert.deepEqual(
    other.notices.map(({ player, push }) => [player, push]),
    [[0, 'sanctions.changed']],
  );
  other.serve('sanctions.learn', { list });
  assert.deepEqual(other.notices, []);
});

test('what can be in force nowhere any more is forgotten, and a ban for good never is', () => {
  const group = open();
  group.serve('moderation.ban', request(1));
  group.serve('moderation.unban', { player: 1 });
  group.serve('moderation.signOut', { player: 2, by: 'mara' });
  group.serve('moderation.banLonger', request(3, { forMs: null }));
  group.serve('moderation.unban', { player: 3 });
  const abouts = (): readonly string[] => changes(group).map(({ kind, player }) => `${kind} ${player}`);
  assert.deepEqual(abouts(), ['ban 1', 'signed-out 2', 'ban 3']);
  group.timeMs += HOUR_MS;
  group.serve('accounts.openSession', { player: 1 });
  // A log that was away has had the ban until now.
  assert.deepEqual(abouts(), ['signed-out 2', 'ban 3']);
  group.timeMs += SESSION_OPEN_MS;
  group.serve('accounts.openSession', { player: 1 });
  assert.deepEqual(abouts(), ['ban 3']);
});

interface Ban {
  readonly number: number;
  readonly untilMs: number;
}
interface Appeals {
  readonly open: number;
  readonly appeals: readonly { readonly appeal: number; readonly text: string; readonly by: string }[];
}

test('a banned player appeals once, and somebody else than the person who banned them decides', () => {
  const group = open();
  const ban = valueOf<Ban>(group.serve('moderation.banLonger', request(2)));
  const appeal = (player: number, number = ban.number): string =>
    reasonOf(group.ask(player, 'moderation.appeal', { number, text: 'My brother did it.' }));
  assert.deepEqual(
    [appeal(1), appeal(2, 99), appeal(2), appeal(2)],
    ['not-in-force', 'not-in-force', 'done', 'already-appealed'],
  );
  const { open: count, appeals } = valueOf<Appeals>(group.query(0, 'moderation.appeals', { player: null }));
  assert.deepEqual([count, appeals.map(({ text, by }) => [text, by])], [1, [['My brother did it.', 'mara']]]);
  const decide = (by: string, number = appeals[0]?.appeal): string =>
    reasonOf(
      group.serve('moderation.decideAppeal', {
        appeal: number,
        player: 2,
        isAccepted: true,
        answer: 'We believe you.',
        by,
      }),
    );
  assert.deepEqual([decide('mara'), decide('lena', 99)], ['same-person', 'no-such-appeal']);
  assert.deepEqual(kindsOf(group, 2), ['ban']);
  assert.equal(decide('lena'), 'done');
  assert.deepEqual(
    group.notices.map(({ player, push }) => [player, push]),
    [
      [2, 'moderation.appealDecided'],
      [2, 'moderation.changed'],
    ],
  );
  assert.deepEqual(kindsOf(group, 2), []);
  assert.equal(decide('lena'), 'already-decided');
  const own = valueOf<readonly { readonly isAccepted: boolean; readonly answer: string }[]>(
    group.query(2, 'moderation.appealed'),
  );
  assert.deepEqual(
    own.map(({ isAccepted, answer }) => [isAccepted, answer]),
    [[true, 'We believe you.']],
  );
});

test('an appeal lifts the ban that it is about, and no later one', () => {
  const group = open();
  const { number } = valueOf<Ban>(group.serve('moderation.mute', request(2)));
  group.ask(2, 'moderation.appeal', { number, text: 'Why?' });
  group.serve('moderation.mute', request(2, { reason: 'again' }));
  const [found] = valueOf<Appeals>(group.query(0, 'moderation.appeals', { player: 2 })).appeals;
  group.serve('moderation.decideAppeal', {
    appeal: found?.appeal,
    player: 2,
    isAccepted: true,
    answer: 'Sorry.',
    by: 'lena',
  });
  assert.deepEqual(kindsOf(group, 2), ['mute']);
  // What is not for a player to appeal against.
  const held = valueOf<Ban>(group.serve('moderation.hold', request(3)));
  assert.equal(reasonOf(group.ask(3, 'moderation.appeal', { number: held.number, text: 'Why?' })), 'not-in-force');
  group.timeMs += APPEAL_MS;
  group.apply(new Uint8Array(1));
  assert.deepEqual(valueOf<Appeals>(group.query(0, 'moderation.appeals', { player: 2 })).appeals, []);
});

test('each change of the door is one change of the sanctions, and its repeat leaves the same door', () => {
  const group = open();
  const by = 'mara';
  const start = { text: 'New lands', startsAtMs: null, expectedEndMs: null, by };
  const made: readonly (readonly [string, object | null, string])[] = [
    ['announce', { text: 'Fair', untilMs: 1, by }, 'bad-time'],
    ['announce', { text: 'Fair', untilMs: null, by }, 'done'],
    ['startMaintenance', { ...start, expectedEndMs: 1 }, 'bad-time'],
    ['startMaintenance', start, 'done'],
    ['startMaintenance', { ...start, startsAtMs: group.timeMs + HOUR_MS }, 'already-on'],
    ['requireVersion', { version: 'latest', force: true, by }, 'bad-version'],
    ['requireVersion', { version: '1.4', force: false, by }, 'unseen-version'],
    ['requireVersion', { version: '1.4', force: true, by }, 'done'],
    ['endAnnouncement', null, 'done'],
    ['endMaintenance', null, 'done'],
    ['allowAllVersions', null, 'done'],
  ];
  const door = (): unknown => valueOf(group.query(0, 'moderation.door'));
  const first = door();
  for (const [name, args, end] of made) {
    const upTo = changes(group).at(-1)?.change;
    assert.equal(reasonOf(group.serve(`moderation.${name}`, args)), end, name);
    assert.equal(changes(group, upTo).length, end === 'done' ? 1 : 0, name);
    const once = door();
    group.serve(`moderation.${name}`, args);
    assert.deepEqual(door(), once, name);
  }
  assert.deepEqual(door(), first);
});

test('an end of the door reaches other logs, also if this log has lost the start that they have', () => {
  const group = open();
  for (const name of ['endAnnouncement', 'endMaintenance', 'allowAllVersions']) group.serve(`moderation.${name}`, null);
  assert.deepEqual(
    changes(group).map(({ call, untilMs }) => [call, untilMs]),
    [ANNOUNCEMENT_ROW, MAINTENANCE_ROW, VERSION_ROW].map((row) => [row, 0]),
  );
});

test('the door remembers the latest versions that fit, and no text that is no version', () => {
  const group = open();
  for (let minor = 1; minor <= 100; minor++) group.serve('moderation.noteVersion', { version: `1.${minor}` });
  group.serve('moderation.noteVersion', { version: '2.0 <b>' });
  const { seenVersions } = valueOf<{ seenVersions: readonly string[] }>(group.query(0, 'moderation.door'));
  assert.deepEqual([seenVersions[0], seenVersions.at(-1)], ['1.100', '1.61']);
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const [call, answers] of [...answersOf(moderation, 'operator'), ...answersOf(moderation, 'player')]) {
    const reasons = groups.flatMap((group) => [...(group.reasons.get(call) ?? [])]);
    // A million players are signed out in no test.
    const wanted = new Set([...answers].filter((reason) => reason !== 'too-many'));
    if (!call.endsWith('row-counts') && !call.endsWith('rows-of')) assert.deepEqual(new Set(reasons), wanted, call);
  }
});

test('the list of sanctions shows the newest, and reads few of the many others', () => {
  const players = 1_500;
  const group = new AskedGroup([accounts, moderation, sanctions] as readonly unknown[] as readonly Feature[]);
  for (let player = 1; player <= players; player++) {
    group.serve('accounts.register', { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' });
    valueOf(group.serve(player % 2 === 0 ? 'moderation.mute' : 'moderation.hold', request(player)));
  }
  const listed = (): readonly number[] =>
    valueOf<readonly Sanction[]>(group.query(0, 'moderation.list', { player: null })).map(({ player }) => player);
  const from = (first: number): readonly number[] => Array.from({ length: 100 }, (_, at) => first - at);

  const before = rowsRead.count;
  assert.deepEqual(listed(), from(players));
  assert.ok(rowsRead.count - before < players / 3, `it read ${rowsRead.count - before} rows`);

  for (let player = 1_001; player <= players; player++)
    valueOf(group.serve(player % 2 === 0 ? 'moderation.unmute' : 'moderation.release', { player }));
  assert.deepEqual(listed(), from(1_000));
});
