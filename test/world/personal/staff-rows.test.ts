// An export leaves out the secrets in staff's records, and an erasure takes the player's texts out of them.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { forgetErased } from '../../../src/adapters/node/audit/audit-log-erasures.ts';
import { openAuditLog, readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { shownTo, StaffHistory } from '../../../src/host/audit/staff-history.ts';
import type { AuditLine } from '../../../src/wire/staff/audit-log.ts';
import { withStamp } from '../../../src/wire/staff/rewind-stamp.ts';
import { blankedRecord, readableCall, STAFF_CALLS } from '../../../src/wire/staff/staff-records.ts';
import { findFeature } from '../../../src/presets/registry.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { exported, personalRows } from '../../support/personal-rows.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { erase } from '../../support/writing-players.ts';

const DAY_MS = 86_400_000;
const DIGEST = 'D'.repeat(43);
const NOTE = 'probably a bot';
const FEATURES = ['accounts', 'sanctions', 'moderation', 'proofs', 'staff', 'looks'].map(
  (name) => findFeature(name) ?? assert.fail(name),
);

function served(group: AskedGroup, call: string, args: unknown): unknown {
  const answer = group.serve(call, args);
  assert.equal(reasonOf(answer), 'done', call);
  return answer.kind === 'done' ? answer.value : undefined;
}

/** Records a call as a gateway does, and gives it an answer. */
function record(group: AskedGroup, call: string, args: { readonly player: number }, why: string): void {
  const shownArgs = JSON.stringify(args);
  const caller = { by: 'mara', keyNumber: 0, role: 'support', needsSecond: false, gold: 0, items: 0, log: 3 };
  const wanted = {
    ...caller,
    key: `${call}/${args.player}`,
    call,
    args: new Uint8Array(1),
    shownArgs,
    why,
    players: [args.player],
  };
  const { staffCall: ticket } = served(group, 'staff.record', wanted) as { readonly staffCall: number };
  const value = new TextEncoder().encode(shownArgs);
  served(group, 'staff.answer', { answers: [{ ticket, outcome: 'done', value, reason: '' }] });
}

function helped(audit: (line: AuditLine) => void = () => {}): AskedGroup {
  const group = new AskedGroup(
    FEATURES,
    undefined,
    (all) => createVersionedMachine(onlyThese(all), NOWHERE, undefined, audit).machine,
  );
  for (const [player, name] of [
    [1, 'Zanzibar'],
    [2, 'Timbuktu'],
  ] as const) {
    served(group, 'accounts.register', {
      name: `player-${player}`,
      credential: new Uint8Array(3),
      nonce: `n${player}`,
    });
    const [named, code] = [
      { player, name },
      { player, code: DIGEST },
    ];
    const ban = {
      player,
      by: 'mara',
      reason: 'sold gold',
      note: `${NOTE} like ${name}`,
      forMs: 9 * DAY_MS,
      report: null,
    };
    record(group, 'names.assign', named, `${name} asked`);
    record(group, 'proofs.addCode', code, 'ticket 812');
    record(group, 'moderation.ban', ban, `sold gold. ${ban.note}`);
    served(group, 'proofs.addCode', code);
    served(group, 'moderation.ban', ban);
    served(group, 'looks.note', { player, by: 'mara', why: `${name} called` });
  }
  return group;
}

const exportOf = (group: AskedGroup): string =>
  exported(personalRows((query) => group.machine.query(query, group.index, group.timeMs), 1));

test('an export has the ban and what staff did, and neither a digest nor a note', () => {
  const history = new StaffHistory();
  const group = helped(({ facts = [] }) => facts.forEach((fact) => history.note(fact)));
  const rows = exportOf(group);
  assert.match(rows, /"moderation.list"[^}]*sold gold/);
  assert.match(rows, /"proofs.codes"/);
  for (const text of [
    rows,
    JSON.stringify(history.of({ kind: 'player', id: 1 }, []).map((call) => shownTo(1, call))),
  ]) {
    for (const shown of ['Zanzibar asked', 'ticket 812', 'sold gold']) assert.ok(text.includes(shown), shown);
    for (const hidden of [DIGEST, NOTE, 'Timbuktu']) assert.ok(!text.includes(hidden), hidden);
  }
});

test("an erasure takes the player's name out of staff's records, and keeps the calls and the ban", async () => {
  const group = helped();
  assert.equal(await erase(group, 1), true);
  const saved = Buffer.from(group.machine.snapshot()).toString('latin1');
  assert.deepEqual([saved.includes('Zanzibar'), saved.includes('Timbuktu asked')], [false, true]);
  assert.match(exportOf(group), /"by":"mara"[^}]*"names.assign"/);
  assert.match(exportOf(group), /"moderation.list"[^}]*sold gold/);
});

test('a call that waits for a second person keeps its texts through an erasure', async () => {
  const group = helped();
  const shownArgs = JSON.stringify({ player: 1, text: 'Dear Zanzibar' });
  const caller = { by: 'mara', keyNumber: 0, role: 'support', needsSecond: true, gold: 0, items: 0, log: 3 };
  const letter = { key: 'letter', call: 'mail.post', args: new Uint8Array(1), shownArgs, why: 'Zanzibar asked' };
  served(group, 'staff.record', { ...caller, ...letter, players: [1] });
  await erase(group, 1);
  const waiting = JSON.stringify(group.query(0, 'staff.waiting', { after: 0 }));
  assert.match(waiting, /Dear Zanzibar.*Zanzibar asked/);
});

test('older files of the audit log lose the name, also in calls that the world has forgotten', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-staff-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const write = openAuditLog(folder, 'auth', (cause) => assert.fail(String(cause)));
  const group = helped(write);
  const nextFile = async (days: number): Promise<void> => {
    group.timeMs += days * DAY_MS;
    served(group, 'looks.note', { player: 2, by: 'mara', why: '' });
    await waitUntil('the line is written', () => [...readAuditLog(folder)].at(-1)?.line.order === group.index);
  };
  await nextFile(0);
  await nextFile(91);
  assert.doesNotMatch(exportOf(group), /names.assign/);
  await erase(group, 1);
  await nextFile(0);
  await nextFile(1);
  assert.ok([...forgetErased(folder)].length > 0);
  const saved = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'latin1'))
    .join('');
  assert.deepEqual([saved.includes('Zanzibar'), saved.includes('Timbuktu asked')], [false, true]);
});

test('arguments lose their texts wherever they were cut off, and never become longer', () => {
  const whole = JSON.stringify({ player: 1, text: 'Z "Z": \\', list: [{ name: 'Z' }], gold: 5 });
  for (let end = 0; end <= whole.length; end++) {
    const row = { call: 'mail.post', players: [1], why: '', shownArgs: whole.slice(0, end) };
    const { shownArgs = row.shownArgs } = blankedRecord(STAFF_CALLS, row, new Set([1]));
    assert.ok(!shownArgs.includes('Z') && shownArgs.length <= end, shownArgs);
    if (end === whole.length) assert.equal(shownArgs, '{"player":1,"text":"","list":[{"name":""}],"gold":5}');
  }
});

test('the reason of an erasure stays in the record', () => {
  const row = { call: 'erasures.erase', players: [1], why: 'asked on Monday', shownArgs: '{"player":1}' };
  assert.deepEqual(blankedRecord(STAFF_CALLS, row, new Set([1])), {});
});

test("a player's export shows a call's reason without its rewind stamp", () => {
  const row = { shownArgs: '{}', why: '', players: [1], reason: withStamp('too-large', { mark: 7 }) };
  assert.equal(readableCall(row, 1)['reason'], 'too-large');
});
