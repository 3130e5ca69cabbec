// Holdings: keeps each player's gold and items, gives them their starting goods once, and audits the totals.
//
// Players open and read their own holdings. Operators read anyone's, and the audit. Guarantee: linearizable. `trade`
// moves goods between players. Workshops send events to consume and make items, and guilds to collect and pay gold.
// Each event gets one answer.
// Invariant: gold and items are created and destroyed only through the ledger, by this feature or others like
// `rewards`.
import { type Decision, done, invariant, rejected } from '../base/errors.ts';
import { amountWithin, firstWithin } from '../base/reached-limits.ts';
import {
  audit,
  GOLD_MAX,
  HELD_ITEMS_MAX,
  type HoldingsView,
  holdingsOf,
  myHoldings,
  openHoldings,
} from '../wire/calls/calls.ts';
import type { EventShape } from '../wire/events/events.ts';
import type { CountedQuery } from '../world/core/counting.ts';
import {
  command,
  type CommandContext,
  type EventContext,
  type Feature,
  query,
  taker,
  travelling,
} from '../world/core/feature.ts';
import { isIdle, vouched } from '../world/core/idle-promise.ts';
import { bookedAs } from '../world/ledger/booked.ts';
import { ItemLedger } from '../world/ledger/item-ledger.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';
import { Shards } from '../world/shards/state.ts';
import { openAtHome } from '../world/shards/older/transfers.ts';
import { setupOf } from '../world/core/world-setup.ts';
import {
  ALREADY_MADE,
  consumeItem,
  itemConsumed,
  itemMade,
  lastWord,
  lastWordSaid,
  makeItem,
} from './events/crafting-events.ts';
import { type Holder, Ledger, type RoomRefusal, wireKind } from '../world/ledger/ledger.ts';
import { type AskedGold, collectGold, goldCollected, goldPaid, payGold } from './events/treasury-events.ts';
import { ledgerRowsOf } from '../world/ledger/personal-rows.ts';
import { homeHooksOf } from '../world/division/home-hooks.ts';
import { SERVICE_SESSIONS } from '../wire/calls/command.ts';
import { dealRefusal, guardRefusal } from '../world/ledger/trade-limits.ts';
import { watchedHoldings } from './watched-holdings.ts';

/** Every player starts with these goods in a world without a file, or with former code that has no options. */
export const FIRST_GOLD = 1_000;
export const FIRST_ITEMS: readonly string[] = ['lantern', 'compass', 'rope'];

/** The gold and the kinds of items that a player gets by opening their holdings. */
export interface StartingGoods {
  readonly gold: number;
  readonly items: readonly string[];
}

export const FIRST_GOODS: StartingGoods = { gold: FIRST_GOLD, items: FIRST_ITEMS };

/** Returns what new players get in a world or log with these features. */
export function startingGoodsOf(features: readonly Feature[]): StartingGoods {
  const setup = setupOf(features);
  if (setup === undefined) return FIRST_GOODS;
  return setup.newPlayers ?? { gold: 0, items: [] };
}

const countedAudit: CountedQuery<Ledger> = {
  ...query('operator', audit, (ledger: Ledger) => done(ledger.audit())),
  count: (ledger) => ledger.count(),
};

