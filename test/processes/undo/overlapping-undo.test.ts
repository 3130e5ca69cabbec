// Players lose the gains of an exploit once, however many plans name it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { addPerson } from '../../../src/host/staff/staff.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { untilNight } from '../../support/nightly.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';
import { carryOut, draft, follow, onPlan, perform, propose } from '../../support/undo-steps.ts';

test('plans for the same exploit', async (t) => {
  const world = await StaffedWorld.open(t);
  /** A new player opens the chest once, twice, and twice again. The four times stand around these. */
  const exploit = async () => {
    const ann = await world.enter();
    const times = [world.moment()];
    for (const uses of [1, 2, 2]) {
      for (let use = 0; use < uses; use++) await ann.play('chest.open');
      times.push(world.moment());
    }
    return { ann, between: (from: number, to: number) => ({ from: times[from], to: times[to] }) };
  };

  await t.test('a wider plan takes only the rest, and a third finds nothing left', async () => {
    const { ann, between } = await exploit();
    await carryOut(world, await draft(world, between(1, 3)));
    assert.equal(await world.goldOf(ann), 1_100);
    await carryOut(world, await draft(world, between(0, 3)));
    assert.equal(await world.goldOf(ann), 1_000);
    const third = await follow(world, between(0, 3));
    assert.deepEqual([third.code, third.err.startsWith('Nothing is left to take.')], [1, true]);
  });

  await t.test(
    'only the shared time is deducted, also before the first plan has taken it',
    { skip: untilNight },
    async () => {
      const { ann, between } = await exploit();
      const first = await draft(world, between(1, 3));
      await world.confirm(await propose(world, first));
      await carryOut(world, await draft(world, between(0, 2)));
      assert.equal(await world.goldOf(ann), 1_400);
      await perform(world, first);
      assert.equal(await world.goldOf(ann), 1_000);
    },
  );

  await t.test(
    'a lower rightful amount takes the difference, and another exploit is not deducted',
    { skip: untilNight },
    async () => {
      const { ann, between } = await exploit();
      await ann.play('well.draw');
      const all = { ...between(0, 3), to: world.moment() };
      await carryOut(world, await draft(world, { ...all, rightful: 40 }));
      await carryOut(world, await draft(world, { ...all, call: 'well.draw' }));
      assert.equal(await world.goldOf(ann), 1_200);
      await carryOut(world, await draft(world, all));
      assert.equal(await world.goldOf(ann), 1_000);
    },
  );

  await t.test(
    'of two drafts that wait for a second person, one is approved and the other is out of date',
    async () => {
      const { ann, between } = await exploit();
      const [narrow, wide] = [await draft(world, between(1, 3)), await draft(world, between(0, 3))];
      const [first, second] = [await propose(world, narrow), await propose(world, wide)];
      assert.deepEqual([(await world.confirm(first)).kind, (await world.confirm(second)).kind], ['rejected', 'done']);
      await perform(world, wide);
      const late = await perform(world, narrow);
      assert.deepEqual([late.code, late.err.includes('is out of date'), await world.goldOf(ann)], [1, true, 1_000]);
    },
  );

  await t.test(
    'a player who got their loss back must be judged before they lose it again',
    { skip: untilNight },
    async () => {
      const { ann, between } = await exploit();
      const first = await draft(world, between(1, 3));
      await carryOut(world, first);
      await onPlan(world, first, { kind: 'give-back', name: ann.name, why: 'an appeal' });
      const second = await draft(world, between(0, 3));
      assert.match((await perform(world, second)).err, /must be judged first/);
      await onPlan(world, second, { kind: 'judge', verdicts: 'others=guilty' });
      await carryOut(world, second);
      assert.equal(await world.goldOf(ann), 1_000);
    },
  );

  await t.test('a lead is told that an operator must choose between two drafts', { skip: untilNight }, async (own) => {
    const { between } = await exploit();
    const [narrow, wide] = [await draft(world, between(1, 3)), await draft(world, between(0, 3))];
    const lea = { name: 'lea', role: 'lead', players: [], goldADay: 0, itemsADay: 0, days: 1 } as const;
    const { key } = JSON.parse((await world.run((...rest) => addPerson(lea, ...rest))).out) as { readonly key: string };
    const gateway = findWorld(world.folder)?.topology.nodes.find(({ kind }) => kind === 'region') ?? assert.fail();
    const { env } = process;
    own.after(() => void (process.env = env));
    process.env = { ...env, BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${gateway.httpPort}` };
    const { code, err } = await perform(world, wide);
    assert.equal(code, 1);
    assert.match(err, new RegExp(`Plan ${narrow} is another draft.*Only an operator`));
  });
});
