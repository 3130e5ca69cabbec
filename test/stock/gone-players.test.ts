// Stock features meet banned, deleted and erased players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings as goods, playerStatus, reject, t, table, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';
import { done } from '../../src/base/errors.ts';
import { TombstoneSearch } from '../../src/services/sanctions/tombstone-search.ts';
import { auctions } from '../../src/stock/auctions.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { locks } from '../../src/stock/locks.ts';
import { mail } from '../../src/stock/mail.ts';
import { accounts } from '../../src/system/accounts.ts';
import { erasures } from '../../src/system/erasures.ts';
import { holdings } from '../../src/system/holdings.ts';
import { moderation } from '../../src/system/moderation.ts';
import { names } from '../../src/system/names.ts';
import { sanctions } from '../../src/system/sanctions.ts';
import { GOLD_MAX } from '../../src/wire/calls/calls.ts';
import { nothing } from '../../src/wire/schema.ts';
import { TOMBSTONE_SESSION } from '../../src/wire/staff/sanction-calls.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { command, type Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import type { PlayerStatus } from '../../src/world/core/player-status.ts';
import { type Answer, AskedGroup } from '../support/asked-group.ts';

const [ANN, BEN, CAT] = [1, 2, 3];
const DAY_MS = 86_400_000;
const HERE = { number: 1, name: 'all', otherRegions: [], homeOf: () => 1 };

function valueOf<Value>(answer: Answer): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(answer.reason);
}

class Log extends AskedGroup {
  constructor(features: readonly unknown[]) {
    super(
      [sanctions, ...features] as readonly Feature[],
      HERE,
      (all) => createVersionedMachine(onlyThese(all), HERE, () => {}).machine,
    );
  }

  /** `active` lifts a ban. */
  learn(player: number, status: PlayerStatus, agoMs = 0): void {
    const isBan = status === 'banned' || status === 'active';
    const about = isBan ? { kind: 'ban', session: 0 } : { kind: 'ended', session: TOMBSTONE_SESSION };
    const times = { atMs: this.timeMs - agoMs, untilMs: status === 'active' ? 0 : null, forgottenAtMs: null };
    const sanction = { ...about, ...times, player, call: '', reason: status, change: this.index + 1 };
    valueOf(this.serve('sanctions.learn', { list: [sanction] }));
  }

  pass(ms: number): void {
    this.timeMs += ms;
    this.apply(new Uint8Array(1));
  }
}

function guildLog(): Log {
  const log = new Log([names, guilds]);
  const { guild } = valueOf<{ guild: number }>(log.ask(ANN, 'guilds.found', { name: 'Owls' }));
  log.ask(ANN, 'guilds.invite', { player: BEN });
  valueOf(log.ask(BEN, 'guilds.accept', { guild }));
  log.learn(BEN, 'banned');
  return log;
}

test('a party passes over a leader who is away', () => {
  const log = new Log(world({}, { stock: [parties({ max: 5 })] }));
  for (const player of [BEN, CAT]) {
    log.ask(ANN, 'parties.invite', { player });
    log.ask(player, 'parties.accept', { from: ANN });
  }
  const members = () => valueOf<{ members: number[] }>(log.query(CAT, 'parties.mine')).members;
  for (const player of [BEN, ANN]) log.serve('parties.$left', { player });
  assert.deepEqual(members(), [CAT, ANN, BEN]);
  log.serve('parties.$left', { player: CAT });
  log.serve('parties.$joined', { player: BEN });
  assert.equal(members()[0], BEN);
  log.learn(BEN, 'banned');
  log.serve('parties.$left', { player: BEN });
  assert.equal(members().includes(BEN), false);
});

test('a lock passes over a banned player in its queue', () => {
  const log = new Log([locks]);
  for (const player of [ANN, BEN, CAT]) log.ask(player, 'locks.acquire', { names: ['forge'], forMs: 60_000 });
  log.learn(BEN, 'banned');
  log.pass(61_000);
  assert.equal(valueOf<{ ahead: number }[]>(log.query(CAT, 'locks.mine'))[0]?.ahead, 0);
});

test('a guild passes over a banned heir', () => {
  const { kind } = guildLog().ask(ANN, 'guilds.handOver', { player: BEN });
  assert.equal(kind, 'rejected');
});

