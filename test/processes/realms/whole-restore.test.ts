// A real world of two realms goes back in time. Its players get in through one proxy, and later protections hold.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect as dial, createServer } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from 'bluemarble/client';
import { gatewaysOf, run, untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { end, folderOf, order, up } from '../../support/real-world.ts';
import type settled from '../../support/settled-realms.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../support/settled-realms.ts', import.meta.url), 'utf8');
const [STOLEN, NEW] = ['a stolen password', 'the new password'];
const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const PLAYERS_ABOVE = 80;

/** Returns the address of a proxy for the first gateway's public port. */
async function proxyTo(t: TestContext, port: number): Promise<string> {
  const server = createServer((outer) => {
    const inner = dial(port, '127.0.0.1');
    outer.on('error', () => inner.destroy()).pipe(inner);
    inner.on('error', () => outer.destroy()).pipe(outer);
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function start(t: TestContext, ...words: string[]) {
  const port = await freeBasePort();
  const ports = ['--port', String(port), '--players-port', String(port + PLAYERS_ABOVE), '--start-limit', '5m'];
  const world = up(t, folderOf(t), ...words, ...ports);
  await gatewaysOf(world);
  const url = await proxyTo(t, port + PLAYERS_ABOVE);
  const enter = async (name: string, password: string, realm = 'eu') => {
    const me = await connect<typeof settled>(url, patience).enter({ name, password }, { realm });
    t.after(() => me.session.close());
    return me;
  };
  return { world, url, enter };
}

test(
  'a restored world lets both realms in through a proxy, and repeats a ban and a password',
  { skip: untilNight },
  async (t) => {
    const [file, bucket] = [join(studioFolder(t), 'world.ts'), folderOf(t)];
    writeFileSync(file, SOURCE);
    const first = await start(t, '--world', file, '--realms', 'eu,asia');
    const { folder } = first.world;
    await run(folder, 'backup', '--to', bucket);
    await first.enter('ann', STOLEN);
    const [bao, cem] = [await first.enter('bao', STOLEN, 'asia'), await first.enter('cem', STOLEN, 'asia')];
    await untilBackedUp(first.world);
    const { newestAtMs } = JSON.parse(await run(folder, 'status', '--json')).backup;
    await bao.account.changePassword({ old: STOLEN, password: NEW }).orThrow();
    await run(folder, 'player', 'ban', 'cem', '--for', '1d', '--reason', 'cheats');
    await untilBackedUp(first.world);
    assert.equal(await end(first.world, 'SIGTERM'), 0);

    const { world, url, enter } = await start(
      t,
      '--backup',
      bucket,
      '--at',
      new Date(newestAtMs).toISOString(),
      '--replace',
    );
    const stolen = await connect(url, patience).enter({ name: 'bao', password: STOLEN }).outcome();
    assert.equal(stolen.kind, 'rejected');
    const [ann, back, banned] = [await enter('ann', STOLEN), await enter('bao', NEW), await enter('cem', STOLEN)];
    assert.deepEqual(
      [ann, back, banned].map(({ session }) => session.realm),
      ['eu', 'asia', 'asia'],
    );
    assert.partialDeepStrictEqual(await banned.purse.mine(), { kind: 'rejected', reason: 'player-banned' });
    await back.position.enter();
    await back.camp.settle().orThrow();
    await order(world, { kind: 'kill', nodes: ['asia-1'] });
    await waitUntil('bao plays on', async () => (await back.camp.loot()).kind === 'done');
    await ann.session.travel('asia').orThrow();
    assert.equal(ann.session.realm, 'asia');
    assert.equal(await end(world, 'SIGTERM'), 0);
    const said = (await world.out) + (await world.err);
    assert.match(
      said,
      new RegExp(`bans of players: ${cem.session.player}\\n +passwords of players: ${bao.session.player}\\n`),
    );
  },
);
