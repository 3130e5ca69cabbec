// The story of a sword, out of what members of a group have written down.
import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { openAuditLog, readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { textOf, withStaff } from '../../../src/host/staff/audit.ts';
import {
  type GroupAuditLine,
  storyOf,
  type Subject,
  withoutShardTransfers,
} from '../../../src/host/audit/audit-lines.ts';
import { StaffHistory } from '../../../src/host/audit/staff-history.ts';
import { LOT_MS_MIN, type Lot } from '../../../src/stock/auctions.ts';
import { decodeLines, encodeLine, isDeparture } from '../../../src/wire/staff/audit-log.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { decodeReply, encodeCommand, SERVICE_SESSION_END_MS } from '../../../src/wire/calls/command.ts';
import type { StepToDo } from '../../../src/wire/calls/saga-calls.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts } from '../../../src/system/accounts.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { holdingsStaff } from '../../../src/system/holdings-staff.ts';
import { looks } from '../../../src/system/looks.ts';
import { staff } from '../../../src/system/staff.ts';
import { trade } from '../../../src/system/trade.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { HUB, LinkedShards, SECOND, THIRD, threeShards } from '../../support/linked-shards.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** Two players, a gift, an offer that is withdrawn, a refusal; and what its log writes down. */
function lines(): readonly GroupAuditLine[] {
  const group = new AskedGroup([holdings, trade]);
  const booked: GroupAuditLine[] = [];
  const books = (line: Omit<GroupAuditLine, 'group'>): void => void booked.push({ group: 'economy', ...line });
  group.machine = createVersionedMachine(onlyThese([holdings, trade]), NOWHERE, undefined, books).machine;
  for (const player of [1, 2]) group.ask(player, 'holdings.open');
  group.ask(1, 'trade.give', { to: 2, gold: 5, items: [3] });
  const none = { gold: 0, items: [] };
  const { order: offer } = group.ask(2, 'trade.offer', { to: 1, give: { gold: 0, items: [3] }, want: none });
  group.ask(2, 'trade.withdraw', { offer });
  group.ask(1, 'trade.give', { to: 2, gold: 5_000, items: [] });
  return booked;
}

test('all that happened to an item is told, in order, with the command that did it', () => {
  const story = storyOf({ kind: 'item', id: 3 }, lines());
  assert.deepEqual(
    story.map(({ order, call, moves: [move] }) => [order, call, move?.from, move?.to, move?.isLocked]),
    [
      [1, 'holdings.open', 0, 1, false],
      [3, 'trade.give', 1, 2, false],
      [4, 'trade.offer', 2, 2, true],
      [5, 'trade.withdraw', 2, 2, false],
    ],
  );
  assert.equal(story[1]?.commandId, '1001.2');
});

test('gold is told of both sides, and what was refused of nobody', () => {
  const story = storyOf({ kind: 'player', id: 1 }, lines());
  assert.deepEqual(
    story.map(({ order }) => order),
    [1, 3],
  );
  assert.deepEqual(
    story[1]?.moves.map((move) => ('gold' in move ? move.gold : move.kind)),
    [5, 'rope'],
  );
});

test('books go on after a process was killed in the middle of a line, and no line stands twice', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-books-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const all = lines();
  const written = (): readonly GroupAuditLine[] =>
    [...readAuditLog(folder)].map(({ group, line }) => ({ group, ...line }));
  const write = async (some: readonly GroupAuditLine[], upTo: number): Promise<void> => {
    const keep = openAuditLog(folder, 'economy', (cause) => assert.fail(String(cause)));
    for (const line of some) keep(line);
    await waitUntil('the lines are written', () => written().length >= upTo);
  };
  await write(all.slice(0, 3), 3);
  appendFileSync(join(folder, readdirSync(folder)[0] ?? ''), new Uint8Array([200, 0, 0, 0, 7]));
  await write(all, all.length);
  assert.deepEqual(written(), all);
});

