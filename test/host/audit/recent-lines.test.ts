// Nodes write their audit lines a little late. Each reader must still show the call that came just before it.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import test from 'node:test';
import { WAIT_MS_MAX } from '../../../src/adapters/node/audit/audit-log-appender.ts';
import { auditFileOf } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { historyShown } from '../../../src/host/page/history-desk.ts';
import { showAudit } from '../../../src/host/staff/audit.ts';
import { exportPlayer } from '../../../src/host/staff/export-player.ts';
import { investigate } from '../../../src/host/staff/undo/investigation.ts';
import { findWorld } from '../../../src/host/world-folder.ts';
import { encodeLine } from '../../../src/wire/staff/audit-log.ts';
import { type StaffCommand, StaffedWorld } from '../../support/staffed-world.ts';

const CAUSE = { call: 'late.call', from: '1970-01-01T00:00Z', rightful: 0, once: false };
const READERS: Record<string, StaffCommand> = {
  '`audit`': (...rest) => showAudit({ kind: 'player', of: '1' }, ...rest),
  '`export`': (...rest) => exportPlayer({ player: '#1', why: 'asked' }, ...rest),
  '`undo`': (...rest) => investigate(CAUSE, ...rest),
  async 'the support console'({ folder }, { terminal, clock }) {
    const world = findWorld(folder) ?? assert.fail('the folder has a world');
    terminal.print(JSON.stringify(await historyShown({ kind: 'player', id: 1 }, world, clock)));
    return 0;
  },
};

for (const [name, read] of Object.entries(READERS)) {
  test(`${name} shows a line that its node writes as late as it may`, async (t) => {
    const world = await StaffedWorld.open(t);
    const { player } = await world.enter();
    world.moment();
    const { clock } = world.seed;
    const moves = [{ from: 0, to: player, isLocked: false, gold: 54_321 }];
    const line = { order: 500, atMs: clock.wallMs(), call: CAUSE.call, player, commandId: '', moves };
    const file = auditFileOf(`${world.folder}/global-1`, 'economy', 0);
    clock.wakeAt(clock.monotonicMs() + WAIT_MS_MAX, () => appendFileSync(file, encodeLine(line)));
    const { out, err } = await world.run(read);
    assert.match(out, /54321/, err);
  });
}
