// Exports and erasures reach the data that no call shows: rows of removed features, and skipped events.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, t, table, world } from 'bluemarble';
import { hindrancesIn } from '../../../src/host/staff/erasures.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { failedFeatures } from '../../../src/services/core/failed-features.ts';
import type { NodeSetting } from '../../../src/services/core/node-role.ts';
import { decodeReply, serviceQuery } from '../../../src/wire/calls/command.ts';
import { keptSchema } from '../../../src/wire/columns.ts';
import type { Schema } from '../../../src/wire/schema.ts';
import { deliverEvents, encodeEvent } from '../../../src/wire/events/events.ts';
import { EDIT_ROWS, editRows, ERASED } from '../../../src/wire/personal.ts';
import { RETRY_EVENTS, retryEvents } from '../../../src/wire/events/skipped-events.ts';
import { problemsOf } from '../../../src/wire/status/troubles.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { ChangingLog } from '../../support/changing-log.ts';
import { exported, FIND, personalRows } from '../../support/personal-rows.ts';
import { memoryLogger } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const exportOf = (log: ChangingLog, player: number): string =>
  exported(personalRows((query) => log.read(query), player));
const erase = (log: ChangingLog, player: number): Promise<boolean> =>
  eraseInLog(player, async (mode, body) => (mode === 'query' ? log.read(body) : log.write(body)), []);

function wall() {
  return feature('linearizable', {
    holdings,
    texts: table({ id: t.id, player: t.player, text: t.visibleText(60), remark: t.text(20).unexported.personal }),
  })
    .commands({
      write: ({ texts, player }) =>
        void texts.insert({ player, text: `address of ${player}`, remark: `remark on ${player}` }),
    })
    .queries({ read: ({ texts }) => texts.all().map(({ text, remark }) => text + remark) });
}

/** A checkpoint needs several slices for this feature, and reaches the removed one afterwards. */
const large = world({
  large: feature('linearizable', { rows: table({ id: t.id, text: t.text(1_000) }) }).commands({
    fill({ rows }) {
      for (let row = 0; row < 100; row++) rows.insert({ text: '.'.repeat(1_000) });
    },
  }),
});

function afterWinter(file: readonly Feature[], staying: readonly Feature[] = []): ChangingLog {
  const log = new ChangingLog([...staying, ...file]);
  for (const player of [1, 2, 3]) log.ask(player, 'winter.write');
  assert.equal(log.publish(staying), undefined);
  return log;
}

for (const isRestarted of [false, true]) {
  test(`a removed feature's rows are exported and erased, ${isRestarted ? 'after' : 'without'} a restart`, async () => {
    const log = afterWinter(world({ winter: wall() }), large);
    log.ask(1, 'large.fill');
    if (isRestarted) log.restart();
    const checkpoint = log.beginCheckpoint();
    assert.match(exportOf(log, 1), /"winter.texts".*address of 1/);
    assert.doesNotMatch(exportOf(log, 1), /address of 2|remark/);
    assert.equal(await erase(log, 1), true);
    checkpoint.mustBeAsBegun();
    const second = log.beginCheckpoint();
    assert.equal(await erase(log, 3), true);
    second.mustBeAsBegun();
    if (isRestarted) log.restart();
    assert.equal(log.publish(world({ winter: wall() })), undefined);
    assert.deepEqual(log.ask(2, 'winter.read'), ['-', 'address of 2remark on 2', '-']);
    log.restart();
  });
}

test("the audit log hears of an erasure in a removed feature, and of that feature's columns", async () => {
  const log = afterWinter(world({ winter: wall() }));
  log.restart();
  await erase(log, 1);
  const facts = log.audited.filter(({ call }) => call === EDIT_ROWS).flatMap((line) => line.facts ?? []);
  assert.deepEqual(
    facts.map(({ of, row }) => [of, row?.['text']]),
    [
      ['winter.texts', '-'],
      [ERASED, undefined],
    ],
  );
  assert.ok(facts[1]?.row?.['winter.texts']);
});

test('a removed feature is erased although the feature that it reads was removed, too', async () => {
  const winter = wall();
  const cards = feature('linearizable', {
    winter,
    cards: table({ player: t.player.key, text: t.visibleText(9) }),
  }).commands({ write: ({ cards, player }) => void cards.put({ player, text: 'greetings' }) });
  const log = new ChangingLog(world({ winter, cards }));
  log.ask(1, 'cards.write');
  log.publish([]);
  log.restart();
  assert.match(exportOf(log, 1), /greetings/);
  assert.equal(await erase(log, 1), true);
  log.restart();
  assert.doesNotMatch(exportOf(log, 1), /greetings/);
});

test('an edit that an earlier release wrote for a removed table still changes nothing', () => {
  const log = afterWinter(world({ winter: wall() }));
  const [{ of, key } = assert.fail()] = personalRows((query) => log.read(query), 1);
  assert.deepEqual(log.serve(EDIT_ROWS, editRows, [{ of, key, was: {}, set: null }]), { edited: 0 });
  assert.match(exportOf(log, 1), /address of 1/);
});

