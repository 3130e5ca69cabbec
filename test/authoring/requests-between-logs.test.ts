// Requests between the logs of a test, whose events arrive when the test says so: faults, guests, shards and publishes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Feature, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { TIME_ENTRY } from '../../src/runtime/applied-state.ts';
import { featureVersionsOf } from '../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { holdings as ledger } from '../../src/system/holdings.ts';
import { trade } from '../../src/system/trade.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { BOUND_SESSIONS, decodeReply, serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { deliverEvents, encodeEvent } from '../../src/wire/events/events.ts';
import { EDIT_ROWS, editRows, findPersonal } from '../../src/wire/personal.ts';
import { awaitsReply, regionRestored } from '../../src/wire/events/requests.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { retryEvents } from '../../src/wire/events/skipped-events.ts';
import type { FeatureVersion } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { ALWAYS_EVENTS_MAX } from '../../src/world/core/outboxes.ts';
import { answered } from '../../src/world/shards/events.ts';
import { shards } from '../../src/world/shards/older/feature.ts';
import { AskedGroup, serviceCommand } from '../support/asked-group.ts';
import { EU, HUB, SECOND, threeShards } from '../support/linked-shards.ts';
import { LogLinks } from '../support/log-links.ts';
import { untilNight } from '../support/nightly.ts';

const shop = feature('linearizable', { holdings }).requests({
  buy: takes(
    { gold: t.int },
    ({ holdings: purses, player }, { gold }) => {
      const refused = purses.spend(player, gold);
      if (gold === 13) throw new Error('unlucky');
      return refused ? reject(refused) : gold === 14 ? 'x'.repeat(2_000) : gold;
    },
    { spends: ({ gold }) => ({ gold }) },
  ),
  give: ({ holdings: purses, player }) => {
    const refused = purses.hold(player, { gold: 5 });
    return refused ? reject(refused) : null;
  },
});

function fieldOf(to: typeof shop, isBroken = false) {
  return feature('regional', { notes: table({ id: t.id, text: t.text(40) }) })
    .commands({
      buy: takes({ gold: t.int }, ({ ask }, args) => ask(to, 'buy', args)),
      give: ({ ask }) => ask(to, 'give'),
      twice: ({ ask }) => ask(to, 'give') && ask(to, 'give'),
      dropped: ({ ask }) => void ask(to, 'give'),
    })
    .queries({ notes: ({ notes }) => [...notes].map(({ text }) => text) })
    .replied(to, 'buy', ({ notes }, outcome, { gold }) => {
      if (isBroken) throw new Error('broken');
      notes.insert({ text: `${gold}: ${outcome.kind === 'done' ? 'done' : outcome.reason}` });
    });
}
const FIRST = world({ shop, field: fieldOf(shop) });

function partFor(log: number, own: readonly Feature[]): readonly Feature[] {
  if (log === EU) return own.filter(({ promise }) => promise === 'regional');
  const linearizable = log === HUB ? own.filter(({ promise }) => promise === 'linearizable') : [];
  return [ledger, trade, shards, ...linearizable] as readonly Feature[];
}

/** The hub, a second shard and a region. Player 1 lives in the hub, and player 2 in the second shard. */
class Town extends LogLinks {
  readonly faults: string[] = [];
  readonly lines: AuditLine[] = [];
  readonly #first: readonly Feature[];

  constructor(own: readonly Feature[] = FIRST) {
    super(new Map([HUB, SECOND, EU].map((log) => [log, new AskedGroup(partFor(log, own))])));
    this.#first = own;
    for (const log of [HUB, SECOND, EU]) this.log(log).machine = this.#machineOf(log, own);
    this.log(HUB).serve('shards.settle', { player: 2, among: [SECOND] });
    for (const player of [1, 2]) this.log(HUB).ask(player, 'holdings.open');
    this.settle();
  }

  /** Returns a function that repeats the command, and gives its answer so far. */
  ask(player: number, call: string, args: unknown = null, session = 1_000 + player): () => unknown {
    const region = this.log(EU);
    const command = region.command(player, `field.${call}`, args, { session, answeredBelow: 1 });
    const repeat = (): unknown => {
      const reply = region.apply(command);
      if (awaitsReply(reply)) return 'waits';
      const answer = region.answer(`field.${call}`, reply);
      return answer.kind === 'done' ? answer.value : answer.reason;
    };
    repeat();
    return repeat;
  }

  play(...words: Parameters<Town['ask']>): unknown {
    const repeat = this.ask(...words);
    this.settle();
    return repeat();
  }

  gold(player: number): unknown {
    const mine = this.log(player === 1 ? HUB : SECOND).query(player, 'holdings.mine');
    return mine.kind === 'done' && (mine.value as { readonly gold: number }).gold;
  }

