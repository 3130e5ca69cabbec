// The commands by which staff remove a thief's identity and shorten a sanction, in a world of real processes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { HEALTHY } from '../../../src/host/faults/network.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Ending } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const WORLD_FILE = `import { world } from 'bluemarble';
export const logIns = { steam: ({ ticket }) => ticket };
export default world({});
`;
const ANN = { name: 'ann', password: 'correct horse' };

async function open(t: Ending) {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, WORLD_FILE);
  const { world } = await upSixNodes(t, '--world', file);
  const urls = (await until(world, allUp)).nodes.flatMap(({ playersAt }) => playersAt ?? []);
  /** Returns the exit code, then all that the command printed. */
  const run = async (...words: string[]): Promise<string> => {
    const child = spawn(process.execPath, [...PROGRAM, ...words, '--data', world.folder], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return `${child.exitCode} ${out}${err}`.trim();
  };
  return { world, run, game: () => connect(urls, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }) };
}

test('staff unlink, shorten only on request, and see a gateway that is cut off', { skip: untilNight }, async (t) => {
  const { world, run, game } = await open(t);
  const ann = await game().enter(ANN);
  for (const steam of ['own', 'thief']) await ann.account.link({ steam }).orThrow();
  ann.session.close();
  assert.match(await run('player', 'unlink', 'ann'), /^0 \S*steam own\n\S*steam thief$/);
  assert.match(await run('player', 'unlink', 'ann', 'thief'), /^2 Nothing was done/);
  const [{ issuer }] = JSON.parse((await run('player', 'unlink', 'ann', '--json')).slice(2)).identities as [
    { issuer: string },
  ];
  assert.match(await run('player', 'unlink', 'ann', issuer, '--why', 'theft'), /^2 .* fits several linked accounts/);
  assert.match(await run('player', 'unlink', 'ann', 'thief', '--why', 'theft'), /^0 \S*steam thief is unlinked/);
  assert.match(await run('player', 'unlink', 'ann', 'thief', '--why', 'theft'), /^1 "thief" fits no linked account/);

  for (const kind of ['mute', 'ban']) {
    assert.match(await run('player', kind, 'ann', '--for', 'good', '--reason', 'first'), /^0 .*for good: first$/);
    const short = ['player', kind, 'ann', '--for', '1h', '--reason', 'second'];
    assert.match(await run(...short), /^0 .*for good: first\n.*add --shorten\.$/);
    assert.match(await run(...short, '--shorten'), /^0 .*UTC: second$/);
  }

  const { code } = JSON.parse((await run('player', 'reset-password', 'ann', '--json')).slice(2)) as { code: string };
  (await game().enter({ code, password: 'another horse' })).session.close();
  assert.equal(await run('player', 'unlink', 'ann'), '0 Player 1 has no linked account.');
  await assert.rejects(game().enter({ steam: 'own' }), { reason: 'identity-banned', message: /still banned/ });

  await order(world, { kind: 'partition', sides: 'west / rest', fault: { ...HEALTHY, cut: 'silent' } });
  await waitUntil('sanctions warns', async () =>
    (await run('player', 'sanctions')).includes('Gateway west is cut off'),
  );
});
