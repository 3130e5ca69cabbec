// Plays a small game on shards whose clocks differ, and reads their books.
import assert from 'node:assert/strict';
import { Random } from '../../src/base/random.ts';
import { ArchivedLines } from '../../src/host/audit/archived-lines.ts';
import { linesInOrder, type ReadMore } from '../../src/host/audit/lines-in-order.ts';
import { feature, holdings, t, table, takes, world } from '../../src/index.ts';
import type { Archive } from '../../src/runtime/ports.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { inAllShards } from '../../src/world/shards/older/feature.ts';
import { LinkedHomes, type Loose, type WatchedLog } from './linked-homes.ts';

export const PLAYERS = [1, 2, 3, 4, 5, 6];

const goods = holdings.with({ kinds: [{ kind: 'sword', slot: 'weapon' }], currencies: ['gems'], bag: 500 });
const streaks = table({ player: t.player.key, made: t.counter }).ownedBy('player');
const forge = feature('linearizable', { goods, streaks })
  .commands({
    make: takes({}, ({ goods: held, streaks: rows, player }) => {
      rows.add(player, { made: 1 });
      held.earn(player, 7);
      held.give(player, 'gems', { count: 2 });
      const item = held.make(player, 'sword');
      held.equip(player, item);
      return item;
    }),
    rob: takes({ from: t.list(t.player, 2) }, ({ goods: held, streaks: rows, player }, { from }) => {
      rows.add(player, { made: 1 });
      rows.delete(from[0] ?? player);
      for (const victim of from) {
        const { gold = 0, items = [] } = held.of(victim) ?? {};
        for (const { id } of Object.values(held.equipped(victim))) held.unequip(victim, id);
        const loot = { gold, items: items.slice(0, 2).map(({ id }) => id) };
        if (victim !== player && held.hold(victim, loot) === undefined) held.pass(victim, player, loot);
      }
    }),
    look: takes({ at: t.player }, ({ goods: held }, { at }) => held.of(at)?.gold ?? 0),
  })
  .queries({ streak: ({ streaks: rows, player }) => rows.get(player)?.made ?? 0 });
export const forgeWorld = world({ forge }, { stock: [], trade: 'gifts', newPlayers: { gold: 10, items: ['sword'] } });

/** Players 1 and 4 live in the second shard, 2 and 5 in the third, and 3 and 6 in the hub. */
export function forgeHomes() {
  const homes = new LinkedHomes(forgeWorld);
  for (const player of PLAYERS) homes.enter(player);
  return homes;
}

/** Makes one call, or lets a few letters arrive. */
export function stir(homes: LinkedHomes, random: Random) {
  const [me, other, third] = [1, 2, 3].map(() => random.integer(1, 6)) as [number, number, number];
  const dice = random.integer(1, 12);
  homes.wait(1);
  if (dice === 1) return void homes.ask(me, 'forge.make', {});
  if (dice === 2) return void homes.ask(me, 'forge.rob', { from: [other, third] });
  if (dice === 3) {
    const items = homes.routes.get(me).stateOf('holdings').rows.itemsOf(me).slice(0, 1);
    return void homes.ask(me, 'trade.give', {
      to: other,
      gold: 1,
      items: items.map(({ id }: Loose) => id),
      stacks: [],
    });
  }
  const from = random.pick(homes.shards) as WatchedLog;
  from.tick();
  const batch = random.pick(homes.shards.flatMap((to) => homes.pending(from.number, to.number) ?? []));
  const events = batch?.events.slice(0, random.integer(1, 6)) ?? [];
  return batch && homes.acknowledge(from.number, batch.to, homes.deliver({ ...batch, events }));
}

export function playedWithSkew(each?: (homes: LinkedHomes) => void) {
  const [homes, random] = [forgeHomes(), new Random(1)];
  homes.shards[1].timeMs += 5_000;
  for (let step = 0; step < 400; step++) {
    stir(homes, random);
    each?.(homes);
  }
  homes.pass(3_000);
  assert.deepEqual(homes.faults, []);
  return homes;
}

