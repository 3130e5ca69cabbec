// A command that meets a restore under way follows it.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { GrowingWorld } from '../../src/host/growth/change-desk.ts';
import { RealmRestoreDesk } from '../../src/host/lost-sites/restore-desk.ts';
import { feature, tilemaps, world } from '../../src/index.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../src/services/changes/first-realms.ts';
import { restoreRealm } from '../../src/services/changes/restored-realm.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const game = world({ field }, { topology: 'small', stock: [] });
const first = withAllFeatures(firstTopology({ world: 'realms' }, game), game);
const before = withFirstRealms(first, ['eu', 'asia'], worldFeatures(game));
const nodes = before.nodes.filter(({ site }) => site === 'asia');
const moment = { timeline: '1-a', atMs: 7_000, zones: null, nowMs: 9_000 };
const after = restoreRealm.edit(before, { kind: 'restore-realm', realm: 'asia', nodes, ...moment }, { running: [] });

/** Each poll brings the next of these topologies. Only `asia-2` has failed. */
async function ask(topologies: readonly (Topology | string)[], words: object = {}) {
  let polls = 0;
  const restarted: string[] = [];
  const running = {
    clock: new VirtualClock(),
    view: async () => void polls++,
    topology: () => topologies[polls - 1] ?? topologies.at(-1),
    nodeControl: (name: string) => ({
      facts: { condition: name === 'asia-2' ? 'failed' : 'up' },
      restart: async () => void restarted.push(name),
    }),
  } as unknown as GrowingWorld;
  const question = { kind: 'restore-realm', run: 'a', realm: 'asia', hosts: null, acceptsLoss: true, by: 'ann' };
  return { answer: await new RealmRestoreDesk().answer(running, { ...question, ...words }), restarted };
}

test('a command follows the restore that another one has begun during its checks', async () => {
  assert.partialDeepStrictEqual((await ask([before, after])).answer, { state: 'pending', change: { atMs: 7_000 } });
  const { answer } = await ask([before, after], { hosts: ['10.0.0.9'] });
  assert.partialDeepStrictEqual(answer, { kind: 'refused' });
  assert.match(JSON.stringify(answer), /Another command has replaced/);
});

test('a repeat restarts the new nodes that have failed, and a mere check does not', async () => {
  assert.deepEqual((await ask([after])).restarted, ['asia-2']);
  assert.deepEqual((await ask([after], { acceptsLoss: false })).restarted, []);
});

test("a url with a lost machine's address moves to its successor, and any other stays", () => {
  const written = ['ws://10.0.0.1:80/play', 'wss://[FD00::2]', 'wss://10.0.0.1.example.com'];
  const [lost, successors] = [
    ['10.0.0.1', 'fd00::2', '10.0.0.3'],
    ['fd00::7', '10.0.0.8', '10.0.0.9'],
  ];
  const placed = before.nodes.map((node) => {
    const at = nodes.indexOf(node);
    return at < 0 ? node : { ...node, host: lost[at] ?? '', url: written[at] ?? '' };
  });
  const moved = nodes.map(({ id }, at) => ({ id, host: successors[at] ?? '' }));
  const change = { kind: 'restore-realm', realm: 'asia', nodes: moved, ...moment } as const;
  const restored = restoreRealm.edit({ ...before, nodes: placed }, change, { running: [] });
  assert.deepEqual(typeof restored === 'string' ? restored : restored.nodes.flatMap(({ url }) => url ?? []), [
    'ws://[fd00::7]:80/play',
    'wss://10.0.0.8',
    'wss://10.0.0.1.example.com',
  ]);
});
