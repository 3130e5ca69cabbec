// Decides when to ask a store: about a receipt, about its list of changes, and to finish an order.
//
// A webhook or a list only adds a row to `questions`. That row stays until the store has answered, so an effect that
// gives up loses nothing. Each list overlaps the one before, and a restored world reads on from its own position.
import { noteLimit } from '../../base/reached-limits.ts';
import type { EffectOutcome } from '../../world/sagas/effects.ts';
import {
  changeOrder,
  DAY_MS,
  type Desk,
  HOUR_MS,
  type InShop,
  MINUTE_MS,
  type Order,
  SECOND_MS,
} from './purchase-tables.ts';
import { recordAnswer } from './store-answers.ts';
import { type Jobs, starterOf } from './store-effects.ts';

export const LIST_EVERY_MS: number = 15 * MINUTE_MS;
/** A store may list a change late, and its clock may differ from ours. */
const LIST_OVERLAP_MS: number = HOUR_MS;
/** A list waits while a store has this many open questions. */
export const QUESTIONS_MAX = 1_000;
/** A question is dropped after this time without an answer. */
export const QUESTION_MS_MAX: number = 30 * DAY_MS;
/** An effect gives up after an hour. If even its outcome is lost, its work begins again after this time. */
const OUTCOME_MS_MAX: number = 2 * HOUR_MS;

type Question = NonNullable<ReturnType<Desk['questions']['get']>>;
type List = NonNullable<ReturnType<Desk['lists']['get']>>;
/** The rule for the outcome of a store's job. */
export type Finished<Job extends keyof Jobs> = (
  desk: InShop,
  store: string,
  outcome: EffectOutcome<Jobs[Job][1]>,
  input: Jobs[Job][0],
) => void;

/** Makes sure that the store answers about this receipt from now on. */
export function question(
  { questions, now }: Desk,
  key: Pick<Question, 'store' | 'receipt'>,
  staff?: Pick<Question, 'buyer'>,
): void {
  const known = questions.get(key);
  const by = {
    isByStaff: staff !== undefined || known?.isByStaff === true,
    buyer: staff?.buyer ?? known?.buyer ?? null,
  };
  if (known !== undefined && known.askedAtMs !== null) questions.update(key, { ...by, isOutdated: true });
  else
    questions.put({
      store: key.store,
      receipt: key.receipt,
      ...by,
      isOutdated: false,
      sinceMs: known?.sinceMs ?? now,
      askAtMs: now,
    });
}

export function askStore(desk: Desk, { store, receipt, sinceMs }: Question): void {
  const { questions, now } = desk;
  if (now > sinceMs + QUESTION_MS_MAX) {
    noteLimit('effect-tries', `purchases.${store}Ask`);
    return void questions.delete({ store, receipt });
  }
  starterOf(desk, store, 'Ask')?.start({ receipt, askedAtMs: now });
  questions.update({ store, receipt }, { askedAtMs: now, isOutdated: false, askAtMs: now + OUTCOME_MS_MAX });
}

export const takeAnswer: Finished<'Ask'> = (desk, store, outcome, { receipt, askedAtMs }) => {
  const { questions, now } = desk;
  const known = questions.get({ store, receipt });
  const asked = { store, receipt, askedAtMs, claimant: known?.buyer ?? null, isByStaff: known?.isByStaff === true };
  const recorded = outcome.kind === 'done' ? recordAnswer(desk, asked, outcome.value) : undefined;
  if (known?.askedAtMs !== askedAtMs) return;
  const isAnswered = outcome.kind === 'done' || (outcome.kind === 'rejected' && outcome.reason === 'no-such-order');
  if (isAnswered && !known.isOutdated && recorded !== 'outdated') questions.delete(known);
  else questions.update(known, { askedAtMs: null, askAtMs: now + (isAnswered ? SECOND_MS : MINUTE_MS) });
};

/** Begins to read a store's list, unless the world does already. With `sinceMs`, it reads again from that time. */
export function followList({ lists, now }: Desk, store: string, sinceMs?: number): void {
  const known = lists.get(store);
  if (known !== undefined && sinceMs === undefined) return;
  const first = Math.min(sinceMs ?? Infinity, known?.sinceMs ?? Math.max(0, now - LIST_OVERLAP_MS));
  lists.put({ store, sinceMs: first, skip: 0, askedAtMs: 0, readAtMs: now });
}

export function readList(desk: InShop, list: List): void {
  const { shop, lists, questions, now } = desk;
  // A publish may have added a store. A restore to before its first order must find its list's position, too.
  for (const name of shop.outlets.keys())
    if (lists.get(name) === undefined) followList(desk, name, Math.max(0, list.readAtMs - LIST_OVERLAP_MS));
  const [{ store }, starter] = [list, starterOf(desk, list.store, 'List')];
  // A publish has removed the store. If it returns, its list goes on from the same time.
  if (starter === undefined) return void lists.update(store, { readAtMs: now + HOUR_MS });
  if (questions.countBy('store', store) >= QUESTIONS_MAX)
    return void lists.update(store, { readAtMs: now + 5 * SECOND_MS });
  const untilMs = list.untilMs ?? now;
  starter.start({ ...list, untilMs, askedAtMs: now });
  lists.update(store, { untilMs, askedAtMs: now, readAtMs: now + OUTCOME_MS_MAX });
}

export const takeList: Finished<'List'> = (desk, store, outcome, asked) => {
  const { lists, orders, now } = desk;
  if (lists.get(store)?.askedAtMs !== asked.askedAtMs) return;
  const anew = { untilMs: null, page: null, skip: 0, readAtMs: now + LIST_EVERY_MS };
  // The store may have forgotten its page.
  if (outcome.kind !== 'done') return void lists.update(store, anew);
  const { paid, other, isCut, next, isPretend } = outcome.value;
  if (isPretend) return void lists.delete(store);
  // A disputed order that is listed as paid may have won its dispute.
  const isRecorded = (receipt: string): boolean =>
    orders.by('name', receipt).some((order) => order.store === store && (order.standing ?? 'disputed') !== 'disputed');
  for (const receipt of [...paid.filter((each) => !isRecorded(each)), ...other]) question(desk, { store, receipt });
  // Two starts in one millisecond couldn't be told apart.
  if (isCut) lists.update(store, { skip: asked.skip + paid.length + other.length, readAtMs: now + 1 });
  else if (next !== null) lists.update(store, { page: next, skip: 0, readAtMs: now + 1 });
  else lists.update(store, { ...anew, sinceMs: Math.max(asked.sinceMs, asked.untilMs - LIST_OVERLAP_MS) });
};

export function finishOrder(desk: Desk, order: Order): void {
  const [{ receipt, player, paidAtMs }, { now }] = [order, desk];
  const isOpen = receipt !== null && player !== null && now < (paidAtMs ?? 0) + QUESTION_MS_MAX;
  if (isOpen) starterOf(desk, order.store, 'Finish')?.start({ ...order, receipt, buyer: player });
  changeOrder(desk, order, { finishAtMs: isOpen ? now + DAY_MS + HOUR_MS : null });
}

export const takeFinish: Finished<'Finish'> = (desk, _store, { kind }, input) => {
  const order = desk.orders.get(input.order);
  if (order === undefined || order.finishAtMs === null) return;
  changeOrder(
    desk,
    order,
    kind === 'done' ? { isFinished: true, finishAtMs: null } : { finishAtMs: desk.now + MINUTE_MS },
  );
};
