// Undo: takes back what players gained from an exploit, once per player, and returns it if that was a mistake.
//
// `bluemarble undo` traces the exploit through the audit log and saves a plan here. Staff review it, and a second
// person approves it. Then one staff call per player carries it out. Guarantee: linearizable, in the log of `holdings`.
// 1. Nothing is taken before the plan's current revision is approved. Nobody loses more than planned, even on retries.
// 2. Goods locked in letters, lots and offers wait until they're free. Goods that the player no longer has aren't
//    taken.
// 3. Taken goods can be given back once, as exactly the same gold and items.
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
import { GOLD_MAX, HELD_ITEMS_MAX } from '../wire/calls.ts';
import { CARRIED_ITEMS_MAX } from '../wire/journeys.ts';
import { verdicts } from './taint/verdicts.ts';
import type { Holder, Stake } from '../world/ledger/ledger.ts';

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
const TEXT_MAX = 400;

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
export type PlannedLoss = ObjectOf<typeof planned>;
/** `planned` means that nothing was tried yet. `waiting` means that some goods are locked. */
const state = t.word('planned', 'waiting', 'done', 'given-back');
const loss = { ...planned, state, tries: t.int, goldLeft: gold, itemsLeft: items, goldTaken: gold, itemsTaken: things };
export type Loss = ObjectOf<typeof loss>;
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
type Desk = Omit<ContextOf<typeof desk>, 'player'>;
type Row = ReturnType<Desk['losses']['update']>;

const calls = desk
  .commandsBy('operator', {
    open: call(
      { takes: { cause: plan.cause, planned: plan.planned }, returns: { plan: t.int }, refuses: ['too-many-plans'] },
      ({ plans, losses, now }, { cause, planned }) => {
        const draft = plans.all().find(({ isApproved, forgottenAtMs }) => !isApproved && forgottenAtMs > now);
        const isFull = plans.count >= PLANS_MAX;
        if (isFull && draft === undefined) return reject('too-many-plans');
        // People try several causes before they find the right one: the oldest draft makes room.
        if (draft !== undefined && (isFull || losses.count > LOSSES_MAX / 2))
          plans.update(draft.plan, { forgottenAtMs: now });
        const counts = { revision: 0, players: 0, left: 0, unjudged: 0 };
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
        const found = desk.plans.get(plan);
        if (found === undefined) return reject('no-such-plan');
        if (found.isApproved) return reject('already-approved');
        if (desk.losses.count + losses.length > LOSSES_MAX) return reject('too-many-players');
        for (const each of losses) {
          const nothing = { state: 'planned', tries: 0, goldTaken: 0, itemsTaken: [] } as const;
          change(desk, desk.losses.get({ plan, player: each.player }), {
            ...each,
            ...nothing,
            plan,
            goldLeft: each.gold,
            itemsLeft: each.items,
          });
        }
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
          ...row,
          verdict: 'cleared',
          goldLeft: 0,
          itemsLeft: [],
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
        const [found, row, holder] = [
          desk.plans.get(plan),
          desk.losses.get({ plan, player }),
          desk.ledger.holder(player),
        ];
        if (found === undefined || row === undefined || row.verdict === 'cleared') return reject('not-in-plan');
        if (!found.isApproved) return reject('not-approved');
        if (holder === undefined) return reject('not-open');
        const after = takeFrom(desk.ledger, holder, row, { gold: goldLeft, items: itemsLeft });
        change(desk, row, after);
        const taken = {
          plan,
          gold: after.goldTaken - row.goldTaken,
          items: after.itemsTaken.slice(row.itemsTaken.length).map(({ id }) => id),
        };
        if (taken.gold > 0 || taken.items.length > 0) desk.tell(player, 'taken', { ...taken, text: found.text });
        return { ...taken, left: after.goldLeft + after.itemsLeft.length };
      },
    ),
    giveBack: call(
      {
        takes: one,
        returns: { gold, items },
        refuses: ['not-in-plan', 'nothing-taken', 'not-open', 'too-much-gold', 'too-many-items'],
        spends: ({ player }) => ({ player }),
      },
      (desk, { plan, player }) => {
        const [row, holder] = [desk.losses.get({ plan, player }), desk.ledger.holder(player)];
        if (row === undefined) return reject('not-in-plan');
        if (row.state === 'given-back' || (row.goldTaken === 0 && row.itemsTaken.length === 0))
          return reject('nothing-taken');
        if (holder === undefined) return reject('not-open');
        const refused = desk.ledger.roomRefusal(holder, { gold: row.goldTaken, items: row.itemsTaken.length });
        if (refused !== undefined) return reject(refused);
        desk.ledger.admit(holder, { gold: row.goldTaken, items: row.itemsTaken });
        // The player gets the items back, so take the refund back.
        desk.ledger.move(holder.gold, desk.ledger.mint, Math.min(refundedFor(row), holder.gold.balance));
        change(desk, row, { ...row, state: 'given-back', goldLeft: 0, itemsLeft: [] });
        const back = { plan, gold: row.goldTaken, items: row.itemsTaken.map(({ id }) => id) };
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
      ({ losses }, { plan, after: player }) =>
        losses.all({ plan, player }, LOSSES_AT_ONCE).filter((row) => row.plan === plan),
    ),
    /** Lists approved plans with players who may still lose something. `status` shows them. */
    unfinished: call({ returns: t.list(t.object({ plan: t.int, left: t.int }), UNFINISHED_MAX) }, ({ plans }) =>
      plans
        .all()
        .filter(({ isApproved, left }) => isApproved && left > 0)
        .slice(0, UNFINISHED_MAX),
    ),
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
      ({ losses, plans, player }) =>
        losses
          .by('player', player)
          .filter(({ goldTaken, itemsTaken }) => goldTaken > 0 || itemsTaken.length > 0)
          .map((row) => ({
            ...{ plan: row.plan, gold: row.goldTaken, items: row.itemsTaken, isGivenBack: row.state === 'given-back' },
            text: plans.get(row.plan)?.text ?? '',
          })),
    ),
  })
  .at('plans.forgottenAtMs', ({ plans, losses, now }, { plan }) => {
    const some = losses.all({ plan, player: 0 }, FORGOTTEN_AT_ONCE).filter((row) => row.plan === plan);
    for (const { player } of some) losses.delete({ plan, player });
    if (some.length < FORGOTTEN_AT_ONCE) plans.delete(plan);
    else plans.update(plan, { forgottenAtMs: now + 1_000 });
  });

