// The operator's count of a node's copies.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, world } from 'bluemarble';
import { rejected } from '../../../src/base/errors.ts';
import { atOnce } from '../../../src/base/slices.ts';
import type { Inspection } from '../../../src/runtime/group.ts';
import { countFacts, factsOf } from '../../../src/services/counts/audit-facts.ts';
import { Auditor, KEPT_MS_MAX, LARGE_KEPT_MS_MAX, UNCHANGED_MS_MIN } from '../../../src/services/counts/auditor.ts';
import { SLOW_MS, SLOW_REST_MS } from '../../../src/services/counts/slow-queries.ts';
import { encodeCommand } from '../../../src/wire/calls/command.ts';
import { encodeWith, nothing } from '../../../src/wire/schema.ts';
import { findFeature } from '../../../src/presets/registry.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { type Feature, query } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { SoloGroup } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const HERE = { number: 1, name: 'economy', otherRegions: [], homeOf: () => undefined };

function stock(...names: readonly string[]): readonly Feature[] {
  return names.map((name) => findFeature(name) ?? assert.fail(name));
}

function audited(features: readonly Feature[] = stock('holdings', 'trade')) {
  const clock = new VirtualClock();
  const versioned = createVersionedMachine(onlyThese(features), HERE);
  const group = new SoloGroup('economy', versioned.machine, clock, () => ({ notify: () => {} }) as never);
  Object.assign(group, { status: () => ({ applied: number }) });
  const auditor = new Auditor(clock);
  auditor.add(() => group, versioned.parts);
  let number = 0;
  const play = (player: number, call: string, args: unknown = null): void => {
    const [name, word = ''] = call.split('.');
    const schema = features.find((each) => each.name === name)?.commands[word]?.args ?? assert.fail(call);
    number += 1;
    const head = { session: player, sessionExpiresAtMs: Number.MAX_SAFE_INTEGER, number, answeredBelow: number };
    group.propose(encodeCommand({ ...head, player, call, args: encodeWith(schema, args) }), () => {});
  };
  /** The answer, as soon as there is one. */
  const ask = async (fresh: boolean = false) => {
    const answers: Awaited<ReturnType<Auditor['audit']>>[] = [];
    void auditor.audit(fresh).then((answer) => answers.push(answer));
    while (answers.length === 0) await clock.live(1);
    return answers[0]?.[0] ?? assert.fail();
  };
  return { clock, group, machine: versioned.machine, parts: versioned.parts, play, ask };
}

/** From now on a hash of the copy takes so long, and can't begin before `freeAtMs`. */
function slowDown({ clock, group }: ReturnType<typeof audited>, ms: number, freeAtMs: number = 0): void {
  const inspectInPieces = (done: (inspection: Inspection) => void): boolean => {
    if (clock.monotonicMs() < freeAtMs) return false;
    const inspection = group.inspect();
    clock.wakeAt(clock.monotonicMs() + ms, () => done(inspection));
    return true;
  };
  Object.assign(group, { inspectInPieces });
}

test('an audit says how far a copy is, what its state hashes to, and what its books say', async () => {
  const { group, play, ask } = audited();
  for (const player of [1, 2]) play(player, 'holdings.open');
  const audit = await ask();
  assert.deepEqual([audit.group, audit.applied, audit.stateHash], ['economy', 2, group.inspect().stateHash]);
  assert.deepEqual(audit.facts['holdings.audit'], {
    players: 2,
    goldMinted: 2_000,
    goldHeld: 2_000,
    goldLocked: 0,
    itemsMinted: 6,
    itemsHeld: 6,
    itemsLocked: 0,
    itemsConsumed: 0,
  });
});

test('a feature that refuses to tell its operator what it holds is left out of the audit', async () => {
  const holdings = findFeature('holdings') ?? assert.fail();
  const shape = { args: nothing, value: nothing, refusals: ['not-yet'] as const };
  const queries = { count: query('operator', shape, () => rejected('not-yet')) };
  const { ask } = audited([{ ...holdings, name: 'shy', events: [], commands: {}, queries }]);
  assert.deepEqual((await ask()).facts, {});
});

test('a slow count says its age, and is replaced within a limit', async () => {
  const copy = audited();
  slowDown(copy, 2_000);
  await copy.ask();
  copy.play(1, 'holdings.open');
  copy.clock.advance(KEPT_MS_MAX - 100);
  const kept = await copy.ask();
  assert.equal(kept.applied, 0);
  assert.ok((kept.ageMs ?? 0) >= 2_000 + KEPT_MS_MAX - 100);
  copy.clock.advance(100);
  assert.equal((await copy.ask()).applied, 0, 'the count before stays until the next is there');
  copy.play(2, 'holdings.open');
  await copy.clock.live(2_000);
  const { applied, facts } = await copy.ask();
  assert.deepEqual([applied, (facts['holdings.audit'] as { players: number }).players], [1, 1]);
});

