// A log refuses by its own list what staff have forbidden, also in commands that come within others.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, world } from 'bluemarble';
import { decodeReply, encodeCommand } from '../../src/wire/calls/command.ts';
import { encodeWith, type Schema } from '../../src/wire/schema.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import { ONLY_HERE, sanctionKeyOf, type Sanction } from '../../src/wire/staff/sanction-calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { chat, REGION_CHANNEL } from '../../src/stock/chat.ts';
import { friends } from '../../src/stock/friends.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { holdings } from '../../src/system/holdings.ts';
import { cellOf, PARCEL_RESOLUTION } from '../../src/adapters/earth/land.ts';
import { land } from '../../src/demo/land.ts';
import { mail } from '../../src/stock/mail.ts';
import { names } from '../../src/system/names.ts';
import { sanctions } from '../../src/system/sanctions.ts';
import { trade } from '../../src/system/trade.ts';
import { answersOf } from '../support/asked-copies.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { HUB, LinkedShards, SECOND } from '../support/linked-shards.ts';
import { AskedGroup, reasonOf, START_MS } from '../support/asked-group.ts';

const HOUR_MS = 3_600_000;
const [ANN, BOB, CAT] = [1, 2, 3] as const;

function open(
  features: readonly unknown[] = [holdings, trade, mail, names, sanctions],
  here?: ConstructorParameters<typeof AskedGroup>[1],
) {
  const group = new AskedGroup(features as readonly Feature[], here);
  let change = 0;
  const learn = (said: Partial<Sanction> & Pick<Sanction, 'kind'>): void => {
    change += 1;
    const sanction: Sanction = {
      player: 0,
      session: 0,
      call: '',
      reason: `no ${said.kind}`,
      atMs: START_MS,
      untilMs: START_MS + HOUR_MS,
      change,
      forgottenAtMs: START_MS + 2 * HOUR_MS,
      ...said,
    };
    assert.equal(reasonOf(group.serve('sanctions.learn', { list: [sanction] })), 'done', sanctionKeyOf(sanction));
  };
  return { group, learn };
}

const gift = (to: number, gold: number): object => ({ to, gold, items: [] });

test("a realm's own closing refuses the call, and leaves the order of the hub's changes alone", () => {
  const { group, learn } = open();
  for (const player of [ANN, BOB]) group.ask(player, 'holdings.open');
  const give = () => reasonOf(group.ask(ANN, 'trade.give', gift(BOB, 1)));
  const closed = { kind: 'closed', call: 'trade', untilMs: null, forgottenAtMs: null } as const;
  learn({ ...closed, change: ONLY_HERE });
  assert.equal(give(), 'call-closed');
  assert.partialDeepStrictEqual(group.query(0, 'sanctions.known', {}), { value: { upTo: 0 } });
  learn({ ...closed, untilMs: 0 });
  assert.equal(give(), 'call-closed');
  learn(closed);
  learn({ ...closed, change: ONLY_HERE, untilMs: 0 });
  assert.equal(give(), 'call-closed');
  learn({ ...closed, untilMs: 0 });
  assert.equal(give(), 'done');
});

test('a banned player is refused with the reason until the ban ends, and a repeat gets the first answer', () => {
  const { group, learn } = open();
  for (const player of [ANN, BOB]) group.ask(player, 'holdings.open');
  const before = group.command(ANN, 'trade.give', gift(BOB, 5), { answeredBelow: 1 });
  const first = group.apply(before);
  learn({ kind: 'ban', player: ANN });
  assert.deepEqual(group.apply(before), first);
  const refused = group.ask(ANN, 'trade.give', gift(BOB, 5));
  assert.deepEqual(
    [refused.kind, reasonOf(refused), refused.kind === 'rejected' && refused.detail],
    ['rejected', 'player-banned', 'no ban'],
  );
  assert.equal(reasonOf(group.ask(BOB, 'trade.give', gift(ANN, 5))), 'done');
  group.restart();
  assert.equal(reasonOf(group.ask(ANN, 'trade.give', gift(BOB, 5))), 'player-banned');
  group.timeMs += HOUR_MS;
  assert.equal(reasonOf(group.ask(ANN, 'trade.give', gift(BOB, 5))), 'done');
});

test('a call for banned players is made by them, too', () => {
  const court = { ...trade, name: 'court', commands: { plead: { ...trade.commands['give'], forBanned: true } } };
  const { group, learn } = open([holdings, court, sanctions]);
  for (const player of [ANN, BOB]) group.ask(player, 'holdings.open');
  learn({ kind: 'ban', player: ANN });
  assert.equal(reasonOf(group.ask(ANN, 'court.plead', gift(BOB, 5))), 'done');
});

