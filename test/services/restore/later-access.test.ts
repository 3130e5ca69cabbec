// Sanctions, passwords and removed ways in outlast a restore to an earlier moment.
import assert from 'node:assert/strict';
import test from 'node:test';
import { repeatedLines } from '../../../src/host/backup/repeated-lines.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { repeatAccess } from '../../../src/services/restore/later-access.ts';
import { LaterSignOuts } from '../../../src/services/restore/later-sign-outs.ts';
import { AddedEntries, openPastLog, rowsIn } from '../../../src/services/restore/past-log.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { isOfKind, noteKey } from '../../../src/system/account-notes.ts';
import { EMAIL_ISSUER } from '../../../src/wire/accounts/email.ts';
import { SESSION_OPEN_MS } from '../../../src/wire/accounts/session-length.ts';
import { commonDoorOf } from '../../../src/wire/staff/door-calls.ts';
import { isInForce, type Sanction } from '../../../src/wire/staff/sanction-calls.ts';
import { REVISE } from '../../../src/world/core/revision.ts';

const rules = { topology: withAllFeatures(seedTopology({ world: 'past' }), []), code: { features: stockFeatures } };
const open = (entries: readonly Entry[]) => openPastLog(rules, 1, { snapshot: undefined, entries });
const digest = (letter: string) => letter.repeat(43);
const deviceOf = (name: string) => ({ device: digest(name), key: digest(name), name, isKept: true });
const [STOLEN, NEW] = [Uint8Array.of(1), Uint8Array.of(2)];
const WHY = { reason: 'cheats', note: '', by: 'mara', forMs: null, report: null };
/** No sign-out has ended this session yet. */
const session = 1_000_000;
const steam = (subject: string) => ({ issuer: 'steam', subject });

/** One history of the accounts' log, whose clock advances by a second with each call. */
class Timeline {
  readonly log;
  readonly #earlier: readonly Entry[];
  readonly #added: AddedEntries;

  constructor(earlier: readonly Entry[] = [{ index: 1, term: 1, timeMs: 0, kind: 'command', data: REVISE }]) {
    this.#earlier = earlier;
    this.log = open(earlier);
    this.#added = new AddedEntries(this.log);
  }

  get entries(): readonly Entry[] {
    return [...this.#earlier, ...this.#added.entries];
  }

  get nowMs(): number {
    return (this.entries.at(-1)?.timeMs ?? 0) + 1_000;
  }

  /** Returns the reason of a refusal. */
  try(call: string, args: object, afterMs = 0): string | undefined {
    const [feature, name = ''] = call.split('.');
    return this.#added.add(
      stockFeatures.find((each) => each.name === feature) ?? assert.fail(),
      name,
      args,
      this.nowMs + afterMs,
    );
  }

  do(call: string, args: object, afterMs = 0): void {
    assert.equal(this.try(call, args, afterMs), undefined, call);
  }

  register(...names: string[]): void {
    for (const name of names) this.do('accounts.register', { name, credential: STOLEN, nonce: name });
  }

  byPassword(player: number, credential: Uint8Array): string | undefined {
    return this.try('proofs.openByPassword', { player, credential, device: null });
  }

  byDevice(name: string): string | undefined {
    return this.try('proofs.logInByDevice', { ...deviceOf(name), keyNumber: 1, next: digest('z') });
  }

  rows<Row = Record<string, unknown>>(table: string): Row[] {
    return [...rowsIn<Row>(this.log, table)];
  }

  get sanctions(): string[] {
    const inForce = this.rows<Sanction & { about: string }>('moderation.list').filter((row) =>
      isInForce(row, this.nowMs),
    );
    return inForce
      .filter(({ session }) => session === 0)
      .map(({ about }) => about)
      .sort();
  }
}

/** `later` has the newest timeline first. */
function restore(atCut: readonly Entry[], later: Timeline[], { reverts = false, erased = [] as number[] } = {}) {
  const [cut, signOuts, ends] = [open(atCut), new LaterSignOuts(), later.map(({ log }) => log)];
  for (const end of ends) signOuts.note(end);
  const nowMs = later[0]?.nowMs ?? 0;
  const repeated = repeatAccess(cut, {
    ends,
    signOuts,
    cutMs: cut.end.timeMs,
    erased: new Set(erased),
    reverts,
    nowMs,
  });
  assert.equal(repeated.refused, 0);
  const lines = repeatedLines(repeated, { warns: reverts, nowMs });
  return { world: new Timeline([...atCut, ...repeated.entries]), repeated, lines };
}

function moderated() {
  const lost = new Timeline();
  lost.register('ann', 'bao', 'cem', 'dan');
  lost.do('moderation.banLonger', { player: 4, ...WHY });
  const atCut = lost.entries;
  lost.do('moderation.ban', { player: 1, ...WHY, forMs: 3_600_000 });
  lost.do('moderation.mute', { player: 2, ...WHY });
  lost.do('moderation.hold', { player: 2, ...WHY });
  lost.do('moderation.mute', { player: 3, ...WHY, forMs: 1_000 });
  lost.do('moderation.unbanLonger', { player: 4 });
  lost.do('moderation.close', { call: 'farm.harvest', ...WHY });
  lost.do('proofs.setPassword', { player: 3, session, name: null, credential: NEW, device: null });
  return { lost, atCut };
}

