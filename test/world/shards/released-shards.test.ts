// Shards of the economy beside those of a release: the same entries come to the same replies, pushes, events and bytes.
//
// While a world is upgraded copies of both releases stand in one group. When this fails: `test/released/README.md`.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { stall } from '../../sim/worlds/stall.ts';
import type { Command, Feature } from '../../../src/world/core/feature.ts';
import type { Ledger } from '../../../src/world/ledger/ledger.ts';
import { createGroupMachine } from '../../../src/world/group-machine.ts';
import { formerCode } from '../../released/former-code.ts';
import { LinkedShards } from '../../support/linked-shards.ts';
import { anyStep, ShardsPlay } from '../../support/shards-play.ts';
import { TwinMachine } from '../../support/twin-machine.ts';

const FORMER = await formerCode('e418477');
/** On the ledger of either. Some of its calls throw: the release loads its states again then, and today's code undoes them. */
const ofBoth: Feature = {
  ...(stall as Feature),
  commands: Object.fromEntries(
    Object.entries((stall as Feature).commands).map(([name, call]) => [name, throwingAtTimes(call)]),
  ),
  create: (needed) => needed.get('holdings'),
  undoLog: (ledger) => (ledger as Ledger).undoLog,
  *load(_reader, needed) {
    return needed.get('holdings');
  },
};
let thrown = 0;

function throwingAtTimes(call: Command): Command {
  return {
    ...call,
    apply(state, args, context) {
      const decision = call.apply(state, args, context);
      if (context.order % 4 > 0) return decision;
      thrown += 1;
      throw new Error('every fourth');
    },
  };
}

const besideRelease: typeof createGroupMachine = (features, here) => {
  const former = features.map((feature) => FORMER.stockFeatures.find(({ name }) => name === feature.name) ?? feature);
  assert.ok(here);
  const { machine } = FORMER.createVersionedMachine(FORMER.onlyThese(former), here);
  return new TwinMachine(createGroupMachine(features, here), machine, { isOtherSaved: true });
};

/** The same features, but the studio's has no undo log: its log does earlier entries again when it throws. */
const besideReloaded: typeof createGroupMachine = (features, here) => {
  const reloaded = features.map((feature) => (feature === ofBoth ? { ...ofBoth, undoLog: undefined } : feature));
  return new TwinMachine(createGroupMachine(features, here), createGroupMachine(reloaded as readonly Feature[], here));
};

for (const [title, bothMachines] of [
  ['three shards come to what they came to in e418477', besideRelease],
  ['three shards come to the same, whether exceptions are undone or states loaded again', besideReloaded],
] as const)
  test(`in any order of events ${title}`, async () => {
    thrown = 0;
    const done = new Set<string>();
    await fc.assert(
      fc.property(fc.array(anyStep, { minLength: 60, maxLength: 160 }), (steps) => {
        const play = new ShardsPlay(new LinkedShards([ofBoth], bothMachines));
        for (const each of steps) play.do(each);
        play.end();
        for (const call of play.done) done.add(call);
      }),
      { numRuns: Number(process.env['RUNS'] ?? 15), seed: Number(process.env['SEED'] ?? 3) },
    );
    const calls = [
      'trade.give',
      'trade.accept',
      'auctions.bid',
      'mail.take',
      'freight.store',
      'rewards.pay',
      'stall.pay',
      'stall.melt',
    ];
    assert.deepEqual(
      calls.filter((call) => !done.has(call)),
      [],
    );
    assert.ok(thrown > 20, `${thrown} calls threw`);
  });
