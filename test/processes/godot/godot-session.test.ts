// What the vectors can't show of the GDScript client's core: exact JSON, real sockets, the device's store and the node's life.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test, { type TestContext } from 'node:test';
import type { WebSocket } from 'ws';
import { Random } from '../../../src/base/random.ts';
import { type Godot, startGodot, withoutGodot } from '../../support/godot.ts';
import { type ProbeServer, startProbeServer } from '../../support/godot/probe-server.ts';
import { until } from '../../support/wait-until.ts';

type Probe = (method: string, ...args: unknown[]) => Promise<unknown>;

const LOCAL = [7406, 7407, 7408, 7409].map((port) => `ws://127.0.0.1:${port}/v1/ws`);
const md5 = (text: string): string => createHash('md5').update(text).digest('hex');

test("the GDScript client's core", { skip: withoutGodot }, async (t) => {
  const server = await startProbeServer(t);
  const godot = await startGodot(t, { main: 'tests/session/probe.gd' });
  const probe =
    (name: string): Probe =>
    (...words) =>
      godot.ask([name, ...words]);
  await testJson(t, probe('value'));
  await testSurroundings(t, probe('value'));
  await testSocket(t, probe('socket'), server, '');
  await testSocket(t, probe('socket'), server, `${server.url}/tunnel`);
  await testHiddenTab(t, probe('socket'), server, godot);
  await godot.ask(['client', 'aim', server.url]);
  await testNode(t, probe('client'), server);
  await testEntering(t, probe('client'), godot);
});

/** The client has no negative zero. */
function parsedOrNull(text: string): unknown {
  try {
    return JSON.parse(JSON.stringify(JSON.parse(text)));
  } catch {
    return null;
  }
}

async function testJson(t: TestContext, ask: Probe): Promise<void> {
  const rewritten = async (text: string): Promise<unknown> => JSON.parse(String(await ask('rewritten', text)));

  await t.test('floats keep every bit on their way in and out', async () => {
    const random = new Random('floats');
    const fraction = (): number => random.integer(1, 2 ** 31) / random.integer(1, 2 ** 31);
    const numbers = Array.from(
      { length: 3_000 },
      (_, at) => -fraction() * 10 ** (at % 3 ? (at % 9) - 6 : at / 6 - 250),
    );
    numbers.push(0.1 + 0.2, 1e21, 1e23, 2 ** 53, 2 ** 53 - 1, 4503599627370495.5, 1e-7);
    assert.deepEqual(await rewritten(JSON.stringify(numbers)), numbers);
  });

  await t.test('a frame with a changed character is read or refused as JSON.parse does', async () => {
    const random = new Random('frames');
    const frame = '{"id":10,"v":[1.25,-3e2,true,null,{"a\\n":"b, ]"},[]],"w":{}}';
    const letters = ['', ...'{}[]:,"\\ \n\v0.-+eEtu'];
    const texts = Array.from({ length: 1_500 }, () => {
      const at = random.integer(0, frame.length);
      return (
        frame.slice(0, at) + letters[random.integer(0, letters.length - 1)] + frame.slice(at + random.integer(0, 1))
      );
    });
    assert.deepEqual(await ask('all_read', texts), texts.map(parsedOrNull));
  });

  await t.test('whole numbers arrive as integers up to 2^53, and leave without a fraction', async () => {
    const types = await ask('types', '[1, 2.0, 1e3, -9007199254740991, 9007199254740992, 0.5, "1234567890123456789"]');
    assert.deepEqual(types, ['int', 'int', 'int', 'int', 'float', 'float', 'String']);
    assert.equal(await ask('written'), '{"a":3,"7":[0,0.5],"b":"c"}');
  });

  await t.test('every control character leaves as valid JSON', async () => {
    const text = `${String.fromCodePoint(...Array.from({ length: 160 }, (_, at) => at + 1))}\\v\\u0000🐺\u2028`;
    assert.deepEqual(await rewritten(JSON.stringify({ [text]: text })), { [text]: text });
  });

  await t.test('a text with half of a surrogate pair is no damaged frame', async () => {
    assert.deepEqual(await rewritten(JSON.stringify(['a\ud83d', '\udc3a\ud83db'])), ['a\ufffd', '\ufffd\ufffdb']);
  });

  await t.test("the world's deepest result is read, and a far deeper one is refused", async () => {
    const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
    assert.equal(await ask('rewritten', nested(198)), nested(198));
    assert.equal(await ask('rewritten', nested(100_000)), 'null');
  });

  await t.test("edits can't make a result ever deeper", async () => {
    assert.equal(await ask('depth_after_edits', 20), 300);
  });

  await t.test("arguments that JSON can't carry are refused with their field", async () => {
    const fields = ['lines[1].gold', 'gold', 'id', 'at', 'who', 'keys', 'next[0]', '', '', '[0]'.repeat(200)];
    assert.deepEqual(await ask('refused_fields'), fields);
  });
}

