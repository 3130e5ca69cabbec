// Plants mistakes in the results of a seed that has passed, and demands that the checks notice each.
import assert from 'node:assert/strict';
import { FIRST_BAG } from '../../../src/wire/economy/bags.ts';
import { USED_UP } from './actions.ts';
import { addGoods, type Census, rowsOf } from './census.ts';
import { CHECKS } from './checks.ts';
import { fateOf, type Known } from './fates.ts';
import { GIFT_GOLD, PLAZA, type Trip } from './later-features.ts';
import { addressOf, type LogIns } from './mailboxes.ts';
import type { Mark } from './marks.ts';
import { mottoOf } from './players.ts';
import { checkAudit, checkTwin } from './replays.ts';
import type { SeedPlay } from './seed-play.ts';

export type Mistake = readonly [
  check: keyof typeof CHECKS,
  what: string,
  plant: (census: Census, known: Known) => unknown,
];

export const MISTAKES: readonly Mistake[] = [
  ['calls', 'a rule runs twice', (census, known) => Object.assign(confirmedMark(census, known), { times: 2 })],
  ['calls', 'a confirmed call is lost', (census, known) => Object.assign(confirmedMark(census, known), { times: 0 })],
  ['calls', 'a row is in two logs', (census, known) => (census.tables['other.marks'] = [confirmedMark(census, known)])],
  [
    'calls',
    'a restore keeps later calls',
    (_, known) => Object.assign(known, { dropped: { ...known.dropped, fromMs: 0 } }),
  ],
  [
    'goods',
    'gold goes to the wrong player',
    ({ goods }) => [addGoods(goods, 1, 'gold', -1), addGoods(goods, 2, 'gold', 1)],
  ],
  ['calls', 'a region goes back unasked', (_, known) => Object.assign(known, { undone: undefined })],
  ['calls', 'waiting rows never arrive', ({ tables }) => delete tables['field.marks']],
  ['goods', 'a cost stays reserved', ({ goods }) => addGoods(goods, 1, 'locked gold', 2)],
  ['rows', 'a row outlasts its instance', ({ tables }) => tables['keep.wardens']?.push({})],
  ['rows', 'a party lacks a member', ({ tables }) => tables['parties.members']?.unshift({ player: 1, party: [1, 99] })],
  ['erasures', 'an erased text stays', ({ states }, { erased }) => (states['eu'] += [...erased].map(mottoOf).join())],
  [
    'erasures',
    "another player's text goes",
    (census) => rowsOf<object>(census, '.mottos').map((row) => Object.assign(row, { text: '' })),
  ],
  [
    'effects',
    'a repeat gets a new key',
    (_, { posts }) => posts.forEach((keys, note) => (keys as Set<string>).add(`${note}`)),
  ],
  [
    'effects',
    'a restore gives a new key to work that it has kept',
    (_, { calls, posts, dropped = assert.fail() }) => {
      const kept = calls.find(({ note, beganMs }) => posts.has(note) && beganMs < dropped.fromMs) ?? assert.fail();
      const keys = [dropped.fromMs - 1_000, dropped.untilMs + 1_000].map((ms) => `${Math.round(ms).toString(36)}-a`);
      (posts as Map<number, Set<string>>).set(kept.note, new Set(keys));
    },
  ],
  ['views', 'a mirror is wrong', ({ views }) => views.forEach((view) => (view['parade.weapon'] = -1))],
  ['views', 'a client misses an edit', ({ views }) => views.forEach((view) => (view['drawnPit'] = {}))],
];

