// The order of frames in and around lists. The vectors in clients/vectors hold the rest of their rules.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { GatewaySocket, type Socket } from '../../src/client/gateway-socket.ts';
import { connect } from '../../src/client/index.ts';
import type { OfferedWorld } from './offered-world.ts';

/** Returns a socket class that notes what is sent, and a way to make its events. */
function scripted() {
  const sent: unknown[] = [];
  const listeners = new Map<string, (event: never) => void>();
  const state = { readyState: 1 };
  const dialed = Promise.withResolvers<void>();
  class Scripted implements Socket {
    binaryType = '';
    readonly bufferedAmount = 0;
    get readyState(): number {
      return state.readyState;
    }
    send(data: string | Uint8Array): void {
      sent.push(typeof data === 'string' ? JSON.parse(data) : 'motion');
    }
    close(): void {
      sent.push('close');
    }
    addEventListener(type: string, listener: (event: never) => void): void {
      listeners.set(type, listener);
      dialed.resolve();
    }
  }
  const emit = (type: string, event: object): void => listeners.get(type)?.(event as never);
  return {
    Scripted,
    state,
    dialed,
    sent,
    emit,
    receive: (message: unknown) => emit('message', { data: JSON.stringify(message) }),
  };
}

function afterFirstList() {
  const script = scripted();
  const heard: unknown[] = [];
  const socket = new GatewaySocket(script.Scripted, 'ws://a', {
    opened: () => heard.push('open'),
    frames: (frames) => heard.push(...frames),
    binary: () => heard.push('motion'),
    closed: (code) => heard.push(code),
  });
  script.receive([{ push: 'first' }]);
  heard.length = 0;
  return { ...script, socket, heard };
}

test('a lone frame leaves after one microtask', async () => {
  const { socket, sent } = afterFirstList();
  socket.sendText('1');
  await Promise.resolve();
  assert.deepEqual(sent, [1]);
});

test('text that waits leaves before motion and before the end', () => {
  const { socket, sent } = afterFirstList();
  socket.sendText('1');
  socket.sendText('2');
  socket.sendBinary(new Uint8Array(1));
  socket.sendText('3');
  socket.close();
  assert.deepEqual(sent, [[1, 2], 'motion', 3, 'close']);
});

test('nothing is sent into a socket that is closing or closed', async () => {
  for (const readyState of [WebSocket.CLOSING, WebSocket.CLOSED]) {
    const { socket, sent, state } = afterFirstList();
    socket.sendText('1');
    state.readyState = readyState;
    socket.sendBinary(new Uint8Array(1));
    socket.sendText('2');
    await nextTurn();
    assert.deepEqual(sent, []);
  }
});

test('a list has at most 256 frames, and a long frame leaves alone in its place', async () => {
  const { socket, sent } = afterFirstList();
  const long = 'x'.repeat(15_000);
  for (let count = 0; count < 258; count++) socket.sendText('1');
  socket.sendText(JSON.stringify(long));
  socket.sendText('2');
  await nextTurn();
  assert.deepEqual(sent, [Array(256).fill(1), [1, 1], long, 2]);
});

test('the rest of a list is read once, before later motion and before the end', async () => {
  const { receive, emit, heard } = afterFirstList();
  const list = [{ outcome: 1 }, { push: 'a' }, { outcome: 2 }, { w: [] }];
  receive(list);
  emit('message', { data: new ArrayBuffer(1) });
  receive(list);
  emit('close', { code: 4006 });
  await nextTurn();
  assert.deepEqual(heard, [...list, 'motion', ...list, 4006]);
});

test('a flood behind a list is reported at once and in order, so only 4,096 events wait', async () => {
  const { receive, heard } = afterFirstList();
  const pushes = Array.from({ length: 5_000 }, (_, push) => ({ push }));
  receive([{ outcome: 1 }, pushes[0]]);
  for (const push of pushes.slice(1)) receive(push);
  assert.equal(heard.length, 1 + pushes.length - 4_096);
  await nextTurn();
  assert.deepEqual(heard, [{ outcome: 1 }, ...pushes]);
});

test('a game gets the answers and pushes of a list in their order, behind any number of microtasks', async () => {
  const { Scripted, dialed, sent, emit, receive } = scripted();
  const entering = connect<OfferedWorld>('ws://a', { WebSocket: Scripted }).resume({ token: 't', nextNumber: 1 });
  const done = (id: number, value: unknown = null) => ({ id, outcome: { kind: 'done', value } });
  const features = { auction: { guarantee: 'linearizable', commands: [], queries: ['lots'] } };
  await dialed.promise;
  emit('open', {});
  receive([
    { push: 'calls', value: { version: 'a', features } },
    done(1, { player: 1, session: 1, expiresAtMs: 1, token: 't', region: 'eu' }),
  ]);
  // A client that resumes makes a call to test its session.
  await nextTurn();
  receive(done(2));
  const me = await entering;
  const seen: string[] = [];
  me.auction.outbid.on(() => seen.push('push'));
  const load = async (): Promise<void> => {
    await me.auction.lots().orThrow();
    for (let step = 0; step < 1_000; step++) await Promise.resolve();
  };
  for (const name of ['first', 'second']) void load().then(() => seen.push(name));
  await nextTurn();
  const outbid = { push: 'auction.outbid', value: { lot: 1, gold: 9 } };
  receive([done(3), outbid, done(4)]);
  receive(outbid);
  await nextTurn();
  me.session.close();
  assert.deepEqual(
    sent[2],
    [3, 4].map((id) => ({ id, call: 'auction.lots', args: {} })),
  );
  assert.deepEqual(seen, ['first', 'push', 'second', 'push']);
});

test('a socket that hands out views keeps doing so, and any other is asked for buffers', () => {
  const [types, heard]: [string[], number[][]] = [[], []];
  for (const binaryType of ['nodebuffer', 'blob']) {
    const { Scripted, emit } = scripted();
    const made: Socket[] = [];
    class Typed extends Scripted {
      override binaryType = binaryType;
      constructor() {
        super();
        made.push(this);
      }
    }
    const ignore = (): void => {};
    const binary = (bytes: Uint8Array): void => void heard.push([...bytes]);
    new GatewaySocket(Typed, 'ws://a', { opened: ignore, frames: ignore, closed: ignore, binary }).close();
    const view = Buffer.of(1, 2, 3).subarray(1);
    emit('message', { data: binaryType === 'nodebuffer' ? view : Uint8Array.from(view).buffer });
    types.push(...made.map((socket) => socket.binaryType));
  }
  assert.deepEqual(types, ['nodebuffer', 'arraybuffer']);
  assert.deepEqual(heard.map(String), ['2,3', '2,3']);
});