/** This stock feature keeps players' gold and items. */
export const holdings: Feature<Ledger> = vouched<Feature<Ledger>>({
  name: 'holdings',
  stockName: 'holdings',
  // `idle-holdings.ts` judges whether a guest has used their holdings.
  stockTraits: { personal: { rowsOf: ledgerRowsOf, showsNoPlay: true } },
  promise: 'linearizable',
  version: 3,
  isSharded: true,
  slots: { owned: [], watch: (ledger, guard) => void (ledger.guard = guard) },
  needs: [],
  commands: {
    open: travelling(() => ({ isFirst: true }), command('player', openHoldings, applyOpen)),
  },
  queries: {
    mine: {
      ...query('player', myHoldings, (ledger: Ledger, _none, { player }) => readOf(ledger, player)),
      isAtHome: true,
    },
    of: query('operator', holdingsOf, (ledger: Ledger, { player }) => readOf(ledger, player)),
    audit: countedAudit,
    ...watchedHoldings(myHoldings.value, readOf),
  },
  events: [
    taker(consumeItem, (ledger: Ledger, request, context) => {
      const { player, job, item, kind } = request;
      if (ledger.others?.fetch({ player, items: [item] }, consumeItem, request, context.origin) === true) return;
      bookedAs(context, 'crafting.start', request);
      const reason = consumptionRefusal(ledger, { player, item, kind });
      if (reason === '') ledger.consume(item, nameOfJob(request, context));
      answer(context, itemConsumed, { player, job, reason });
    }),
    taker(makeItem, (ledger: Ledger, request, context) => {
      const { player, job, item, kind } = request;
      bookedAs(context, 'crafting.collect', request);
      const holder = ledger.holder(player);
      const reason = makingRefusal(ledger, holder, item);
      const made = holder !== undefined && reason === '' ? ledger.makeOf(item, kind, holder).id : 0;
      answer(context, itemMade, { player, job, item: made, reason });
    }),
    taker(collectGold, (ledger: Ledger, request, context) => {
      const { player, gold } = request;
      if (ledger.others?.fetch({ player, gold }, collectGold, request, context.origin) === true) return;
      bookedAs(context, 'guilds.deposit', request);
      const holder = ledger.holder(player);
      const refusal = holder === undefined ? 'not-open' : holder.gold.balance < gold ? 'not-enough-gold' : undefined;
      const reason = refusal ?? treasuryRefusal('guilds.deposit', request, context);
      if (holder !== undefined && reason === '') ledger.move(holder.gold, ledger.vault(), gold);
      answer(context, goldCollected, { ...request, reason });
    }),
    taker(payGold, (ledger: Ledger, request, context) => {
      const { player, gold } = request;
      bookedAs(context, 'guilds.withdraw', request);
      const holder = ledger.holder(player);
      const refusal = holder === undefined ? 'not-open' : ledger.roomRefusal(holder, { gold, items: 0 });
      // An accepted loss may have taken the deposit out of the vault.
      const isShort = refusal === undefined && ledger.vault().balance < gold;
      const reason = refusal ?? (isShort ? 'not-enough-gold' : treasuryRefusal('guilds.withdraw', request, context));
      if (holder !== undefined && reason === '') ledger.move(ledger.vault(), holder.gold, gold);
      answer(context, goldPaid, { ...request, reason });
    }),
    taker(lastWord, (ledger: Ledger, job, context) => {
      // Take the same route as earlier requests, so that this event can't overtake them.
      if (ledger.others?.fetch({ player: job.player }, lastWord, job, context.origin) === true) return;
      // The region has lost this answer, and the player would lose their item with it.
      if (job.state === 'claiming' && ledger.hasClaim(nameOfJob(job, context)))
        answer(context, itemConsumed, { player: job.player, job: job.job, reason: '' });
      else answer(context, lastWordSaid, job);
    }),
  ],
  create: () => new Ledger(),
  advance() {},
  [isIdle]: () => true,
  save: (ledger, writer) => ledger.save(writer),
  load: (reader) => Ledger.load(reader),
  slices: (ledger) => ledger.slices(),
  undoLog: (ledger) => ledger.undoLog,
  moves: (ledger) => ledger.takeMoves(),
  moved: (ledger) => ledger.moves.length,
  movesSoFar: (ledger) => ledger.countedMoves,
  facts: (ledger) => ledger.facts.take(),
  noteAll: (ledger) => ledger.noteAll(),
});

/** Returns an empty string if the world's limits on trade allow the move. They don't bind staff's `returnGoods`. */
function treasuryRefusal(
  call: 'guilds.deposit' | 'guilds.withdraw',
  { player, gold, command: asked }: AskedGold,
  { order, nowMs: now, here }: EventContext,
): string {
  if (asked === undefined || asked.session === 0 || asked.session >= SERVICE_SESSIONS) return '';
  const sides = call === 'guilds.deposit' ? { from: player, to: 0 } : { from: 0, to: player };
  // A treasury's gold never returns by itself, so a world without trade must still let it out.
  const refusalOf = call === 'guilds.deposit' ? dealRefusal : guardRefusal;
  return refusalOf(call, { ...sides, give: { gold } }, { player, order, now, here })?.reason ?? '';
}

