// A region is restored while the log of staff calls still waits for its answer.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import type { SessionMachine } from '../../../src/protocols/sessions.ts';
import { decodeReply, encodeCommand, SERVICE_SESSION_END_MS } from '../../../src/wire/calls/command.ts';
import { staffSessionOf } from '../../../src/wire/staff/staff-calls.ts';
import { rewindMark } from '../../../src/world/rewinds/region-rewinds.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { EU, StoredWorld } from '../../support/stored-world.ts';

test('a restored region knows that it went back, and no longer reports a lost staff call as done', async (context) => {
  const field = feature('regional', { piles: table({ id: t.id, gold: t.int }) })
    .commands({ wait: () => {} })
    .commandsBy('operator', { lay: ({ piles }) => void piles.insert({ gold: 1 }) });
  const game = new StoredWorld(world({ field }, { stock: [] }));
  const region = game.log(EU);
  const head = { session: staffSessionOf(1), sessionExpiresAtMs: SERVICE_SESSION_END_MS, number: 1, answeredBelow: 1 };
  const command = encodeCommand({ ...head, player: 0, call: 'field.lay', args: new Uint8Array(0) });
  const send = () => decodeReply(region.machine.apply({ index: ++region.index, timeMs: region.timeMs, command }).reply);
  region.ask(7, 'field.wait');
  const { index: point } = region;
  assert.partialDeepStrictEqual(send(), { kind: 'done' });
  await restorerOf(context, game)(point, { acceptLoss: true });
  assert.notEqual(rewindMark(region.machine as SessionMachine), 0);
  assert.partialDeepStrictEqual(send(), { reason: 'already-answered' });
});