/** These need a world with the later parts. */
export const LATER_MISTAKES: readonly Mistake[] = [
  [
    'calls',
    'an unavailable request happens',
    (_, { calls }) => {
      for (const call of calls)
        if (call.action.part === 'requests') call.outcome = { kind: 'unavailable', retryAfterMs: 0 };
    },
  ],
  [
    'calls',
    'a refused rule keeps one of its orders',
    (census) => Object.assign(markOf(census, 'gifted'), { step: 'refused' }),
  ],
  [
    'goods',
    'an order misses the other player',
    (census) => addGoods(census.goods, markOf(census, 'gifted').value, 'gold', -GIFT_GOLD),
  ],
  [
    'goods',
    'a chest ends without its goods',
    (census, known) => census.tables['camp.marks']?.push(...lostChest(census, known)),
  ],
  [
    'erasures',
    "a traveller's text follows them",
    (census) => rowsOf<object>(census, '.mottos').map((row) => Object.assign(row, { realm: 'other' })),
  ],
  [
    'views',
    "a client sees another realm's players",
    ({ realms }) => realms.forEach((_, player) => realms.set(player, 'other')),
  ],
  ['travels', 'a move is lost', (census) => dropTrips(census, ({ isFare }) => !isFare)],
  ['travels', 'a travel is free', (census) => dropTrips(census, ({ isFare }) => isFare)],
  ['travels', 'a confirmed travel is lost', (census) => dropTrips(census, () => true)],
  [
    'travels',
    'a refused travel happens',
    (_, { calls }) => calls.forEach((call) => (call.outcome = { kind: 'rejected', reason: 'realm-away' })),
  ],
  [
    'travels',
    'a client stays in a merged realm',
    // The restore may have gone back to a moment before the merge.
    (census) => Object.assign(census, { mergedRealms: [...census.mergedRealms, 'gone'] }).realms.set(99, 'gone'),
  ],
  [
    'channels',
    'a channel opens twice',
    (census) => census.tables['square.lamps']?.push(...rowsOf<object>(census, 'square.lamps')),
  ],
  ['channels', 'a channel takes everybody', crowd],
  [
    'guesses',
    'a guess counts twice',
    ({ sightings }) => sightings.forEach((each) => Object.assign(each, { shown: Number(each.shown) + 1 })),
  ],
  [
    'guesses',
    'synced() comes too early',
    ({ sightings }) => sightings.forEach((each) => Object.assign(each, { shown: 0 })),
  ],
  ['accounts', 'a used code works again', (census) => changeLogIns(census, () => ({ byWrongCodes: [7] }))],
  [
    'accounts',
    'a reset keeps the old password',
    (census) => changeLogIns(census, ({ byFirst, bySecond }) => ({ byFirst: byFirst || bySecond })),
  ],
  ['accounts', 'an account is lost', (census) => changeLogIns(census, () => ({ byFirst: 0, bySecond: 0 }))],
  [
    'accounts',
    "a password opens another's account",
    (census) => changeLogIns(census, ({ byFirst }) => ({ byFirst: byFirst && byFirst + 1_000 })),
  ],
  [
    'accounts',
    'an erased address stays',
    ({ states }, { erasedNames }) => (states['auth'] += [...erasedNames].map(addressOf).join()),
  ],
  ['accounts', 'an erased player gets in', ({ erasedLogIns }) => erasedLogIns.push(7)],
];

/** These need a world with settings, purchases, seasons and shares, which has lost a site. */
export const LIVE_MISTAKES: readonly Mistake[] = [
  ['settings', 'a confirmed entry is lost', ({ tables }) => delete tables['$calendar.past']],
  ['settings', 'a rule sees half of an entry', (census) => Object.assign(markOf(census, 'heard'), { value: 9_999 })],
  [
    'settings',
    'a log misses an event',
    (census, { calls }) => {
      const mark = Object.assign(markOf(census, 'feasted'), { step: 'fasted' });
      // The call must end during the feast.
      Object.assign(calls.find(({ note }) => note === mark.note) ?? assert.fail(), { endedMs: mark.value });
    },
  ],
  ['settings', 'a watch misses a change', ({ edicts }) => edicts.set(1, [{ edict: -1 }])],
  ['purchases', 'a payment is lost', ({ tables }) => delete tables['purchases.orders']],
  ['purchases', 'a stranger gets an order', (_, { payments }) => Object.assign(payments[0] ?? {}, { buyer: 99 })],
  ['purchases', 'an event comes twice', (census) => Object.assign(markOf(census, 'thanked'), { times: 99 })],
  ['goods', 'a debt is invented', ({ tables }) => (tables['purchases.debts'] = [{ player: 1, count: 999 }])],
  ['seasons', 'a prize is paid twice', (census) => Object.assign(markOf(census, 'placed'), { times: 2 })],
  ['seasons', 'a prize is lost', (census) => Object.assign(markOf(census, 'placed'), { step: '' })],
  ['seasons', 'a realm shows another ranking', ({ standings }) => standings.set(99, [])],
  [
    'seasons',
    'points come from nowhere',
    ({ tables }) => [delete tables['duels.marks'], delete tables['ladder.marks']],
  ],
  ['shares', 'a granted row is lost', ({ tables }) => tables['cellar.junk']?.pop()],
  ['shares', 'a share has no end', ({ logsWithJunk }) => (logsWithJunk['cellar'] = 0)],
  [
    'calls',
    "another player's share is used up",
    (_, { calls }) =>
      Object.assign(calls.find(({ action }) => !action.steps) ?? {}, {
        outcome: { kind: 'rejected', reason: USED_UP },
      }),
  ],
  [
    'calls',
    'a lost site loses an older call',
    (census, known) =>
      Object.assign(
        confirmedMark(census, {
          ...known,
          calls: known.calls.filter(({ endedMs }) => endedMs < (known.lost?.fromMs ?? 0)),
        }),
        { times: 0 },
      ),
  ],
];

