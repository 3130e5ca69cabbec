// Accounts in a world of real processes: a guest whom a file remembers, and a player whom support lets in again.
import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { connect, type Entrance } from '../../../src/client/index.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, ask, until, upSixNodes } from '../../support/real-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

function bluemarble(...words: string[]): Promise<Ran> {
  return runCommand(words);
}

test('a device remembers its guest while a server dies, and support lets in who has lost the device', async (t) => {
  const { world } = await upSixNodes(t);
  const { nodes } = await until(world, allUp);
  const urls = nodes.flatMap(({ playersAt }) => playersAt ?? []);
  const file = join(world.folder, '..', 'player.json');
  const entrance = (device?: string): Entrance<unknown> =>
    connect(urls, { device, deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });

  const me = await entrance(file).enter();
  const { player } = me.session;
  me.session.close();
  assert.equal(statSync(file).mode & 0o777, 0o600, 'nobody else reads the key');
  await ask(world, { kind: 'kill', nodes: ['leader:auth'] });
  const again = await entrance(file).enter();
  assert.equal(again.session.player, player);
  again.session.close();

  const reset = await bluemarble(
    'player',
    'reset-password',
    `#${player}`,
    '--data',
    world.folder,
    '--why',
    'ticket 812',
  );
  assert.equal(reset.code, 0, reset.err);
  const [code] = reset.out.split('\n');
  assert.match(code ?? '', new RegExp(`^${player}(-[0-9A-Z]{4}){4}$`));
  const back = await entrance().enter({ code: code ?? '', name: 'ann', password: 'correct horse' });
  assert.equal(back.session.player, player);
  back.session.close();
  await assert.rejects(entrance(file).enter(), { reason: 'signed-out' });
  const known = await entrance().enter({ name: 'ann', password: 'correct horse' });
  assert.equal(known.session.player, player);
  known.session.close();
  const audit = await bluemarble('world', 'audit', 'staff', '--data', world.folder);
  assert.match(audit.out, /proofs\.addCode.*ticket 812/);
  assert.ok(!audit.out.includes(code ?? ''), 'the code is in no log');
  assert.ok(!readFileSync(file, 'utf8').includes('horse'));
  assert.equal((await bluemarble('player', 'reset-password', 'nobody-of-this-name', '--data', world.folder)).code, 2);
});
