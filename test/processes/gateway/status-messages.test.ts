// A failed rule's message may hold players' data, so `/v1/status` keeps it for supervisors.
import assert from 'node:assert/strict';
import test from 'node:test';
import { bearer } from '../../../src/adapters/node/http/bearer.ts';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { forSupervisors, readJsonOf, routesOf, statusToken } from '../../../src/host/core/ask-node.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { failedFeatures } from '../../../src/services/core/failed-features.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

test("only the world's key shows a rule's message, unless the code has an older API level", async (t) => {
  const [clock, logger, key, host] = [new VirtualClock(), { log() {} }, new Uint8Array(64).fill(7), '127.0.0.1'];
  const troubles = new Troubles(clock);
  failedFeatures({ ports: { clock, logger }, troubles } as never)({ log: 'eu', at: 'mail.send', cause: 'Ann is ill' });
  const node = { status: () => ({ troubles: troubles.list() }), topology: () => ({}) } as never;
  const server = await openHttp({
    host,
    port: 0,
    logger,
    routes: routesOf(node),
    supervisors: forSupervisors(node, key),
  });
  t.after(() => server.close());
  const read = async (used?: Uint8Array): Promise<string> =>
    JSON.stringify(
      await readJsonOf({ host, httpPort: server.port }, '/v1/status', 60_000, used && bearer(statusToken(used, {}))),
    );
  assert.match(await read(key), /mail\.send: Ann is ill/);
  for (const text of [await read(), await read(new Uint8Array(64))]) {
    assert.match(text, /failed in mail\.send/);
    assert.doesNotMatch(text, /Ann/);
  }
});
