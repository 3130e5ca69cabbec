// A rule that runs again for want of another zone's rows draws the same numbers, and keeps its order with timers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, reject, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { KEY_BYTES } from '../../../src/base/keyed-hash.ts';
import { turnsOf } from '../../../src/wire/space/turns.ts';
import { UNDER_WAY } from '../../../src/wire/calls/under-way.ts';
import { type Chance, NEW_SECRET } from '../../../src/world/core/chance.ts';
import { placeIn, QUARTERS } from '../../sim/steps/zones/zone-game.ts';
import { EAST, START_MS, type TailedLog, WEST, ZonedRegion } from '../../sim/steps/zones/zoned-region.ts';

/** Every try adds its draw, on primaries and copies alike. */
const draws: number[] = [];
const draw = (random: Chance): void => void draws.push(random.int(0, 2 ** 39));
const PER_ZONE = { perZone: true } as const;
const SELLER = 5 as never;

const bank = feature('linearizable', { taxed: event({ id: t.int }) })
  .commandsBy('operator', { tax: takes({ id: t.int }, ({ send }, args) => send('taxed', args)) })
  .requests({ lend: takes({}, () => null) });
const field = feature('regional', {
  purses: table({ player: t.player.key, gold: t.counter, last: t.int.default(0) }),
  lots: table({ id: t.id, place: t.place, endsAt: t.time, rotsAt: t.time.optional }),
  curses: table({ player: t.player.key, endsAt: t.time }),
  wolves: table({ id: t.id, place: t.place.seen, bitesAt: t.time.optional }),
})
  .commands({
    earn: takes({}, ({ purses, player }) => purses.add(player, { gold: 1 }).gold),
    toss: takes({ bet: t.int }, ({ purses, random }) => (draw(random), purses.add(SELLER, { gold: 1 }).gold)),
    payAll: takes({}, ({ purses }) => {
      for (let player = 10; player < 60; player++) purses.update(player as never, { last: 2 });
    }),
    open: takes({ ms: t.int, rots: t.flag }, ({ lots, now }, { ms, rots }) => {
      return lots.insert({ place: placeIn(0), endsAt: now + ms, rotsAt: rots ? now + ms + 1 : null }).id;
    }),
    bid: takes({ id: t.int }, ({ lots }, { id }) => (lots.get(id) ? 'accepted' : reject('ended'))),
    browse: takes({}, ({ lots }) => lots.near(placeIn(0), 10).length, PER_ZONE),
    tally: takes({}, ({ lots }) => lots.count, PER_ZONE),
    curse: takes({}, ({ curses, player }) => void curses.put({ player, endsAt: START_MS })),
    howl: takes({}, ({ wolves, now }) => wolves.insert({ place: placeIn(0), bitesAt: now }).id),
    borrow: takes({}, ({ ask }) => ask(bank, 'lend', {})),
  })
  .queries({ isOpen: takes({ id: t.int }, ({ lots }, { id }) => lots.get(id) !== undefined) })
  .queries({ offers: takes({}, ({ lots }) => lots.count), pack: takes({}, ({ wolves }) => wolves.count) }, PER_ZONE)
  .queriesBy('operator', { inspect: takes({ id: t.int }, ({ lots }, { id }) => lots.get(id) !== undefined) })
  .on(bank, 'taxed', ({ lots, purses, random }, { id }) => {
    draw(random);
    if (lots.get(id)) purses.add(6 as never, { gold: 1 });
  })
  .replied(bank, 'lend', ({ purses, random }) => (draw(random), void purses.add(SELLER, { gold: 1 })))
  .at('lots.endsAt', ({ lots, purses, random }, { id }) => {
    draw(random);
    lots.delete(id);
    purses.add(SELLER, { gold: Number((purses.get(SELLER)?.last ?? 0) < id) });
    purses.update(SELLER, { last: id });
  })
  .at('lots.rotsAt', ({ lots }, { id }) => void lots.delete(id))
  .at('curses.endsAt', ({ curses, purses, random }, { player }) => {
    draw(random);
    curses.delete(player);
    purses.add(SELLER, { gold: 1 });
  })
  .at(
    'wolves.bitesAt',
    ({ wolves, purses, random }, { id }) => {
      draw(random);
      wolves.delete(id);
      purses.add(SELLER, { gold: 1 });
    },
    { sees: 20 },
  );