test("an earlier release's erasure replays without the code of a removed feature, and a new one waits for it", async () => {
  const log = afterWinter(world({ winter: wall() }));
  log.loseFirstCode();
  assert.deepEqual(log.serve(EDIT_ROWS, editRows, [{ of: ERASED, key: 1, was: {}, set: {} }]), { edited: 0 });
  assert.equal(await erase(log, 2), false);
});

test('without the code of a removed feature, `status`, `erasures` and the refusal say which code is missing, and what helps', () => {
  const log = afterWinter(world({ winter: wall() }));
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  log.failed = failedFeatures({ ports: { clock, logger: memoryLogger() }, troubles } as unknown as NodeSetting);
  log.loseFirstCode();
  const reply = decodeReply(log.read(serviceQuery(FIND, { player: 1, from: null })));
  const problems = problemsOf({ nodes: [], troubles: troubles.list().map((each) => ({ ...each, node: 'global-1' })) });
  const detail = reply.kind === 'rejected' ? reply.detail : undefined;
  assert.match(detail ?? '', /^exports and erasures can't finish.* code 0 of the removed feature "winter".*`code\/`/);
  assert.deepEqual(problems, [{ text: `global-1: ${detail}`, entry: "Work on players isn't finished" }]);
  troubles.report('clock', 'is wrong');
  assert.equal(hindrancesIn(new Map([['global-1', { troubles: troubles.list() }]])), `global-1: ${detail}.\n`);
});

test("a studio's feature that has the name of a stock one is exported and erased", async () => {
  const log = new ChangingLog(world({ trade: wall() }));
  log.ask(1, 'trade.write');
  assert.match(exportOf(log, 1), /address of 1/);
  assert.equal(await erase(log, 1), true);
});

const sent = { player: t.player, text: t.visibleText(40), gold: t.int };

function post(isBroken: boolean, columns = sent): readonly Feature[] {
  const desk = feature('regional', { sent: event(columns) });
  const box = feature('linearizable', { letters: table({ id: t.id, ...sent }) })
    .on(desk, 'sent', ({ letters }, { player, text, gold }) => {
      if (isBroken) throw new Error('a bug');
      letters.insert({ player, text, gold });
    })
    .queries({ all: ({ letters }) => letters.all().map(({ text, gold }) => `${text} ${gold}`) });
  return world({ desk, box }).filter(({ name }) => name === 'box');
}

const needsMore = { ...sent, stamp: t.int };
const ways: Readonly<
  Record<
    string,
    {
      readonly first: readonly Feature[];
      readonly next?: readonly Feature[];
      readonly sender?: readonly Feature[];
      readonly isByPosition?: boolean;
    }
  >
> = {
  'whose handler threw': { first: post(true) },
  'that has its values by position': { first: post(true), isByPosition: true },
  "that its taker can't read": { first: post(false, needsMore), sender: post(false) },
  'whose taker was removed': { first: post(false), next: [] },
};

for (const [way, { first, next, sender = first, isByPosition }] of Object.entries(ways)) {
  test(`a skipped event ${way} loses the erased player's text, and keeps its gold`, async () => {
    const log = new ChangingLog(first);
    if (next !== undefined) log.publish(next);
    const named = sender[0]?.events?.[0]?.event ?? assert.fail();
    const shape = isByPosition ? { ...named, args: keptSchema(sent) as Schema<unknown> } : named;
    const events = [1, 2].map((player) => ({
      number: player,
      body: encodeEvent(shape, { player, text: `from ${player}`, gold: 5 }),
    }));
    log.serve('events.deliver', deliverEvents, { origin: 5, events });
    assert.match(exportOf(log, 1), /desk.sent.*from 1/);
    assert.doesNotMatch(exportOf(log, 1), /from 2/);
    assert.equal(await erase(log, 1), true);
    log.restart();
    log.publish(post(false));
    assert.deepEqual(log.serve(RETRY_EVENTS, retryEvents, { after: 0 }), { taken: 2, left: 0, next: 0 });
    assert.deepEqual(log.ask(1, 'box.all'), ['- 5', 'from 2 5']);
  });
}

test("a skipped event loses the erased player's texts in columns that its taker doesn't know", async () => {
  const newer = { ...sent, remark: t.text(40), helper: t.player };
  const log = new ChangingLog(post(true));
  const shape = post(false, newer)[0]?.events?.[0]?.event ?? assert.fail();
  const events = [1, 2].map((player) => ({
    number: player,
    body: encodeEvent(shape, { player, text: 'hello', gold: 5, remark: `remark of ${player}`, helper: 9 }),
  }));
  log.serve('events.deliver', deliverEvents, { origin: 5, events });
  assert.equal(await erase(log, 1), true);
  log.publish(post(true, newer));
  assert.deepEqual(
    [1, 2].map((player) => /remark of/.test(exportOf(log, player))),
    [false, true],
  );
});
