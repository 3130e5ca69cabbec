// How often a player's link writes to its socket, and in which order.
import assert from 'node:assert/strict';
import { Duplex } from 'node:stream';
import test, { type TestContext } from 'node:test';
import type { WebSocket } from 'ws';
import { PlayerWrites, SHARED_WAIT_MS } from '../../src/adapters/node/http/player-writes.ts';
import { SocketLink } from '../../src/adapters/node/http/socket-link.ts';

const endOfCallback = () => new Promise((resolve) => process.nextTick(resolve));

function server({ mock }: TestContext) {
  let nowMs = 0;
  mock.timers.enable({ apis: ['setTimeout'] });
  mock.method(performance, 'now', () => nowMs);
  const outgoing = new PlayerWrites(1024 * 1024, () => assert.fail('no link is slow'));
  return {
    async pass(ms: number) {
      await endOfCallback();
      nowMs += ms;
      mock.timers.tick(ms);
    },
    open() {
      const writes: string[] = [];
      const socket = new Duplex({
        write(chunk: Buffer, _encoding, done) {
          writes.push(chunk.toString('latin1'));
          done();
        },
      });
      const webSocket = { OPEN: 1, readyState: 1, bufferedAmount: 0, close: () => writes.push('close') };
      return { writes, link: new SocketLink(1, webSocket as unknown as WebSocket, socket, outgoing) };
    },
  };
}

test("a push to a crowd leaves in one write with the player's next motion, and ahead of it", async (t) => {
  const { open, pass } = server(t);
  const { link, writes } = open();
  link.sendShared('é');
  await pass(30);
  link.sendBinary(Uint8Array.of(9, 5, 255).subarray(1));
  link.sendBinary(Uint8Array.of(6));
  await pass(SHARED_WAIT_MS);
  assert.deepEqual(writes, ['\x81\x02\xc3\xa9\x82\x02\x05\xff\x82\x01\x06']);
});

test('players without motion get such pushes together, a tick after their first one', async (t) => {
  const { open, pass } = server(t);
  const [ann, bob] = [open(), open()];
  ann.link.sendShared('a');
  await pass(SHARED_WAIT_MS / 2);
  for (const { link } of [ann, bob]) link.sendShared('b');
  await pass(SHARED_WAIT_MS / 2);
  assert.deepEqual([ann.writes, bob.writes], [['\x81\x01a\x81\x01b'], []]);
  await pass(SHARED_WAIT_MS / 2);
  assert.deepEqual(bob.writes, ['\x81\x01b']);
});

test("many pushes don't wait, and a close loses none", async (t) => {
  const { open } = server(t);
  const [ann, bob] = [open(), open()];
  for (let line = 0; line < 50; line++) ann.link.sendShared('a'.repeat(100));
  bob.link.sendShared('b');
  bob.link.close(1001, 'leaving');
  await endOfCallback();
  assert.deepEqual([ann.writes.join('').length, bob.writes], [50 * 102, ['\x81\x01b', 'close']]);
});
