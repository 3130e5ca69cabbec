// Shows that totals, the audit log, the archive and staff's calls see one economy, wherever the slots are.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { openSqliteArchive } from '../../../src/adapters/archive/sqlite.ts';
import { homesIn, homeTroubles, hubSentences } from '../../../src/host/status/homes-view.ts';
import { event, feature, holdings, t, table, takes, world } from '../../../src/index.ts';
import { linesByCause } from '../../../src/wire/staff/audit-log.ts';
import { AuditTrail } from '../../../src/world/checks/audit-trail.ts';
import {
  assertArchived,
  assertOneOrder,
  forgeHomes,
  linesOf,
  playedWithSkew,
  totalsOf,
} from '../../support/home-books.ts';
import { accept, closeDoubts, loses, recover } from '../../support/lost-shards.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';

function staff(homes: LinkedHomes, call: string, args: object) {
  const [name = '', command = ''] = call.split('.');
  const feature = homes.hub.features.find((each) => each.name === name);
  homes.hub.serve(call, feature?.commands[command]?.args.parse(args, 'args'));
  homes.pass(1_000);
}

test('the totals are exact while slots are under way', () => {
  let mostUnderWay = 0;
  playedWithSkew((homes) => {
    const { players, goldMinted, itemsMinted, itemsHeld, itemsConsumed, itemsOnTheirWay } = totalsOf(homes);
    const made = (goldMinted - 60) / 7;
    assert.deepEqual([players, itemsMinted, itemsHeld, itemsConsumed], [6, 6 + made, 6 + made, 0]);
    for (const log of homes.shards) assert.equal(log.query(0, 'shards.audit').value.residents, 2);
    mostUnderWay = Math.max(mostUnderWay, itemsOnTheirWay);
  });
  assert.ok(mostUnderWay > 0);
});

test('the audit logs merge in the order of deciding although a clock is five seconds ahead, and explain the ledgers', async () => {
  const [homes, trail] = [playedWithSkew(), new AuditTrail()];
  await assertOneOrder(homes, (log) => {
    const lines = linesOf(log);
    for (const line of lines) trail.follow(log.here.name, line);
    return async () => (lines.length === 0 ? undefined : lines.splice(0, 5));
  });
  const ledgers = homes.shards.map((log) => log.stateOf('holdings'));
  assert.deepEqual(trail.differencesOfHomes(ledgers), []);
  ledgers[1].stacks.putSlot(1, [{ kind: 'gems', count: 1, locked: 0 }]);
  assert.match(trail.differencesOfHomes(ledgers).join(), /"gems" of player 1/);
});

test('the archive has one right row for each balance, item and worn item, whichever shard it takes first', async (t) => {
  const folder = mkdtempSync(`${tmpdir()}/bluemarble-homes-`);
  const archive = openSqliteArchive(`${folder}/archive.db`, 'homes');
  t.after(() => archive.close().then(() => rmSync(folder, { recursive: true })));
  await assertArchived(archive);
});

test('an entry that decides three visits books each move under its own call', () => {
  const homes = forgeHomes();
  homes.enter(7);
  homes.play(1, 'forge.look', { at: 2 });
  homes.ask(1, 'trade.give', { to: 2, gold: 1, items: [], stacks: [] });
  homes.ask(4, 'forge.look', { at: 2 });
  homes.ask(7, 'trade.give', { to: 5, gold: 2, items: [], stacks: [] });
  homes.settle();
  assert.equal(linesOf(homes.shards[2]).at(-1)?.call, 'trade.give');
  const lines = linesOf(homes.shards[2]).slice(-1).flatMap(linesByCause);
  assert.deepEqual(
    lines.map(({ call, player, commandId, moves }) => `${call} ${player} ${commandId} ${moves.map(({ to }) => to)}`),
    ['trade.give 1 1001.3 2', 'trade.give 7 1007.2 5'],
  );
});

test('undo takes and returns an item that a home has made, and the hub goes on with its own numbers', () => {
  const homes = forgeHomes();
  const items = [homes.play(1, 'forge.make', {}).value];
  const one = { plan: 1, player: 1 };
  staff(homes, 'undo.open', { cause: 'a bug', planned: 1 });
  staff(homes, 'undo.add', {
    plan: 1,
    losses: [{ player: 1, verdict: 'guilty', gold: 7, items, refund: 0, evidence: '' }],
  });
  staff(homes, 'undo.approve', { plan: 1, revision: 1, why: 'a bug', text: '' });
  staff(homes, 'undo.take', { ...one, goldLeft: 7, itemsLeft: items });
  assert.deepEqual([homes.goodsOf(1).gold, totalsOf(homes).itemsConsumed], [10, 1]);
  staff(homes, 'undo.giveBack', one);
  assert.deepEqual([homes.goodsOf(1).gold, totalsOf(homes).itemsConsumed, totalsOf(homes).itemsMinted], [17, 0, 7]);
  assert.equal(homes.play(3, 'forge.make', {}).value, 7);
});

test('the unused holdings of a guest close in any home, and used ones stay', () => {
  const homes = forgeHomes();
  homes.play(2, 'forge.make', {});
  staff(homes, 'idle-holdings.close', { guests: [1, 2, 3] });
  const { players, goldHeld } = totalsOf(homes);
  assert.deepEqual([players, goldHeld], [4, 47]);
});

