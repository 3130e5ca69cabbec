import assert from 'node:assert/strict';
import test from 'node:test';
import { Books } from '../../../src/sim/checks/audit.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { drawPlan } from '../../../src/sim/plan/faults.ts';
import { worldOf } from '../../../src/sim/play/worlds.ts';
import { runPlan, type Verdict } from '../../../src/sim/run.ts';
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import { audit } from '../../../src/wire/calls/calls.ts';
import { decodeQuery, encodeReply } from '../../../src/wire/calls/command.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { FIRST_GOLD, FIRST_ITEMS } from '../../../src/system/holdings.ts';
import { land } from '../../../src/demo/land.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { sampleOf } from '../../support/sample.ts';
import { drawDeed, type Pay, questsPaying } from '../worlds/quests.ts';
import quests from '../worlds/quests.ts';

const SEEDS = [4, 5];

async function run(features: Parameters<typeof worldOf>[0], seed: number): Promise<Verdict> {
  const world = worldOf(features, drawDeed);
  return await runPlan(drawPlan({ seed, topology: world.topology, chaosMs: 3_000 }), world);
}

test('a feature that pays for quests out of the mint and burns swords keeps every promise', async () => {
  for (const seed of sampleOf(SEEDS)) {
    const { result, what, decidedOf } = await run(quests, seed);
    assert.equal(result, 'ok', `seed ${seed}: ${what}`);
    assert.ok((decidedOf['quests'] ?? 0) > 0);
  }
});

test('a feature that changes a balance past the ledger fails, and no gold is made or lost', async () => {
  const past =
    (amount: number): Pay =>
    (_ledger, { gold }) => {
      const changed: { balance: number } = gold;
      changed.balance += amount;
    };
  for (const amount of sampleOf([100, -1])) {
    const { result, what, decidedOf } = await run([questsPaying(past(amount))], 5);
    assert.equal(result, 'ok', what);
    assert.ok((decidedOf['quests'] ?? 0) > 0);
  }
});

type Log = Pick<StateMachine, 'query'>;

/** A log of one player who has so much more than at first. `rows`: of stock features with a table, by name. */
function logWith(
  more: { readonly gold?: number; readonly items?: number },
  rows: Readonly<Record<string, number>> = {},
): Log {
  const [gold, items] = [FIRST_GOLD + (more.gold ?? 0), FIRST_ITEMS.length + (more.items ?? 0)];
  const held = { goldHeld: gold, goldLocked: 0, itemsHeld: items, itemsLocked: 0, itemsConsumed: 0 };
  const counts = callOf<null, unknown>(land as Feature, 'row-counts').shape.value;
  return {
    query(request) {
      const [feature = '', query] = decodeQuery(request).call.split('.');
      const isAudit = query === 'audit';
      const value = isAudit
        ? encodeWith(audit.value, { players: 1, goldMinted: gold, itemsMinted: items, ...held })
        : encodeWith(counts, { table: rows[feature] ?? 0 });
      return encodeReply({ kind: 'done', order: 1, value });
    },
  };
}

test('gold that land has cost and what a reward has brought are accounted for, and nothing else is', () => {
  const broken = (...entries: readonly Log[]): string | undefined => {
    const verdicts = new Verdicts();
    const books = new Books(verdicts, {
      hasOwnMint: false,
      hasShards: false,
      newPlayers: [{ gold: FIRST_GOLD, items: FIRST_ITEMS }],
    });
    for (const [place, log] of entries.entries()) books.applied(1, place + 1, log);
    return verdicts.first?.invariant;
  };
  const isPoorer = { gold: -100 };
  assert.equal(broken(logWith({}), logWith(isPoorer)), 'GOLD');
  assert.equal(
    broken(logWith({}), logWith(isPoorer, { land: 1 }), logWith(isPoorer)),
    undefined,
    'also once the land is left',
  );
  assert.equal(broken(logWith({ gold: 100 }, { land: 1 })), 'GOLD');
  assert.equal(broken(logWith({ items: 1 }, { land: 1 })), 'GOLD');
  assert.equal(broken(logWith({ gold: 100, items: 1 }, { rewards: 1 })), undefined);
  assert.equal(broken(logWith(isPoorer, { rewards: 1 })), 'GOLD');
});