  get notes(): unknown {
    const notes = this.log(EU).query(1, 'field.notes');
    return notes.kind === 'done' && notes.value;
  }

  /** The log learns of other code. It changes its rules when the test calls the result. */
  want(log: number, own: readonly Feature[]): () => void {
    const group = this.log(log);
    const snapshot = group.machine.snapshot();
    group.machine = this.#machineOf(log, own);
    group.machine.restore(snapshot);
    return () => assert.equal(decodeReply(group.apply(group.machine.opening?.() ?? assert.fail())).kind, 'done');
  }

  #machineOf(log: number, next: readonly Feature[]): AskedGroup['machine'] {
    const [first, later] = [partFor(log, this.#first), partFor(log, next)];
    const find = ({ name, code }: FeatureVersion) => (code === '' ? first : later).find((each) => each.name === name);
    const wanted = featureVersionsOf(later, next === this.#first ? '' : 'next');
    return createVersionedMachine(
      { founding: featureVersionsOf(first), wanted, find },
      { ...surroundingsOf(threeShards(), log), homeOf: () => HUB },
      ({ cause }) => this.faults.push(String(cause)),
      (line) => this.lines.push(line),
    ).machine;
  }
}

for (const [player, home] of [
  [1, 'the hub'],
  [2, 'another shard'],
] as const) {
  test(`a request spends the gold of a player in ${home}, and the audit log names their command`, () => {
    const town = new Town();
    town.lines.length = 0;
    assert.deepEqual([town.play(player, 'buy', { gold: 600 }), town.gold(player)], [600, 400]);
    const { call, commandId, player: by } = town.lines.find(({ moves }) => moves.length > 0) ?? assert.fail();
    assert.deepEqual([call, by, commandId], ['shop.buy', player, `100${player}.1`]);
    assert.deepEqual([town.play(player, 'buy', { gold: 600 }), town.gold(player)], ['not-enough-gold', 400]);
  });

  test(`a request that throws or returns too much is refused, and a player in ${home} keeps their gold`, () => {
    const town = new Town();
    assert.deepEqual(
      [13, 14].map((gold) => town.play(player, 'buy', { gold })),
      ['faulty-call', 'faulty-call'],
    );
    assert.deepEqual([town.gold(player), town.notes], [1_000, ['13: faulty-call', '14: faulty-call']]);
    assert.match(town.faults.join(), /unlucky.*the result of shop.buy has 2002 bytes/);
  });
}

test("a guest may spend by a request, but can't give by one", () => {
  const town = new Town();
  assert.equal(town.play(1, 'give', null, BOUND_SESSIONS + 7), 'may-not-give');
  assert.equal(town.play(1, 'buy', { gold: 5 }, BOUND_SESSIONS + 7), 5);
  assert.equal(town.play(1, 'give'), null);
});

test("a command that asks twice or doesn't return its request sends nothing", () => {
  const town = new Town();
  assert.deepEqual(
    [town.play(1, 'twice'), town.play(1, 'dropped'), town.gold(1)],
    ['faulty-call', 'faulty-call', 1_000],
  );
  assert.match(town.faults.join(), /field.twice asks twice.*field.dropped must return its ask/);
});

test(
  'while the economy is away, requests wait up to a limit, and each of them is decided later',
  { skip: untilNight },
  () => {
    const town = new Town();
    const asked = Array.from({ length: ALWAYS_EVENTS_MAX }, (_, n) => town.ask(3 + (n % 64), 'buy', { gold: 1 }));
    assert.equal(town.ask(1, 'buy', { gold: 1 })(), 'too-many-events-wait');
    town.settle();
    assert.deepEqual([...new Set(asked.map((repeat) => repeat()))], ['not-open']);
  },
);

test("a command whose request is turned away doesn't say that it hasn't happened", () => {
  const town = new Town();
  const repeat = town.ask(1, 'buy', { gold: 1 });
  const body = encodeEvent(answered, {
    entry: 1,
    player: 1,
    session: 1_001,
    number: 1,
    reply: new Uint8Array(),
    isUndone: true,
    isAll: true,
    partner: 0,
  });
  town.deliver({ origin: HUB, to: EU, events: [{ number: 1_000, body }] });
  assert.deepEqual([repeat(), town.notes], ['too-busy', ['1: too-many-events-wait']]);
});

test("a restored region stops counting its open requests, and still takes the replies that weren't lost", () => {
  const town = new Town();
  const region = town.log(EU);
  const restore = (): unknown =>
    serviceValue(regionRestored, region.apply(serviceCommand(regionRestored.name, new Uint8Array(0))));
  const lost = town.ask(1, 'buy', { gold: 5 });
  const checkpoint = region.machine.snapshot();
  town.settle();
  region.machine.restore(checkpoint);
  const late = town.ask(2, 'buy', { gold: 7 });
  assert.deepEqual([restore(), restore()], [2, 0]);
  region.machine.restore(region.machine.snapshot());
  town.settle();
  assert.deepEqual([lost(), late(), town.notes], ['waits', 7, ['7: done']]);
  assert.deepEqual([town.gold(1), town.gold(2)], [995, 993]);
  const isKept = (): boolean => Buffer.from(region.machine.snapshot()).includes('shop.buy');
  const days = Array.from({ length: 9 }, (_, day) => {
    region.machine.apply({ index: 1_000 + day, timeMs: 4e12 + day * 86_400_000, command: TIME_ENTRY });
    return isKept();
  });
  assert.deepEqual([days[6], days[8]], [true, false], 'a long downtime counts as one day');
});

test('an erasure deletes the arguments of a request that a restore left open, and its reply then runs no rule', () => {
  const town = new Town();
  const region = town.log(EU);
  const repeat = town.ask(1, 'buy', { gold: 7 });
  region.apply(serviceCommand(regionRestored.name, new Uint8Array(0)));
  const call = { name: '$personal', shape: findPersonal };
  const page = region.machine.query(serviceQuery(call, { player: 1, from: null }), region.index, region.timeMs);
  const { rows } = serviceValue(call, page) ?? assert.fail();
  const edits = rows.flatMap(({ of, key, erased }) => (erased === undefined ? [] : [{ of, key, ...erased }]));
  const hasArgs = (): boolean => Buffer.from(region.machine.snapshot()).includes('{"gold":7}');
  town.send(EU, HUB);
  assert.ok(hasArgs());
  region.apply(serviceCommand(EDIT_ROWS, encodeWith(editRows.args, edits)));
  assert.ok(!hasArgs());
  town.settle();
  assert.deepEqual([repeat(), town.notes], [7, []]);
});

test('a reply whose rule throws is kept, and answers the player after a corrected publish', () => {
  const town = new Town(world({ shop, field: fieldOf(shop, true) }));
  const repeat = town.ask(1, 'buy', { gold: 5 });
  town.settle();
  assert.deepEqual([repeat(), town.gold(1)], ['waits', 995]);
  town.want(EU, FIRST)();
  town.log(EU).apply(serviceCommand('events.retry', encodeWith(retryEvents.args, { after: 0 })));
  assert.deepEqual([repeat(), town.notes], [5, ['5: done']]);
});

test('a request and its reply find features that a publish has renamed meanwhile', () => {
  const town = new Town();
  const repeat = town.ask(1, 'buy', { gold: 5 });
  const store = shop.was('shop');
  const next = world({ store, meadow: fieldOf(store).was('field') });
  for (const log of [HUB, EU]) town.want(log, next)();
  town.settle();
  assert.deepEqual([repeat(), town.gold(1), town.notes], [5, 995, ['5: done']]);
});

test('a request that a publish has removed is refused, and a new one waits for the rules that know it', () => {
  const empty = feature('linearizable', { holdings }).requests({ give: () => null });
  const without = world({ shop: empty, field: feature('regional', {}) });
  const town = new Town();
  const removed = town.ask(1, 'buy', { gold: 5 });
  town.want(HUB, without)();
  town.settle();
  assert.deepEqual([removed(), town.gold(1), town.notes], ['unknown-call', 1_000, ['5: unknown-call']]);

  town.ask(1, 'buy', { gold: 5 });
  const { origin, events } = town.pending(EU, HUB) ?? assert.fail();
  const delivery = serviceCommand('events.deliver', encodeWith(deliverEvents.args, { origin, events }));
  const behind = new Town(without);
  const change = behind.want(HUB, FIRST);
  assert.equal(behind.log(HUB).machine.mustWait?.(delivery, 'command'), true);
  change();
  assert.equal(behind.log(HUB).machine.mustWait?.(delivery, 'command'), false);
});

test("a studio's schema that throws doesn't end a leader whose rules are about to change", () => {
  const validate = () => {
    throw new TypeError('a bug in the schema');
  };
  const throwing = { '~standard': { version: 1 as const, vendor: 'a studio', validate } };
  const faulty = feature('linearizable', { holdings }).requests({ buy: takes(throwing, () => null) });
  const town = new Town();
  town.ask(1, 'buy', { gold: 5 });
  const { origin, events } = town.pending(EU, HUB) ?? assert.fail();
  const delivery = serviceCommand('events.deliver', encodeWith(deliverEvents.args, { origin, events }));
  const behind = new Town(world({ shop: faulty, field: feature('regional', {}) }));
  behind.want(HUB, FIRST);
  assert.equal(behind.log(HUB).machine.mustWait?.(delivery, 'command'), true);
});
