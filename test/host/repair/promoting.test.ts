// What an operator is told of a promotion before it is done: what it costs, and what would spare it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { NodeProcess } from '../../../src/host/supervisor/node-process.ts';
import type { PlacedView } from '../../../src/wire/status/world-view.ts';
import { lonePrimaries } from '../../../src/host/status/lone-primaries.ts';
import { promoteCopy } from '../../../src/host/repair/promoting.ts';
import type { Promotion, ChangeResult } from '../../../src/host/supervisor/questions.ts';
import { viewOf, type WorldView } from '../../../src/host/status/view.ts';
import { OperationLock } from '../../../src/host/repair/changeable-world.ts';
import { skippingClock } from '../../support/skipping-clock.ts';
import { factsOf, sampleOf, topology } from '../../support/world-views.ts';

const TO_ASIA: Promotion = { region: 'eu', node: 'asia', acceptLoss: false };

/** How far each copy of `eu` is by its own word; a copy that is not named does not answer. */
type Places = Readonly<Record<string, number>>;

function worldView(places: Places, placed: Partial<PlacedView> = {}): WorldView {
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf(topology, sampleOf({}), undefined, around);
  const regions = view.regions.map((region) => {
    if (region.region !== 'eu') return region;
    const copies = region.copies.map((copy) => ({ ...copy, last: places[copy.name] }));
    return { ...region, copies, primary: 'eu', epoch: 2, isSought: false, ...placed };
  });
  return { ...view, regions, groups: view.groups.map((group) => ({ ...group, leader: 'global-1' })) };
}

/** Placement appoints the old primary again `misses` times, and then the named node. `atFirst` holds for 3 s. */
function promote(view: WorldView, promotion: Promotion, misses = 0, atFirst?: WorldView): Promise<ChangeResult> {
  const clock = skippingClock({ nowMs: 0 });
  let now = view;
  let asked = 0;
  const notify = (): void => {
    asked += 1;
    const primary = asked > misses ? promotion.node : 'eu';
    const regions = view.regions.map((each) => {
      return each.region === 'eu' ? { ...each, primary, epoch: 2 + asked } : each;
    });
    now = { ...view, regions };
  };
  const child = { pid: 42, signal: () => {}, notify };
  const nodeControl = (name: string): NodeProcess => {
    const kept = new NodeProcess({ name, clock, start: () => child, notify: () => {} });
    kept.start();
    return kept;
  };
  return promoteCopy(
    {
      clock,
      nodeControl,
      topology: () => topology,
      view: () => Promise.resolve(clock.monotonicMs() < 3_000 ? (atFirst ?? now) : now),
      membersOf: () => undefined,
      adopt: () => assert.fail('no topology changes'),
      event: () => {},
      inHand: new OperationLock(),
      isEnding: () => false,
    },
    promotion,
  );
}

test('a copy that would go on alone is refused first, with what is known to be lost', async () => {
  const { done, text } = await promote(worldView({ asia: 450 }, { heard: 455, isSought: true }), TO_ASIA);
  assert.equal(done, false);
  assert.match(
    text,
    /^Refused: only 1 of 3 copies of eu run, and 2 are needed\. .*--accept-loss\. Then .* lose entries 451 to 455, and possibly newer ones\. A lost crafting job .*use a new --id .*goods may be doubled or lost/,
  );
  const nothing = await promote(worldView({ asia: 450 }, { heard: 450 }), TO_ASIA);
  assert.match(nothing.text, /the log ends at entry 450, and you lose newer entries if there were any/);
  const blank = await promote(worldView({}, { heard: 455 }), TO_ASIA);
  assert.match(blank.text, /all data of eu is lost, because this copy is empty/);
});

