// The client on a portal's page or in an iframe: below a path, with forbidden hosts, and with blocked storage.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { connect, type SocketConstructor } from '../../src/client/index.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const PAGE = { protocol: 'https:', hostname: 'portal.example', host: 'portal.example' };

function fail(name: string): never {
  throw new DOMException('refused', name);
}

/** Gives this process a page's globals until the test ends. */
function onPage(t: TestContext, storage: () => unknown): void {
  for (const [name, get] of Object.entries({ location: () => PAGE, localStorage: storage })) {
    const before = Object.getOwnPropertyDescriptor(globalThis, name);
    Object.defineProperty(globalThis, name, { get, configurable: true });
    t.after(() =>
      before ? Object.defineProperty(globalThis, name, before) : Reflect.deleteProperty(globalThis, name),
    );
  }
}

async function playerAt(address: string | string[], WebSocket: SocketConstructor): Promise<number> {
  const { session } = await connect(address, { WebSocket }).enter();
  session.close();
  return session.player;
}

for (const [how, storage] of Object.entries<() => unknown>({
  'is blocked': () => fail('SecurityError'),
  'is damaged': () => assert.fail('NS_ERROR_FILE_CORRUPTED'),
  'is null': () => null,
  'is full': () => ({ getItem: () => null, setItem: () => fail('QuotaExceededError') }),
  "can't be read": () => ({ getItem: () => fail('SecurityError'), setItem() {} }),
})) {
  test(`a guest plays on a page whose storage ${how}`, async (t) => {
    onPage(t, storage);
    assert.equal(await playerAt('/game/', socketTo(new TinyWorld())), 1);
  });
}

test("a gateway that the page's policy forbids is passed over", async () => {
  const Allowed = socketTo(new TinyWorld());
  const Guarded = new Proxy(Allowed, {
    construct: (_, [url]: [string]) => (url.includes('/game/v1/ws') ? new Allowed(url) : fail('SecurityError')),
  });
  assert.equal(await playerAt(['wss://eu.example', 'wss://portal.example/game/'], Guarded), 1);
});
