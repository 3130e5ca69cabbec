// Whether nodes of two releases know of each other what their logs may ask for.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { AnnouncedRules } from '../../../src/services/core/announced-rules.ts';
import { Releases } from '../../../src/services/core/releases.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import { featureVersionsOf } from '../../../src/services/topology/log-rules.ts';
import { featuresNamed } from '../../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { encodeQuery } from '../../../src/wire/calls/command.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { asOwn } from '../../../src/world/core/stock-mark.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

test('a node with the same features that does not know how a log gets room for more sessions is of another release', () => {
  const topology = seedTopology({ world: 'mine' });
  const [self, ...others] = topology.nodes.map(({ id }) => id);
  assert.ok(self !== undefined);
  const sent: string[] = [];
  const peers = {
    connected: () => true,
    flush() {},
    send(_node: NodeId, frame: Uint8Array) {
      const message = decodePeerMessage(frame);
      if (message.kind === 'release') sent.push(message.rules);
      return true;
    },
  };
  const releases = new Releases({
    clock: new VirtualClock(),
    topology,
    self,
    features: stockFeatures,
    release: '0.2.0',
    peers,
  });
  for (const node of others) releases.up(node);
  const [rules = ''] = sent;
  for (const node of others) releases.received(node, { kind: 'release', release: '0.2.0', rules });
  assert.equal(releases.areAlike, true);

  const logs = [...topology.groups, ...topology.regions].toSorted((a, b) => a.number - b.number);
  const former = JSON.stringify(
    logs.map((plan) => [plan.number, featureVersionsOf(featuresNamed(plan.features, stockFeatures))]),
  );
  const [last] = others;
  assert.ok(last !== undefined);
  releases.received(last, { kind: 'release', release: '0.1.0', rules: former });
  assert.equal(releases.areAlike, false);
});

test('nodes say anew what their logs are to have when code is published, and no log changes before all have said so', () => {
  const topology = seedTopology({ world: 'mine' });
  const [self, ...others] = topology.nodes.map(({ id }) => id);
  assert.ok(self !== undefined);
  const said = new Map<NodeId, string>();
  const peers = {
    connected: () => true,
    flush() {},
    send(node: NodeId, frame: Uint8Array) {
      const message = decodePeerMessage(frame);
      if (message.kind === 'release') said.set(node, message.rules);
      return true;
    },
  };
  const [names] = stockFeatures.filter(({ name }) => name === 'names');
  assert.ok(names !== undefined);
  const features = [...stockFeatures.filter((feature) => feature !== names), asOwn({ ...names })];
  const live = new LiveFeatures(features, 'former');
  const releases = new Releases({
    clock: new VirtualClock(),
    topology,
    self,
    features,
    studio: { digest: 'former', former: () => undefined, live },
    release: '0.2.0',
    peers,
  });
  let reported = 0;
  releases.watch(() => (reported += 1));
  const hear = (): void =>
    others.forEach(
      (node) => void releases.received(node, { kind: 'release', release: '0.2.0', rules: said.get(node) ?? '' }),
    );
  for (const node of others) releases.up(node);
  hear();
  assert.equal(releases.areAlike, true);
  reported = 0;
  live.want({ features, digest: 'published', logs: new Map() });
  assert.equal(reported, 1);
  assert.deepEqual(
    [releases.areAlike, [...said.values()].every((rules) => rules.includes('"published"'))],
    [false, true],
  );
  assert.match(releases.awaited, /\(other features\)/);
  hear();
  assert.equal(releases.areAlike, true);
});

test('nodes that know different logs of a growing world are alike, unless a log that both know has other rules', () => {
  const founded = seedTopology({ world: 'mine' });
  const [region] = founded.regions;
  assert.ok(region !== undefined);
  const zones = Array.from({ length: 5_000 }, (_, at) => ({ ...region, number: 2_000 + at, features: ['chat'] }));
  const mapped = { ...founded, revision: 1 };
  const grown = { ...founded, revision: 2, regions: [...founded.regions, ...zones] };
  const rules = [founded, mapped, grown].map((topology) => AnnouncedRules.of({ topology, features: stockFeatures }));
  for (const one of rules) for (const other of rules) assert.ok(one.isLike(other));
  assert.ok(rules.every(({ text }) => text.length < 10_000));

  const features = stockFeatures.map((each) => (each.name === 'crafting' ? { ...each, version: 99 } : each));
  const changed = AnnouncedRules.of({ topology: grown, features });
  assert.ok(rules.every((each) => !each.isLike(changed) && !changed.isLike(each)));
});

test('a node refuses the first call of an unlinked gateway if it would read that call as another one', () => {
  const topology = { ...seedTopology({ world: 'mine' }), revision: 1 };
  const [self, gateway] = [nodeId(1), nodeId(8)];
  const answers: string[] = [];
  const send = (_node: NodeId, frame: Uint8Array): void => {
    const message = decodePeerMessage(frame);
    if (message.kind === 'answer') answers.push(message.answer.kind);
  };
  const peers = { connected: () => true, flush() {}, send };
  const clock = new VirtualClock();
  const releases = new Releases({ clock, topology, self, features: stockFeatures, release: '0.2.0', peers });
  const features = stockFeatures.map((each) => (each.name === 'trade' ? { ...each, version: 99 } : each));
  const rules = AnnouncedRules.of({ topology, features }).text;
  releases.received(gateway, { kind: 'release', release: '0.3.0', rules });
  const refused = ['trade.offers', 'holdings.mine', 'reachable'].filter((call) => {
    const body = encodeQuery({ player: 1, call, args: new Uint8Array(0) });
    return releases.refuses(gateway, { kind: 'ask', number: 1, group: 2, mode: 'query', body });
  });
  assert.deepEqual([refused, answers], [['trade.offers'], ['unavailable']]);
});
