import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table } from '../../src/authoring/index.ts';
import { world } from '../../src/authoring/world.ts';
import { Random } from '../../src/base/random.ts';
import { CheckedLog, RECORD_AFTER_MS } from '../../src/runtime/outcomes/checked-log.ts';
import { OutcomeFiles } from '../../src/runtime/outcomes/outcome-files.ts';
import { Troubles } from '../../src/runtime/troubles.ts';
import { OutcomeChecks } from '../../src/services/core/outcome-checks.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { playersCommand } from '../sim/steps/group.ts';
import { COVERED, markOf, RESUMED } from '../../src/wire/staff/audit-log.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { holdings as stockHoldings } from '../../src/system/holdings.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };

/** Starts a node's copy of the log. The shop's rules depend on `price`, which isn't in the log. */
function start(disk: VirtualDisk, price: number) {
  const shop = feature('linearizable', { holdings, bills: table({ player: t.player.key, sum: t.counter }) }).commands({
    ask: () => price,
    pay: ({ holdings, player }) => {
      const refused = holdings.spend(player, price);
      return refused ? reject(refused) : undefined;
    },
    owe: ({ bills, player }) => void bills.add(player, { sum: price }),
    wave: () => 'hello',
  });
  const features = [stockHoldings as Feature, ...world({ shop })];
  const clock = new VirtualClock();
  const checked = new CheckedLog({ name: 'economy', clock, disk });
  const hear = checked.listener(undefined);
  const machine = checked.guard(createVersionedMachine(onlyThese(features), HERE, () => {}, hear).machine);
  const apply = (index: number, name: string, timeMs = index) => {
    const [of, call = ''] = name.split('.');
    const { args } = features.find((each) => each.name === of)?.commands[call] ?? assert.fail(name);
    machine.apply({ index, timeMs, command: playersCommand(1, index, name, encodeWith(args, null)) });
  };
  const play = (...calls: string[]) => {
    for (const [at, call] of ['holdings.open', ...calls].entries()) {
      apply(at + 1, call);
      clock.advance(RECORD_AFTER_MS);
    }
  };
  return { checked, machine, hear, apply, play };
}

for (const [call, shows] of [
  ['shop.ask', 'the reply'],
  ['shop.pay', 'the gold'],
  ['shop.owe', 'a row'],
] as const) {
  test(`a replay stops at the entry and names the call, if a changed input shows only in ${shows}`, () => {
    const disk = new VirtualDisk();
    start(disk, 5).play('shop.wave', call, 'shop.wave');
    const named = new RegExp(`differs at entry 3 \\(${call} by player 1\\).*delete economy-v\\*\\.bin`);
    assert.throws(() => start(disk.killed(), 500).play('shop.wave', call, 'shop.wave'), named);
    assert.doesNotThrow(() => start(disk.killed(), 5).play('shop.wave', call, 'shop.wave'));
  });
}

test('a replay is checked against all earlier runs of the node', () => {
  const disk = new VirtualDisk();
  start(disk, 5).play('shop.wave');
  start(disk, 5).play('shop.wave', 'shop.wave');
  start(disk, 5).play('shop.wave', 'shop.wave', 'shop.pay');
  assert.throws(() => start(disk, 6).play('shop.wave', 'shop.wave', 'shop.pay'), /entry 4 /);
});

test('entries that a release before 0.2.0 applied replay unchecked, and those after them are checked', () => {
  const disk = new VirtualDisk();
  const first = start(disk, 5);
  first.play('shop.wave');
  // That release recorded nothing for entry 3.
  first.apply(4, 'shop.ask');
  first.checked.close();
  assert.doesNotThrow(() => start(disk.killed(), 5).play('shop.wave', 'shop.ask', 'shop.ask'));
  assert.throws(() => start(disk.killed(), 6).play('shop.wave', 'shop.ask', 'shop.ask'), /entry 4 /);
});

