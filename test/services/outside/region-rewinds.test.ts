// A region or zone loses a staff call in a forced promotion, and staff repeat their calls.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world as worldOf } from 'bluemarble';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import type { StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import { APPOINTMENTS_MAX } from '../../../src/wire/topology/placement.ts';
import { EdgeWorld, MERGE, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const woods = feature('regional', { herbs: table({ id: t.id, place: t.place, isWet: t.flag }) }).commandsBy(
  'operator',
  {
    plant: takes({ place: t.place }, ({ herbs }, herb) => herbs.insert({ ...herb, isWet: false }).id),
    water: takes({ herb: t.int }, ({ herbs }, { herb }) => {
      if (herbs.get(herb)) herbs.update(herb, { isWet: true });
    }),
  },
);

async function begin() {
  const edge = await new EdgeWorld(worldOf({ woods })).start();
  const { world } = edge;
  const herb = await edge.operate('woods.plant', { place: northOfEdge(300) });
  const water = async (id: number, region = 'eu'): Promise<string> => {
    const key = issueKey(plainSecrets(), { name: 'ole', endsAtMs: 2 ** 43, calls: undefined });
    const asked = { call: 'woods.water', args: { herb }, id: String(id), why: 'a test' };
    let answer: StaffAnswer | undefined;
    const gateway = [...world.nodes.values()].find(({ players }) => players !== undefined);
    void gateway?.call?.({ ...asked, key, region }).then((found) => (answer = found));
    await world.until('the call is answered', () => answer !== undefined);
    return answer?.mayBeLost ? 'may be lost' : String(answer?.kind);
  };
  /** The log loses call 1. Call 2 waits until the promotion, and call 3 follows it. */
  const lose = async (log: string): Promise<void> => {
    const copies = world.planOf(log)?.copies ?? [];
    const behind = copies.find((id) => id !== world.primaryOf(log)) ?? assert.fail();
    const others = copies.filter((id) => id !== behind);
    await world.kill(behind);
    await world.clock.live(5_000);
    assert.deepEqual([await water(1), await water(1)], ['done', 'done']);
    for (const id of others) {
      await world.kill(id);
      world.copyDisks.delete(`${id}/${log}`);
    }
    world.join(behind);
    await world.clock.live(5_000);
    assert.deepEqual([await water(1), await water(2)], ['uncertain', 'uncertain']);
    world.node(world.leaderOf('economy') ?? assert.fail()).operate({ kind: 'force', group: log, nodes: [behind] });
    await world.until('the copy is primary', () => world.primaryOf(log) === behind, 1);
    for (const id of others) world.join(id);
    assert.equal(await water(1), 'may be lost');
    assert.deepEqual([await water(2), await water(3)], ['done', 'done']);
  };
  const check = async (): Promise<void> =>
    assert.deepEqual([await water(1), await water(2), await water(3)], ['may be lost', 'done', 'done']);
  return { edge, world, water, lose, check };
}

test(
  'a repeat doubts only what a region did before its forced promotion, also many failovers later',
  { skip: untilNight },
  async () => {
    const { world, water, lose, check } = await begin();
    const other = world.topology.regions.find(({ name }) => name !== 'eu')?.name;
    assert.equal(await water(4, other), 'done');
    await lose('eu');
    for (let failovers = 0; failovers < APPOINTMENTS_MAX; failovers++) {
      await world.clock.live(2_000);
      const primary = world.primaryOf('eu') ?? assert.fail();
      await world.kill(primary);
      await world.until('another copy is primary', () => world.primaryOf('eu') !== undefined);
      world.join(primary);
    }
    await check();
    assert.equal(await water(4, other), 'done');
  },
);

test("the doubt about a zone's calls outlives its merge", async () => {
  const { edge, lose, check } = await begin();
  assert.equal(await edge.change(SPLIT), 'done');
  await edge.finished();
  await lose(ZONE);
  assert.equal(await edge.change(MERGE), 'done');
  await edge.finished();
  await check();
});

test('a repeat doubts a lost call although all clocks were ahead', async () => {
  const { world, water, lose, check } = await begin();
  const rightMs = world.clock.wallMs.bind(world.clock);
  world.clock.wallMs = () => rightMs() + 3_600_000;
  // Nodes believe the wrong time once they have compared their clocks.
  world.clock.advance(20_000);
  // This call moves the time of the log of staff calls ahead of placement's time.
  assert.equal(await water(4), 'done');
  world.clock.wallMs = rightMs;
  world.clock.advance(20_000);
  await lose('eu');
  await check();
});
