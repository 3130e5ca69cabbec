// A world of real processes sells gold, goes back twice, and staff deliver each order once.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { LostWorkList } from '../../../src/services/restore/lost-work.ts';
import { gatewaysOf, run, untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { openVouchers } from '../../support/outside-services.ts';
import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { end, folderOf, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const calls = { 'shop.redeem': { kind: 'command', promise: 'linearizable' } } as const;
const NAMES = ['ann', 'bob', 'cem'];

test('a restore lists the purchases that it takes back, without erased players', { skip: untilNight }, async (t) => {
  const [vouchers, studio, to, copy] = [await openVouchers(t), studioFolder(t), folderOf(t), folderOf(t)];
  const file = join(studio, 'shop.ts');
  copyFileSync(join(import.meta.dirname, '../../support/voucher-shop.ts'), file);
  Object.assign(process.env, vouchers.secrets);
  const enter = async (world: Up, name: string) => {
    const ports = (await gatewaysOf(world)).map((address) => Number(new URL(address).port));
    const client = await player(t, { name, calls, ports });
    await client.ask('holdings.open', null);
    return client;
  };
  const lostWork = async ({ folder }: Up): Promise<LostWorkList> =>
    JSON.parse(await run(folder, 'backup', '--lost-work', '--json'));
  const receiptsIn = ({ work }: LostWorkList) =>
    work.filter(({ call }) => call === 'shop.verify').map(({ input }) => input as { token: string } | null);
  const erase = async (world: Up, name: string): Promise<void> => {
    const [{ folder }, [gateway = '']] = [world, await gatewaysOf(world)];
    const { staffCall } = JSON.parse(
      await run(folder, 'player', 'erase', name, '--in', '0', '--why', 'a request', '--json'),
    );
    const key = (await run(folder, 'access', 'staff', 'add', `lead-of-${name}`, '--role', 'lead')).trim();
    const lead = { BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://${new URL(gateway).host}` };
    assert.partialDeepStrictEqual(await runCommand(['access', 'confirm', String(staffCall)], lead), { code: 0 });
    await waitUntil('the erasure has begun', async () => {
      const erasures: { player: number; number: number }[] = JSON.parse(
        await run(folder, 'player', 'erasures', '--json'),
      );
      return erasures.some((each) => each.player === NAMES.indexOf(name) + 1 && each.number > 0);
    });
  };

  const world = up(t, folderOf(t), '--topology', 'small', '--world', file, '--port', String(await freeBasePort()));
  const clients = [];
  for (const name of NAMES) clients.push(await enter(world, name));
  assert.match(await run(world.folder, 'backup', '--lost-work'), /was never restored/);
  await run(world.folder, 'backup', copy);
  const at = new Date(JSON.parse(await run(world.folder, 'backup', '--to', to, '--json')).newestAtMs).toISOString();
  for (const [place, client] of clients.entries()) {
    const token = `token-of-${NAMES[place]}`;
    valueOf(await client.ask('shop.redeem', { token }));
    await waitUntil('it is consumed', () => vouchers.consumed.has(token));
    client.close();
    if (place > 0) continue;
    writeFileSync(file, readFileSync(file, 'utf8').replace('the service failed', 'it failed'));
    await run(world.folder, 'publish', file, '--no-simulation');
  }
  await erase(world, 'bob');
  await untilBackedUp(world);
  await end(world, 'SIGTERM');

  const restored = up(t, folderOf(t), '--replace', '--backup', to, '--at', at);
  const ann = await enter(restored, 'ann');
  const kept = join(restored.folder, 'lost-work.json');
  assert.doesNotMatch(readFileSync(kept, 'utf8'), /token-of-bob/);
  const list = await lostWork(restored);
  const [receipt, ...others] = receiptsIn(list);
  assert.partialDeepStrictEqual(others, [null, { player: 3, token: 'token-of-cem' }]);
  assert.equal(list.unknown.at(-1)?.toMs, null);
  for (const _ of [1, 2])
    await run(restored.folder, 'feature', 'call', 'shop.deliver', JSON.stringify(receipt), '--why', 'restore');
  await waitUntil('both deliveries have ended', async () =>
    /"repeats": ?1/.test(
      await run(restored.folder, 'feature', 'call', 'shop.voucher', '{"token":"token-of-ann"}', '--json'),
    ),
  );
  assert.partialDeepStrictEqual(valueOf(await ann.ask('holdings.mine', null)), { gold: 100 });
  ann.close();
  await untilBackedUp(restored);
  rmSync(kept);
  assert.deepEqual(await lostWork(restored), list);
  await erase(restored, 'cem');
  assert.match(
    await run(restored.folder, 'backup', '--lost-work'),
    /shop\.verify {2}done {2}player 1\b[^]*token-of-ann/,
  );
  assert.doesNotMatch(readFileSync(kept, 'utf8'), /token-of-cem/);
  await untilBackedUp(restored);
  await end(restored, 'SIGTERM');
  assert.match(await restored.err, /takes back outside work .*: 3 shop\.verify, 3 shop\.consume\.\n.*--lost-work/);
  assert.doesNotMatch(await restored.err, /token-of/);
  assert.equal(receiptsIn(await lostWork(restored)).length, 3);

  const refused = await runCommand(['up', '--replace', '--backup', to, '--at', at, '--data', folderOf(t)]);
  const again = up(
    t,
    folderOf(t),
    '--replace',
    '--backup',
    to,
    '--at',
    at,
    '--again',
    /--again ([\w-]+)/.exec(refused.err)?.[1] ?? '',
  );
  await gatewaysOf(again);
  const tokens = receiptsIn(await lostWork(again)).map((each) => each?.token);
  assert.deepEqual(tokens, ['token-of-ann', undefined, undefined, 'token-of-ann', 'token-of-ann']);
  await end(again, 'SIGTERM');

  const fromCopy = up(t, folderOf(t), '--replace', '--backup', copy);
  await gatewaysOf(fromCopy);
  const unknown = await runCommand(['backup', '--lost-work', '--data', fromCopy.folder]);
  await end(fromCopy, 'SIGTERM');
  assert.equal(unknown.code, 1);
  for (const said of [unknown.out, await fromCopy.err])
    assert.match(said, /A one-time copy can't list the outside work/);
});