async function testSurroundings(t: TestContext, ask: Probe): Promise<void> {
  await t.test("without an address, a game dials the variable's, its page's or the local world", async () => {
    assert.deepEqual(await ask('dialled', [], '', ''), LOCAL);
    assert.deepEqual(await ask('dialled', [], 'ws://a, ws://b:81', ''), ['ws://a/v1/ws', 'ws://b:81/v1/ws']);
    assert.deepEqual(await ask('dialled', [], '', 'https://game.example'), ['wss://game.example/v1/ws']);
    assert.deepEqual(await ask('dialled', [], '', 'http://localhost:8060'), [...LOCAL, 'ws://localhost:8060/v1/ws']);
    assert.deepEqual(await ask('dialled', ['/w/?k=1'], 'ws://a', 'https://B:443'), [
      'wss://b/w/v1/ws?k=1',
      'wss://b/w/?k=1',
    ]);
    assert.deepEqual(await ask('dialled', ['a', 'ws://a:70000', 'ws://a/x\r\nHost: b', 'ftp://a'], '', ''), []);
  });

  await t.test('a crash in a write leaves the former text or the new one', async () => {
    assert.deepEqual(await ask('read_after_crash', {}), ['', true, 'later']);
    assert.deepEqual(await ask('read_after_crash', { '': 'former', '.new': 'ne' }), ['former', true, 'later']);
    assert.deepEqual(await ask('read_after_crash', { '.new': 'new' }), ['new', true, 'later']);
  });

  await t.test('each instance of the editor has a file of its own', async () => {
    assert.deepEqual(await ask('files_of_instances', 3), ['player.json', 'player.json.2', 'player.json.3']);
  });
}

async function testSocket(t: TestContext, ask: Probe, server: ProbeServer, tunnel: string): Promise<void> {
  const name = tunnel === '' ? "the platform's socket" : 'the native socket';
  const open = async (): Promise<WebSocket> => {
    await ask('open', `${server.url}/socket`, tunnel);
    assert.deepEqual(await ask('receive', 1), ['OPENED']);
    return server.latest ?? assert.fail();
  };

  await t.test(`${name} carries messages of each length, and answers pings`, async () => {
    const socket = await open();
    for (const size of [62, 63, 125, 126, 16_000]) {
      await ask('send', size);
      assert.deepEqual(await ask('receive', 2), [`TEXT ${md5('é'.repeat(size))}`, `BINARY ${md5('z'.repeat(size))}`]);
    }
    let pong = '';
    socket.on('pong', (bytes) => (pong = bytes.toString()));
    socket.send('one ', { fin: false });
    socket.ping('there?');
    socket.send('message');
    socket.send('x'.repeat(1_100_000));
    assert.deepEqual(await ask('receive', 2), ['TEXT one message', `TEXT ${md5('x'.repeat(1_100_000))}`]);
    await until(() => pong === 'there?');
  });

  await t.test(`${name} delivers the last answers before the close code`, async () => {
    const socket = await open();
    socket.send('answer');
    socket.send('door');
    socket.close(4011);
    assert.deepEqual(await ask('receive', 9), ['TEXT answer', 'TEXT door', 'CLOSED 4011']);
  });

  await t.test(`${name} closes for a message that is too large, and skips nothing`, async () => {
    const socket = await open();
    for (const text of ['before', 'x'.repeat(17 * 2 ** 20), 'after']) socket.send(text);
    assert.match(String(await ask('receive', 9)), /^TEXT before,CLOSED 1006 the gateway .* more than/);
  });

  await t.test(`${name} reports a connection that breaks`, async () => {
    (await open()).terminate();
    assert.match(String(await ask('receive', 9)), /^CLOSED 1006/);
  });

  if (tunnel === '') return;
  await t.test(`${name} reports a refused upgrade`, async () => {
    await ask('open', `${server.url}/full`, tunnel);
    assert.deepEqual(await ask('receive', 9), ['CLOSED 1006 the server answered with HTTP status 503']);
  });
}