export function totalsOf({ shards }: LinkedHomes) {
  const ask = (log: WatchedLog, name: string) => log.query(0, `${name}.audit`).value;
  return inAllShards(
    shards.map((log) => ({ ...ask(log, 'holdings'), ...ask(log, 'shards'), homes: ask(log, '$homes') })),
  );
}

export function linesOf({ features, here, entries }: WatchedLog) {
  const lines: AuditLine[] = [];
  const { machine } = createVersionedMachine(onlyThese(features), here, undefined, (line) => lines.push(line));
  for (const entry of entries) machine.apply(entry);
  return lines;
}

/** Throws unless the merged moves are possible in their order, and end with the players' gold. */
export async function assertOneOrder(homes: LinkedHomes, readerOf: (log: WatchedLog) => ReadMore) {
  const [gold, owners] = [new Map<number, number>(), new Map<number, number>()];
  for await (const page of linesInOrder(new Map(homes.shards.map((log) => [log.here.name, readerOf(log)])))) {
    for (const move of page.flatMap(({ moves }) => moves)) {
      const { from, to } = move;
      if ('item' in move) {
        assert.equal(from, owners.get(move.item) ?? from, 'only its owner gives an item');
        owners.set(move.item, to);
      } else if ('gold' in move) {
        assert.ok(from === 0 || (gold.get(from) ?? 0) >= move.gold, 'nobody gives gold before they have it');
        gold.set(from, (gold.get(from) ?? 0) - move.gold).set(to, (gold.get(to) ?? 0) + move.gold);
      }
    }
  }
  for (const player of PLAYERS) assert.equal(gold.get(player) ?? 0, homes.goodsOf(player).gold);
}

/** Enters the shards in two orders, and compares the archive with the ledgers. */
export async function assertArchived(archive: Archive) {
  const homes = playedWithSkew();
  const numbers = async (select: string) => ((await archive.numbers(`select ${select} order by 1`)) as Loose).value;
  for (const logs of [homes.shards, homes.shards.toReversed()]) {
    await archive.clear();
    for (const log of logs) await enter(archive, log);
    for (const player of PLAYERS) {
      const ledger = homes.holderOf(player).stateOf('holdings');
      const items = ledger.rows.itemsOf(player).map(({ id }: Loose) => id);
      const { value: made } = homes.holderOf(player).query(player, 'forge.streak');
      const streak = `"row" ->> 'made' from things where kind = 'forge.streaks' and id = '${player}'`;
      assert.deepEqual(await numbers(streak), made === 0 ? [] : [made]);
      const of = `where player = ${player}`;
      assert.deepEqual(await numbers(`gold from balances ${of}`), [homes.goodsOf(player).gold]);
      assert.deepEqual(await numbers(`"count" from stacks ${of}`), [ledger.stacks.free(player, 'gems')]);
      assert.deepEqual(
        await numbers(`item from items where owner = ${player}`),
        items.sort((a: number, b: number) => a - b),
      );
      assert.deepEqual(
        await numbers(`item from equipment ${of}`),
        ledger.equipment.of(player).map(({ item }: Loose) => item),
      );
    }
  }
  const archived = new ArchivedLines(archive, homes.shards[1].timeMs, 40);
  await assertOneOrder(homes, ({ here }) => {
    let after = 0;
    return async () => {
      const page = await archived.next(here.name, after);
      after = page?.upTo ?? after;
      return page?.lines;
    };
  });
}

async function enter(archive: Archive, log: WatchedLog) {
  const all = linesOf(log);
  for (let after = 0; all.length > 0;) {
    const lines = all.splice(0, 7);
    const { order: upTo, atMs } = lines.at(-1) as AuditLine;
    assert.deepEqual(await archive.take({ log: log.here.name, after, upTo, atMs, lines }), {
      kind: 'done',
      value: true,
    });
    after = upTo;
  }
}
