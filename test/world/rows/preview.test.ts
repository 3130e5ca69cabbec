// What a call would do, as people of the studio see it before they make it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, world } from 'bluemarble';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE, type Reply } from '../../../src/wire/calls/command.ts';
import { FRAME_BYTES_MAX } from '../../../src/wire/peers/frame.ts';
import { PREVIEW, previewCall } from '../../../src/wire/calls/preview.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { AskedGroup } from '../../support/asked-group.ts';

const season = feature('linearizable', { ranks: table({ rank: t.id, text: t.text(200) }) }).commandsBy('operator', {
  begin: call({ takes: { players: t.int } }, ({ ranks }, { players }) => {
    for (let count = 0; count < players; count++) ranks.insert({ text: 'x'.repeat(200) });
  }),
});

function preview(group: AskedGroup, players: number): Reply {
  const command = encodeCommand({
    ...OF_A_SERVICE,
    call: 'season.begin',
    args: group.argsOf('season.begin', { players }),
  });
  return decodeReply(
    group.machine.query(
      encodeQuery({ player: 0, call: PREVIEW, args: encodeWith(previewCall.args, command) }),
      group.index,
      group.timeMs,
    ),
  );
}

test('a preview names the rows that would change, and one that fits no frame says so', () => {
  const group = new AskedGroup(world({ season }) as readonly Feature[]);
  const before = group.machine.snapshot();
  const few = preview(group, 3);
  assert.equal(few.kind === 'done' && decodeWith(previewCall.value, few.value).rows.length, 3);
  const players = Math.ceil(FRAME_BYTES_MAX / 200);
  const many = preview(group, players);
  assert.deepEqual(
    [many.kind === 'rejected' && many.reason, many.kind === 'rejected' && many.detail?.includes(`${players} rows`)],
    ['no-preview', true],
  );
  assert.deepEqual(group.machine.snapshot(), before);
});
