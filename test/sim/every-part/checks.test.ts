// Few seeds reach these exceptions of the checks, so each has a small census here.
import assert from 'node:assert/strict';
import test from 'node:test';
import { FIRST_BAG } from '../../../src/wire/economy/bags.ts';
import { ACTIONS } from './actions.ts';
import type { Census } from './census.ts';
import { CHECKS } from './checks.ts';
import { FIRST_GOLD } from './drawn-world.ts';
import { type Known, SKEW_MS_MAX } from './fates.ts';
import { LATER_CHECKS } from './later-checks.ts';
import { GIFT_GOLD } from './later-features.ts';
import { tollOf } from './live-features.ts';
import type { NotedCall } from './players.ts';

const [PLAYER, NOTE] = [3, 1];
const FEAST = { fromMs: 1_000, untilMs: 2_000 };

function marked(steps: Readonly<Record<string, number>>): object[] {
  return Object.entries(steps).map(([step, value]) => ({ player: PLAYER, note: NOTE, step, times: 1, value }));
}

function knowing(name: string, call: Partial<NotedCall>, more: Partial<Known>): Known {
  const calls = [{ note: NOTE, player: PLAYER, action: ACTIONS.find((each) => each.call === name), ...call }];
  return { calls, erased: new Set(), payments: [], ...more } as Known;
}

function checkFeast(seen: Readonly<Record<string, number>>, endedMs: number): void {
  const census = { tables: { 'court.marks': marked({ heard: 0, paid: tollOf(0), ...seen }) }, edicts: new Map() };
  CHECKS.settings(census as unknown as Census, knowing('court.kneel', { endedMs }, { feasts: [FEAST] }));
}

function checkDeposit({ inVault = 1, isMarked = false, hasHub = false, isHeld = true, isLate = true }): void {
  const bag = FIRST_BAG + 1;
  const census = {
    tables: {
      'bank.marks': marked(isMarked ? { banked: 1 } : {}),
      'bank.vaults': [{ player: PLAYER, bag: `bag:${bag}:4` }],
    },
    goods: {
      [`${PLAYER} has gold`]: FIRST_GOLD - Number(isMarked),
      ...(inVault > 0 && { [`${bag} has gold`]: inVault }),
    },
  };
  const lost = { realm: 'asia', hasHub, fromMs: 0, untilMs: 1, held: new Set(isHeld ? [PLAYER] : []) };
  const call = { outcome: { kind: 'uncertain' }, ...(isLate && { mayBeLost: true as const }) } as const;
  CHECKS.goods(census as unknown as Census, knowing('bank.deposit', call, { lost }));
}

test("a log whose clock is behind may miss an event only once it's over by the hub's clock", () => {
  checkFeast({ fasted: 1_500 }, FEAST.untilMs - SKEW_MS_MAX);
  assert.throws(() => checkFeast({ fasted: 1_500 }, FEAST.untilMs - SKEW_MS_MAX - 1), /wrong about the feast/);
  assert.throws(() => checkFeast({ feasted: FEAST.untilMs }, FEAST.untilMs), /wrong about the feast/);
});

test("a deposit of a site's lost seconds may stay whole or half done, or vanish", () => {
  for (const hasHub of [false, true]) {
    checkDeposit({ hasHub, inVault: 1, isMarked: true });
    checkDeposit({ hasHub, inVault: Number(!hasHub), isMarked: hasHub });
    checkDeposit({ hasHub, inVault: 0 });
  }
});

test("a mailed code may be refused only if the hub's loss comes during its call", () => {
  const check = ({ hasHub = true, beganMs = 90, endedMs = 200 }): void => {
    const lost = { realm: 'eu', hasHub, fromMs: 50, untilMs: 100, held: new Set<number>() };
    const call = { beganMs, endedMs, outcome: { kind: 'rejected', reason: 'wrong-code' } } as const;
    CHECKS.calls({ tables: {} } as unknown as Census, knowing('email.resetPassword', call, { lost }));
  };
  check({});
  for (const mistake of [{ hasHub: false }, { beganMs: 101 }, { endedMs: 99 }])
    assert.throws(() => check(mistake), /wrong-code/, JSON.stringify(mistake));
});

test('no other gold may appear in a vault, or vanish from it', () => {
  for (const mistake of [
    { isHeld: false },
    { isLate: false },
    { inVault: 2 },
    { inVault: 2, isMarked: true },
    { inVault: 0, isMarked: true },
    { hasHub: true },
  ])
    assert.throws(() => checkDeposit(mistake), assert.AssertionError, JSON.stringify(mistake));
});

test('a travel that repeats an overdue one needs no move, and may cost no second fare', () => {
  const check = (isRepeat: boolean, fares: number): void => {
    const trips = [false, ...Array.from({ length: fares }, () => true)].map((isFare, turn) => {
      return { player: PLAYER, from: 'eu', to: 'asia', isFare, turn };
    });
    const census = { tables: { 'ferry.trips': trips }, realms: new Map([[PLAYER, 'asia']]), mergedRealms: [] };
    const travel = { player: PLAYER, outcome: { kind: 'done' } };
    const calls = [false, isRepeat].map((each) => ({ ...travel, way: { to: 'asia', isRepeat: each } }));
    LATER_CHECKS.travels(census as unknown as Census, { calls } as unknown as Known);
  };
  check(true, 1);
  assert.throws(() => check(false, 1), /after done,done to asia/);
  assert.throws(() => check(true, 2), /and plays in asia/);
});

test("a gift of a site's lost seconds may stay half done only between held players", () => {
  const TAKER = PLAYER + 1;
  const check = ({ gifts = 0, isMarked = true, held = [PLAYER, TAKER], isLate = true }): void => {
    const goods = { [`${PLAYER} has gold`]: FIRST_GOLD, [`${TAKER} has gold`]: FIRST_GOLD + gifts * GIFT_GOLD };
    const census = { tables: { 'smithy.marks': marked(isMarked ? { gifted: TAKER } : {}) }, goods };
    const lost = { realm: 'eu', hasHub: true, fromMs: 0, untilMs: 1, held: new Set(held) };
    const call = { outcome: { kind: 'uncertain' }, ...(isLate && { mayBeLost: true as const }) } as const;
    CHECKS.goods(census as unknown as Census, knowing('smithy.supply', call, { lost }));
  };
  for (const gifts of [0, 1]) for (const isMarked of [false, true]) check({ gifts, isMarked });
  for (const mistake of [{ held: [PLAYER] }, { held: [TAKER] }, { isLate: false }, { gifts: 2 }, { gifts: -1 }])
    assert.throws(() => check(mistake), assert.AssertionError, JSON.stringify(mistake));
});
