// Each of these limits reports the first thing that it drops or cuts, and nothing before.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test from 'node:test';
import { answerCall } from '../../src/adapters/node/http/http-calls.ts';
import { nodeId, playerId } from '../../src/base/id.ts';
import { type Limit, takeReachedLimits } from '../../src/base/reached-limits.ts';
import { HeldNotices } from '../../src/runtime/held-notices.ts';
import { CHECKSUM_FORMAT } from '../../src/runtime/outcomes/checksum.ts';
import { LostNotices } from '../../src/services/gateway/lost-notices.ts';
import { OutcomeChecks } from '../../src/services/core/outcome-checks.ts';
import { ERASED } from '../../src/wire/personal.ts';
import { CALL_PATH } from '../../src/wire/staff/outside-call.ts';
import { wireKind } from '../../src/world/ledger/ledger.ts';
import { Interest } from '../../src/world/space/interest.ts';
import { noteErased } from '../../src/world/zones/moving-erasures.ts';
import { pointAfter } from '../../src/world/zones/player-moves.ts';
import { timesReached } from '../support/reached-limits.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

/** Calls `step` with each number from `first` to one above `max`. Only the last call may reach the limit. */
async function reportsBeyond(limit: Limit, max: number, step: (count: number) => unknown, first = 1): Promise<void> {
  takeReachedLimits();
  for (let count = first; count <= max; count++) await step(count);
  assert.equal(timesReached(limit), 0);
  await step(max + 1);
  assert.equal(timesReached(limit), 1);
}

test('a gateway reports that it forgets writes which a failover may lose', () => {
  const notices = new LostNotices({ appointed: () => undefined, offer: () => true });
  const write = (epoch: number) => notices.note([1, 2].map((order) => ({ region: 'eu', epoch, order })));
  return reportsBeyond('lost-write-notices', 64, write);
});

test('a lagging copy reports the checksums that it drops', () => {
  const checks = new OutcomeChecks({ clock: new VirtualClock() } as never);
  const run = checks.of({ number: 2, name: 'economy' }).outcomesAfter(0, 1);
  const message = { kind: 'outcomes', format: CHECKSUM_FORMAT, log: 2, run } as const;
  return reportsBeyond('compared-results', 16, () => checks.received(nodeId(2), message));
});

test('the ledger reports an old kind that it cuts', () =>
  reportsBeyond('item-kind', 32, (length) => wireKind('x'.repeat(length))));

test('a call with a long name in by= runs, and the node reports the cut', async () => {
  const names: unknown[] = [];
  const response = { writeHead: () => response, end() {} };
  const call = (length: number) => {
    const url = `${CALL_PATH}holdings.give?by=${'x'.repeat(length)}`;
    const request = Object.assign(Readable.from([]), { method: 'POST', url, headers: {}, complete: true });
    return answerCall({ request, response } as never, async ({ by }) => ({ kind: 'done', value: names.push(by) }));
  };
  await reportsBeyond('staff-name', 64, call, 64);
  assert.deepEqual(names, ['x'.repeat(64), 'x'.repeat(64)]);
});

test('a region reports the pushes that it drops while it has no majority', () => {
  const held = new HeldNotices();
  return reportsBeyond('waiting-pushes', 10_000, (sequence) => held.hold(sequence, [{} as never]));
});

test('a crowd reports the players whom the magnifier leaves out, and those whose departure nobody sees', async () => {
  const [interest, way] = [new Interest(200), { lat: 0, lon: 0, north: 0, east: 0, atMs: 0 }];
  await reportsBeyond('listed-rows', 400, (player) => {
    interest.place(playerId(player), way, 0);
    interest.lookAt(way, 0);
  });
  await reportsBeyond('departed-players', 400, (player) => interest.depart(playerId(player)));
});

test('a zone reports that it forgets its oldest erased player', async () => {
  const forgotten: number[] = [];
  const table = { put() {}, oldest: { player: 1 }, delete: (player: number) => forgotten.push(player) };
  const erase = (size: number) =>
    noteErased({ erased: { ...table, size } } as never, { of: ERASED, key: size } as never);
  await reportsBeyond('zone-erasures', 100_000, erase, 100_000);
  assert.deepEqual(forgotten, [1]);
});

test('a zone reports the moved rows that staff edits can’t follow', () => {
  const zone = { number: 1, nowMs: 0, peer: () => ({ sent: 1 }), state: { pointers: { put() {} } } };
  const move = (length: number) => {
    const rows = Array.from({ length }, (_, key) => ({ table: 'pets', key: String(key), anchor: '' }));
    pointAfter(zone as never, [{ rows } as never], 2, 1);
  };
  return reportsBeyond('moved-rows', 20_000, move, 20_000);
});
