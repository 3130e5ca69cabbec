// The checks that `sim` and `chaos` make of goods and requests: they pass a sound log, and name each fault.
import assert from 'node:assert/strict';
import test from 'node:test';
import { worldFeatures } from '../../src/presets/registry.ts';
import { playersCommand } from '../sim/steps/group.ts';
import { encodeReply } from '../../src/wire/calls/command.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { type EconomyFindings, EconomyReplay } from '../../src/world/economy-replay.ts';
import { RequestTrail } from '../../src/world/checks/request-trail.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { namedCalls } from '../../src/world/core/named-calls.ts';
import forged from '../sim/worlds/forged-goods.ts';

const FEATURES = worldFeatures(forged).filter(({ name }) => ['$setup', 'holdings', 'smith', 'forger'].includes(name));
const HERE = { number: 1, name: 'economy', otherRegions: [], homeOf: () => undefined };

/** One player loots twice, and then makes these calls. */
function findingsAfter(...calls: readonly string[]): EconomyFindings {
  const entries = ['holdings.open', 'smith.loot', 'smith.loot', ...calls].map((call, place) => {
    const { args } = namedCalls(FEATURES).find(({ name }) => name === call) ?? assert.fail(call);
    const command = playersCommand(1, place + 1, call, encodeWith(args, args.parse(null, 'args')));
    return { index: place + 1, timeMs: 1_000, command };
  });
  const replay = new EconomyReplay({ hasCatalogue: true, hasRequests: false });
  replay.replay(HERE, onlyThese(FEATURES), entries);
  return replay.findings();
}

test('a sound log has no fault, and its loot is counted', () => {
  const { stacks, slots, audit, activity } = findingsAfter();
  assert.deepEqual([...stacks, ...slots, ...audit], []);
  assert.deepEqual([activity.itemsCreated, activity.itemsWithProps, activity.itemsEquipped], [2, 2, 2]);
});

test('a stack that is doubled past the ledger breaks the sum of its kind', () => {
  assert.deepEqual(findingsAfter('forger.double').stacks, ['economy: "flask" has 4 minted, 8 held and 0 locked']);
});

test('a stack that changes hands past the ledger differs from the audit log, though the sums balance', () => {
  const { stacks, audit } = findingsAfter('forger.smuggle');
  assert.deepEqual(stacks, []);
  assert.equal(audit[0], 'economy: "flask" of player 1: the ledger has 3, and the audit log 4');
});

test('a property that the audit log lacks is found', () => {
  assert.match(findingsAfter('forger.upgrade').audit[0] ?? '', /has {"bonus":9}, and the audit log {"bonus":3}/);
});

test('a slot with two items is found, with the entry that filled it', () => {
  const { slots } = findingsAfter('forger.wearAll');
  assert.deepEqual(slots, ['economy: after 4, the slot "weapon" of player 1 holds two items']);
});

test('a request must be asked once, decided once, and get one reply', () => {
  const id = { session: 7, number: 1 };
  const late = { ...id, isUndone: false, reply: encodeReply({ kind: 'done', order: 9, value: new Uint8Array() }) };
  const after = (...steps: readonly ('asked' | 'decided' | 'replied')[]): string => {
    const trail = new RequestTrail();
    for (const [place, step] of steps.entries()) {
      if (step === 'replied') trail.replied(late, `entry ${place}`);
      else trail[step](id, `entry ${place}`, true);
    }
    return [...trail.faults, ...trail.open].join();
  };
  assert.equal(after('asked', 'decided', 'replied'), '');
  assert.match(after('asked', 'decided'), /has no reply/);
  assert.match(after('asked', 'decided', 'decided', 'replied'), /was decided in entry 1 and in entry 2/);
  assert.match(after('asked', 'decided', 'replied', 'replied'), /got a reply in entry 2 and in entry 3/);
  assert.match(after('asked', 'replied'), /no rule did it/);
  assert.match(after('decided'), /no region asked it/);
});
