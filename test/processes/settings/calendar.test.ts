// A designer plans settings from the terminal, in a real world that then gains a realm.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { connect } from 'bluemarble/client';
import type { LogReach } from '../../../src/wire/settings/calendar-calls.ts';
import { run } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import type tuned from '../../support/settings-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../support/settings-world.ts', import.meta.url), 'utf8');
const PATIENT = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const WHY = ['--why', 'winter fair'];

test('a designer changes a running game, and a later realm and a publish keep to the calendar', async (t) => {
  const [file, folder] = [join(studioFolder(t), 'world.ts'), folderOf(t)];
  writeFileSync(file, SOURCE);
  const world = up(t, folder, '--world', file, '--port', String(await freeBasePort()));
  const urls = (await until(world, allUp)).nodes.flatMap(({ playersAt }) => playersAt ?? []);
  const enter = async (name: string, realm: string) => {
    const me = await connect<typeof tuned>(urls, PATIENT).enter({ name, password: 'long enough', realm });
    t.after(() => me.session.close());
    return me;
  };
  const staff = async (name: string, role: string) => {
    const key = (await run(folder, 'access', 'staff', 'add', name, '--role', role)).trim();
    const env = {
      BLUEMARBLE_STAFF_KEY: key,
      BLUEMARBLE_STAFF_URL: new URL(urls[0] ?? '').origin.replace('ws', 'http'),
    };
    return (...words: string[]) => runCommand(['world', 'calendar', ...words], env);
  };
  const [ann, dana, mara] = await Promise.all([
    enter('ann', 'eu'),
    staff('dana', 'designer'),
    staff('mara', 'support'),
  ]);
  let motto = 'unknown';
  ann.hunt.tuning.watch((values) => void (motto = values.motto));
  const plan = ['plan', 'tuning.lootTimes=5', 'tuning.motto=Snow & ice', 'tuning.wares.rope.price=1', ...WHY];

  await t.test('support may look but not plan, and a preview changes nothing', async () => {
    assert.match((await mara(...plan)).err, /needs the role designer/);
    assert.match(
      (await dana(...plan, '--preview')).out,
      /^tuning\.lootTimes becomes 5, in place of 1\.\n[^]*Nothing is done yet\.$/,
    );
    assert.match((await dana('plan', 'tuning.lootTimes=9', ...WHY)).err, /^tuning\.lootTimes can't be 9: /);
    assert.match((await mara('show')).out, /^tuning\.lootTimes = 1 {2}\[1 to 5\]\n[^]*Nothing is planned or running\./);
  });

  await t.test('an entry reaches rules, costs and watches, under the name of its designer', async () => {
    assert.match((await dana(...plan)).out, /This is entry 1\.\nAll logs have the latest change\.$/);
    await waitUntil('ann reads the motto', () => motto === 'Snow & ice');
    assert.equal(await ann.hunt.buy({ kind: 'rope' }).orThrow(), 1);
    const { entries, logs } = JSON.parse((await dana('show', '--json')).out);
    assert.deepEqual([entries[0].by, entries[0].state, logs[0].hasLatest], ['dana', 'running', true]);
    assert.equal(
      (await dana('cells', 'tuning.wares', 'rope.p')).out,
      'tuning.wares.rope.price = 1 (entry 1)  [1 to 99; default 4]',
    );
  });

  await t.test('a publish that narrows a present value is refused', async () => {
    writeFileSync(file, SOURCE.replace('t.int(1, 5)', 't.int(1, 3)'));
    const { code, out, err } = await runCommand(['publish', file, '--no-simulation', '--no-tests', '--data', folder]);
    assert.notEqual(code, 0);
    assert.match(out + err, /entry 1 sets tuning\.lootTimes to 5, but now it must be[^]*calendar end 1/);
    writeFileSync(file, SOURCE);
  });

  await t.test('a later realm has the entry and its own time zone', async () => {
    await run(folder, 'realm', 'add', 'asia', '--time-zone', 'Asia/Seoul', '--no-simulation');
    assert.match(
      await run(folder, 'realm', 'set', 'asia', '--time-zone', 'Asia/Tokyo'),
      /^asia goes by the time in Asia\/Tokyo\./,
    );
    const bao = await enter('bao', 'asia');
    assert.deepEqual([bao.session.realm, (await bao.bank.claim().orThrow()).loot], ['asia', 5]);
    assert.match((await dana('end', '1', ...WHY)).out, /tuning\.lootTimes is then 1\./);
    assert.equal(await bao.hunt.loot().orThrow(), 1);
    const logs: readonly LogReach[] = JSON.parse((await dana('show', '--json')).out).logs;
    assert.equal(logs.find(({ log }) => log === 'site-asia')?.realm, 'asia');
    assert.match(
      (await dana('show', '--past')).out,
      /Entry 1, by dana: ended by dana[^]*Asia\/Tokyo in asia, and elsewhere UTC/,
    );
  });
  await end(world, 'SIGTERM');
});