test('a promotion is asked for again if the old primary was appointed again, five times at most', async () => {
  const view = worldView({ eu: 450, asia: 450 });
  assert.deepEqual(await promote(view, TO_ASIA, 4), { done: true, text: 'asia is primary of eu' });
  assert.match((await promote(view, TO_ASIA, 5)).text, /^asia didn't become primary of eu in 5 tries/);
});

test('where the loss is accepted it is done, and the loss told again', async () => {
  const accepted = { ...TO_ASIA, acceptLoss: true };
  const { done, text } = await promote(worldView({ asia: 450 }, { heard: 455 }), accepted);
  assert.deepEqual([done, text.split(';')[0]], [true, 'asia is primary of eu']);
  assert.match(text, /you lose entries 451 to 455/);
});

test('nothing need be accepted while a majority of the copies lives', async () => {
  const places = { asia: 450, 'na-east': 455 };
  const accepted = await promote(worldView(places), { ...TO_ASIA, acceptLoss: true });
  assert.match(accepted.text, /^2 of 3 copies of eu run, so you don't need to lose anything/);
  assert.deepEqual(await promote(worldView(places), TO_ASIA), { done: true, text: 'asia is primary of eu' });
  const sought = await promote(worldView(places, { isSought: true }), TO_ASIA);
  assert.deepEqual(sought, { done: false, text: 'eu is choosing a new primary.', endsByItself: true });
  assert.equal(accepted.endsByItself, undefined);
  for (const acceptLoss of [false, true]) {
    const already = await promote(worldView({ eu: 450, asia: 450 }), { region: 'eu', node: 'eu', acceptLoss });
    assert.match(already.text, /^eu is already the primary of eu/);
  }
});

test('a primary that is the last copy of its region is a trouble, and goes on when the loss is accepted', async () => {
  const view = worldView({ eu: 450 });
  const standingOf = (name: string) => (name === 'eu' ? ('trusted' as const) : ('failed' as const));
  const alone = { ...view, nodes: view.nodes.map((node) => ({ ...node, standing: standingOf(node.name) })) };
  const [trouble] = lonePrimaries(alone.regions, alone.nodes).filter(({ about }) => about === 'copies of eu');
  assert.match(trouble?.text ?? '', /^only 1 of 3 copies of eu run.*`bluemarble node replace /);
  const two = worldView({ eu: 450, asia: 450 });
  assert.deepEqual(lonePrimaries(two.regions, two.nodes), []);
  const asked = await promote(alone, { region: 'eu', node: 'eu', acceptLoss: false });
  assert.match(asked.text, /^Refused: only 1 of 3 copies of eu run/);
  const { done, text } = await promote(alone, { region: 'eu', node: 'eu', acceptLoss: true });
  assert.ok(done);
  assert.match(text, /^eu is primary of eu.*`bluemarble node replace asia`/);
});

function withCondition(view: WorldView, name: string, condition: 'down' | 'starting'): WorldView {
  return { ...view, nodes: view.nodes.map((node) => (node.name === name ? { ...node, condition } : node)) };
}

test('a promotion waits for an election and for a node that is starting', async () => {
  const calm = worldView({ eu: 450, asia: 450 });
  const electing = worldView({ eu: 450, asia: 450 }, { isSought: true });
  const starting = withCondition(worldView({ eu: 450 }), 'asia', 'starting');
  for (const atFirst of [electing, starting]) assert.ok((await promote(calm, TO_ASIA, 0, atFirst)).done);
});

test('no loss is accepted while a copy is coming back', async () => {
  const atFirst = withCondition(worldView({ asia: 450 }), 'eu', 'starting');
  const { text } = await promote(worldView({ eu: 455, asia: 450 }), { ...TO_ASIA, acceptLoss: true }, 0, atFirst);
  assert.match(text, /you don't need to lose anything/);
});

test('a refused promotion names a stopped node, an empty copy or a group without a leader', async () => {
  const view = worldView({ eu: 450, 'na-east': 450 });
  assert.match((await promote(withCondition(view, 'asia', 'down'), TO_ASIA)).text, /`bluemarble node restart asia`/);
  assert.match((await promote(view, TO_ASIA)).text, /at asia is still empty/);
  const groups = view.groups.map((group) => ({ ...group, leader: undefined }));
  assert.match((await promote({ ...view, groups }, TO_ASIA)).text, /because world has no leader/);
});

test('placement decides about an accepted loss if the silent copies still seem trusted', async () => {
  const view = worldView({ asia: 450 });
  const trusted = { ...view, nodes: view.nodes.map((node) => ({ ...node, standing: 'trusted' as const })) };
  const accepted = { ...TO_ASIA, acceptLoss: true };
  assert.ok((await promote(trusted, accepted)).done);
  assert.match((await promote(trusted, accepted, 1)).text, /the global nodes still hear eu and na-east/);
});

test('a loss can be accepted beside a majority if the election needs more copies', async () => {
  const view = worldView({ asia: 450, 'na-east': 450 }, { isSought: true, copiesNeeded: 3 });
  assert.match((await promote(view, TO_ASIA)).text, /only 2 of 3 copies of eu run, and 3 are needed.*--accept-loss/);
  assert.equal((await promote(view, { ...TO_ASIA, acceptLoss: true })).done, true);
});

test('a command that has waited succeeds if its node has become primary meanwhile', async () => {
  const view = worldView({ eu: 450, asia: 450 }, { primary: 'asia' });
  assert.deepEqual(await promote(view, { ...TO_ASIA, isRepeat: true }), { done: true, text: 'asia is primary of eu' });
});
