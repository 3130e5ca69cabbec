import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { DUE_ROWS, duringCall, HANG_PAUSE_MS } from '../../../src/base/running-rule.ts';
import { AutomaticSkips, CAUSES_MAX } from '../../../src/host/hangs/automatic-skips.ts';
import { HangWatch } from '../../../src/host/hangs/hang-watch.ts';
import { MachineSkips } from '../../../src/host/hangs/machine-skips.ts';
import { followReadSkips, ReadSkips } from '../../../src/host/hangs/node-skips.ts';
import { SkipDesk } from '../../../src/host/hangs/skip-desk.ts';
import { skippedRules } from '../../../src/host/status/hanging-rules.ts';
import type { Hang, Skip } from '../../../src/wire/status/hangs.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const topology = smallTopology({ basePort: 7_400, gateways: 0 });
const ENTRY = { log: 2, index: 9, term: 1, timeMs: 5, sender: 4, number: 1, player: 7, event: 0 };
const HANG: Hang = { ...ENTRY, rule: 'smith.melt', code: 'faulty', isRecurring: false, forMs: 5_000, hasEnded: false };
const UNLOGGED = { log: 0, index: 0, sender: 0, number: 0 };

function querySkip(player: number): Skip {
  return { ...ENTRY, ...UNLOGGED, rule: HANG.rule, code: 'faulty', player, isOff: false, family: 0 };
}

/** Returns a supervisor with these nodes. `hangs` reports one hang to it. */
function supervisor(t: TestContext, nodes = topology.nodes.map(({ name }) => name)) {
  const [lines, time] = [[] as string[], { nowMs: 0, looks: 0 }];
  let hang = HANG;
  const here = new MachineSkips({
    folder: studioFolder(t),
    topology: () => topology,
    hangs: { facts: nodes.map((name) => ({ name })), forget() {} },
    nodeControl: () => undefined,
  });
  const world = (): never => ({ topology, own: { digest: 'faulty' } }) as never;
  const event = (line: string): void => void lines.push(line);
  const view = async (): Promise<never> => ((time.looks += 1), { nodes: [{ hang }] }) as never;
  const desk = new SkipDesk({ here, world, view, event });
  const skips = new AutomaticSkips({ here, desk, world, event, clock: { monotonicMs: () => time.nowMs } });
  const hangs = (more: Partial<Hang>, isFatal = false) => skips.consider((hang = { ...HANG, ...more }), isFatal);
  return { here, lines, time, hangs };
}

const KINDS: Readonly<Record<string, (cause: number) => Partial<Hang>>> = {
  command: (player) => ({ player, sender: player, index: player }),
  timer: (number) => ({ player: 0, sender: DUE_ROWS, number, index: number }),
  handler: (number) => ({ player: 0, event: 1, number, index: number }),
  query: (player) => ({ ...UNLOGGED, log: 2, player }),
  'convergent command or schema': (player) => ({ ...UNLOGGED, player }),
  'convergent handler': (event) => ({ ...UNLOGGED, player: 0, event }),
};

for (const [kind, hangOf] of Object.entries(KINDS)) {
  test(`a ${kind} is skipped after five seconds or the end of its node, and a few causes don't turn it off`, async (t) => {
    const { here, lines, hangs } = supervisor(t);
    await hangs({ ...hangOf(1), forMs: 4_000 });
    await hangs({ ...hangOf(1), forMs: 100, hasEnded: true });
    assert.equal(here.all.length, 0);
    await hangs(hangOf(1));
    await hangs({ ...hangOf(2), forMs: 100, hasEnded: true }, true);
    for (const cause of [3, 4, 5]) await hangs(hangOf(cause));
    assert.deepEqual([here.all.length, lines.length, here.all.some(({ isOff }) => isOff)], [5, 5, false]);
  });
}

test('a rule that has hung for a hundred players is turned off at its next hang', async (t) => {
  const { here, lines, hangs } = supervisor(t);
  const skips = Array.from({ length: CAUSES_MAX }, (_, at) => querySkip(at + 1));
  await here.perform({ kind: 'skip-step', step: 'store', skips });
  await hangs({ ...UNLOGGED, player: CAUSES_MAX + 1 });
  assert.match(lines.at(-1) ?? '', /^Skipped smith\.melt.*fails every time/);
});

test('a query that has hung for four players pauses for a minute, and then fails only for them', async (t) => {
  t.after(() => followReadSkips([], ''));
  const clock = new VirtualClock();
  const reads = new ReadSkips(clock);
  const ask = (player: number) => (): void => duringCall(HANG.rule, player, () => {});
  reads.follow([1, 2, 3].map(querySkip), 'faulty');
  assert.doesNotThrow(ask(9));
  reads.follow([1, 2, 3, 4].map(querySkip), 'faulty');
  assert.throws(ask(9), /turned it off/);
  await clock.live(HANG_PAUSE_MS);
  assert.doesNotThrow(ask(9));
  assert.throws(ask(4), /skipped it/);
});

test("one player's call that hangs in several entries turns nothing off, and `status` names it until a publish", async (t) => {
  const { here, hangs } = supervisor(t);
  for (let index = 1; index <= 5; index++) await hangs({ index });
  assert.deepEqual([here.all.length, here.all.some(({ isOff }) => isOff)], [5, false]);
  assert.match(skippedRules(topology, here.all, 'faulty')[0]?.text ?? '', /fails for this player/);
  assert.deepEqual(skippedRules(topology, here.all, 'corrected'), []);
});

test('a large save gets more time, and a full heap never turns it off', async (t) => {
  const { here, hangs } = supervisor(t);
  const save = { ...UNLOGGED, player: 0, rule: 'board.save' };
  await hangs({ ...save, forMs: 29_000, hasEnded: true }, true);
  assert.equal(here.all.length, 0);
  await hangs({ ...save, forMs: 30_000 });
  assert.equal(here.all.length, 1);
});

test('an entry that a missing copy may have finished is not skipped, and the supervisor says so once', async (t) => {
  const { here, lines, time, hangs } = supervisor(t, ['global-1', 'global-2']);
  for (; time.nowMs <= 10_000; time.nowMs += 1_000) await hangs({});
  assert.deepEqual([here.all.length, lines.length, time.looks], [0, 1, 2]);
  assert.match(lines[0] ?? '', /global-3 can't be reached/);
});

test("a node's end is blamed on one player's call at once, and on a rule for everybody only if it repeats", async (t) => {
  const [folder, blamed] = [studioFolder(t), [] as boolean[]];
  const facts = (): never => [{ name: 'eu', condition: 'restarting', lastExit: 'SIGABRT', cause: 'SIGABRT' }] as never;
  const lasts = (_node: string, _hang: Hang, isFatal: boolean): void => void blamed.push(isFatal);
  const watch = new HangWatch({ folder, clock: systemClock, facts, found() {}, lasts });
  mkdirSync(`${folder}/eu`);
  watch.start();
  const turn = { rule: 'wolves.turn', player: 0, isRecurring: true };
  const tiles = { ...UNLOGGED, rule: 'ground generate', player: 0 };
  for (const more of [{}, turn, turn, tiles, tiles]) {
    writeFileSync(`${folder}/eu/running-rule.tmp`, JSON.stringify({ ...HANG, ...more, forMs: 100 }));
    watch.ended('eu');
  }
  await watch.stop();
  assert.deepEqual(blamed, [true, false, true, false, true]);
});