function nameOfJob(
  { player, job }: { readonly player: number; readonly job: number },
  { origin }: EventContext,
): string {
  return `${origin} ${player} ${job}`;
}

/** Answers an event of another log. */
function answer<Args>({ emit, origin }: EventContext, event: EventShape<Args>, args: Args): void {
  const isSent = emit(event, args, { to: origin, keep: 'always' });
  invariant(isSent, 'an event is taken only where there is room for its answer');
}

export function applyOpen(
  ledger: Ledger,
  _none: null,
  context: CommandContext,
): Decision<HoldingsView, 'already-open' | 'world-full'> {
  const { player } = context;
  if (ledger.holder(player) !== undefined) return rejected('already-open');
  if (ledger.full && !leavesHub(context)) return rejected('world-full');
  const holder = ledger.open(player);
  // The first shard decides this call for players of all shards, so its setup holds for all of them.
  const { gold, items } = startingGoodsOf(runningFeaturesOf(context).map(({ feature }) => feature));
  ledger.move(ledger.mint, holder.gold, gold);
  for (const kind of items) {
    if (ledger instanceof ItemLedger && ledger.catalogue.isStack(kind))
      ledger.stacks.mint(player, [{ kind, count: 1 }]);
    else ledger.mintItem(kind, holder);
  }
  if (gold === 0 && items.length === 0 && ledger.others instanceof Shards) openAtHome(ledger.others, player, context);
  return done(viewOf(ledger, player));
}

/** The hub opens all holdings, but keeps only those of its own players. */
function leavesHub(context: CommandContext): boolean {
  if (homeHooksOf(context) === undefined) return false;
  return runningFeaturesOf(context).some(
    ({ state }) => state instanceof Shards && state.homeOf(context.player) !== undefined,
  );
}

function consumptionRefusal(
  ledger: Ledger,
  { player, item: id, kind }: { readonly player: number; readonly item: number; readonly kind: string },
): '' | 'not-open' | 'not-yours' | 'item-locked' | 'wrong-kind' {
  if (ledger.holder(player) === undefined) return 'not-open';
  const item = ledger.rows.item(id);
  if (item === undefined || item.owner !== player) return 'not-yours';
  if (item.lockedIn !== 0) return 'item-locked';
  return item.kind === kind ? '' : 'wrong-kind';
}

function makingRefusal(
  ledger: Ledger,
  holder: Holder | undefined,
  item: number,
): '' | 'not-open' | typeof ALREADY_MADE | RoomRefusal {
  if (holder === undefined) return 'not-open';
  if (!ledger.isInWork(item)) return ALREADY_MADE;
  return ledger.roomRefusal(holder, { gold: 0, items: 1 }) ?? '';
}

function readOf(ledger: Ledger, player: number): Decision<HoldingsView, 'not-open'> {
  if (ledger.rows.balance(player) === undefined) return rejected('not-open');
  const [here, there] = [viewOf(ledger, player), ledger.others?.standing(player)];
  if (there === undefined) return done(here);
  const standing = there.items.map((item) => ({ ...item, locked: true }));
  // Goods from other shards are accepted even above the limits.
  const items = firstWithin([...here.items, ...standing], HELD_ITEMS_MAX, 'listed-holdings');
  const [gold, goldLocked] = [here.gold, here.goldLocked + there.gold].map((sum) =>
    amountWithin(sum, GOLD_MAX, 'shown-gold'),
  ) as [number, number];
  return done({ gold, goldLocked, items });
}

function viewOf({ rows }: Ledger, player: number): HoldingsView {
  const { gold = 0, goldLocked = 0 } = rows.balance(player) ?? {};
  const items = rows
    .itemsOf(player)
    .map(({ id, kind, lockedIn }) => ({ id, kind: wireKind(kind), locked: lockedIn !== 0 }));
  return { gold, goldLocked, items };
}