export function assertMistakesNoticed(play: SeedPlay, mistakes: readonly Mistake[]): void {
  const { census, calls, erased, erasedNames, barred, feasts, payments, posts, dropped, undone, lost } = play;
  for (const [check, what, plant] of mistakes) {
    const copies = structuredClone([
      census ?? assert.fail(),
      { calls, erased, erasedNames, barred, feasts, payments, posts, dropped, undone, lost },
    ] as const);
    plant(...copies);
    assert.throws(() => CHECKS[check](...copies), assert.AssertionError, `${check} misses that ${what}`);
  }
}

export function assertTornReplayNoticed({ replayable: life }: SeedPlay): void {
  // The shards lose all their entries, and the regions keep theirs.
  const regions = life.rules.topology.regions.map(({ number }) => number);
  const torn = life
    .moments()
    .filter((each) => (each.kind === 'entry' ? regions.includes(each.entry.log) : !('call' in each)));
  assert.throws(() => checkTwin(life, torn), /doesn't run exactly once/);
  assert.throws(() => checkAudit(life, torn), /no rule did it/);
}

function confirmedMark(census: Census, { calls, dropped }: Known): Mark {
  const call = calls.findLast(
    (each) => each.action.steps && each.action.part !== 'requests' && fateOf(each, dropped) === 'done',
  );
  return rowsOf<Mark>(census, '.marks').find(({ note }) => note === call?.note) ?? assert.fail('no call has a mark');
}

function markOf(census: Census, step: string): Mark {
  return (
    rowsOf<Mark>(census, '.marks').findLast((mark) => mark.step.startsWith(step)) ?? assert.fail(`no mark says ${step}`)
  );
}

/** A player has stored wood in a chest that is gone, and its bag still has the wood. */
function lostChest({ goods }: Census, { erased }: Known): readonly Mark[] {
  // The check excuses the chest of an erased heir.
  const player = [1, 2, 3].find((each) => !erased.has(each)) ?? assert.fail();
  const [mark, bag] = [{ player, note: -1, times: 1 }, 9_999];
  addGoods(goods, FIRST_BAG + bag, 'wood', 1);
  return Object.entries({ built: bag, asked: bag, chopped: 1, stored: 1 }).map(([step, value]) => ({
    ...mark,
    step,
    value,
  }));
}

function dropTrips(census: Census, isLost: (trip: Trip) => boolean): void {
  census.tables['ferry.trips'] = rowsOf<Trip>(census, 'ferry.trips').filter((trip) => !isLost(trip));
}

function crowd(census: Census): void {
  const [{ realm, channel } = assert.fail()] = rowsOf<{ channel: number }>(census, 'square.lamps');
  for (const [player, view] of census.views) {
    view['roads.map'] = PLAZA;
    census.realms.set(player, realm);
    census.channels.set(player, channel);
  }
}

function changeLogIns({ logIns }: Census, change: (known: LogIns) => Partial<LogIns>): void {
  for (const known of logIns.values()) Object.assign(known, change(known));
}
