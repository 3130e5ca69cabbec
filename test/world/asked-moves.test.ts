// What the books say of gold and items that move because another log asked.
import assert from 'node:assert/strict';
import test from 'node:test';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { done } from '../../src/base/errors.ts';
import { type AuditLine, linesByCause } from '../../src/wire/staff/audit-log.ts';
import { askedBy, type CommandId, type EventShape } from '../../src/wire/events/events.ts';
import { type Infer, integer, nothing, object } from '../../src/wire/schema.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { command, type Feature, taker } from '../../src/world/core/feature.ts';
import { bookedAs, commandIn } from '../../src/world/ledger/booked.ts';
import { holdings } from '../../src/system/holdings.ts';
import type { Ledger } from '../../src/world/ledger/ledger.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { ECONOMY, EU, LinkedLogs } from '../support/linked-logs.ts';
import { LogLinks } from '../support/log-links.ts';

test('each is told with the command that a player gave in the other log', () => {
  const logs = new LinkedLogs();
  const { economy, eu, guild } = logs;
  const lines: AuditLine[] = [];
  const here = surroundingsOf(seedTopology({ world: 'linked' }), ECONOMY);
  economy.machine = createVersionedMachine(onlyThese(economy.features), here, undefined, (line) =>
    lines.push(line),
  ).machine;
  economy.ask(1, 'holdings.open');
  economy.ask(1, 'freight.store', { item: 1, region: 'eu' });
  logs.settle();
  lines.length = 0;

  guild.ask(1, 'names.claim', { name: 'Ada' });
  guild.ask(1, 'guilds.found', { name: 'Masons' });
  guild.ask(1, 'guilds.deposit', { gold: 7 });
  logs.settle();
  guild.ask(1, 'guilds.withdraw', { gold: 3 });
  logs.settle();
  eu.ask(1, 'stash.send', { item: 1, region: null, to: null });
  logs.settle();

  // The player's session, and which of their commands to that log it was.
  assert.deepEqual(
    lines.map(({ call, player, commandId }) => [call, player, commandId]),
    [
      ['guilds.deposit', 1, '1001.3'],
      ['guilds.withdraw', 1, '1001.4'],
      ['stash.send', 1, '1001.1'],
    ],
  );
});

const loot = object({ player: integer(1, Number.MAX_SAFE_INTEGER), gold: integer(1, 1_000) });
const lootWon: EventShape<Infer<typeof loot> & { readonly command?: CommandId }> = {
  name: 'dragons.lootWon',
  args: askedBy(loot),
};
const shape = { args: nothing, value: nothing, refusals: [] };

/** A dragon lives in a region, and its gold comes out of the economy. */
function dragons(isNamed: boolean): readonly Feature[] {
  const lair: Feature = {
    name: 'dragons',
    promise: 'regional',
    version: 1,
    needs: [],
    commands: {
      strike: command('player', shape, (_state, _none, context) => {
        const named = isNamed ? { command: commandIn(context) } : {};
        context.emit(lootWon, { player: context.player, gold: 30, ...named }, { to: ECONOMY, keep: 'always' });
        return done(null);
      }),
    },
    queries: {},
    events: [],
    create: () => null,
    advance() {},
    save() {},
    *load() {
      return null;
    },
  };
  const hoard: Feature<Ledger> = {
    ...(lair as Feature<Ledger>),
    name: 'hoard',
    promise: 'linearizable',
    needs: ['holdings'],
    commands: {},
    events: [
      taker(lootWon, (ledger: Ledger, won, context) => {
        if (isNamed) bookedAs(context, 'dragons.strike', won);
        const winner = ledger.holder(won.player);
        if (winner !== undefined) ledger.move(ledger.mint, winner.gold, won.gold);
      }),
    ],
    create: (needed) => needed.get('holdings') as Ledger,
    advance() {},
    *load(_reader, needed) {
      return needed.get('holdings') as Ledger;
    },
  };
  return [lair, hoard as Feature];
}

test("what a studio's event brings is told by its name, or by the blow that earned it", () => {
  for (const [isNamed, expected] of [
    [false, ['dragons.lootWon', 0, '']],
    [true, ['dragons.strike', 1, '1001.1']],
  ] as const) {
    const [lair, hoard] = dragons(isNamed) as [Feature, Feature];
    const topology = seedTopology({ world: 'linked' });
    const lines: AuditLine[] = [];
    const eu = new AskedGroup([lair], surroundingsOf(topology, EU));
    const economy = new AskedGroup([holdings, hoard], surroundingsOf(topology, ECONOMY));
    const here = surroundingsOf(topology, ECONOMY);
    economy.machine = createVersionedMachine(onlyThese(economy.features), here, undefined, (line) =>
      lines.push(line),
    ).machine;
    const logs = new LogLinks(
      new Map([
        [EU, eu],
        [ECONOMY, economy],
      ]),
    );
    economy.ask(1, 'holdings.open');
    eu.ask(1, 'dragons.strike');
    logs.settle();
    const [line] = lines.slice(-1).flatMap(linesByCause);
    assert.deepEqual([line?.call, line?.player, line?.commandId], expected);
    assert.deepEqual(line?.moves, [{ from: 0, to: 1, isLocked: false, gold: 30 }]);
  }
});