test('the latest maintenance outlasts a restore, with its start and its expected end', () => {
  const lost = new Timeline();
  const plan = { text: 'New lands', by: 'mara', startsAtMs: 3_600_000, expectedEndMs: null };
  lost.do('moderation.startMaintenance', plan);
  const atCut = lost.entries;
  lost.do('moderation.startMaintenance', { ...plan, startsAtMs: null, expectedEndMs: 7_200_000 });
  lost.do('moderation.noteVersion', { version: '1.4' });
  const { world, lines } = restore(atCut, [lost]);
  const doorOf = (each: Timeline) => commonDoorOf(each.rows<Sanction>('moderation.list'), lost.nowMs);
  assert.deepEqual([doorOf(world), doorOf(world).maintenance?.isOn], [doorOf(lost), true]);
  assert.equal(lines[1], '  the door, as `bluemarble world door show` shows it: maintenance');
});

test('later sanctions hold until their own end, a lifted one stays lifted, and the restore says so', () => {
  const { lost, atCut } = moderated();
  const { world, lines } = restore(atCut, [lost]);
  assert.deepEqual(world.sanctions, ['ban 1', 'closed farm.harvest', 'hold 2', 'mute 2']);
  const timesOfBan = (each: Timeline) =>
    each
      .rows<Sanction>('moderation.list')
      .flatMap(({ player, atMs, untilMs }) => (player === 1 ? [atMs, untilMs] : []));
  assert.deepEqual(timesOfBan(world), timesOfBan(lost));
  assert.deepEqual(lines.slice(1, -1), [
    '  bans of players: 1',
    '  mutes of players: 2',
    '  holds on the goods of: 2',
    '  closed calls, until `bluemarble feature open`: farm.harvest',
    '  lifted sanctions: ban 4',
    '  passwords of players: 3',
    '  sign-outs of players: 3',
  ]);
});

test('an operator can leave later sanctions and passwords out, and no later restore brings them back', () => {
  const { lost, atCut } = moderated();
  const first = restore(atCut, [lost], { reverts: true });
  const second = restore(atCut, [first.world, lost]);
  for (const { world } of [first, second]) {
    assert.deepEqual(world.sanctions, ['ban 4']);
    assert.deepEqual([world.byPassword(3, STOLEN), world.byPassword(3, NEW)], [undefined, 'wrong-credentials']);
  }
  assert.deepEqual(first.repeated.signedOut, [3]);
  assert.match(first.lines.join(), /NOT repeated/);
});

test("a second restore repeats the first one's changes, and a restore of the newest moment repeats nothing", () => {
  const { lost, atCut } = moderated();
  const { world } = restore(atCut, [lost]);
  world.do('moderation.unmute', { player: 2 });
  assert.deepEqual(restore(atCut, [world, lost]).world.sanctions, ['ban 1', 'closed farm.harvest', 'hold 2']);
  assert.deepEqual(restore(world.entries, [world]).repeated.entries, []);
});

test("after a new password, the thief's password, device, service and reset code stay useless", () => {
  const lost = new Timeline();
  lost.register('ann');
  lost.do('proofs.open', { player: 1, device: deviceOf('t') });
  lost.do('proofs.link', { player: 1, session, ...steam('thief') });
  lost.do('proofs.addCode', { player: 1, code: digest('c') });
  const atCut = lost.entries;
  lost.do('proofs.setPassword', { player: 1, session, name: null, credential: NEW, device: deviceOf('a') });
  const { world } = restore(atCut, [lost]);
  const thiefs = [
    world.byPassword(1, STOLEN),
    world.byDevice('t'),
    world.try('proofs.identify', { ...steam('thief'), device: null }),
    world.try('proofs.useCode', { player: 1, name: null, credential: STOLEN, device: null, code: digest('c') }),
    world.try('accounts.register', { name: 'ann', credential: STOLEN, nonce: 'ann' }),
  ];
  assert.deepEqual(thiefs, ['wrong-credentials', 'signed-out', 'link-ended', 'wrong-code', 'name-taken']);
  assert.deepEqual([world.byPassword(1, NEW), world.byDevice('a')], [undefined, undefined]);
});

test('the time of a sign-out outlasts a restore, even if passwords go back and its sessions are forgotten', () => {
  const lost = new Timeline();
  lost.register('ann', 'bao');
  const atCut = lost.entries;
  lost.do('proofs.signOut', { player: 1, by: 'mara' });
  const notes = lost.rows('proofs.barred');
  lost.do('proofs.open', { player: 2, device: null }, 2 * SESSION_OPEN_MS);
  assert.deepEqual([notes.length, lost.rows('moderation.list')], [1, []]);
  for (const reverts of [false, true])
    assert.deepEqual(restore(atCut, [lost], { reverts }).world.rows('proofs.barred'), notes);
});