async function testHiddenTab(t: TestContext, ask: Probe, server: ProbeServer, { page }: Godot): Promise<void> {
  await t.test('a tab that reads nothing closes its socket, and keeps its texts', { skip: !page }, async () => {
    await ask('open', `${server.url}/socket`, '');
    await ask('receive', 1);
    const socket = server.latest ?? assert.fail();
    for (let sent = 0; sent < 2_100; sent++) socket.send(sent === 1_000 ? 'answer' : Uint8Array.of(1));
    await until(() => socket.readyState === socket.CLOSED);
    assert.match(String(await ask('receive', 9)), /^TEXT answer,CLOSED 1006/);
  });
}

async function testNode(t: TestContext, ask: Probe, server: ProbeServer): Promise<void> {
  await t.test('calls, pushes and deadlines go on while the tree is paused and its time stands still', async () => {
    assert.deepEqual(await ask('while_paused'), ['uncertain', '3', 'done']);
  });

  for (const way of ['close', 'free', 'queue_free', 'remove']) {
    await t.test(`each await ends after ${way}, while the scene's nodes still exist`, async () => {
      assert.deepEqual(await ask('losing', way), ['uncertain', 'label is there', 'unavailable']);
    });
  }

  await t.test('each await ends after a listener has closed or freed the client', async () => {
    for (const way of ['close', 'free'])
      assert.deepEqual(await ask('ended_by_listener', way), ['uncertain', 'label is there', 'unavailable'], way);
  });

  await t.test('a call ends although its client is freed, or closed and never pumped', async () => {
    for (const way of ['closed', 'freed', 'character'])
      assert.deepEqual(await ask('calling_late', way), ['unavailable'], way);
  });

  await t.test("a game's client works with its own _init, with or without super()", async () => {
    for (const callsSuper of [true, false]) assert.deepEqual(await ask('extended', callsSuper), ['done']);
  });

  await t.test('a client that moves to another parent stays connected', async () => {
    assert.deepEqual(await ask('moved'), ['done']);
  });

  await t.test("a loop of refused calls doesn't freeze the game", async () => {
    assert.deepEqual(await ask('loop_of_refusals', false), [true, 'rejected not-logged-in']);
    assert.deepEqual(await ask('loop_of_refusals', true), [true, 'unavailable']);
  });

  await t.test('a canceled command is uncertain if it was sent, and unavailable if not', async () => {
    assert.deepEqual(await ask('canceled'), ['uncertain', 'unavailable']);
  });

  await t.test('a phone that wakes tests its connection at once', async () => {
    await ask('woken');
    assert.deepEqual(server.calls.slice(-2), ['position.of', 'probe.ring']);
  });
}

async function testEntering(t: TestContext, ask: Probe, godot: Godot): Promise<void> {
  await t.test('a device remembers its guest, and another device file has another one', async () => {
    const first = await ask('entering', {});
    assert.match(String(first), /^done,[1-9]/);
    assert.notDeepEqual(await ask('entering', { device_file: 'second.json' }), first);
    assert.deepEqual(await ask('entering', {}), first);
  });

  await t.test("a store that fails refuses the log-in, and one that can't be read gets no write", async () => {
    assert.deepEqual(await ask('with_broken_store', false), ['rejected: device-store-failed (locked)', '0 writes']);
    assert.deepEqual(await ask('with_broken_store', true), ['rejected: device-store-failed (full)', '1 writes']);
  });

  await t.test("a rank that JSON can't carry costs no guest's key", async () => {
    for (const rest of ['1e999', '[-1e999]', `${'['.repeat(199)}${']'.repeat(199)}`]) {
      const rank = `{"push":"world-rank","value":{"origin":"a","rank":5,"rest":${rest}}}`;
      assert.deepEqual(await ask('greeted', rank), ['account.logInByDevice', 'has key']);
    }
  });

  await t.test('a session that a gateway hands out before any log-in is ignored', async () => {
    const loggedIn = { player: 9, session: 1, token: 't', region: 'eu' };
    const sentOn = JSON.stringify({ push: 'sent-on', value: { loggedIn } });
    assert.deepEqual(await ask('greeted', sentOn), ['account.logInByDevice', 'has key']);
  });

  await t.test("after a refused play, the next player's log-out leaves the account alone", async () => {
    assert.deepEqual(await ask('after_refused_play'), ['rejected unknown-realm', 'READY']);
  });

  await t.test('a wrong address or version refuses the log-in, and tells the developer', async () => {
    for (const [field, value] of Object.entries({ gateways: ['no address'], version: 'one' })) {
      const errors: string[] = [];
      const seen = await godot.ask(['client', 'entering', { [field]: value }], (error) => errors.push(error));
      assert.deepEqual([seen, errors.length], [['rejected bad-arguments', field], 1]);
    }
  });
}
