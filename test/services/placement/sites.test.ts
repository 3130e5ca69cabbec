// Sites that appoint their own primaries, with shipped nodes in memory.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { emptySites } from '../../../src/host/status/stuck-logs.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withChange } from '../../../src/services/changes/changes.ts';
import { nextNodeId } from '../../../src/services/topology/growth.ts';
import { untilNight } from '../../support/nightly.ts';
import { beforeSite, EU_COPIES, EU_NODES, EU_WITNESSES, PARIS, SiteWorld, withSite } from '../../support/site-world.ts';

const [EU, SECOND, THIRD] = EU_COPIES as [NodeId, NodeId, NodeId];
const FAR = nodeId(7);

async function started(topology: ReturnType<typeof withSite>): Promise<SiteWorld> {
  const world = new SiteWorld(topology);
  await world.until('eu has a primary', () => world.primaryOf('eu') === EU);
  await world.until('all are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  await world.level();
  return world;
}

function addSite(world: SiteWorld): Promise<void> {
  const nodes = world.latestTopology.nodes.filter(({ id }) => EU_NODES.includes(id)).map(({ name }) => name);
  return world.change((now) => withChange(now, { kind: 'add-site', name: 'europe', nodes }, { running: nodes }));
}

test('a site replaces a silent primary within 1.5 s, also for a gateway elsewhere', async () => {
  const world = await started(withSite());
  const far = await world.player('far', FAR);
  await world.say(far, 1);
  world.isolate([EU]);
  const waitedMs = await world.say(far, 2);
  assert.ok(waitedMs > 750 && waitedMs <= 1_500, `the player waited ${waitedMs} ms of virtual time`);
  assert.deepEqual(await world.history(far.link), ['line 1', 'line 2']);
});

test('a site that is cut off keeps its region through a dead primary and restarts', { skip: untilNight }, async () => {
  const world = await started(withSite());
  const first = world.link(THIRD);
  const who = { name: 'ada', password: 'long enough' };
  const { value } = await first.call('account.register', who, 'sixteen or more characters');
  const { session, token } = value as { session: number; token: string };
  await world.say({ link: first, session }, 1);

  world.isolate(EU_NODES);
  await world.kill(EU);
  await world.say({ link: first, session }, 2);
  world.join(EU, world.topology);
  for (const id of [...EU_WITNESSES, SECOND, THIRD]) await world.kill(id);
  for (const id of [...EU_WITNESSES, SECOND, THIRD]) world.join(id, world.topology);
  await world.until('the site is ready again', () => EU_NODES.every((id) => world.node(id).isReady()));

  const link = world.link(SECOND);
  assert.equal((await link.call('account.resume', { token }))['kind'], 'done');
  const entered = link.send({ call: 'position.enter', args: PARIS });
  await world.until('the player has entered', () => link.outcome(entered) !== undefined);
  assert.equal(link.outcome(entered)?.['kind'], 'done');
  const cutUntilMs = world.clock.monotonicMs() + 12_000;
  await world.until('the cut has outlasted a mandate', () => world.clock.monotonicMs() > cutUntilMs, 200);
  assert.ok((await world.say({ link, session }, 3)) < 100);

  world.isolate([]);
  const far = await world.player('far', FAR);
  await world.say(far, 4);
  assert.deepEqual(await world.history(far.link), ['line 1', 'line 2', 'line 3', 'line 4']);
});

test('a guest plays on by token in a cut-off site, and keeps the key of the device', { skip: untilNight }, async () => {
  const world = await started(withAllFeatures(withSite(), []));
  const device = { device: 'a'.repeat(32), key: 'b'.repeat(64) };
  const guest = { ...device, name: 'phone', isKept: true };
  const { value } = await world.link(THIRD).call('account.enterAsGuest', guest, 'sixteen or more characters');
  const { session, token } = value as { session: number; token: string };
  world.isolate(EU_NODES);
  const link = world.link(SECOND);
  assert.equal((await link.call('account.resume', { token }))['kind'], 'done');
  await world.say({ link, session }, 1);

  const logIn = async (): Promise<unknown> => {
    const other = world.link(THIRD);
    const id = other.send({ call: 'account.logInByDevice', args: { ...device, keyNumber: 1, next: 'c'.repeat(64) } });
    await world.until('the log-in is answered', () => other.outcome(id) !== undefined, 200);
    return other.outcome(id)?.['kind'];
  };
  assert.match(String(await logIn()), /^(unavailable|uncertain)$/);
  world.isolate([]);
  assert.equal(await logIn(), 'done');
});

test('a running world hands a region to a new site, which then goes on without the world', async () => {
  const world = await started(beforeSite());
  const player = await world.player('ada', THIRD);
  await world.say(player, 1);
  await addSite(world);
  await world.until('the site has eu', () => world.planOf('eu')?.site === 'europe');
  const { revision } = world.latestTopology;
  await addSite(world);
  assert.equal(world.latestTopology.revision, revision, 'adding the site again changes nothing');
  assert.equal(world.planOf('asia')?.site, undefined);

  world.isolate(EU_NODES);
  await world.kill(EU);
  await world.say(player, 2);
  assert.deepEqual(await world.history(player.link), ['line 1', 'line 2']);
});

const VICTIMS: Readonly<Record<string, (world: SiteWorld) => NodeId | undefined>> = {
  'the primary': () => EU,
  'the leader of world': (world) => world.leaderOf('world'),
  'the leader of the site': (world) => world.leaderOf('site-europe') ?? EU_WITNESSES[0],
};

for (const [victim, find] of Object.entries(VICTIMS)) {
  test(`a hand-over loses nothing, whenever ${victim} falls silent`, { skip: untilNight }, async () => {
    for (const afterMs of [0, 4, 10, 200]) {
      const world = await started(beforeSite());
      const player = await world.player('ada', THIRD);
      await world.say(player, 1);
      await addSite(world);
      const isElecting = (): boolean =>
        world
          .node(EU)
          .status()
          .placement?.regions.some(({ fence }) => fence !== null) === true;
      await world.until('the hand-over begins', isElecting, 1);
      await world.clock.live(afterMs);
      const silent = find(world);
      assert.ok(silent !== undefined);
      world.isolate([silent]);
      await world.say(player, 2);
      await world.until('the site has eu', () => world.node(THIRD).topology().regions[2]?.site === 'europe');
      world.isolate([]);
      await world.say(player, 3);
      await world.level();
      assert.deepEqual(await world.history(player.link), ['line 1', 'line 2', 'line 3'], `after ${afterMs} ms`);
    }
  });
}

test('a new site takes its region after a founder that never came is replaced', { skip: untilNight }, async () => {
  const world = await started(beforeSite());
  const [id] = EU_WITNESSES as [NodeId];
  await world.kill(id);
  await addSite(world);
  const successor = nextNodeId(world.latestTopology);
  await world.change((now) => withChange(now, { kind: 'replace-node', id, host: null }, { running: [] }));
  world.join(successor);
  await world.until('the site has eu', () => world.latestTopology.regions.some(({ site }) => site === 'europe'));
  await world.say(await world.player('far', FAR), 1);
});

test('a new site takes its region although a founder dies in its first second', async () => {
  const world = await started(beforeSite());
  await world.kill(EU_WITNESSES[0] as NodeId);
  await addSite(world);
  await world.until('the site has eu', () => world.planOf('eu')?.site === 'europe');
  await world.say(await world.player('far', FAR), 1);
});

const HEIRS = ['global-3', 'global-4', 'global-5'];
const START_AGAIN = { kind: 'add-site', name: 'europe', nodes: HEIRS, acceptsLoss: true } as const;

async function appointUnrecorded(world: SiteWorld): Promise<void> {
  await world.until('the site has eu', () => world.planOf('eu')?.site === 'europe');
  await world.kill(EU);
  await world.until('eu has another primary', () => world.primaryOf('eu') !== undefined);
  world.join(EU);
  await world.level();
  world.isolate(EU_WITNESSES);
  // As if `world` had never heard that the site took the region.
  await world.change((now) => ({
    ...now,
    regions: now.regions.map(({ site, ...plan }) => (site === undefined ? plan : { ...plan, wantedSite: site })),
  }));
}

const MOMENTS: Readonly<Record<string, (world: SiteWorld) => Promise<void>>> = {
  'at once': async () => {},
  'during the hand-over': (world) => world.until('the hand-over begins', () => world.primaryOf('eu') === undefined, 1),
  'after they have appointed a primary': appointUnrecorded,
  'after an appointment that all copies forget': async (world) => {
    await appointUnrecorded(world);
    for (const id of EU_COPIES) await world.kill(id);
    for (const id of EU_COPIES) world.join(id);
    world.isolate(EU_WITNESSES);
  },
};

for (const [moment, reach] of Object.entries(MOMENTS)) {
  const skip = moment !== 'during the hand-over' && untilNight;
  test(`a new site that loses all founders ${moment} starts again on other nodes`, { skip }, async () => {
    const world = await started(beforeSite());
    const player = await world.player('ada', FAR);
    await world.say(player, 1);
    await addSite(world);
    await reach(world);
    world.isolate(EU_WITNESSES);
    await world.clock.live(2_000);
    const gone = EU_WITNESSES.map((id) => ({ name: `eu-${id}`, condition: 'away' }) as const);
    assert.match(emptySites(world.latestTopology, gone)[0]?.text ?? '', /site add europe NODES --accept-loss/);
    assert.deepEqual(emptySites(world.latestTopology, gone.slice(1)), []);

    const startAgain = (): Promise<void> => world.change((now) => withChange(now, START_AGAIN, { running: HEIRS }));
    await startAgain();
    await world.until('the site has eu', () => world.planOf('eu')?.site === 'europe');
    const { revision } = world.latestTopology;
    await startAgain();
    assert.equal(world.latestTopology.revision, revision, 'a second run changes nothing');
    await world.say(player, 2);

    world.isolate([]);
    await world.until('the founders have closed their group', () =>
      EU_WITNESSES.every((id) => world.node(id).status().groups.length === 0),
    );
    const far = await world.player('far', FAR);
    await world.kill(world.primaryOf('eu') ?? assert.fail());
    await world.say(far, 1);
    assert.deepEqual(await world.history(far.link), ['line 1', 'line 1', 'line 2']);
  });
}

test("a site that has a region doesn't start again", () => {
  assert.match(String(withChange(withSite(), START_AGAIN, { running: HEIRS })), /already appoints primaries/);
});

test('a primary that is cut off with the founders of a new site never serves beside its successor', async () => {
  const world = await started(beforeSite());
  const player = await world.player('ada', FAR);
  await world.say(player, 1);
  const { epoch } = world.copiesOf('eu').get(EU) ?? assert.fail();
  await addSite(world);
  const isAppointed = (copy = world.copiesOf('eu').get(EU)): boolean => copy?.primary === EU && copy.epoch > epoch;
  await world.until('`world` has let go of eu', isAppointed, 1);
  world.isolate([...EU_WITNESSES, EU]);
  await world.change((now) => withChange(now, START_AGAIN, { running: HEIRS }));
  await world.say(player, 2);
  assert.notEqual(world.primaryOf('eu'), EU);
  assert.deepEqual(await world.history(player.link), ['line 1', 'line 2']);
});