test('sessions that were ended are refused as expired, and later ones go on', () => {
  const { group, learn } = open();
  const ask = (session: number, number = 1): string => {
    const bytes = group.command(ANN, 'names.release', null, { session, number, answeredBelow: number });
    return reasonOf(group.answer('names.release', group.apply(bytes)));
  };
  assert.equal(ask(1_500), 'no-name');
  learn({ kind: 'signed-out', player: ANN, session: 1_600 });
  assert.deepEqual([ask(1_500, 2), ask(1_600)], ['session-expired', 'no-name']);
  learn({ kind: 'ended', player: ANN, session: 1_700 });
  assert.deepEqual([ask(1_600, 2), ask(1_700), ask(1_701)], ['no-name', 'session-expired', 'no-name']);
});

test('a muted player sends no text that others see, and does everything else', () => {
  const { group, learn } = open();
  for (const player of [ANN, BOB]) group.ask(player, 'holdings.open');
  learn({ kind: 'mute', player: ANN });
  const letter = { to: BOB, text: 'hello', gold: 0, items: [] };
  assert.equal(reasonOf(group.ask(ANN, 'mail.send', letter)), 'player-muted');
  assert.equal(reasonOf(group.ask(ANN, 'names.claim', { name: 'Ann' })), 'player-muted');
  assert.equal(reasonOf(group.ask(ANN, 'trade.give', gift(BOB, 5))), 'done');
  assert.equal(reasonOf(group.ask(BOB, 'mail.send', { ...letter, to: ANN })), 'done');
});

test("a studio's own chat is covered, and texts that only staff read are not", () => {
  const lines = table({ id: t.id, text: t.text(40) });
  const own = world({
    hall: feature('linearizable', { lines }).commands({
      say: call({ takes: { text: t.visibleText(40) } }, (state, { text }) => void state.lines.insert({ text })),
    }),
    desk: feature('linearizable', { lines }).commands({
      report: call({ takes: { text: t.text(40) } }, (state, { text }) => void state.lines.insert({ text })),
    }),
  });
  const { group, learn } = open([...own, sanctions]);
  learn({ kind: 'mute', player: ANN });
  assert.equal(reasonOf(group.ask(ANN, 'hall.say', { text: 'hi' })), 'player-muted');
  assert.equal(reasonOf(group.ask(ANN, 'desk.report', { text: 'hi' })), 'done');
});

test('a closed call is refused to all players, by its own name or that of its feature', () => {
  const { group, learn } = open();
  for (const player of [ANN, BOB]) group.ask(player, 'holdings.open');
  learn({ kind: 'closed', call: 'trade.give' });
  assert.equal(reasonOf(group.ask(ANN, 'trade.give', gift(BOB, 5))), 'call-closed');
  assert.equal(reasonOf(group.ask(ANN, 'trade.withdraw', { offer: 9 })), 'no-such-offer');
  learn({ kind: 'closed', call: 'trade.give', untilMs: 0 });
  learn({ kind: 'closed', call: 'trade' });
  assert.equal(reasonOf(group.ask(BOB, 'trade.withdraw', { offer: 9 })), 'call-closed');
  assert.equal(reasonOf(group.ask(ANN, 'names.release')), 'no-name');
});

test('nothing leaves the holdings of a held player, by whatever call and whoever makes it, and much may come in', () => {
  const { group, learn } = open();
  for (const player of [ANN, BOB, CAT]) group.ask(player, 'holdings.open');
  const stake = (gold: number): object => ({ gold, items: [] });
  const offer = group.ask(ANN, 'trade.offer', { to: CAT, give: stake(100), want: stake(1) });
  const { offer: number } = (offer.kind === 'done' ? offer.value : {}) as { readonly offer: number };
  learn({ kind: 'hold', player: ANN });
  const before = group.query(ANN, 'holdings.mine');
  const refused = group.ask(ANN, 'trade.give', gift(BOB, 5));
  assert.deepEqual([reasonOf(refused), refused.kind === 'rejected' && refused.detail], ['goods-held', 'no hold']);
  assert.deepEqual(group.notices, []);
  assert.equal(reasonOf(group.ask(ANN, 'trade.offer', { to: BOB, give: stake(1), want: stake(0) })), 'goods-held');
  assert.equal(reasonOf(group.ask(ANN, 'mail.send', { to: BOB, text: 'take it', gold: 5, items: [] })), 'goods-held');
  // A helper who was offered the gold before.
  assert.equal(reasonOf(group.ask(CAT, 'trade.accept', { offer: number })), 'goods-held');
  assert.deepEqual({ ...group.query(ANN, 'holdings.mine'), order: 0 }, { ...before, order: 0 });
  assert.equal(reasonOf(group.ask(BOB, 'trade.give', gift(ANN, 5))), 'done');
  assert.equal(reasonOf(group.ask(ANN, 'trade.withdraw', { offer: number })), 'done');
  assert.equal(reasonOf(group.ask(ANN, 'names.claim', { name: 'Ann' })), 'done');
});

