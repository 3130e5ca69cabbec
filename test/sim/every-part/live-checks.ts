// Judges the settings, purchases, seasons and shares of a world at rest. `goods` in `checks.ts` counts what they pay.
import assert from 'node:assert/strict';
import { isStanding } from './app-store.ts';
import { type Census, count, marksOf, rowsOf, type Standings } from './census.ts';
import { fateOf, type Known, mayBeUndone, SKEW_MS_MAX } from './fates.ts';
import { JUNK_ROWS_MAX, pointsOf, tollOf } from './live-features.ts';
import type { Mark } from './marks.ts';

export const LIVE_CHECKS = { settings, purchases, seasons, shares };

export interface Debt {
  readonly player: number;
  readonly count: number;
}

/** The calendar has each confirmed entry once. Each rule has seen one whole entry, and the events of its own time. */
function settings(census: Census, { calls, dropped, feasts }: Known): void {
  const entries = ['$calendar.open', '$calendar.past']
    .flatMap((table) => rowsOf<{ entry: number; title: string }>(census, table))
    .filter(({ title }) => title !== '')
    .toSorted((a, b) => a.entry - b.entry)
    .map(({ title }) => Number(title.split(' ')[1]));
  const decrees = calls.filter(({ action }) => action.call === 'calendar.plan');
  for (const call of decrees) {
    const [fate, times] = [fateOf(call, dropped), entries.filter((each) => each === call.note).length];
    const allowed = fate === 'uncertain' ? [0, 1] : [Number(fate === 'done')];
    assert.ok(allowed.includes(times), `the calendar has edict ${call.note} ${times} times, which counts as ${fate}`);
  }
  for (const [note, marks] of Map.groupBy(marksOf(census), (mark) => mark.note)) {
    const { heard, paid, feasted, fasted } = Object.fromEntries(marks.map(({ step, value }) => [step, value]));
    if (heard === undefined) continue;
    const isPlanned = heard === 0 || entries.includes(heard) || decrees.some((it) => it.note === heard && it.mayBeLost);
    assert.ok(isPlanned && paid === tollOf(heard), `call ${note} has seen edict ${heard}, and the toll ${paid}`);
    const atMs = feasted ?? fasted ?? 0;
    const feast = feasts.find(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs);
    // The hub retires an event by its own clock, so a log whose clock is behind may lose it early.
    if (feast && calls.some((call) => call.note === note && call.endedMs >= feast.untilMs - SKEW_MS_MAX)) continue;
    assert.equal(feasted !== undefined, feast !== undefined, `call ${note} is wrong about the feast at ${atMs}`);
  }
  for (const [player, edicts] of census.edicts)
    for (const edict of edicts) assert.deepEqual({ player, edict }, { player, edict: { edict: entries.at(-1) ?? 0 } });
}

/** Each payment has one order, for its buyer and in its state. Events follow the goods, and debts take free gems. */
function purchases(census: Census, { payments, erased }: Known): void {
  const orders = rowsOf<{ id: string | null; player: number; state: string }>(census, 'purchases.orders');
  assert.deepEqual(
    orders.flatMap(({ id, player, state }) => (id === null ? [] : `${id} of ${player} is ${state}`)).toSorted(),
    payments
      .map((payment) => {
        const state = !isStanding(payment) ? 'refunded' : isKnown(census, payment.buyer) ? 'delivered' : 'paid';
        return `${payment.receipt} of ${payment.buyer} is ${state}`;
      })
      .toSorted(),
  );
  for (const player of census.views.keys()) {
    const thanks = count(census, { player, step: 'thanked' }) - count(census, { player, step: 'regretted' });
    const bought = payments.filter((payment) => payment.buyer === player && isStanding(payment)).length;
    assert.deepEqual({ player, thanks }, { player, thanks: bought });
  }
  for (const { player } of rowsOf<Debt>(census, 'purchases.debts'))
    assert.ok(erased.has(player) || !census.goods[`${player} has gems`], `player ${player} has gems, and owes some`);
}

/** A restore may have taken a buyer's account back. */
export function isKnown({ goods }: Census, player: number): boolean {
  return `${player} has gold` in goods;
}

/** All realms show the same final ranks for each ended season. Those count each point once, and have paid once. */
function seasons(census: Census, known: Known): void {
  const [standings = [], ...others] = census.standings.values();
  for (const other of others) assert.deepEqual(other, standings, 'two players see different rankings');
  for (const season of standings) checkPoints(census, known, season);
  const placed = marksOf(census).flatMap(({ step, player, times, value }) =>
    step.startsWith('placed') ? `${step}: rank ${value} for ${player}, ${times} times` : [],
  );
  const due = standings.flatMap(({ season, rows }) =>
    rows
      .map(({ rank, player }) => ({ player, prize: `placed in ${season}: rank ${rank} for ${player}, 1 times` }))
      // A ban or an erasure between the ranking and the payment drops the prize.
      .filter(({ player, prize }) => placed.includes(prize) || !known.barred.has(player)),
  );
  assert.deepEqual(placed.toSorted(), due.map(({ prize }) => prize).toSorted());
}

function checkPoints(census: Census, { calls, undone, barred }: Known, standings: Standings): void {
  const { season, state, beginsAt, endsAt, rows } = standings;
  const story = `season ${season} is ${state} with ${JSON.stringify(rows)}`;
  const isInOrder = rows.every(({ rank, points }, at) => rank === at + 1 && points <= (rows[at - 1]?.points ?? points));
  assert.ok(state === 'final' && isInOrder, story);
  const scored = marksOf(census).filter(({ step }) => step === 'scored');
  const counted = scored.filter(({ value }) => beginsAt <= value && value < endsAt);
  // If one log goes back alone, the ranking keeps the points that it had sent.
  const lost = calls
    .filter((call) => call.action.part === 'seasons' && (call.mayBeLost || mayBeUndone(call, undone)))
    .filter((call) => scored.every(({ note }) => note !== call.note));
  for (const player of new Set([...rows, ...counted].map((each) => each.player))) {
    const sumOf = (all: readonly Pick<Mark, 'player' | 'note'>[]): number =>
      all.reduce((sum, each) => sum + (each.player === player ? pointsOf(each.note) : 0), 0);
    const [points = 0, ...further] = rows.flatMap((row) => (row.player === player ? row.points : []));
    if (points === 0 && barred.has(player)) continue;
    const [least, most] = [sumOf(counted), sumOf(counted) + sumOf(lost)];
    assert.ok(further.length === 0 && least <= points && points <= most, `${story}, but ${player} has won ${least}`);
  }
}

/** The greedy player keeps each row that they were granted, and has at most one share in each log. */
function shares(census: Census): void {
  for (const [feature, logs] of Object.entries(census.logsWithJunk)) {
    const marks = rowsOf<Mark>(census, `${feature}.marks`);
    const tidied = marks.flatMap(({ step, value }) => (step === 'tidied' ? value : []));
    const kept = marks.flatMap(({ step, note }) => (step === 'hoarded' && !tidied.includes(note) ? note : []));
    const rows = rowsOf<{ note: number }>(census, `${feature}.junk`).map(({ note }) => note);
    assert.deepEqual(
      { feature, rows: rows.toSorted((a, b) => a - b) },
      { feature, rows: kept.toSorted((a, b) => a - b) },
    );
    assert.ok(rows.length <= JUNK_ROWS_MAX * logs, `${logs} logs have granted ${rows.length} rows of ${feature}.junk`);
  }
}