test('a large state is counted once a minute, and whenever an operator insists', async () => {
  const copy = audited();
  const { clock, play, ask } = copy;
  const walks = countWalks(copy, 50_000_000);
  for (let ms = 0; ms < 1.5 * LARGE_KEPT_MS_MAX; ms += 1_000) {
    if (ms === 1_000) play(1, 'holdings.open');
    await ask();
    clock.advance(1_000);
  }
  assert.equal(walks.count, 2);
  await ask(true);
  assert.equal(walks.count, 3);
});

test('an operator who insists gets a count that began after the question', async () => {
  const copy = audited();
  slowDown(copy, 100);
  const first = copy.ask();
  copy.play(1, 'holdings.open');
  assert.equal((await copy.ask(true)).applied, 1);
  await first;
});

test('a count waits while the state is being saved', async () => {
  const copy = audited();
  slowDown(copy, 1, 500);
  const asked = copy.ask();
  copy.play(1, 'holdings.open');
  assert.equal((await asked).applied, 1);
});

for (const [call, features] of [
  ['holdings.open', ['holdings']],
  ['names.claim', ['names']],
  ['guilds.found', ['names', 'guilds']],
] as const) {
  test(`the count after many calls of ${call} pauses, and shows the moment at which it began`, () => {
    const { group, parts, play } = audited(stock(...features));
    const letters = (player: number): string => String(player).replace(/\d/g, (digit) => 'abdefghkpt'.charAt(+digit));
    const join = (player: number): void => {
      play(player, call, call === 'holdings.open' ? null : { name: `Ann${letters(player)}` });
    };
    for (let player = 1; player <= 2_100; player++) join(player);
    const before = factsOf(stock(...features), group);
    const counting = countFacts(parts(), group);
    assert.equal(counting.next().done, false);
    join(2_101);
    assert.deepEqual(atOnce(counting), before);
    assert.notDeepEqual(factsOf(stock(...features), group), before);
  });
}

/** A studio's feature whose audit returns the number of its runs, and takes `costMs`. */
function costly() {
  const cost = { ms: SLOW_MS, runs: 0 };
  const run = (): number => {
    copy.clock.advance(cost.ms);
    return ++cost.runs;
  };
  const copy = audited(world({ shop: feature('linearizable', {}).queriesBy('operator', { audit: run }) }));
  const askLater = async (ms: number = KEPT_MS_MAX) => {
    copy.clock.advance(ms);
    await copy.ask();
    return copy.ask();
  };
  return { cost, ask: copy.ask, askLater };
}

test("a studio's query that is slow twice rests, keeps its last answer, and is reported", async () => {
  const { cost, ask, askLater } = costly();
  assert.equal((await ask()).slowQueries, undefined);
  for (let counts = 0; counts < 5; counts++) await askLater();
  const { facts, slowQueries: [slow] = [] } = await ask();
  assert.deepEqual([cost.runs, facts['shop.audit'], slow?.call, slow?.tookMs], [2, 2, 'shop.audit', SLOW_MS]);
  assert.ok((slow?.ageMs ?? 0) >= 4 * KEPT_MS_MAX);
  assert.equal((await ask(true)).facts['shop.audit'], 3, 'an operator may insist');
  cost.ms = 0;
  assert.equal((await askLater(SLOW_REST_MS)).slowQueries, undefined);
});

/** Counts the walks over the copy, which claims to have so many bytes. */
function countWalks({ group }: ReturnType<typeof audited>, bytes: number): { count: number } {
  const walks = { count: 0 };
  const inspectInPieces = (done: (inspection: Inspection) => void): boolean => {
    walks.count += 1;
    done({ ...group.inspect(), bytes });
    return true;
  };
  Object.assign(group, { inspectInPieces });
  return walks;
}

test('an unchanged copy is walked once a minute, and again after an entry or a snapshot', async () => {
  const copy = audited();
  const walks = countWalks(copy, 0);
  copy.play(1, 'holdings.open');
  const first = await copy.ask();
  for (let ms = 1_000; ms < UNCHANGED_MS_MIN; ms += 1_000) {
    copy.clock.advance(990);
    const { stateHash, facts } = await copy.ask();
    assert.deepEqual([walks.count, stateHash], [1, first.stateHash]);
    assert.equal(facts['holdings.audit'], first.facts['holdings.audit'], 'the totals are the same object');
  }
  copy.clock.advance(2_000);
  await copy.ask();
  assert.equal(walks.count, 2);
  copy.play(2, 'holdings.open');
  copy.clock.advance(1_000);
  assert.equal((await copy.ask()).applied, 2);
  copy.machine.restore(audited().machine.snapshot());
  copy.clock.advance(1_000);
  assert.equal((await copy.ask()).stateHash, copy.group.inspect().stateHash);
});

for (const { bytes, count } of [
  { bytes: 100_000, count: 3 },
  { bytes: 100, count: 10 },
]) {
  test(`a busy copy of ${bytes} bytes is walked rarely, and soon after it has come to rest`, async () => {
    const copy = audited();
    const walks = countWalks(copy, bytes);
    for (let second = 1; second <= 40; second++) {
      copy.play(second, 'holdings.open');
      await copy.ask();
      copy.clock.advance(1_000);
    }
    assert.equal(walks.count, count);
    assert.equal((await copy.ask()).applied, 40);
  });
}
