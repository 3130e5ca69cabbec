// Gives a new world two months of history in its charts, as a shard that has since left the world would.
import { openOwnSums } from '../../src/adapters/archive/open.ts';
import { Random } from '../../src/base/random.ts';
import { daysFrom } from '../../src/host/charts/economy-chart.ts';
import { DAY_MS, dayOf } from '../../src/wire/accounts/attendance-calls.ts';
import type { AuditLine, Fact } from '../../src/wire/staff/audit-log.ts';
import type { PlayerDay } from '../../src/wire/staff/daily-sums.ts';
import { batchOf, valueOf } from './archive-contract.ts';

/** Each rule's usual gold a day. A negative amount is destroyed. */
const RULES = {
  'hunt.loot': 42_000,
  'quests.claim': 9_000,
  time: 2_500,
  'quests.repair': -21_000,
  'vendor.buy': -17_000,
};
const PRODUCTS = [
  { store: 'stripe', product: 'gems_550', currency: 'USD', amount: 499 },
  { store: 'steam', product: 'mount', currency: 'USD', amount: 1_499 },
  { store: 'google', product: 'gems_550', currency: 'JPY', amount: 700 },
  { store: 'apple', product: '=1+1', currency: 'EUR', amount: 499 },
];
export const EXPLOITED_GOLD = 160_000;

/** `quests.claim` paid far too much yesterday. */
export async function addPast(folder: string, world: string): Promise<void> {
  const [random, today] = [new Random('past'), dayOf(Date.now())];
  const days = daysFrom(today - 60, today - 1);
  const [lines, playerDays] = [[] as AuditLine[], [] as PlayerDay[]];
  for (const [age, day] of days.entries()) {
    const atMs = (day + 0.5) * DAY_MS;
    const scale = (0.6 + age / 100) * (day % 7 === 2 || day % 7 === 3 ? 1.3 : 1);
    const about = (usual: number): number => Math.round((usual * scale * random.integer(90, 110)) / 100);
    const add = (call: string, more: Partial<AuditLine>): number =>
      lines.push({ order: lines.length + 1, atMs, call, player: 1, commandId: '', moves: [], ...more });
    for (const [call, usual] of Object.entries(RULES)) {
      const gold = call === 'quests.claim' && day === today - 1 ? EXPLOITED_GOLD : about(Math.abs(usual));
      add(call, { moves: [{ ...(usual > 0 ? { from: 0, to: 1 } : { from: 1, to: 0 }), isLocked: false, gold }] });
    }
    const facts = Array.from({ length: about(40) }, (_, at): Fact => {
      const sold = PRODUCTS[at % PRODUCTS.length];
      const refund = random.integer(1, 25) === 1 && { refundedAtMs: atMs, refundedAmount: sold?.amount ?? 0 };
      const row = { ...sold, isSandbox: 'false', paidAtMs: atMs, ...refund };
      return { of: 'purchases.orders', key: 1_000 * day + at, row };
    });
    add('', { facts });
    const back = (later: number, usual: number): number | null => (age < later ? null : about(usual));
    const counts = { back1: back(1, 160), back7: back(7, 70), back30: back(30, 25) };
    playerDays.push({ day, players: about(3_000), newPlayers: about(400), highest: 0, ...counts });
  }
  const sums = await openOwnSums({ folder, world });
  valueOf(await sums.take(batchOf(lines, 0, 'former-shard')));
  valueOf(await sums.keepPlayerDays(playerDays));
  await sums.close();
}
