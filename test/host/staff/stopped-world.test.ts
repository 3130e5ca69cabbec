// Commands that read a history don't wait for a stopped world, and always say what it may lack.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { auditFileOf } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { showAudit } from '../../../src/host/staff/audit.ts';
import { exportPlayer } from '../../../src/host/staff/export-player.ts';
import { investigate } from '../../../src/host/staff/undo/investigation.ts';
import { encodeLine, markOf, RESUMED } from '../../../src/wire/staff/audit-log.ts';
import { type StaffCommand, StaffedWorld } from '../../support/staffed-world.ts';

function undo(call: string): StaffCommand {
  return (...rest) => investigate({ call, from: '2000-01-01T00:00Z', rightful: 0, once: false }, ...rest);
}

test('staff read a stopped world', async (t) => {
  const world = await StaffedWorld.open(t);
  const { folder, seed } = world;
  await (await world.enter()).play('chest.open');
  const file = JSON.parse(readFileSync(`${folder}/world.json`, 'utf8'));
  // `fetch` refuses this port without connecting.
  for (const node of file.topology.nodes) node.httpPort = 1;
  writeFileSync(`${folder}/world.json`, JSON.stringify(file));

  await t.test('commands give up after one try of each node, and name no internal call', async () => {
    const commands: StaffCommand[] = [
      undo('chest.open'),
      (...rest) => exportPlayer({ player: '#1', why: 'asked' }, ...rest),
      (...rest) => showAudit({ kind: 'player', of: 'ann' }, ...rest),
    ];
    for (const command of commands) {
      const beganMs = seed.clock.monotonicMs();
      const { code, err } = await world.run(command);
      assert.ok(seed.clock.monotonicMs() - beganMs < 10_000, 'little virtual time passes');
      assert.equal(code, 1);
      assert.match(err, /The world doesn't answer/);
      assert.doesNotMatch(err, /undo\.plans/);
    }
  });

  await t.test('`undo` warns of a gap, also if it finds nothing', async () => {
    writeFileSync(auditFileOf(`${folder}/global-1`, 'economy', 9_000), encodeLine(markOf(RESUMED, 9_000, 0)));
    const { err } = await world.run(undo('well.draw'));
    assert.match(err, /some players may be missing/);
    assert.match(err, /only for the lines that were found: Nothing too much came/);
  });

  await t.test('`undo` warns of a crash, also if the reading fails', async () => {
    writeFileSync(`${folder}/global-1/lock-${process.pid}-earlier`, '');
    mkdirSync(`${auditFileOf(`${folder}/global-2`, 'economy', 1)}/unreadable`, { recursive: true });
    const { err } = await world.run((...rest) => assert.rejects(undo('chest.open')(...rest)).then(() => 1));
    assert.match(err, /may lack the newest lines/);
  });
});
