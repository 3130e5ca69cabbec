// The three shards of a stored world of 05569ab switch to homes, on the state machines that their logs lead to.
import assert from 'node:assert/strict';
import test from 'node:test';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { SWITCH_SHARDS } from '../../../src/wire/economy/home-changes.ts';
import { HOMES } from '../../../src/wire/economy/homes.ts';
import { wantedOf } from '../../../src/world/built-in/joined-features.ts';
import type { Ledger } from '../../../src/world/ledger/ledger.ts';
import { filesOf } from '../../released/archive.ts';
import { cross, logsOf, type ReleasedLog } from '../../released/logs.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { LogLinks } from '../../support/log-links.ts';
import { changeRules, RULES_CHANGE, JOIN } from '../../../src/world/core/feature-versions.ts';

function replayed({ number, entries, open }: ReleasedLog) {
  const opened = open();
  const { machine, parts, features, featureVersions } = opened;
  const { index, timeMs } = cross(opened, entries);
  const log = new AskedGroup(features(), undefined, () => machine);
  [log.index, log.timeMs] = [index, timeMs];
  const ledger = (): Ledger => parts().find(({ feature }) => feature.name === 'holdings')?.state as Ledger;
  return { number, log, ledger, featureVersions };
}

test('after the switch of a released world, one shard has all that a player owned in three', () => {
  const stored = logsOf(filesOf('05569ab-shards')).filter(({ name }) => name.startsWith('economy'));
  const shards = stored.map(replayed);
  const [hub = assert.fail(), ...further] = shards;
  const links = new LogLinks(new Map(shards.map(({ number, log }) => [number, log])));
  const endMs = Math.max(...links.logs.map(({ timeMs }) => timeMs));
  const play = (changing: typeof shards): void => {
    for (let turn = 0; turn < 20; turn++) {
      links.wait(100);
      for (const { log } of changing) log.apply(log.machine.opening?.() ?? TIME_ENTRY);
      hub.log.apply(TIME_ENTRY);
      links.settleOnce();
    }
  };
  for (const log of links.logs) log.timeMs = endMs;
  play(shards);
  const players = Array.from({ length: 1_000 }, (_, at) => at + 1).filter((player) => hub.ledger().holder(player));
  const holdersOf = (player: number) => shards.flatMap(({ ledger }) => ledger().holder(player) ?? []);
  const ownedBy = (player: number) => ({
    gold: holdersOf(player).reduce((sum, { gold, goldLocked }) => sum + gold.balance + goldLocked.balance, 0),
    items: new Set(holdersOf(player).flatMap(({ items }) => Array.from(items, ({ id }) => id))),
  });
  const before = players.map(ownedBy);
  assert.ok(players.some((player) => shards.filter(({ ledger }) => ledger().hasGoods(player)).length > 1));
  // The studio's `swords` keeps its state in a `Map`, so the world must give it up first.
  const refusal = decodeReply(hub.log.apply(serviceCommand(JOIN, HOMES)));
  assert.match(JSON.stringify(refusal), /No shard can take back a run of \\"swords\\"\./);
  const others = stored[0]?.today.filter(({ name }) => name !== 'swords') ?? [];
  const retiring = wantedOf(others, new Set(), hub.featureVersions());
  hub.log.apply(serviceCommand({ name: RULES_CHANGE, shape: changeRules }, retiring));
  for (const log of links.logs) log.apply(serviceCommand(JOIN, HOMES));
  hub.log.apply(
    serviceCommand(
      SWITCH_SHARDS,
      further.map(({ number }) => number),
    ),
  );
  play(further);
  assert.deepEqual(players.map(ownedBy), before);
  for (const player of players) {
    const answering = links.logs.filter((log) => reasonOf(log.query(player, 'holdings.mine')) === 'done');
    assert.deepEqual([holdersOf(player).length, answering.length], [1, 1], `player ${player}`);
  }
});