test('a held player keeps their land', () => {
  const { group, learn } = open([holdings, land, sanctions]);
  const place = { lat: 471_000_000, lon: 82_000_000 };
  const at = { cell: cellOf(place, PARCEL_RESOLUTION), isLand: true, place };
  for (const player of [ANN, BOB]) group.ask(player, 'holdings.open');
  assert.equal(reasonOf(group.ask(ANN, 'land.claim', { at })), 'done');
  learn({ kind: 'hold', player: ANN });
  assert.deepEqual(
    [reasonOf(group.ask(ANN, 'land.give', { at, to: BOB })), reasonOf(group.ask(ANN, 'land.sell', { at, gold: 5 }))],
    ['goods-held', 'goods-held'],
  );
});

test('a held player chats, and asks nothing of the log that has their gold', () => {
  const here = {
    number: 3,
    name: 'guild',
    otherRegions: [],
    homeOf: (name: string) => (name === 'holdings' ? 2 : undefined),
  };
  const { group, learn } = open([names, guilds, chat, sanctions], here);
  for (const player of [ANN, BOB])
    assert.equal(
      reasonOf(group.ask(player, 'guilds.found', { name: `Guild of ${player === ANN ? 'Ann' : 'Bob'}` })),
      'done',
    );
  learn({ kind: 'hold', player: ANN });
  assert.deepEqual(
    [ANN, BOB].map((player) => reasonOf(group.ask(player, 'guilds.deposit', { gold: 5 }))),
    ['goods-held', 'done'],
  );
  assert.equal(reasonOf(group.ask(ANN, 'chat.say', { channel: REGION_CHANNEL, text: 'hi' })), 'done');
});

test('a copy of the store refuses by the list of its node, and answers a repeat as before', () => {
  const list: Sanction[] = [];
  const known = {
    of: (player: number) => list.filter((each) => each.player === player),
    count: () => list.length,
    countOf: () => 0,
  };
  const failed = ({ cause }: { readonly cause: unknown }): never => {
    throw cause;
  };
  const store = new ConvergentStates({
    features: [friends],
    here: NOWHERE,
    failed,
    sanctions: () => (list.length === 0 ? undefined : known),
  });
  store.did({ kind: 'life', replica: 1 });
  const ask = (player: number, number: number, call: string, args: object): string => {
    const bytes = encodeWith(friends.commands[call]?.args as Schema<unknown>, args);
    const command = encodeCommand({
      session: 9 + player,
      sessionExpiresAtMs: START_MS + HOUR_MS,
      number,
      answeredBelow: 1,
      player,
      call: `friends.${call}`,
      args: bytes,
    });
    const reply = decodeReply(store.decide(command, { index: number, timeMs: START_MS }).reply);
    return reply.kind === 'rejected' ? reply.reason : reply.kind;
  };
  assert.equal(ask(ANN, 1, 'note', { player: BOB, note: 'a friend' }), 'done');
  const about = { session: 0, call: '', reason: '', atMs: 0, untilMs: null, change: 1, forgottenAtMs: null };
  list.push({ kind: 'mute', player: ANN, ...about });
  assert.deepEqual(
    [
      ask(ANN, 1, 'note', { player: BOB, note: 'a friend' }),
      ask(ANN, 2, 'note', { player: CAT, note: 'hi' }),
      ask(ANN, 3, 'note', { player: BOB, note: null }),
    ],
    ['done', 'player-muted', 'done'],
  );
  list.push({ kind: 'ban', player: BOB, ...about });
  assert.equal(ask(BOB, 1, 'remove', { player: ANN }), 'player-banned');
});

test('where another shard decides, its list counts, and what the command brought is at home again', () => {
  const shards = new LinkedShards([], undefined, [sanctions as Feature]);
  for (const [player, home] of [
    [ANN, SECOND],
    [BOB, HUB],
  ] as const)
    shards.enter(player, home);
  shards.settle();
  const goldOf = (player: number): number =>
    (shards.look(player) as { readonly value: { readonly gold: number } }).value.gold;
  const said = { session: 0, call: '', reason: 'a look', atMs: START_MS, untilMs: null, forgottenAtMs: null };
  const learn = (change: number, kind: Sanction['kind'], untilMs: number | null = null): void => {
    for (const log of [HUB, SECOND])
      shards.log(log).serve('sanctions.learn', { list: [{ kind, player: ANN, ...said, untilMs, change }] });
  };
  for (const [place, [kind, reason]] of (
    [
      ['ban', 'player-banned'],
      ['hold', 'goods-held'],
    ] as const
  ).entries()) {
    learn(2 * place + 1, kind);
    assert.equal(reasonOf(shards.play(ANN, 'trade.give', gift(BOB, 100))), reason);
    shards.settle();
    assert.deepEqual([goldOf(ANN), goldOf(BOB)], [1_000, 1_000]);
    learn(2 * place + 2, kind, 0);
  }
  assert.equal(reasonOf(shards.play(ANN, 'trade.give', gift(BOB, 100))), 'done');
});

test('a log is never refused what it is to learn', () => {
  for (const [call, answers] of answersOf(sanctions, 'service')) assert.deepEqual([...answers], ['done'], call);
});
