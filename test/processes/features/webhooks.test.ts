// Webhooks reach a world of real processes over HTTP, through a gateway that may make no service's command.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { WEBHOOK_BYTES_MAX } from '../../../src/wire/calls/webhooks.ts';
import { devProject } from '../../support/dev-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const FILE = join(import.meta.dirname, '../../../examples/votes.ts');
const SECRET = 'a-made-up-secret-of-the-list';

function post(port: number, body: string, secret = SECRET, name = 'votes.voted'): Promise<Response> {
  const headers = { 'x-signature': createHmac('sha256', secret).update(body).digest('hex') };
  return fetch(`http://127.0.0.1:${port}/v1/hooks/${name}`, { method: 'POST', body, headers });
}

test('a vote pays once at any node, and nothing else changes the world', async (t) => {
  process.env['VOTES_SECRET'] = SECRET;
  const world = up(t, folderOf(t), '--world', FILE, '--topology', 'one', '--port', String(await freeBasePort()));
  await until(world, allUp);
  const added = await runCommand(['node', 'add', 'door', '--kind', 'gateway', '--data', world.folder]);
  assert.equal(added.code, 0, added.err);
  await until(world, (view) => view.nodes.length === 2 && allUp(view));
  const { nodes } = JSON.parse(readFileSync(join(world.folder, 'topology.json'), 'utf8'));
  const [node = 0, gateway = 0] = nodes.map(({ httpPort }: { httpPort: number }) => httpPort);
  const ann = await player(t, { name: 'ann', ports: [node] });
  await ann.ask('holdings.open', null);
  const gold = async () => (valueOf(await ann.ask('holdings.mine', null)) as { gold: number }).gold;
  const vote = '{ "type": "vote", "id": "ü1", "player": 1 }';

  await waitUntil('the gateway takes webhooks', async () => (await post(gateway, '{}')).status === 200);
  for (const port of [gateway, node]) {
    const refusals = [
      await post(port, vote, 'guessed'),
      await post(port, vote, SECRET, 'holdings.give'),
      await post(port, vote.padEnd(WEBHOOK_BYTES_MAX + 1)),
      await post(port, 'no JSON'),
      await fetch(`http://127.0.0.1:${port}/v1/hooks/votes.voted`),
    ];
    assert.deepEqual([refusals.map(({ status }) => status), await gold()], [[403, 404, 413, 503, 405], 0]);
  }
  const large = vote.padEnd(WEBHOOK_BYTES_MAX - 1);
  assert.deepEqual([(await post(gateway, large)).status, await gold()], [200, 10]);
  const repeats = await Promise.all([node, gateway].map(async (port) => (await post(port, vote)).json()));
  assert.deepEqual([repeats, await gold()], [[{ kind: 'done' }, { kind: 'done' }], 10]);
  // The rule's own table doesn't know this ID. So the log has kept the first answer.
  for (const voter of [99, 1])
    assert.equal((await post(gateway, JSON.stringify({ type: 'vote', id: 'v2', player: voter }))).status, 409);

  await end(world, 'SIGTERM');
  const files = readdirSync(world.folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  const written = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
  assert.ok(written.some((each) => each.includes('"webhook-failed"')));
  assert.ok(!written.some((each) => each.includes(SECRET)));
});

test('`dev` takes a webhook, and prints why its `read` has failed', async (t) => {
  process.env['VOTES_SECRET'] = SECRET;
  const dev = (await devProject(t, readFileSync(FILE, 'utf8'))).run();
  const port = Number(new URL((await dev.next('ready')).address).port);
  const ann = await player(t, { name: 'ann', ports: [port] });
  await ann.ask('holdings.open', null);
  assert.equal((await post(port, '{"type":"vote","id":"v1","player":1}')).status, 200);
  assert.partialDeepStrictEqual(valueOf(await ann.ask('holdings.mine', null)), { gold: 10 });
  assert.equal((await post(port, 'no JSON')).status, 503);
  assert.match(JSON.stringify(await dev.next('threw')), /votes\.voted.*not valid JSON/);
  await dev.end();
});

test("a stranger's forgeries get 429 unread, and delay no other sender", async (t) => {
  let checks = 0;
  const server = await openHttp({
    host: '127.0.0.1',
    port: 0,
    logger: { log: () => undefined },
    routes: { health: () => true, ready: () => true, status: () => null, metrics: () => '', audit: () => null },
    webhook: ({ body }) => ((checks += 1), Promise.resolve({ kind: body.length > 0 ? 'forged' : 'done' })),
  });
  t.after(() => server.close());
  const send = async (from: string, body = '') => {
    const headers = { 'x-forwarded-for': from };
    return (await fetch(`http://127.0.0.1:${server.port}/v1/hooks/a.b`, { method: 'POST', body, headers })).status;
  };
  const statuses: number[] = [];
  await waitUntil('the stranger is refused', async () => {
    statuses.push(...(await Promise.all(Array.from({ length: 50 }, () => send('203.0.113.7', 'forged')))));
    return statuses.includes(429);
  });
  assert.equal(checks, statuses.filter((status) => status === 403).length);
  assert.equal(await send('203.0.113.8'), 200);
});