const gate = feature('regional', { purses: table({ player: t.player.key, gold: t.counter }) }).joined(
  ({ purses, random }) => (draw(random), void purses.add(SELLER, { gold: 1 })),
);
const game = world({ bank, field, gate });

/** The east has the first quarter and player 1. Each log has a secret of its own. */
function divided({ secret = 0 } = {}) {
  const all = new ZonedRegion(game);
  const [region, east, west] = [all.region, all.log(EAST), all.log(WEST)];
  const settle = (ms = 0): void => {
    all.nowMs += ms;
    for (let rounds = 0; all.round(); rounds++) assert.ok(rounds < 100, 'the logs come to rest');
  };
  for (const log of all.logs) log.append(NEW_SECRET, new Uint8Array(KEY_BYTES).fill(log.number + secret));
  all.join();
  region.append('$zones.seal', { ...QUARTERS[0], to: EAST, players: [1] });
  settle();
  settle(1_000);
  draws.length = 0;
  let number = 1;
  /** Makes one try. The call keeps its number until it has an answer. */
  const call = (name: string, args: object = {}, log: TailedLog = east, player = 1): unknown => {
    const session = { player, session: player, number, answeredBelow: number, sessionExpiresAtMs: 2 * START_MS };
    const said = log.append(`field.${name}`, args, session);
    const answer = said.kind === 'done' ? said.value : said.reason;
    if (answer !== UNDER_WAY) number += 1;
    return answer;
  };
  const open = (ms: number, rots = false) => ({ id: call('open', { ms, rots }) });
  /** Lets all work end, and returns the gold in all purses. */
  const paid = (): number => {
    for (let steps = 0; steps < 10; steps++) settle(100);
    assert.deepEqual([all.faults, all.logs.filter((log) => !log.agrees).length], [[], 0]);
    const purses = all.logs.flatMap((log) => [...log.rows('field.purses'), ...log.rows('gate.purses')]);
    return purses.reduce((sum, { gold = 0 }) => sum + gold, 0);
  };
  return { all, region, east, west, settle, call, open, paid };
}

const RERUNS: Record<string, (logs: ReturnType<typeof divided>) => void> = {
  'a call that is tried in two zones'({ call, west, settle }) {
    call('toss', { bet: 1 });
    while (call('toss', { bet: 1 }, west) === UNDER_WAY) settle(50);
  },
  'an event that follows its thing, and then waits for a player'({ all, open }) {
    all.group.append('bank.tax', open(60_000));
  },
  'a timer whose primary fails'({ east, open }) {
    open(0);
    east.tick();
    east.commit();
    east.failOver();
  },
  'a timer whose cell moves'({ east, open }) {
    open(0);
    east.append('$zones.seal', { ...QUARTERS[0], to: WEST, players: [] });
  },
  'a timer whose player moves'({ west, call }) {
    west.append('$zones.claim', [1]);
    west.commit();
    call('curse');
  },
  'a turn'({ east, call, settle }) {
    const turns = turnsOf([{ at: 'wolves.bitesAt', key: JSON.stringify(call('howl')), near: [] }]);
    east.append('field.$turn', turns);
    settle(100);
    east.append('field.$turn', turns);
  },
  '`joined`'({ east, settle }) {
    while (east.append('$region-visits.report', [{ player: 1, isHere: true }]).kind !== 'done') settle(50);
  },
  '`replied`': ({ call }) => void call('borrow'),
};

for (const [what, play] of Object.entries(RERUNS)) {
  test(`${what} draws the same number at each try`, () => {
    const logs = divided();
    play(logs);
    assert.equal(logs.paid(), 1);
    assert.equal(new Set(draws).size, 1);
  });
}

test('another bet, another call, and a timer that is set to the same time again each draw anew', () => {
  const { call, settle, paid } = divided();
  assert.equal(call('toss', { bet: 1 }), UNDER_WAY);
  settle();
  for (const name of ['toss', 'toss', 'curse', 'curse']) call(name, { bet: 2 });
  assert.deepEqual([paid(), new Set(draws).size], [4, 5]);
});

