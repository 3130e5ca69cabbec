// A backup of a world whose players stay, and a new world that begins from it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { allUp, end, order, reportOf, traded, until, up, upSixNodes } from '../../support/real-world.ts';

async function bluemarble(...words: string[]): Promise<{ readonly code: number | null; readonly said: string }> {
  const child = spawn(process.execPath, [...PROGRAM, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode, said: out + err };
}

test('a backup is the world of one moment, and a new world goes on from there', { skip: untilNight }, async (t) => {
  const { world } = await upSixNodes(t, '--json', '--players', '4');
  const view = await until(world, traded(10));
  const ports = view.nodes.flatMap(({ playersAt }) => (playersAt === undefined ? [] : Number(new URL(playersAt).port)));
  const ada = await player(t, { name: 'ada', ports });
  valueOf(await ada.call('names.claim', { name: 'Before' }));
  const backup = `${world.folder}-backup`;
  const taken = await bluemarble('backup', backup, '--data', world.folder);
  assert.equal(taken.code, 0, taken.said);
  assert.match(taken.said, /has the whole world: 6 nodes/);
  assert.match(taken.said, /It's encrypted, and its key is in /);
  assert.equal(readFileSync(join(backup, 'files/owner')).indexOf('BME1'), 0);
  valueOf(await ada.call('names.release', null));
  ada.close();
  await end(world, 'SIGINT');
  assert.deepEqual(
    (await reportOf(world)).invariants.filter(({ held }) => !held),
    [],
  );

  const next = `${world.folder}-next`;
  const keyless = await runCommand(['up', '--replace', '--backup', backup, '--data', next], { XDG_CONFIG_HOME: next });
  assert.match(keyless.err, /backup is encrypted/);
  assert.equal(existsSync(next), false);
  const former = up(t, next, '--json', '--players', '4', '--replace', '--backup', backup);
  await until(former, (now) => allUp(now) && traded(5)(now));
  const again = await player(t, { name: 'ada', ports });
  assert.deepEqual(valueOf(await again.call('names.of', { player: again.player })), { name: 'Before' });
  again.close();
  for (const [name, why] of [
    ['global-3', /has lost the data of its folder/],
    ['spare', /began again from a backup/],
  ] as const) {
    await order(former, { kind: 'kill', nodes: [name] });
    renameSync(join(next, name), join(next, `${name}.new`));
    cpSync(join(world.folder, name), join(next, name), { recursive: true });
    await order(former, { kind: 'restart', nodes: [name] });
    await until(former, ({ nodes }) => nodes.some(({ cause = '' }) => why.test(cause)));
  }
  await end(former, 'SIGINT');
  const broken = (await reportOf(former)).invariants.filter(({ held }) => !held).map(({ name }) => name);
  assert.deepEqual(broken, ['no node ended by itself'], 'a folder of the old world is turned away');
  assert.match((await bluemarble('up', '--replace', '--backup', backup, '--data', next)).said, /has a world already/);
  assert.deepEqual(readFileSync(join(next, 'world.key')), readFileSync(join(world.folder, 'world.key')));
  assert.equal((await bluemarble('backup', backup, '--check')).code, 0, 'a restored world leaves its backup alone');
  await notWhole(next);
});

/** A world that is down is backed up too; nothing begins from what is left of that backup. */
async function notWhole(folder: string): Promise<void> {
  const [backup, next] = [`${folder}-backup`, `${folder}-next`];
  // What a backup leaves that was killed half way.
  cpSync(join(folder, 'global-1'), `${backup}.partial/global-9`, { recursive: true });
  assert.match(
    (await bluemarble('up', '--replace', '--backup', `${backup}.partial`, '--data', next)).said,
    /is not a complete backup/,
  );
  assert.match((await bluemarble('backup', backup, '--data', folder)).said, /\.partial is in the way/);
  writeFileSync(`${backup}.partial/unfinished.json`, '{}');
  assert.equal((await bluemarble('backup', backup, '--data', folder)).code, 0);
  assert.deepEqual([existsSync(`${backup}.partial`), existsSync(join(backup, 'global-9'))], [false, false]);
  assert.match((await bluemarble('backup', backup, '--data', folder)).said, /is not empty/);
  assert.match((await bluemarble('backup', backup, '--check')).said, /is whole: small as it was at/);
  assert.match((await bluemarble('backup', '--rehearse', backup)).said, /all checks passed/);
  appendFileSync(join(backup, 'files/owner'), 'more');
  const damaged = await bluemarble('backup', backup, '--check');
  assert.deepEqual([damaged.code, /files.owner has \d+ bytes instead of/.test(damaged.said)], [1, true]);
  assert.match(
    (await bluemarble('up', '--replace', '--backup', backup, '--data', next)).said,
    /is damaged, so no world was started/,
  );
  assert.equal(existsSync(next), false);
}