test('a replay from a checkpoint is checked from there on', () => {
  const disk = new VirtualDisk();
  const first = start(disk, 5);
  first.play('shop.pay');
  const state = first.machine.snapshot();
  first.apply(3, 'shop.owe');
  first.checked.close();
  const second = start(disk, 6);
  second.machine.restore(state);
  second.hear(markOf(RESUMED, 2, 2));
  assert.throws(() => second.apply(3, 'shop.owe'), /entry 3 /);
});

test('entries that a failover has replaced are not held against the new ones, which are recorded in their place', () => {
  const disk = new VirtualDisk();
  start(disk, 5).play('shop.pay', 'shop.pay', 'shop.owe');
  start(disk, 5).play('shop.pay', 'shop.owe', 'shop.owe');
  assert.doesNotThrow(() => start(disk, 5).play('shop.pay', 'shop.owe', 'shop.owe'));
  const other = new VirtualDisk();
  start(other, 5).play('shop.wave');
  start(other, 5).play('shop.ask');
  assert.throws(() => start(other, 6).play('shop.ask'), /entry 2 /);
});

test('a power cut that tears the record never stops a true replay', () => {
  const disk = new VirtualDisk();
  const calls = ['shop.pay', 'shop.owe', 'shop.ask'];
  for (let count = 1; count <= calls.length; count++) start(disk, 5).play(...calls.slice(0, count));
  for (let seed = 0; seed < 30; seed++) {
    assert.doesNotThrow(() => start(disk.crashed(new Random(seed)), 5).play(...calls));
  }
});

test('files go once no checkpoint needs them', () => {
  const disk = new VirtualDisk();
  start(disk, 5).play('shop.pay');
  const { hear, play } = start(disk, 5);
  play('shop.pay', 'shop.pay', 'shop.pay');
  const counts = [2, 3, 4].map((index) => {
    hear(markOf(COVERED, index, index));
    return disk.fileCount;
  });
  assert.deepEqual(counts, [2, 2, 1]);
  assert.deepEqual(new OutcomeFiles(disk, 'economy').read(1).indexes, [3, 4]);
});

test('two copies find the first entry that they decided differently, and none if they agree', () => {
  const [one, same, other] = [5, 5, 6].map((price) => {
    const copy = start(new VirtualDisk(), price);
    copy.play('shop.wave', 'shop.owe', 'shop.pay');
    return copy.checked;
  });
  const run = one?.outcomesAfter(1, 100) ?? assert.fail();
  assert.equal(same?.firstDifference(run), undefined);
  assert.equal(other?.firstDifference(run)?.entry, 'entry 3 (shop.owe by player 1)');
});

test('a restarted member reports entries that it had applied, and that its group has replaced', () => {
  const troublesAfter = (plan: { readonly members?: [] }, ...lives: (readonly number[])[]): string => {
    const [disk, clock] = [new VirtualDisk(), new VirtualClock()];
    const troubles = new Troubles(clock);
    for (const indexes of lives) {
      const checks = new OutcomeChecks({ clock, troubles, logger: { log() {} }, openDisk: () => disk } as never);
      const machine = checks.of({ ...HERE, ...plan }).guard(start(new VirtualDisk(), 5).machine);
      for (const index of indexes)
        machine.apply({ index, timeMs: index, command: playersCommand(1, index, 'holdings.open', new Uint8Array(0)) });
      checks.stop();
    }
    return troubles
      .list()
      .map(({ text }) => text)
      .join();
  };
  // A new leader's empty entry has taken the place of entry 2.
  assert.match(troublesAfter({ members: [] }, [1, 2, 3], [1, 3]), /^economy has lost confirmed writes .* entry 3\./);
  assert.equal(troublesAfter({ members: [] }, [1, 2], [1], [1, 2, 4], [1, 2, 4]), '');
  assert.equal(troublesAfter({}, [1, 2, 3], [1, 3]), '', 'a region also applies entries that nobody has confirmed');
});
