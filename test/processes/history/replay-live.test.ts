// An operator debugs calls of a running world that has shards, a zone and a continuous backup.
import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import type faulty from '../../support/faulty-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const GIFT = { giftCode: 'SESAME-1234', note: 'for mum' };

test('the commands that status names replay from disks, and then from the backup', { skip: untilNight }, async (t) => {
  const [project, port] = [studioFolder(t), await freeBasePort()];
  const [file, fixed] = [join(project, 'world.ts'), join(project, 'fixed.ts')];
  cpSync(new URL('../../support/faulty-world.ts', import.meta.url), file);
  writeFileSync(fixed, readFileSync(file, 'utf8').replace('count === 13', 'false'));
  const words = ['--world', file, '--topology', 'small', '--shards', '2', '--port', `${port}`, '--players', '0'];
  const world = up(t, folderOf(t), ...words);
  const run = async (code: number, ...more: string[]): Promise<string> => {
    const ran = await runCommand([...more, '--data', world.folder]);
    assert.equal(ran.code, code, ran.out + ran.err);
    return `${ran.out}\n${ran.err}`;
  };
  await until(world, (view) => allUp(view) && view.regions.every(({ isSought }) => !isSought));
  await run(0, 'backup', '--to', join(project, 'bucket'));
  await run(0, 'node', 'add', 'paris', '--kind', 'region');
  await run(0, 'region', 'zone', 'split', 'eu', '--at', '48.8566,2.3522', '--on', 'paris', '--no-simulation');
  const ann = await connect<typeof faulty>(`ws://127.0.0.1:${port + 6}`).enter({
    name: 'ann',
    password: 'long enough',
  });
  t.after(() => ann.session.close());
  await ann.position.enter(PARIS);
  const bob = await connect<typeof faulty>(`ws://127.0.0.1:${port + 6}`).enter({
    name: 'bob',
    password: 'long enough',
  });
  t.after(() => bob.session.close());
  await bob.position.enter(PARIS);
  for (const board of ['hall', 'inn', 'wall'] as const) {
    await bob[board].write({ motto: 'Bob was here', after: 1 }).orThrow();
    await ann[board].write({ motto: 'Onward', after: 2 }).orThrow();
  }
  const printed = async (...more: string[]) => (await runCommand([...more, '--data', world.folder])).out;
  const { staffCall } = JSON.parse(
    await printed('player', 'erase', 'bob', '--in', '0', '--why', 'a request', '--json'),
  );
  const headers = { authorization: `Bearer ${await printed('access', 'service-key', 'ole', '--all')}` };
  const confirm = `http://127.0.0.1:${port + 6}/v1/call/staff.confirm?confirms=${staffCall}`;
  const confirmed = await fetch(confirm, { method: 'POST', headers });
  assert.equal(confirmed.status, 200, await confirmed.text());
  await waitUntil('bob has no name', async () => (await printed('player', 'who', 'bob', '--why', 'a check')) === '');
  await ann.shop.buy({ count: 2, ...GIFT }).orThrow();
  await ann.field.dig({ count: 13 }).orThrow();
  await run(0, 'region', 'checkpoint');
  await assert.rejects(async () => ann.shop.buy({ count: 13, ...GIFT }));
  await assert.rejects(async () => ann.shop.price({ count: 13 }));
  await assert.rejects(async () => ann.likes.like({ count: 13 }));
  await ann.field.release({ owner: ann.session.player, place: PARIS, count: 13 }).orThrow();
  const entries = await waitUntil('status names five calls', async () => {
    const { troubles } = await until(world, () => true);
    const named = new Map(troubles.map(({ about, text }) => [about, /bluemarble replay (\S+)`/.exec(text)?.[1]]));
    const found = [...named.values()].filter((entry) => entry !== undefined);
    return found.length === 5 && found;
  });
  assert.match(entries.join(), /eu-\d+:/);
  const fromDisks: string[] = [];
  for (const entry of entries) {
    fromDisks.push(await run(1, 'replay', entry));
    assert.match(await run(0, 'replay', entry, '--world', fixed), /for player 1 with .*count: 13.*\n {2}printed/);
  }
  const [, audited = ''] = /bluemarble replay (\S+)`/.exec(await run(0, 'world', 'audit', 'player', '1')) ?? [];
  assert.match(await run(0, 'replay', audited), /2 gold leaves player 1/);
  await end(world, 'SIGTERM');

  const logged = globSync(`${world.folder}/*/log.jsonl`)
    .map((path) => readFileSync(path, 'utf8'))
    .join('');
  assert.doesNotMatch(logged, /SESAME|for mum/);
  assert.equal(logged.match(/"text":"buy 13 <hidden>"/g)?.length, 1);
  assert.equal(logged.match(/"text":"dig 13"/g)?.length, 1);
  for (const path of globSync(`${world.folder}/**/{journal,checkpoint}-*`)) rmSync(path);
  for (const [place, entry] of entries.entries())
    assert.equal(await run(1, 'replay', entry), fromDisks[place]?.replace('this machine', 'the backup'));
  const written = logged
    .split('\n')
    .filter((line) => line.includes('"text":"read '))
    .map((line) => JSON.parse(line).facts);
  assert.deepEqual([written.length, logged.match(/Bob was here/g)?.length], [6, 3]);
  for (const { player, entry } of written) {
    if (player === 2) assert.match(await run(2, 'replay', entry), /player 2, who has been erased/);
    else assert.match(await run(0, 'replay', entry), /1 erased player[^]*printed: read (-|undefined)\n/);
  }
});