test("a member who returns from a ban gets a deleted leader's guild, but only after seven days", () => {
  const log = guildLog();
  log.learn(ANN, 'deleted', 7 * DAY_MS - 1_000);
  log.learn(BEN, 'active');
  assert.equal(log.ask(BEN, 'guilds.kick', { player: ANN }).kind, 'rejected');
  log.pass(1_000);
  assert.equal(valueOf<{ members: number }>(log.ask(BEN, 'guilds.kick', { player: ANN })).members, 1);
  assert.equal(log.ask(BEN, 'guilds.invite', { player: ANN }).kind, 'rejected');
});

test("a lot doesn't wait for a deleted seller to make room", () => {
  const mint = feature('linearizable', { goods }).commands({
    fill({ goods, player }) {
      goods.earn(player, GOLD_MAX - (goods.of(player)?.gold ?? 0));
      return goods.make(player, 'axe');
    },
  });
  const log = new Log([holdings, auctions, ...world({ mint })]);
  for (const player of [ANN, BEN]) log.ask(player, 'holdings.open');
  const before = valueOf(log.query(BEN, 'holdings.mine'));
  const items = [valueOf(log.ask(ANN, 'mint.fill'))];
  const { lot } = valueOf<{ lot: number }>(log.ask(ANN, 'auctions.open', { items, gold: 1, forMs: 120_000 }));
  valueOf(log.ask(BEN, 'auctions.bid', { lot, gold: 1 }));
  log.pass(120_000);
  assert.equal(log.query(BEN, 'auctions.lot', { lot }).kind, 'done');
  log.learn(ANN, 'deleted');
  log.pass(60_000);
  assert.deepEqual(valueOf(log.query(BEN, 'holdings.mine')), before);
});

test('a search gives tombstones to erased players who lack them', () => {
  const log = new Log([accounts, moderation, erasures]);
  const players = Array.from({ length: 600 }, (_, at) => at + 1);
  valueOf(log.serve('erasures.repeat', { players, by: 'mia' }));
  const search = new TombstoneSearch();
  const searchAll = (): readonly number[] =>
    Array.from({ length: 6 }).flatMap(() => {
      log.pass(1_000);
      const found = search.next({ read: (request) => log.machine.query(request, log.index, log.timeMs) }, log.timeMs);
      if (found !== undefined) valueOf(log.serve('moderation.addTombstones', { players: found }));
      return found ?? [];
    });
  assert.deepEqual(searchAll(), players);
  assert.deepEqual(searchAll(), []);
});

test('a letter stays sent if its log repeats it after a ban and a deletion', () => {
  const shape = { args: nothing, value: nothing, refusals: [] };
  const faulty: Feature<null> = {
    name: 'faulty',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: { fail: command('player', shape, () => done(assert.fail('the log reloads its states'))) },
    queries: {},
    create: () => null,
    advance() {},
    save() {},
    *load() {
      return null;
    },
  };
  const log = new Log([holdings, mail, faulty]);
  for (const player of [ANN, BEN]) log.ask(player, 'holdings.open');
  valueOf(log.ask(ANN, 'mail.send', { to: BEN, text: 'hi', gold: 1, items: [] }));
  log.learn(ANN, 'banned');
  log.learn(BEN, 'deleted');
  assert.equal(log.ask(CAT, 'faulty.fail').kind, 'rejected');
  assert.equal(valueOf<unknown[]>(log.query(ANN, 'mail.mine')).length, 1);
});

test('a rule of .changed that fails is undone, holds up nobody, and runs again after a restart', () => {
  const court = feature('linearizable', { playerStatus, runs: table({ player: t.player.key, count: t.counter }) })
    .changed('playerStatus', ({ runs, player }) => {
      runs.add(player, { count: 1 });
      if (!runs.get(CAT)) return player === ANN ? reject('later') : assert.fail('later');
    })
    .queries({ counts: ({ runs }) => runs.all().map(({ count }) => count) });
  const log = new Log(world({ court }));
  for (const player of [ANN, BEN, CAT]) log.learn(player, 'banned');
  log.pass(1_000);
  assert.deepEqual(valueOf(log.query(4, 'court.counts')), [1]);
  log.restart();
  for (let minute = 0; minute < 2; minute++) log.pass(60_000);
  assert.deepEqual(valueOf(log.query(4, 'court.counts')), [1, 1, 1]);
});