test("a zone's draws depend on its region's secret, and follow when that is renewed", () => {
  const drawWith = (secret: number, renewed: number): number | undefined => {
    const { region, east, call, settle } = divided({ secret });
    region.append(NEW_SECRET, new Uint8Array(KEY_BYTES).fill(renewed));
    assert.deepEqual((region.commit(), region.pending), [], 'a letter of its own would limit `restore`');
    east.append('$zones.claim', [SELLER]);
    settle();
    call('toss', { bet: 1 });
    return draws[0];
  };
  assert.equal(drawWith(0, 7), drawWith(10, 7));
  assert.notEqual(drawWith(0, 7), drawWith(0, 8));
});

test('calls that reach the row of a waiting timer wait too, however long it takes, and others go on', () => {
  const { all, call, open, settle } = divided();
  const [lot, other] = [open(1_000), open(600_000)];
  for (const ms of [1_050, 60_000]) {
    all.nowMs += ms;
    const answers = [call('bid', lot), call('browse'), call('bid', other), call('bid', lot)];
    assert.deepEqual(answers, [UNDER_WAY, UNDER_WAY, 'accepted', UNDER_WAY]);
  }
  settle(100);
  settle(100);
  assert.deepEqual([call('bid', lot), call('browse')], ['ended', 1]);
});

test("a player's query doesn't show a row as it was before its waiting timer", () => {
  const { all, east, open, paid } = divided();
  const lots = [open(1_000), open(600_000)];
  const answers = () =>
    lots
      .map((lot) => east.query('field.isOpen', lot, 1))
      .map((said) => (said.kind === 'done' ? said.value : said.reason));
  all.nowMs += 1_050;
  east.tick();
  assert.deepEqual(answers(), [UNDER_WAY, true]);
  assert.equal(paid(), 1);
  assert.deepEqual(answers(), [false, true]);
});

test("staff's queries and counts wait for a timer that holds one of their rows", () => {
  const { all, east, call, open, paid } = divided();
  const lot = open(1_000);
  const answers = () =>
    [east.query('field.inspect', lot), east.query('field.offers', {}, 1), east.query('field.pack', {}, 1)].map((said) =>
      said.kind === 'done' ? said.value : said.reason,
    );
  all.nowMs += 1_050;
  east.tick();
  assert.deepEqual([...answers(), call('tally')], [UNDER_WAY, UNDER_WAY, 0, UNDER_WAY]);
  assert.equal(paid(), 1);
  assert.deepEqual([...answers(), call('tally')], [false, 0, 0, 0]);
});

test('a call finds the gold that a waiting timer pays', () => {
  const { call, open, settle } = divided();
  open(0);
  settle();
  assert.equal(call('toss', { bet: 1 }), UNDER_WAY);
  settle(100);
  assert.equal(call('toss', { bet: 1 }), 2);
});

test('an event waits for a waiting timer, and for one that came due while its cell moved', () => {
  for (const isMoving of [false, true]) {
    const { all, east, region, open, paid, settle } = divided();
    const lot = open(1_000);
    if (isMoving) east.append('$zones.seal', { ...QUARTERS[0], to: region.number, players: [] });
    else {
      east.append('$zones.claim', [6]);
      settle();
    }
    all.nowMs += 1_050;
    all.group.append('bank.tax', lot);
    assert.equal(paid(), 1, 'the lot is sold, and no tax is paid');
  }
});

test('timers that need one player run in their order, as soon as the player is there', () => {
  const { all, east, open, settle } = divided();
  for (let count = 1; count <= 20; count++) open(count * 30);
  for (let count = 0; count < 60; count++, all.nowMs += 10) east.tick();
  settle();
  settle(30);
  assert.equal(east.rows('field.purses')[0]?.['gold'], 20);
});

test('a timer that an older one has cancelled holds nothing', () => {
  const { call, open, settle, paid } = divided();
  const lot = open(0, true);
  settle(10);
  settle(100);
  assert.deepEqual([call('bid', lot), paid()], ['ended', 1]);
});

test('a loop that updates 50 absent players takes two tries, and still fails for a row that nobody has', () => {
  for (const [below, answer] of [
    [60, null],
    [59, 'faulty-call'],
  ] as const) {
    const { region, call, settle } = divided();
    for (let player = 10; player < below; player++) call('earn', {}, region, player);
    assert.equal(call('payAll'), UNDER_WAY);
    settle();
    assert.equal(call('payAll'), answer);
  }
});
