// The C# client on Mono and .NET: its own WebSocket, its garbage, and its promises in a real world whose gateways and leaders are killed.
//
// The tests themselves are in `clients/csharp/tests/world`.
import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import test, { type TestContext } from 'node:test';
import type { WebSocket } from 'ws';
import { openSecrets } from '../../../src/adapters/node/keys/secrets.ts';
import { issueToken } from '../../../src/services/log-ins/token.ts';
import {
  compilePlayers,
  garbageOf,
  operatorOf,
  play,
  type Played,
  serveSockets,
} from '../../support/csharp-players.ts';
import { type CSharpRuntime, DOTNET, MONO } from '../../support/csharp-runtimes.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { allUp, end, folderOf, reportOf, until, up, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const AUCTION = fileURLToPath(new URL('../../support/auction-world.ts', import.meta.url));
const REALMS = fileURLToPath(new URL('../../support/door-world.ts', import.meta.url));
const FOREIGN_TOKEN = issueToken(openSecrets(new Uint8Array(32)), {
  player: 1,
  session: 1,
  expiresAtMs: Number.MAX_SAFE_INTEGER,
});
const FLOOD_FRAMES = 1_000;
const OBJECT_BYTES_MIN = 16;

async function report(t: TestContext, { tests }: Played): Promise<void> {
  for (const [sentence, why] of tests) await t.test(sentence, () => assert.equal(why, undefined));
}

for (const runtime of [MONO, DOTNET]) {
  const { name, skip } = runtime;
  test(`the C# client on ${name}`, { skip }, (t) => checkClient(t, runtime));
  test(`the C# client on ${name} plays in a real world with realms`, { skip: untilNight || skip }, (t) =>
    playInRealms(t, runtime),
  );
}

async function checkClient(t: TestContext, runtime: CSharpRuntime): Promise<void> {
  const program = await compilePlayers(t, runtime);

  await t.test('has a WebSocket of its own', async (own) => {
    const [plain, secure] = [await serveSockets(own, false), await serveSockets(own, true)];
    let flooded: WebSocket | undefined;
    for (const { sockets } of [plain, secure]) {
      sockets.on('connection', (socket, { url, socket: raw }) => {
        if (url === '/echo') socket.on('message', (data) => socket.send(data));
        if (url === '/cut') raw.end(Buffer.from('\x81\x05whole\x81\x20only half of it', 'latin1'));
        if (url === '/huge') raw.write(Buffer.from([0x82, 127, 0, 0, 1, 0, 0, 0, 0, 0]));
        if (url === '/parts') {
          socket.send('a'.repeat(100_000), { fin: false });
          socket.ping('here');
          socket.once('pong', (data) => {
            socket.send('b'.repeat(200_000), { fin: true });
            socket.send(String(data));
            socket.close(4006, 'node-leaving');
          });
        }
        if (url !== '/flood') return;
        for (let frame = 0; frame < FLOOD_FRAMES; frame++) socket.send(Buffer.alloc(65_536));
        socket.close(1000);
        flooded = socket;
      });
    }
    const isHeldBack = (): Promise<unknown> =>
      waitUntil('the client reads no more', () => (flooded?.bufferedAmount ?? 0) > 0);
    await report(
      own,
      await play(
        own,
        [program, 'sockets', plain.url, secure.url, `ws://127.0.0.1:${await freeBasePort()}`],
        isHeldBack,
      ),
    );
  });

  await t.test('treats lists like single frames', async (own) => report(own, await play(own, [program, 'lists'])));

  await t.test('serves one player after another', async (own) => report(own, await play(own, [program, 'players'])));

  await t.test(
    'allocates nothing for a tick of 50 players and 50 wolves, and the measurement would show it',
    async (own) => {
      const [clean, littering] = [await garbageOf(own, program, 'own'), await garbageOf(own, program, 'littering')];
      const { changes = 0, allThreads = NaN, ...rest } = clean;
      assert.deepEqual(rest, { gameThread: 0, players: 50, things: 50 });
      assert.ok(
        changes > 50_000 && (littering['gameThread'] ?? 0) > OBJECT_BYTES_MIN,
        JSON.stringify([clean, littering]),
      );
      // On the socket's thread, .NET allocates a little whenever a read has to wait.
      if (runtime === DOTNET) return;
      assert.ok(allThreads < OBJECT_BYTES_MIN, JSON.stringify(clean));
      assert.ok((littering['allThreads'] ?? 0) > OBJECT_BYTES_MIN, JSON.stringify(littering));
    },
  );

  await t.test('allocates nothing for a frame on a map', { skip: untilNight }, async (own) => {
    const { gameThread, players, things } = await garbageOf(own, program, 'map');
    assert.deepEqual({ gameThread, players, things }, { gameThread: 0, players: 50, things: 50 });
  });

  // By day, `nuget-package.test.ts` plays on .NET.
  await t.test('plays in a real world', { skip: runtime === DOTNET && untilNight }, async (own) => {
    const { world, basePort } = await upSixNodes(own, '--world', AUCTION, '--json');
    await until(world, allUp);
    const gateways = [4, 5, 6].map((node) => urlOf(basePort + node));
    await report(own, await play(own, [program, 'world', FOREIGN_TOKEN, ...gateways], operatorOf(world)));

    const faults = ['kill leader:economy east', 'restart', 'kill leader:auth spare', 'restart'];
    const crowd = await play(own, [program, 'crowd', '12', faults.join(), ...gateways], operatorOf(world));
    await report(own, crowd);
    assert.ok((crowd.figures['reconnections'] ?? 0) >= 8, JSON.stringify(crowd.figures));
    assert.equal(await end(world, 'SIGTERM'), 0);
    assert.deepEqual(
      (await reportOf(world)).invariants.filter(({ held }) => !held),
      [],
    );
  });
}

async function playInRealms(t: TestContext, runtime: CSharpRuntime): Promise<void> {
  const world = up(t, folderOf(t), '--world', REALMS, '--realms', 'eu,asia', '--port', `${await freeBasePort()}`);
  const program = await compilePlayers(t, runtime);
  const { nodes } = await until(world, (view) => allUp(view) && view.realms?.length === 2);
  const inAsia = nodes.find(({ name }) => name === 'asia-1')?.playersAt ?? assert.fail('asia has no gateway');
  await report(t, await play(t, [program, 'realms', inAsia], operatorOf(world)));
  assert.equal(await end(world, 'SIGTERM'), 0);
}
