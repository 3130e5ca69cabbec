// The calls of a drawn world that need more than a player: a designer's changes, and payments at the store.
import type { Outcome } from '../../../src/base/errors.ts';
import { CALENDAR_REACH, type LogReach, PLAN_ENTRY } from '../../../src/wire/settings/calendar-calls.ts';
import { isStanding, type Payment } from './app-store.ts';
import { ask, type Hero } from './hero.ts';
import type { Life } from './life.ts';
import { tollOf } from './live-features.ts';
import type { NotedCall } from './players.ts';

/** The feasts of a life begin and end this long after its start. */
const FEASTS_MS = [
  [3_000, 7_000],
  [11_000, 18_000],
  [25_000, 40_000],
] as const;

export interface Feast {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Plans a life's events, and waits until each log has them. Later logs must get them before their first player. */
export async function planFeasts(life: Life): Promise<readonly Feast[]> {
  const feasts = FEASTS_MS.map(([from, until]) => ({ fromMs: life.nowMs + from, untilMs: life.nowMs + until }));
  for (const { fromMs, untilMs } of feasts) {
    const [from, until] = [fromMs, untilMs].map((ms) => new Date(ms).toISOString());
    await life.desk.valueOf(PLAN_ENTRY, { values: { 'tuning.isFeast': true }, from, until });
  }
  await life.until('each log has the feasts', async () =>
    (await life.desk.valueOf<readonly LogReach[]>(CALENDAR_REACH, null)).every(({ hasLatest }) => hasLatest),
  );
  return feasts;
}

/** Changes two settings for good, in one entry. */
export function decree({ desk }: Life, { note }: NotedCall): Promise<Outcome<unknown>> {
  const values = { 'tuning.edict': note, 'tuning.toll': tollOf(note) };
  return desk.ask(PLAN_ENTRY, { title: `edict ${note}`, values }) as Promise<Outcome<unknown>>;
}

/** Begins an order, and pays it. */
export async function buy(
  life: Life,
  { note }: NotedCall,
  hero: Hero,
  all: readonly Hero[],
): Promise<Outcome<unknown>> {
  const outcome = await ask(hero, 'purchases.begin', { product: 'pouch', store: 'app' });
  if (outcome.kind !== 'done') return outcome;
  const { tag } = outcome.value as { readonly tag: string };
  const payment: Payment = { receipt: `receipt-${note}`, buyer: hero.player, tag, state: 'paid' };
  life.setting.payments.push(payment);
  await bring(life, payment, [hero, ...all]);
  return outcome;
}

/** The store takes a payment back, or ends its dispute in the studio's favour. */
export async function reverse(life: Life, all: readonly Hero[]): Promise<Outcome<unknown>> {
  const { payments, random } = life.setting;
  const payment = random.pick(payments.filter(({ state }) => state !== 'refunded').slice(-4));
  if (payment === undefined) return { kind: 'unavailable', retryAfterMs: 0 };
  payment.state = !isStanding(payment) ? 'reinstated' : random.chance(1, 2) ? 'refunded' : 'disputed';
  await bring(life, payment, all);
  return { kind: 'done', value: null };
}

/** Anybody may bring a receipt, also a stranger. If nobody does, the world learns of it from the store's list. */
async function bring({ setting }: Life, { receipt }: Payment, heroes: readonly Hero[]): Promise<void> {
  const hero = setting.random.pick(heroes);
  if (hero && setting.random.chance(5, 6)) await ask(hero, 'purchases.redeem', { store: 'app', receipt });
}
