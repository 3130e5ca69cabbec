// Reports of messages and players, with what was said around them, in the logs of two regions.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Feature } from '../../src/world/core/feature.ts';
import { CASE_MS } from '../../src/system/cases.ts';
import { chat } from '../../src/stock/chat.ts';
import { AROUND_MAX, EVIDENCE_MS } from '../../src/stock/report-evidence.ts';
import { reports, REPORTS_A_DAY_MAX } from '../../src/stock/reports.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { ANN, BEN, CAT, insult, ReportedWorld, valueOf } from '../support/reported-world.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const DAY_MS = 86_400_000;
const logs: AskedGroup[] = [];

function open(players?: number): ReportedWorld {
  const world = new ReportedWorld(players);
  logs.push(...world.logs);
  return world;
}

test('staff see what was said around a reported message, as the log of its region has it', () => {
  const world = open();
  const { auth, eu } = world;
  for (let i = 1; i <= 15; i++) world.say(eu, ANN, `before ${i}`);
  const number = world.say(eu, BEN, 'you fool');
  for (let i = 1; i <= 15; i++) world.say(eu, ANN, `after ${i}`);
  assert.equal(reasonOf(eu.ask(ANN, 'reports.message', { region: 'eu', number, ...insult })), 'done');
  world.settle();
  const [found] = world.listed().cases;
  assert.deepEqual([found?.player, found?.seenIn, found?.reports], [BEN, 'eu', 1]);
  const around = world.evidence(eu, found?.subject ?? '');
  assert.equal(around.length, AROUND_MAX);
  assert.deepEqual([around[0], around[10], around.at(-1)], ['before 6', 'you fool', 'after 10']);
  // It stays as it was when the chat has gone on, and through a restart.
  for (let i = 1; i <= 100; i++) world.say(eu, ANN, `later ${i}`);
  for (const log of [auth, eu]) log.restart();
  assert.deepEqual(world.evidence(eu, found?.subject ?? ''), around);
  assert.equal(reasonOf(eu.ask(CAT, 'reports.message', { region: 'eu', number, ...insult })), 'no-such-message');
});

test('a message to the world can be reported in every region, and makes one case', () => {
  const world = open();
  const { auth, eu, asia } = world;
  const number = world.say(eu, BEN, 'you fools', 'world');
  world.settle();
  for (const [region, player] of [
    [eu, ANN],
    [asia, CAT],
  ] as const)
    region.ask(player, 'reports.message', { region: 'eu', number, ...insult });
  world.settle();
  assert.deepEqual(
    world.listed().cases.map((each) => [each.player, each.reports]),
    [[BEN, 2]],
  );
  const found = valueOf<{ reports: readonly { by: number }[] }>(
    auth.query(0, 'cases.get', { case: world.listed().cases[0]?.case }),
  );
  assert.deepEqual(found.reports.map(({ by }) => by).toSorted(), [ANN, CAT]);
});

test('one player can not flood the staff', () => {
  const world = open();
  const { eu, asia } = world;
  const number = world.say(eu, BEN, 'you fool');
  const report = (): string => reasonOf(eu.ask(ANN, 'reports.message', { region: 'eu', number, ...insult }));
  assert.deepEqual([report(), report()], ['done', 'already-reported']);
  assert.equal(reasonOf(eu.ask(BEN, 'reports.message', { region: 'eu', number, ...insult })), 'same-player');
  assert.equal(reasonOf(eu.ask(BEN, 'reports.player', { player: BEN, ...insult })), 'same-player');
  for (const region of [eu, asia]) region.ask(ANN, 'reports.player', { player: BEN, ...insult });
  assert.equal(reasonOf(eu.ask(ANN, 'reports.player', { player: BEN, ...insult })), 'already-reported');
  for (let player = 10; player < 8 + REPORTS_A_DAY_MAX; player++) eu.ask(ANN, 'reports.player', { player, ...insult });
  for (const [call, args] of [
    ['message', { region: 'eu', number: world.say(eu, BEN, 'again') }],
    ['player', { player: CAT }],
  ] as const) {
    assert.equal(reasonOf(eu.ask(ANN, `reports.${call}`, { ...args, ...insult })), 'too-many-reports');
  }
  world.settle();
  // From two regions, and still one report each.
  assert.deepEqual(
    world.listed().cases.map((each) => each.reports),
    [1, 1],
  );
  world.wait(DAY_MS);
  const nextDay = { session: 5, sessionExpiresAtMs: eu.timeMs + DAY_MS, number: 1 };
  const answer = eu.answer(
    'reports.player',
    eu.apply(eu.command(ANN, 'reports.player', { player: CAT, ...insult }, nextDay)),
  );
  assert.equal(reasonOf(answer), 'done');
});

test('a region that can not send a report says so, and keeps nothing of it', () => {
  const region = new AskedGroup([chat, reports] as unknown as readonly Feature[], { ...NOWHERE, name: 'eu' });
  logs.push(region);
  region.ask(BEN, 'chat.say', { channel: 'region', text: 'you fool' });
  for (const [call, args] of [
    ['message', { region: 'eu', number: 1 }],
    ['player', { player: BEN }],
  ] as const) {
    for (let time = 1; time <= 2; time++)
      assert.equal(reasonOf(region.ask(ANN, `reports.${call}`, { ...args, ...insult })), 'too-busy');
  }
  assert.deepEqual(valueOf(region.query(0, 'reports.evidence', { subject: 'eu/1' })), []);
});

test('a later report about a player adds their new messages, and replaces none', () => {
  const world = open();
  const { eu } = world;
  world.say(eu, BEN, 'you fool');
  eu.ask(ANN, 'reports.player', { player: BEN, ...insult });
  for (let count = 0; count < AROUND_MAX; count++) world.say(eu, BEN, 'nice day');
  for (const by of [CAT, 4]) eu.ask(by, 'reports.player', { player: BEN, ...insult });
  assert.deepEqual(world.evidence(eu, `player/${BEN}`), ['you fool', ...Array(AROUND_MAX).fill('nice day')]);
});

test('cases and what was said are forgotten after their time', () => {
  const world = open();
  const { auth, eu } = world;
  const number = world.say(eu, BEN, 'you fool');
  eu.ask(ANN, 'reports.message', { region: 'eu', number, ...insult });
  world.settle();
  world.passTime(EVIDENCE_MS);
  assert.deepEqual(world.evidence(eu, `eu/${number}`), []);
  world.passTime(CASE_MS);
  assert.deepEqual([world.listed().open, valueOf(auth.query(ANN, 'cases.mine'))], [0, []]);
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const caller of ['player', 'operator'] as const) {
    for (const [call, answers] of answersOf(reports, caller)) {
      if (OF_ALL_TABLES.some((each) => call.endsWith(`.${each}`))) continue;
      assert.deepEqual(new Set(logs.flatMap((log) => [...(log.reasons.get(call) ?? [])])), answers, call);
    }
  }
});
