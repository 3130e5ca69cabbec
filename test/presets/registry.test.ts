// A world has the system's features, the stock features that its file lists, and the studio's.
import assert from 'node:assert/strict';
import test from 'node:test';
import { listedWilds } from '../../src/demo/wilds.ts';
import { feature, world } from '../../src/index.ts';
import { listableFeatures, stockFeatures, worldFeatures } from '../../src/presets/registry.ts';
import { refuseUnsound } from '../../src/presets/sound-features.ts';
import { chat, guilds, land, mail, rewards } from '../../src/presets/stock.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { logRules } from '../../src/services/topology/log-rules.ts';
import { withOwnFeatures } from '../../src/services/topology/own-features.ts';
import { withShards } from '../../src/services/topology/shards.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { validateTopology } from '../../src/services/topology/topology-rules.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { systemFeatures } from '../../src/system/system-features.ts';
import { versionOfFeature } from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { isOwnFeature } from '../../src/world/core/stock-mark.ts';
import { type ListedFeature, SETUP } from '../../src/world/core/world-setup.ts';

const SEED = seedTopology({ world: 'chosen' });
const FULL = withAllFeatures(SEED, []);

const namesOf = (features: readonly { readonly name: string }[]): readonly string[] => features.map(({ name }) => name);

function beyondTheSystem(own: readonly Feature[]): readonly string[] {
  return namesOf(worldFeatures(own).filter((each) => !systemFeatures.includes(each)));
}

function withNeeds(listed: ListedFeature): readonly ListedFeature[] {
  return listableFeatures.filter(({ name }) => name === listed.name || listed.needs.includes(name));
}

/** Checks the topology, and creates the first state of each log. */
function assertRuns(topology: Topology, own: readonly Feature[]): void {
  const features = worldFeatures(own);
  assert.deepEqual(validateTopology(topology, features), []);
  const studio = { digest: 'code', former: () => undefined };
  for (const plan of [...topology.groups, ...topology.regions]) {
    const log = createVersionedMachine(logRules(plan, { features, studio }), surroundingsOf(topology, plan.number));
    assert.ok(namesOf(log.features()).includes(SETUP), plan.name);
  }
}

test('a world without a file has the frozen list of features, in its order', () => {
  const released =
    'accounts sanctions moderation proofs sessions staff looks erasures cases names names-staff guilds registrar ' +
    'succession holdings holdings-staff trade shards locks auctions mail mail-staff land land-staff freight rewards ' +
    'gifts attendance spoils undo idle-guests idle-holdings restrictions placement chat reports erased crafting ' +
    'hunting stash wilds forges spawns avatars friends feats quests roster';
  assert.equal(namesOf(stockFeatures).join(' '), released);
  assert.deepEqual(worldFeatures(world({})), stockFeatures);
});

test("in former code without options, a studio's feature replaces the stock one, and those that send to it", () => {
  const all = worldFeatures(world({ spoils: feature('linearizable', {}), stash: feature('regional', {}) }));
  assert.deepEqual(namesOf(stockFeatures.filter((each) => !all.includes(each))), [
    'spoils',
    'stash',
    'wilds',
    'forges',
  ]);
});

test('a file with options has the listed features with their helpers, and no other stock feature', () => {
  assert.deepEqual(namesOf(worldFeatures(world({}, { stock: [] }))), [...namesOf(systemFeatures), SETUP]);
  assert.deepEqual(beyondTheSystem(world({ shop: feature('linearizable', {}) }, { stock: [chat, mail, guilds] })), [
    ...['guilds', 'registrar', 'succession', 'mail', 'mail-staff', 'chat'],
    ...[SETUP, 'shop'],
  ]);
  const everything = worldFeatures(world({}, { stock: listableFeatures }));
  const expected = stockFeatures.map((feature) => (feature.name === 'wilds' ? listedWilds : feature));
  assert.deepEqual(everything.slice(0, stockFeatures.length), expected);
});

test('each stock feature runs with only what it needs, in the default topology and in one that names all features', () => {
  for (const stock of [[], ...listableFeatures.map(withNeeds)]) {
    const own = world({}, { stock });
    refuseUnsound(own);
    for (const given of [SEED, FULL]) assertRuns(withAllFeatures(given, own), own);
  }
});

test('a topology file of a small selection serves a larger one, and further shards', () => {
  const own = world({}, { stock: listableFeatures });
  assertRuns(withShards(withAllFeatures(withAllFeatures(SEED, world({}, { stock: [] })), own), 3), own);
});

test('a topology file that was printed for a file with options serves a file without them', () => {
  const printed = withAllFeatures(SEED, world({}, { stock: [] }));
  assert.deepEqual(validateTopology(withAllFeatures(printed, []), stockFeatures), []);
});

test("a studio's features can have the names of unlisted stock features, with any guarantee", () => {
  const [chat, crafting, mail] = [feature('linearizable', {}), feature('regional', {}), feature('regional', {})];
  const own = world({ chat, crafting, mail }, { stock: [] });
  refuseUnsound(own);
  assert.deepEqual(namesOf(worldFeatures(own).filter(isOwnFeature)), [SETUP, 'chat', 'crafting', 'mail']);
  for (const given of [SEED, FULL]) assertRuns(withAllFeatures(given, own), own);
});

test('a stock feature that joins later stands before the features that need it', () => {
  const [post] = world({ post: feature('linearizable', {}) }) as readonly Feature[] as [Feature];
  const before = withAllFeatures(SEED, world({}, { stock: [] }, post));
  const own = world({}, { stock: [mail] }, { ...post, needs: ['mail'] });
  assert.deepEqual(validateTopology(withOwnFeatures(before, worldFeatures(own)), worldFeatures(own)), []);
});

test("a log finds a stock feature that its world doesn't list, even if the studio uses that name", () => {
  const own = world({ chat: feature('regional', {}) }, { stock: [] });
  const { find } = logRules({ number: 2, features: [] }, { features: worldFeatures(own) });
  for (const stock of [...land.features, ...chat.features]) assert.equal(find(versionOfFeature(stock)), stock);
});

test('nodes that started before and after a stock feature was listed agree on its group', () => {
  const [without, chosen] = [world({}, { stock: [] }), world({}, { stock: [guilds, rewards] })];
  for (const started of [without, chosen]) {
    const { homeOf } = surroundingsOf(withAllFeatures(SEED, started), 1);
    const homes = (code: readonly Feature[]) => ['succession', 'rewards', 'cases'].map((name) => homeOf(name, code));
    assert.deepEqual(homes(without), [undefined, undefined, 1]);
    assert.deepEqual(homes(chosen), [3, 2, 1]);
  }
});
