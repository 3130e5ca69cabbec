// Effects run in a world of real processes, whose leader dies during a try.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { openVouchers } from '../../support/outside-services.ts';
import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, pidsOf, until, up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const FILE = join(import.meta.dirname, '../../support/effects-world.ts');
const WAYS = ['hangs', 'throws', 'strays', 'loops', 'spins', 'lies'];
const SECRET = 'a-made-up-secret';

test('no function ends a node, and a receipt pays once though its leader dies', { skip: untilNight }, async (t) => {
  const vouchers = await openVouchers(t);
  const environment = { ...vouchers.secrets, TEST_SECRET: SECRET };
  const port = await freeBasePort();
  Object.assign(process.env, environment);
  const world = up(t, folderOf(t), '--world', FILE, '--port', String(port));
  for (const name of Object.keys(environment)) delete process.env[name];
  const command = async (...words: string[]) => JSON.stringify(await runCommand([...words, '--data', world.folder]));
  const pids = pidsOf(await until(world, allUp));
  const { nodes } = JSON.parse(readFileSync(join(world.folder, 'topology.json'), 'utf8'));
  const calls = {
    'rogue.stick': { kind: 'command', promise: 'regional' },
    'rogue.run': { kind: 'command', promise: 'regional' },
    'rogue.kinds': { kind: 'query', promise: 'regional' },
    'shop.redeem': { kind: 'command', promise: 'linearizable' },
  } as const;
  const ann = await player(t, { name: 'ann', calls, ports: nodes.map((node: { httpPort: number }) => node.httpPort) });
  // The player's next gateway has another default region.
  const ask = async (call: string, args: unknown = null) =>
    valueOf(await ann.ask(call, args, call.startsWith('rogue.') ? { region: 'eu' } : {}));
  const ended = (count: number) =>
    waitUntil(
      'the effects end',
      async () => String(await ask('rogue.kinds')) === String(Array(count).fill('uncertain')),
    );

  await until(world, ({ troubles }) => JSON.stringify(troubles).includes('environment lacks TEST_UNSET_SECRET, so'));
  await ask('rogue.stick');
  for (const way of WAYS) await ask('rogue.run', { way });
  await ended(WAYS.length);
  const view = await until(world, (each) => allUp(each) && each.groups.every(({ leader }) => leader));
  assert.deepEqual(pidsOf(view), pids);

  vouchers.next.push(undefined);
  await ann.ask('holdings.open', null);
  await ask('shop.redeem', { token: 'one' });
  await waitUntil('the store is asked', () => vouchers.next.length === 0);
  const leader = view.groups.find(({ group }) => group === 'economy')?.leader;
  process.kill(view.nodes.find(({ name }) => name === leader)?.pid ?? assert.fail('no leader'), 'SIGKILL');
  await waitUntil('the purchase is consumed', () => vouchers.consumed.has('one'));
  assert.partialDeepStrictEqual(await ask('holdings.mine'), { gold: 100 });

  await until(world, allUp);
  vouchers.next.push([503]);
  const published = await runCommand(
    ['publish', FILE.replace(/\.ts$/, '-next.ts'), '--data', world.folder],
    environment,
  );
  assert.equal(published.code, 0, published.err);
  assert.equal(vouchers.next.length, 1, 'the rehearsal asks no real service');

  await until(world, ({ troubles }) => JSON.stringify(troubles).includes("effect:1 can't finish"));
  assert.match(
    await command('feature', 'sagas', 'effect:1'),
    /stuck \(the leader's environment lacks TEST_UNSET_SECRET\).*key /,
  );
  assert.match(await command('feature', 'sagas', 'effect:1', '--skip-undo', 'done by hand'), /effect:1 is over/);
  await ended(WAYS.length + 1);
  await end(world, 'SIGTERM');
  const files = readdirSync(world.folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  const written = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
  assert.ok(written.some((each) => each.includes('"effect-failed"')));
  assert.ok(![...written, await world.err, await world.out].some((each) => each.includes(SECRET)));
});