export const undo: StockFeature<typeof calls> = stockFeature('undo', calls);

/** Takes the free goods, and leaves locked ones for a later try. The player no longer has the rest. */
function takeFrom(ledger: Desk['ledger'], holder: Holder, row: Row, asked: Stake): Row {
  const gold = Math.min(asked.gold, row.goldLeft);
  const goldTaken = Math.min(gold, holder.gold.balance);
  const own = asked.items
    .flatMap((id) => ledger.rows.item(id) ?? [])
    .filter(({ id, owner }) => owner === row.player && row.itemsLeft.includes(id));
  const free = own.filter(({ lockedIn }) => lockedIn === 0).map(({ id, kind }) => ({ id, kind }));
  ledger.move(holder.gold, ledger.mint, goldTaken);
  for (const { id } of free) ledger.burn(id);
  const goldLeft = row.goldLeft - gold + Math.min(gold - goldTaken, holder.goldLocked.balance);
  const locked = own.flatMap(({ id, lockedIn }) => (lockedIn === 0 ? [] : [id]));
  const itemsLeft = [...row.itemsLeft.filter((id) => !asked.items.includes(id)), ...locked];
  const state = goldLeft === 0 && itemsLeft.length === 0 ? 'done' : 'waiting';
  const after: Row = {
    ...row,
    goldLeft,
    itemsLeft,
    tries: row.tries + 1,
    state,
    goldTaken: row.goldTaken + goldTaken,
    itemsTaken: [...row.itemsTaken, ...free],
  };
  ledger.move(ledger.mint, holder.gold, refundedFor(after) - refundedFor(row));
  return after;
}

/** Returns the refund for the items that were taken. The player was already paid for any that they sold. */
function refundedFor({ refund, items, itemsTaken }: Row): number {
  return items.length === 0 ? 0 : Math.floor((refund * itemsTaken.length) / items.length);
}

/** Stores a loss, and updates its plan's counts. */
function change({ plans, losses }: Desk, before: Row | undefined, after: Row): void {
  const found = plans.get(after.plan);
  if (found === undefined) return;
  const more = (counts: (row: Row) => boolean): number =>
    Number(counts(after)) - Number(before !== undefined && counts(before));
  losses.put(after);
  plans.update(after.plan, {
    revision: found.revision + 1,
    players: found.players + more(() => true),
    left: found.left + more(mayLose),
    unjudged: found.unjudged + more(({ verdict }) => verdict === 'perhaps'),
  });
}

function mayLose({ verdict, state, gold, items, refund }: Row): boolean {
  return (
    verdict !== 'cleared' &&
    (state === 'planned' || state === 'waiting') &&
    (gold > 0 || items.length > 0 || refund > 0)
  );
}