test("a removed address, a moved service and a guest's ended device stay so, and other devices go on", () => {
  const [lost, address] = [new Timeline(), { issuer: EMAIL_ISSUER, subject: 'ann@example.org' }];
  lost.register('ann', 'bao', 'cem');
  lost.do('proofs.enterAsGuest', deviceOf('g'));
  lost.do('proofs.link', { player: 1, session, ...address });
  lost.do('proofs.link', { player: 3, session, ...steam('moves') });
  for (const name of ['b', 'c']) lost.do('proofs.open', { player: 2, device: deviceOf(name) });
  const atCut = lost.entries;
  lost.do('proofs.unlink', { player: 1, session, issuer: EMAIL_ISSUER });
  lost.do('proofs.unlink', { player: 3, session, issuer: 'steam' });
  lost.do('proofs.link', { player: 2, session, ...steam('moves') });
  lost.do('proofs.endDevice', { player: 2, session, number: lost.rows('proofs.devices')[1]?.['number'] });
  lost.do('proofs.signOut', { player: 4, by: 'mara' });
  const { world, repeated } = restore(atCut, [lost]);
  assert.deepEqual(repeated.otherProofs, [1, 2, 3, 4]);
  for (const table of ['accounts', 'proofs.identities', 'proofs.barred']) {
    // No log-in from before a restore can still arrive, so the notes against late ones stay behind.
    const lasts = ({ hash = '' }) => !isOfKind({ hash }, 'late-log-in');
    const rowsOf = (each: Timeline) =>
      each
        .rows(table)
        .filter(lasts)
        .map(({ nonce, ...row }) => [row, nonce === '+']);
    assert.deepEqual(new Set(rowsOf(world)), new Set(rowsOf(lost)), table);
  }
  assert.ok(world.rows('proofs.barred').some(({ hash }) => hash === noteKey('former-address', address)));
  assert.deepEqual(
    ['b', 'c', 'g'].map((name) => world.byDevice(name)),
    ['signed-out', undefined, 'signed-out'],
  );
});

test('a guest keeps a later name and password, unless an erased player still has that name', () => {
  const lost = new Timeline();
  lost.register('ann');
  for (const name of ['g', 'h']) lost.do('proofs.enterAsGuest', deviceOf(name));
  const atCut = lost.entries;
  const blank = { name: '#1', credential: new Uint8Array(0), isKept: false, identities: [], devices: [], notes: [] };
  lost.do('proofs.repeat', { player: 1, ...blank, cautionEndsAtMs: null });
  lost.do('proofs.setPassword', { player: 2, session, name: 'ann', credential: NEW, device: deviceOf('i') });
  lost.do('proofs.setPassword', { player: 3, session, name: 'cem', credential: NEW, device: null });
  const { world } = restore(atCut, [lost], { erased: [1] });
  assert.deepEqual(
    world.rows('accounts').map(({ name }) => name),
    ['ann', '#2', 'cem'],
  );
  assert.deepEqual([world.byDevice('i'), world.byPassword(3, NEW)], [undefined, undefined]);
});

test("a banned player whose account the restore loses can't come back with the same identity", () => {
  const lost = new Timeline();
  lost.register('ann');
  const atCut = lost.entries;
  lost.do('proofs.identify', { ...steam('cheater'), device: null });
  lost.do('moderation.banLonger', { player: 2, ...WHY });
  const { world } = restore(atCut, [lost]);
  assert.equal(world.try('proofs.identify', { ...steam('cheater'), device: null }), 'identity-banned');
});

test('a revoked or replaced key of staff stays ended, even if the operator leaves the other changes out', () => {
  const lost = new Timeline();
  const limits = { may: [], goldADay: 0, itemsADay: 0, callsAMinute: 1, endsAtMs: 1e12, players: [] };
  for (const name of ['rogue', 'mara', 'ole'])
    lost.do('staff.addCaller', { name, role: 'lead', keyNumber: 1, ...limits });
  const atCut = lost.entries;
  lost.do('staff.revokeCaller', { name: 'rogue' });
  lost.do('staff.renewCaller', { name: 'mara', keyNumber: 2, endsAtMs: 1e12 });
  const { world, repeated } = restore(atCut, [lost], { reverts: true });
  const keys = world
    .rows('staff.callers')
    .map(({ name, keyNumber, isRevoked, former }) => [name, keyNumber, isRevoked, former]);
  assert.deepEqual(
    new Set(keys),
    new Set([
      ['rogue', 1, true, []],
      ['mara', 2, false, []],
      ['ole', 1, false, []],
    ]),
  );
  assert.deepEqual(new Set(repeated.callers), new Set(['rogue', 'mara']));
});
