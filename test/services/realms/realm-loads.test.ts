// Counts the requests by which 200 realms learn each other's loads.
import assert from 'node:assert/strict';
import test from 'node:test';
import { listRealms } from '../../../src/services/gateway/realm-list.ts';
import type { LinkedSetting } from '../../../src/services/links/node-links.ts';
import { RealmLoads } from '../../../src/services/realms/realm-loads.ts';
import { RealmSeats } from '../../../src/services/realms/realm-seats.ts';
import { newRealm } from '../../../src/services/topology/realms.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';

const PLACES = ['eu', 'asia', 'us', 'oceania'];
const realms = Array.from({ length: 200 }, (_, at) =>
  newRealm({ name: `${PLACES[at % 4]}-${at}`, region: at + 1, shard: null, site: at === 0 ? null : `site-${at}` }),
);
const regions = realms.map(({ region }, at) => ({ number: region, copies: [1, 2, 3].map((copy) => 3 * at + copy) }));
const nodes = regions.flatMap(({ copies }, at) =>
  copies.map((id) => ({ id, kind: 'region', site: `site-${at}`, url: `wss://${id}.invalid` })),
);
const topology = { realms, regions, nodes } as unknown as Topology;

/** Each running gateway asks twice. */
async function askEverywhere(down: readonly number[]) {
  const served = new Map<string, (body: Uint8Array) => Promise<Uint8Array>>();
  const sent = new Map<number, number>();
  const ports = { clock: { monotonicMs: () => 0, wallMs: () => 0 }, peers: { connected: () => true } };
  const gateways = nodes
    .filter(({ id }) => !down.includes(id))
    .map(({ id: node }) => {
      const requests = {
        serve: (topic: string, serve: (body: Uint8Array) => Promise<Uint8Array>) =>
          served.set(`${node} ${topic}`, serve),
        async ask(to: number, topic: string, body: Uint8Array) {
          sent.set(node, (sent.get(node) ?? 0) + 1);
          return served.get(`${to} ${topic}`)?.(body);
        },
      };
      const setting = { node, topology, ports, links: { requests } } as unknown as LinkedSetting;
      return new RealmLoads(setting, new RealmSeats(setting));
    });
  const counts = await Promise.all([...gateways, ...gateways].map((loads) => loads.counts()));
  return { list: listRealms(topology, realms, counts.at(-1) ?? []), sent: [...sent.values()].sort((a, b) => b - a) };
}

test('only one node asks all realms, and a client pings each place once', async () => {
  const { list, sent } = await askEverywhere([]);
  assert.deepEqual(sent.slice(0, 2), [605, 5]);
  assert.equal(list.filter(({ state }) => state === 'open').length, 200);
  assert.equal(new Set(list.map(({ pingUrl }) => pingUrl)).size, PLACES.length);
});

test('the list survives the loss of the first realm', async () => {
  const { list } = await askEverywhere([1, 2, 3]);
  assert.deepEqual(
    list.flatMap(({ state, name }) => (state === 'away' ? name : [])),
    ['eu-0'],
  );
});
