import assert from 'node:assert/strict';
import test from 'node:test';
import { MARK, MARK_COUNT, skipInReads, skipKey, watchRules } from '../../src/base/running-rule.ts';
import { feature, holdings, t, table, takes, world } from '../../src/index.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import type { Skip } from '../../src/wire/status/hangs.ts';
import { nothing } from '../../src/wire/schema.ts';
import { onlyThese } from '../../src/world/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedCopies } from '../support/asked-copies.ts';
import { AskedGroup, START_MS } from '../support/asked-group.ts';
import { countStep, REDUCED_STEPS_MAX } from '../../src/base/step-budget.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const RUN = { log: 2, index: 2, term: 1, timeMs: START_MS, rule: 'smith.melt', player: 7, event: 0 };
const SKIP: Skip = { ...RUN, isOff: false, code: '' };

const smith = feature('linearizable', { bars: table({ player: t.player.key, count: t.counter }) }).commands({
  melt: ({ bars, player }) => bars.add(player, { count: 1 }).count,
  forge: ({ bars, player }) => bars.add(player, { count: 10 }).count,
});

function groupWith(...skips: Skip[]): AskedGroup {
  return new AskedGroup(
    world({ smith }).filter(({ name }) => name === 'smith'),
    HERE,
    (features) => {
      return createVersionedMachine({ ...onlyThese(features), skips: () => skips }, HERE).machine;
    },
  );
}

function ask(group: AskedGroup, ...calls: string[]): readonly unknown[] {
  const answers = calls.map((call) => group.ask(7, `smith.${call}`));
  return answers.map((answer) => (answer.kind === 'done' ? answer.value : answer.reason));
}

test("a skip costs one call, and the client's retry gets the same answer", () => {
  const group = groupWith(SKIP);
  ask(group, 'melt');
  const command = group.command(7, 'smith.melt', null);
  const first = group.answer('smith.melt', group.apply(command));
  assert.equal(first.kind === 'rejected' && first.reason, 'faulty-call');
  assert.deepEqual(group.answer('smith.melt', group.apply(command)), first);
  assert.deepEqual(ask(group, 'melt'), [2]);
});

test('a skip leaves another entry at the same index alone', () => {
  assert.deepEqual(ask(groupWith({ ...SKIP, timeMs: START_MS - 1, isOff: true }), 'melt', 'melt'), [1, 2]);
});

test('a rule that is turned off stays off in a copy that begins with a later snapshot', () => {
  const [group, later] = [groupWith({ ...SKIP, isOff: true }), groupWith()];
  assert.deepEqual(ask(group, 'melt', 'melt', 'forge'), [1, 'faulty-call', 11]);
  later.machine.restore(group.machine.snapshot());
  assert.deepEqual([later.ask(8, 'smith.melt').kind, later.ask(8, 'smith.forge').kind], ['rejected', 'done']);
});

/** Returns a function that says what a watchdog would note at that moment. */
function watchdog(): () => Pick<Skip, 'rule' | 'player' | 'event'> {
  const [marks, names] = [new Float64Array(MARK_COUNT), ['']];
  watchRules({ marks, numberOf: (name) => names.push(name) - 1, slowRunEnded() {} });
  return () => {
    const [run, rule = 0, player = 0, id = 0] = [MARK.run, MARK.rule, MARK.player, MARK.event].map((at) => marks[at]);
    return { rule: run === 0 ? '' : (names[rule] ?? ''), player, event: id };
  };
}

test('the watchdog names a schema and a `spends`, wherever they run', async () => {
  const [look, seen] = [watchdog(), new Set<string>()];
  const validate = (value: unknown) => (seen.add(`schema of ${look().rule}`), { value });
  const spends = () => (seen.add(`spends of ${look().rule}`), { gold: 1 });
  const shop = feature('linearizable', { holdings }).commands({
    buy: takes({ '~standard': { version: 1, vendor: 'test', validate } }, () => null, { spends }),
  });
  // Only the gateways of older shards run `spends`.
  const older = { shards: 2, hasOlderShards: true };
  await simulate(world({ shop }, { stock: [], newPlayers: { gold: 9, items: [] } }), older, async (game) => {
    for (const me of [await game.player('ann'), await game.player('bob')]) await me.shop.buy({} as never).orThrow();
  });
  assert.deepEqual([...seen], ['schema of shop.buy', 'spends of shop.buy']);
});

test("a skip in a convergent feature costs one player's calls, or one event", (context) => {
  const look = watchdog();
  const skipped = new Set<string>();
  const skipThisRun = (): void => void skipped.add(skipKey(look().rule, look().event || look().player));
  const rang = { name: 'tower.rang', args: nothing };
  const notes = feature('convergent', { marks: table({ player: t.player.key, count: t.counter }) })
    .commands({ note: skipThisRun })
    .onEvent(rang, skipThisRun);
  const copies = new AskedCopies(world({ notes }).filter(({ name }) => name === 'notes') as never);
  skipInReads(skipped);
  context.after(() => skipInReads(new Set()));
  for (const each of [7, 8]) {
    copies.value(0, each, 'notes.note');
    copies.emit(0, rang, null, each);
  }
  assert.throws(() => copies.ask(1, 7, 'notes.note'), /skipped it/);
  assert.throws(() => copies.emit(1, rang, null, 7), /skipped it/);
});

test('a skipped query is a faulty call for its player, and works for others', async (context) => {
  context.after(() => skipInReads(new Set()));
  await simulate(
    world({ smith: smith.queries({ owner: ({ player }) => player }) }, { stock: [] }),
    {},
    async (game) => {
      const [ann, bob] = [await game.player('ann'), await game.player('bob')];
      skipInReads(new Set([skipKey('smith.owner', await ann.smith.owner().orThrow())]));
      // The simulator throws this for `faulty-call`, and not for `bad-arguments`.
      await assert.rejects(ann.smith.owner().orThrow(), { name: 'RuleError' });
      assert.equal((await bob.smith.owner()).kind, 'done');
    },
  );
});

test('a hand-written due has a name for the watchdog, and a budget that shrinks after overruns', () => {
  const look = watchdog();
  let [rule, steps] = ['', 0];
  const due = (): never => {
    ({ rule } = look());
    for (steps = 0; ; steps++) countStep();
  };
  const { tables: _, ...plain } = world({ smith }).find(({ name }) => name === 'smith') ?? assert.fail();
  const { machine } = createVersionedMachine(onlyThese([{ ...plain, due }]), HERE);
  for (let round = 0; round < 8; round++) machine.dueMs?.(START_MS);
  assert.deepEqual([rule, steps], ['smith.due', REDUCED_STEPS_MAX]);
});