test('what staff did is shown with their names and reasons, also where it moved nothing', () => {
  const booked: GroupAuditLine[] = [];
  const open = (group: string, features: readonly Feature[]): AskedGroup => {
    const asked = new AskedGroup(features);
    const books = (line: Omit<GroupAuditLine, 'group'>): void => {
      for (const read of decodeLines(encodeLine(line))) booked.push({ group, ...read });
    };
    asked.machine = createVersionedMachine(onlyThese(features), NOWHERE, undefined, books).machine;
    return asked;
  };
  const [auth, economy] = [
    open('auth', [accounts, staff, looks] as readonly Feature[]),
    open('economy', [holdings, holdingsStaff] as readonly Feature[]),
  ];
  economy.ask(12, 'holdings.open');
  const make = (key: string, args: object): void => {
    const call = 'holdings.give';
    const asked = { key, by: 'mara', keyNumber: 0, role: 'support', call, gold: 0, items: 0, players: [12] };
    auth.serve('staff.record', {
      ...asked,
      args: economy.argsOf(call, args),
      shownArgs: JSON.stringify(args),
      why: 'ticket\u001b 812',
      log: 2,
      needsSecond: false,
    });
    const steps = auth.query(0, 'staff.steps', { after: 0 });
    const [step] = steps.kind === 'done' ? (steps.value as readonly StepToDo[]) : [];
    assert.ok(step !== undefined);
    const { session, number, answeredBelow, ticket } = step;
    const reply = decodeReply(
      economy.apply(
        encodeCommand({
          session,
          sessionExpiresAtMs: SERVICE_SESSION_END_MS,
          number,
          answeredBelow,
          player: 0,
          call,
          args: step.args,
        }),
      ),
    );
    const said =
      reply.kind === 'done'
        ? { outcome: 'done', value: reply.value, reason: '' }
        : { outcome: 'refused', value: new Uint8Array(0), reason: reply.reason };
    auth.serve('staff.answer', { answers: [{ ticket, ...said }] });
  };
  make('one', { player: 12, gold: 0, items: ['sextant'] });
  make('two', { player: 12, gold: 0, items: [] });
  auth.serve('looks.note', { player: 12, by: 'ole', why: '' });

  const history = new StaffHistory();
  const told = (subject: Subject): readonly string[] => {
    const lines = storyOf(subject, history.reading(booked));
    return withStaff(lines, history.of(subject, lines)).map((line) => textOf(line).replace(/^\S+ {2}/, ''));
  };
  assert.deepEqual(told({ kind: 'item', id: 4 }), [
    'economy 2  holdings.give by mara (staff call 1: ticket\ufffd 812): sextant 4 comes to player 12',
  ]);
  const [, given, refused, seen] = told({ kind: 'player', id: 12 });
  assert.equal(given, told({ kind: 'item', id: 4 })[0]);
  assert.equal(
    refused,
    'holdings.give by mara (staff call 2: ticket\ufffd 812): {"player":12,"gold":0,"items":[]}, refused: nothing-given',
  );
  assert.equal(seen, 'who by ole: {"player":12}');
  assert.deepEqual(
    told({ kind: 'staff', id: 0 }).map((line) => line.split(' ').slice(0, 3).join(' ')),
    ['holdings.give by mara', 'holdings.give by mara', 'who by ole:'],
  );
  assert.deepEqual(told({ kind: 'player', id: 13 }), []);
});

function bookedShards(): { readonly shards: LinkedShards; readonly booked: readonly GroupAuditLine[] } {
  const shards = new LinkedShards();
  const booked: GroupAuditLine[] = [];
  for (const [number, group] of [
    [HUB, 'economy'],
    [SECOND, 'economy-2'],
    [THIRD, 'economy-3'],
  ] as const) {
    const log = shards.log(number);
    const books = (line: Omit<GroupAuditLine, 'group'>): void => {
      // As it comes out of a file.
      for (const read of decodeLines(encodeLine(line))) booked.push({ group, ...read });
    };
    const here = surroundingsOf(threeShards(), number);
    log.machine = createVersionedMachine(onlyThese(log.features), here, undefined, books).machine;
  }
  return { shards, booked };
}

test('what goes from shard to shard is told as if there were one, and on its way while it is', () => {
  const { shards, booked } = bookedShards();
  shards.enter(1, SECOND);
  shards.enter(2, THIRD);
  shards.settle();
  shards.play(1, 'trade.give', { to: 2, gold: 5, items: [3] });
  shards.play(2, 'trade.give', { to: 9, gold: 70, items: [3] });
  shards.settle();
  const reported = (kind: 'player' | 'item', id: number): readonly unknown[] =>
    withoutShardTransfers(storyOf({ kind, id }, booked)).flatMap(({ call, moves }) =>
      moves.map((move) => [
        call,
        move.from,
        move.to,
        'gold' in move ? move.gold : 'item' in move ? move.item : move.count,
      ]),
    );
  assert.deepEqual(reported('item', 3), [
    ['holdings.open', 0, 1, 3],
    ['trade.give', 1, 2, 3],
  ]);
  assert.deepEqual(reported('player', 1).slice(4), [
    ['trade.give', 1, 2, 5],
    ['trade.give', 1, 2, 3],
  ]);
  shards.ask(1, 'trade.give', { to: 2, gold: 8, items: [] });
  const last = withoutShardTransfers(storyOf({ kind: 'player', id: 1 }, booked)).at(-1)?.moves[0] ?? assert.fail();
  assert.ok(isDeparture(last), JSON.stringify(last));
});

test('what one entry does for several is told of each, with their own command', () => {
  const { shards, booked } = bookedShards();
  for (const [player, home] of [
    [1, SECOND],
    [2, SECOND],
    [3, HUB],
    [4, HUB],
  ] as const)
    shards.enter(player, home);
  shards.settle();
  const [lantern] = (shards.look(3) as { readonly value: HoldingsView }).value.items;
  const lot = shards.play(3, 'auctions.open', { items: [lantern?.id], gold: 10, forMs: LOT_MS_MIN });
  assert.equal(lot.kind, 'done');
  shards.play(4, 'auctions.bid', { lot: (lot.value as Lot).lot, gold: 20 });
  // Both gifts arrive in one entry, and so does the end of the lot.
  shards.ask(1, 'trade.give', { to: 3, gold: 5, items: [] });
  shards.ask(2, 'trade.give', { to: 3, gold: 6, items: [] });
  shards.log(HUB).timeMs += 2 * LOT_MS_MIN;
  shards.settle();
  const story = withoutShardTransfers(storyOf({ kind: 'player', id: 3 }, booked)).slice(-3);
  assert.equal(new Set(story.map(({ order }) => order)).size, 1);
  assert.deepEqual(
    story.map(({ call, player, commandId, moves }) => [
      call,
      player,
      commandId,
      moves.map((move) => 'gold' in move && move.gold),
    ]),
    [
      ['auctions.lots.endsAtMs', 0, '', [20, false]],
      ['trade.give', 1, '1001.2', [5]],
      ['trade.give', 2, '1002.2', [6]],
    ],
  );
});
