// Undo: takes back what players gained from an exploit, once per player, and returns it if that was a mistake.
//
// `bluemarble world undo` traces the exploit through the audit log and saves a plan here. Staff review it, and a second
// person approves it. Then one staff call per player carries it out. Guarantee: linearizable, in the log of `holdings`.
// 1. Nothing is taken before the plan's current revision is approved. Nobody loses more than planned, even on retries.
// 2. Goods locked in letters, lots and offers wait until they're free. Goods that the player no longer has aren't
//    taken.
// 3. Taken goods can be given back once, as exactly the same gold and items.
// Worlds with a catalogue run `item-undo.ts`, which shares these rules. Only its losses have stacks and properties.
import { amountWithin, firstWithin, noteLimit } from '../base/reached-limits.ts';
import {
  call,
  type ContextOf,
  feature,
  ledger,
  type ObjectOf,
  push,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { GOLD_MAX, HELD_ITEMS_MAX } from '../wire/calls/calls.ts';
import type { Stacks } from '../wire/economy/goods.ts';
import { CARRIED_ITEMS_MAX } from '../wire/economy/journeys.ts';
import { verdicts } from './taint/verdicts.ts';
import type { Holder, Stake } from '../world/ledger/ledger.ts';
import { homeHooksOf } from '../world/division/home-hooks.ts';
import type { WideTravel } from '../world/shards/older/transfers.ts';
import { WrittenRows } from '../authoring/core/rows.ts';
import { lostNumbers } from '../world/rewinds/lost-numbers.ts';

export const PLANS_MAX = 100;
/** All plans together hold this many losses. One staff call for each takes some minutes in total. */
export const LOSSES_MAX = 20_000;
/** One call carries this many losses, so that it fits in a command. */
export const LOSSES_AT_ONCE = 50;
/** The losses in one call have at most this many items in total. */
export const ITEMS_AT_ONCE = 2_000;
/** One call takes at most this many items, which is how many can move between shards at once. */
export const TAKEN_AT_ONCE: number = CARRIED_ITEMS_MAX;
const UNFINISHED_MAX = 20;
/** One entry deletes only this many losses, because every other command waits for it. */
const FORGOTTEN_AT_ONCE = 1_000;
const DAY_MS = 86_400_000;
const DRAFT_MS: number = 30 * DAY_MS;
/** Staff have this long to correct a mistake. */
const DONE_MS: number = 365 * DAY_MS;
export const TEXT_MAX = 400;

const gold = t.int(0, GOLD_MAX);
const items = t.items(HELD_ITEMS_MAX);
const things = t.list(t.object({ id: t.int, kind: t.text(1_000) }), HELD_ITEMS_MAX);
const numbered = { plan: t.int(1) };
const one = { ...numbered, player: t.player };
const planned = {
  player: t.player,
  verdict: t.word(...verdicts),
  gold,
  items,
  /** The player gets this gold back, because they paid for the items that are taken. */
  refund: gold,
  /** Describes what the player did, for the reviewers. */
  evidence: t.text(TEXT_MAX),
};
export type PlannedLoss = ObjectOf<typeof planned> & { readonly stacks?: Stacks; readonly stacksRefund?: Stacks };
/** `planned` means that nothing was tried yet. `waiting` means that some goods are locked. */
const state = t.word('planned', 'waiting', 'done', 'given-back');
const loss = { ...planned, state, tries: t.int, goldLeft: gold, itemsLeft: items, goldTaken: gold, itemsTaken: things };
export type StackColumn = 'stacks' | 'stacksLeft' | 'stacksTaken' | 'stacksRefund';
export type Loss = ObjectOf<typeof loss> & Partial<Readonly<Record<StackColumn, Stacks>>>;
const plan = {
  plan: t.id,
  /** Describes what went wrong, in words. */
  cause: t.text(TEXT_MAX),
  /** The audit log records this reason. It's empty until the plan is approved. */
  why: t.text(TEXT_MAX),
  /** The players see this text. */
  text: t.text(TEXT_MAX),
  /** Rises with each change, so that people approve exactly what they saw. */
  revision: t.int,
  isApproved: t.flag,
  players: t.int,
  /** The plan has this many players once it's fully saved. */
  planned: t.int,
  /** Counts the players who may still lose something. */
  left: t.int,
  /** Counts the possible accomplices whom nobody has judged. */
  unjudged: t.int,
  madeAtMs: t.int,
};
export type Plan = ObjectOf<typeof plan>;

const desk = feature('linearizable', {
  ledger,
  plans: table({ ...plan, forgottenAtMs: t.time }),
  /** Losses are ordered by plan, then by player. */
  losses: table({ plan: t.int.key, ...loss, player: t.player.key.index }),
  taken: push({ plan: t.int, gold, items, text: plan.text }),
  givenBack: push({ plan: t.int, gold, items }),
});
export type Desk = Omit<ContextOf<typeof desk>, 'player'>;
export type LossRow = Loss & {
  readonly plan: number;
  readonly stacksRefunded?: Stacks;
  readonly propsTaken?: readonly { readonly id: number; readonly props: string }[];
};
type LossKey = Pick<LossRow, 'plan' | 'player'>;
type Reading = { readonly losses: Pick<Desk['losses'], 'all' | 'by'>; readonly plans: Pick<Desk['plans'], 'get'> };
interface HeldLoss {
  readonly row: LossRow;
  readonly holder: Holder;
}
interface ShownLoss {
  readonly plan: number;
  readonly gold: number;
  readonly items: Loss['itemsTaken'];
  readonly text: string;
  readonly isGivenBack: boolean;
}

const calls = desk
  .commandsBy('operator', {
    open: call(
      { takes: { cause: plan.cause, planned: plan.planned }, returns: { plan: t.int }, refuses: ['too-many-plans'] },
      ({ plans, losses, now, here }, { cause, planned }) => {
        const draft = plans.all().find(({ isApproved, forgottenAtMs }) => !isApproved && forgottenAtMs > now);
        const isFull = plans.count >= PLANS_MAX;
        if (isFull && draft === undefined) return reject('too-many-plans');
        // People try several causes before they find the right one: the oldest draft makes room.
        if (draft !== undefined && (isFull || losses.count > LOSSES_MAX / 2)) {
          noteLimit('undo-drafts');
          plans.update(draft.plan, { forgottenAtMs: now });
        }
        const counts = { revision: 0, players: 0, left: 0, unjudged: 0 };
        WrittenRows.skipIds(plans, lostNumbers(here));
        return plans.insert({
          cause,
          planned,
          why: '',
          text: '',
          isApproved: false,
          ...counts,
          madeAtMs: now,
          forgottenAtMs: now + DRAFT_MS,
        });
      },
    ),
    /** Adds losses, or replaces those of the same players. */
    add: call(
      {
        takes: { ...numbered, losses: t.list(t.object(planned), LOSSES_AT_ONCE) },
        refuses: ['no-such-plan', 'already-approved', 'too-many-players'],
      },
      (desk, { plan, losses }) => {
        const refused = addLosses(desk, plan, losses);
        if (refused) return reject(refused);
      },
    ),
    /** Once a plan is approved, staff can only clear players. Nothing more is taken from a cleared player. */
    judge: call(
      { takes: { ...one, isGuilty: t.flag }, refuses: ['not-in-plan', 'already-approved'] },
      (desk, { plan, player, isGuilty }) => {
        const row = desk.losses.get({ plan, player });
        if (row === undefined) return reject('not-in-plan');
        if (desk.plans.get(plan)?.isApproved !== true)
          return change(desk, row, { ...row, verdict: isGuilty ? 'guilty' : 'cleared' });
        if (isGuilty) return reject('already-approved');
        change(desk, row, {
          ...withNothingLeft(row),
          verdict: 'cleared',
          state: row.state === 'given-back' ? 'given-back' : 'done',
        });
      },
    ),
    approve: call(
      {
        takes: { ...numbered, revision: t.int, why: plan.why, text: plan.text },
        refuses: ['no-such-plan', 'not-complete', 'changed-since', 'not-judged'],
      },
      ({ plans, now }, { plan, revision, why, text }) => {
        const found = plans.get(plan);
        if (found === undefined) return reject('no-such-plan');
        if (found.isApproved) return;
        // The command that saved the plan was interrupted.
        if (found.players < found.planned) return reject('not-complete');
        if (found.revision !== revision) return reject('changed-since');
        if (found.unjudged > 0) return reject('not-judged', `${found.unjudged} possible helpers`);
        plans.update(plan, { isApproved: true, why, text, forgottenAtMs: now + DONE_MS });
      },
    ),
    /**
     * Takes a player's remaining loss. The arguments list it so that shards can fetch it. They aren't called `gold` and
     * `items`, because those count against staff's daily limits, and this gives nothing.
     */
    take: call(
      {
        takes: { ...one, goldLeft: gold, itemsLeft: t.items(TAKEN_AT_ONCE) },
        returns: { gold, items, left: t.int },
        refuses: ['not-in-plan', 'not-approved', 'not-open'],
        spends: ({ player, goldLeft, itemsLeft }) => ({ player, gold: goldLeft, items: itemsLeft, isAtMost: true }),
      },
      (desk, { plan, player, goldLeft, itemsLeft }) => {
        const due = dueLoss(desk, { plan, player });
        if (typeof due === 'string') return reject(due);
        const after = takeFrom(desk.ledger, due.holder, due.row, { gold: goldLeft, items: itemsLeft });
        const { left, ...goods } = settle(desk, due, after);
        const taken = { plan, ...goods };
        if (taken.gold > 0 || taken.items.length > 0) desk.tell(player, 'taken', { ...taken, text: due.text });
        return { ...taken, left };
      },
    ),
    giveBack: call(
      {
        takes: one,
        returns: { gold, items },
        refuses: ['not-in-plan', 'nothing-taken', 'not-open', 'too-much-gold', 'too-many-items'],
      },
      (desk, { plan, player }) => {
        const found = takenLoss(desk, { plan, player });
        if (typeof found === 'string') return reject(found);
        const { row, holder } = found;
        const refused = desk.ledger.roomRefusal(holder, { gold: row.goldTaken, items: row.itemsTaken.length });
        if (refused !== undefined) return reject(refused);
        const back = giveBack(desk, found);
        desk.tell(player, 'givenBack', back);
        return back;
      },
    ),
  })
  .queriesBy('operator', {
    plans: call({ takes: { after: t.int }, returns: t.list(t.object(plan), PLANS_MAX) }, ({ plans, now }, { after }) =>
      plans.all(after).filter(({ forgottenAtMs }) => forgottenAtMs > now),
    ),
    /** Lists a plan's losses, ordered by player. */
    losses: call(
      { takes: { ...numbered, after: t.int }, returns: t.list(t.object(loss), LOSSES_AT_ONCE) },
      (desk, { plan, after }) => lossesOf(desk, plan, after),
    ),
    /** Lists approved plans with players who may still lose something. `status` shows them. */
    unfinished: call({ returns: t.list(t.object({ plan: t.int, left: t.int }), UNFINISHED_MAX) }, ({ plans }) => {
      const unfinished = plans.all().filter(({ isApproved, left }) => isApproved && left > 0);
      return firstWithin(unfinished, UNFINISHED_MAX, 'listed-rows', 'undo');
    }),
  })
  .queries({
    /** Lists what was taken from the player, and why. */
    mine: call(
      {
        returns: t.list(
          t.object({ plan: t.int, gold, items: things, text: plan.text, isGivenBack: t.flag }),
          PLANS_MAX,
        ),
      },
      (desk) => takenFrom(desk, desk.player).map(({ shown }) => shown),
    ),
  })
  .at('plans.forgottenAtMs', ({ plans, losses, now }, { plan }) => {
    const some = losses.all({ plan, player: 0 }, FORGOTTEN_AT_ONCE).filter((row) => row.plan === plan);
    for (const { player } of some) losses.delete({ plan, player });
    if (some.length < FORGOTTEN_AT_ONCE) plans.delete(plan);
    else plans.update(plan, { forgottenAtMs: now + 1_000 });
  });

export const undo: StockFeature<typeof calls> = fetchingRefunds(stockFeature('undo', calls), (row) => ({
  furtherGold: refundedFor(row),
}));

export const undoCalls: typeof calls = calls;
export const undoColumns = { gold, items, numbered, one, planned, loss, text: plan.text } as const;

/** Makes shards without homes fetch the refund that `giveBack` takes back. `spends` can't, because it sees no rows. */
export function fetchingRefunds<Made extends { readonly commands: object }>(
  made: Made,
  refundOf: (row: LossRow) => WideTravel,
): Made {
  const travels = (key: LossKey, desk?: { readonly reading: Pick<Desk, 'losses'> }): WideTravel => {
    const row = desk?.reading.losses.get(key);
    return { player: key.player, ...(row !== undefined && row.state !== 'given-back' && refundOf(row)) };
  };
  const commands = made.commands as Readonly<Record<string, object>>;
  return { ...made, commands: { ...commands, giveBack: { ...commands['giveBack'], travels } } };
}

/** Returns as much of a refund as can move, and reports the rest. A try without the player's goods reports nothing. */
export function refundWithin(desk: Pick<Desk, 'here'>, refund: number, max: number): number {
  return homeHooksOf(desk)?.isLacking === true ? Math.min(refund, max) : amountWithin(refund, max, 'undo-refunds');
}

export function addLosses(
  state: Desk,
  number: number,
  losses: readonly PlannedLoss[],
): 'no-such-plan' | 'already-approved' | 'too-many-players' | undefined {
  const found = state.plans.get(number);
  if (found === undefined) return 'no-such-plan';
  if (found.isApproved) return 'already-approved';
  if (state.losses.count + losses.length > LOSSES_MAX) return 'too-many-players';
  for (const each of losses) {
    const nothing = { state: 'planned', tries: 0, goldTaken: 0, itemsTaken: [] } as const;
    change(state, state.losses.get({ plan: number, player: each.player }), {
      ...each,
      ...nothing,
      plan: number,
      goldLeft: each.gold,
      itemsLeft: each.items,
    });
  }
  return undefined;
}

/** Returns a loss that may be taken now, with the plan's text for players. */
export function dueLoss(
  { plans, losses, ledger: held }: Desk,
  key: LossKey,
): (HeldLoss & { readonly text: string }) | 'not-in-plan' | 'not-approved' | 'not-open' {
  const [found, row, holder] = [plans.get(key.plan), losses.get(key), held.holderForStaff(key.player)];
  if (found === undefined || row === undefined || row.verdict === 'cleared') return 'not-in-plan';
  if (!found.isApproved) return 'not-approved';
  return holder === undefined ? 'not-open' : { row, holder, text: found.text };
}

/** Pays the refund for what was just taken, and stores the loss. Returns what was taken, and how much is left. */
export function settle(state: Desk, { row, holder }: HeldLoss, after: LossRow): Stake & { readonly left: number } {
  state.ledger.move(state.ledger.mint, holder.gold, refundedFor(after) - refundedFor(row));
  change(state, row, after);
  return {
    gold: after.goldTaken - row.goldTaken,
    items: after.itemsTaken.slice(row.itemsTaken.length).map(({ id }) => id),
    left: after.goldLeft + after.itemsLeft.length + (after.stacksLeft?.length ?? 0),
  };
}

/** Returns a loss that can be given back. */
export function takenLoss(
  { losses, ledger: held }: Desk,
  key: LossKey,
): HeldLoss | 'not-in-plan' | 'nothing-taken' | 'not-open' {
  const [row, holder] = [losses.get(key), held.holderForStaff(key.player)];
  if (row === undefined) return 'not-in-plan';
  if (row.state === 'given-back' || !hasLost(row)) return 'nothing-taken';
  return holder === undefined ? 'not-open' : { row, holder };
}

/** Returns the taken gold and items to a player who has room for them. */
export function giveBack(state: Desk, { row, holder }: HeldLoss): Stake & { readonly plan: number } {
  state.ledger.admit(holder, { gold: row.goldTaken, items: row.itemsTaken });
  // The player gets the items back, so take the refund back.
  state.ledger.move(holder.gold, state.ledger.mint, refundWithin(state, refundedFor(row), holder.gold.balance));
  change(state, row, { ...withNothingLeft(row), state: 'given-back' });
  return { plan: row.plan, gold: row.goldTaken, items: row.itemsTaken.map(({ id }) => id) };
}

/** Returns the page of a plan's losses that follows a player. */
export function lossesOf({ losses }: Reading, number: number, player: number): readonly LossRow[] {
  return losses.all({ plan: number, player }, LOSSES_AT_ONCE).filter((row) => row.plan === number);
}

/** Returns the losses by which a player has lost something, each also as the player sees it. */
export function takenFrom(
  { losses, plans }: Reading,
  player: number,
): readonly { readonly row: LossRow; readonly shown: ShownLoss }[] {
  return losses
    .by('player', player)
    .filter(hasLost)
    .map((row) => {
      const lost = { plan: row.plan, gold: row.goldTaken, items: row.itemsTaken };
      const isGivenBack = row.state === 'given-back';
      return { row, shown: { ...lost, isGivenBack, text: plans.get(row.plan)?.text ?? '' } };
    });
}

function hasLost({ goldTaken, itemsTaken, stacksTaken = [] }: LossRow): boolean {
  return goldTaken + itemsTaken.length + stacksTaken.length > 0;
}

function withNothingLeft(row: LossRow): LossRow {
  return { ...row, goldLeft: 0, itemsLeft: [], ...(row.stacksLeft === undefined ? {} : { stacksLeft: [] }) };
}

/** Takes the free goods, and leaves locked ones for a later try. The player no longer has the rest. */
export function takeFrom(ledger: Desk['ledger'], holder: Holder, row: LossRow, asked: Stake): LossRow {
  const gold = Math.min(asked.gold, row.goldLeft);
  const goldTaken = Math.min(gold, holder.gold.balance);
  const own = asked.items
    .flatMap((id) => ledger.rows.item(id) ?? [])
    .filter(({ id, owner }) => owner === row.player && row.itemsLeft.includes(id));
  const free = own.filter(({ lockedIn }) => lockedIn === 0).map(({ id, kind }) => ({ id, kind }));
  ledger.move(holder.gold, ledger.mint, goldTaken);
  for (const { id } of free) ledger.burn(id);
  const away = ledger.others?.lockedElsewhere?.(row.player);
  const goldLeft = row.goldLeft - gold + Math.min(gold - goldTaken, holder.goldLocked.balance + (away?.gold ?? 0));
  const isAway = (id: number): boolean => away?.items.includes(id) === true;
  const locked = own.flatMap(({ id, lockedIn }) => (lockedIn === 0 ? [] : [id]));
  const itemsLeft = [...row.itemsLeft.filter((id) => !asked.items.includes(id) || isAway(id)), ...locked];
  const state = goldLeft + itemsLeft.length + (row.stacksLeft?.length ?? 0) === 0 ? 'done' : 'waiting';
  return {
    ...row,
    goldLeft,
    itemsLeft,
    tries: row.tries + 1,
    state,
    goldTaken: row.goldTaken + goldTaken,
    itemsTaken: [...row.itemsTaken, ...free],
  };
}

function refundedFor(row: LossRow): number {
  return takenShareOf(row, row.refund);
}

/**
 * Returns the share of a refund for the goods that were taken. The player was already paid for any that they sold. Each
 * kind of stack weighs as much as an item.
 */
export function takenShareOf({ items, itemsTaken, stacks = [], stacksTaken = [] }: LossRow, refund: number): number {
  const taken = stacks.reduce(
    (sum, { kind, count }) => sum + (stacksTaken.find((each) => each.kind === kind)?.count ?? 0) / count,
    itemsTaken.length,
  );
  return taken === 0 ? 0 : Math.floor((refund * taken) / (items.length + stacks.length));
}

/** Stores a loss, and updates its plan's counts. */
function change({ plans, losses }: Desk, before: LossRow | undefined, after: LossRow): void {
  const found = plans.get(after.plan);
  if (found === undefined) return;
  const more = (counts: (row: LossRow) => boolean): number =>
    Number(counts(after)) - Number(before !== undefined && counts(before));
  losses.put(after);
  plans.update(after.plan, {
    revision: found.revision + 1,
    players: found.players + more(() => true),
    left: found.left + more(mayLose),
    unjudged: found.unjudged + more(({ verdict }) => verdict === 'perhaps'),
  });
}

function mayLose({ verdict, state, gold, items, refund, stacks = [] }: LossRow): boolean {
  return (
    verdict !== 'cleared' &&
    (state === 'planned' || state === 'waiting') &&
    (gold > 0 || items.length > 0 || stacks.length > 0 || refund > 0)
  );
}