test('status names a rule that needs the hub, and a shard that is silent', () => {
  const homes = forgeHomes();
  homes.play(1, 'forge.rob', { from: [3] });
  homes.stopped.add(homes.shards[2]);
  homes.ask(3, 'forge.look', { at: 2 });
  homes.pass(15_000);
  const audit: Loose = {
    group: 'economy',
    applied: 1,
    facts: { '$homes.audit': homes.hub.query(0, '$homes.audit').value },
  };
  const view = homesIn([audit], { groups: homes.shards.map(({ here }): Loose => here) });
  assert.equal(view[0]?.inHub.find(({ rule }) => rule === 'forge.rob')?.count, 1);
  assert.match(homeTroubles(view)[0]?.text ?? '', /^economy-3 doesn't answer/);
});

test('status names a player in doubt until staff release them', () => {
  const homes = forgeHomes();
  loses(homes.shards[1], () => homes.play(1, 'forge.rob', { from: [2] }));
  accept(homes);
  const [player = 0, ...others] = recover(homes);
  const named = (): readonly number[] => {
    const audits = homes.shards.map((log): Loose => {
      return { group: log.here.name, applied: 1, facts: { '$homes.audit': log.query(0, '$homes.audit').value } };
    });
    return [...new Set(homesIn(audits, { groups: [] }).flatMap(({ repaired }) => repaired))].toSorted((a, b) => a - b);
  };
  let change = 0;
  const hold = (held: number, untilMs: number | null): void => {
    const times = { atMs: 1, untilMs, forgottenAtMs: null };
    const list = [{ kind: 'hold', player: held, session: 0, call: '', reason: '', change: ++change, ...times }];
    for (const log of homes.shards) log.serve('sanctions.learn', { list });
  };
  assert.deepEqual(named(), [player, ...others], 'they wait for their holds');
  for (const each of named()) hold(each, null);
  closeDoubts(homes);
  assert.deepEqual(named(), [player, ...others]);
  hold(player, 0);
  assert.deepEqual(named(), others);
  for (const each of others) hold(each, 0);
  assert.deepEqual(named(), []);
});

function gatherings(): readonly string[] {
  const dues = table({ player: t.player.key, to: t.player, dueAt: t.time }).ownedBy('player');
  const rent = feature('linearizable', { holdings, dues })
    .commands({
      owe: takes({ to: t.player }, (it, { to }) => void it.dues.put({ player: it.player, to, dueAt: it.now + 500 })),
      share: (it) => void [2, 3].map((to) => it.holdings.pay(it.player, to, 1)),
      give: (it) => void it.holdings.pay(it.player, 2, 1),
    })
    .at('dues.dueAt', (it, { player, to }) => void (it.dues.delete(player), it.holdings.pay(player, to, 1)));
  const homes = new LinkedHomes(world({ rent }, { stock: [], newPlayers: { gold: 100 } }), 5);
  for (const player of [1, 2, 3]) homes.enter(player);
  homes.pass(120_000);
  for (const [call, args] of [
    ['give', null],
    ['share', null],
    ['owe', { to: 2 }],
  ] as const) {
    homes.play(1, `rent.${call}`, args);
    homes.pass(2_000);
  }
  return hubSentences([homes.hub.query(0, '$homes.standing').value]);
}

test('status names a rule for which the hub gathers players of several homes, although it has no shared table', () => {
  assert.deepEqual(gatherings(), [
    'rent.share needs players of several shards (1 ×)',
    'rent.dues.dueAt needs players of several shards (1 ×)',
  ]);
});

test('status says how to keep a rule that sends an event out of the hub', () => {
  const shop = feature('linearizable', { holdings, bought: event({ player: t.player }) }).commands({
    buy: (it) => void (it.holdings.spend(it.player, 1) ?? it.send('bought', { player: it.player })),
  });
  const patrons = feature('linearizable', {}).on(shop, 'bought', () => undefined);
  const homes = new LinkedHomes(world({ shop, patrons }, { stock: [], newPlayers: { gold: 100 } }), 5);
  homes.enter(1);
  homes.pass(120_000);
  homes.play(1, 'shop.buy', null);
  homes.pass(2_000);
  const [named, advice = ''] = hubSentences([homes.hub.query(0, '$homes.standing').value]);
  assert.equal(named, "shop.buy needs send('bought') (1 ×)");
  assert.match(advice, /regional command with `costs`, or add \{ perRealm: true \}/);
});

test("status gives no advice on the rules of purchases, which a studio can't change", () => {
  const stock = [
    { rule: 'purchases on purchases.pretendStore', cause: 'purchases.orders', count: 4 },
    { rule: 'purchases.orders.dueAtMs', cause: 'purchases.orders', count: 4 },
  ];
  assert.deepEqual(hubSentences([{ inHub: stock }]), []);
  const own = { rule: 'purchasesLog.add', cause: 'purchasesLog.lines', count: 1 };
  assert.match(hubSentences([{ inHub: [...stock, own] }]).join(), /If the rows of purchasesLog\.lines belong/);
});
