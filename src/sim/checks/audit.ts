// The balance, checked after every entry: what was minted and not burnt is there, no more, no less.
//
// In the stock world all of it was also given to players by its rules: each begins with some, land costs gold, and there are
// rewards. A studio's feature that works on the ledger has rules of its own for that, and only the ledger's count is known.
// `run.ts` makes one per run and has it called for each entry that is applied for the first time. Where several shards
// share the economy, their balances together are held to the same, with what is on its way between them.
import type { StateMachine } from '../../protocols/state-machine.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { Audit } from '../../wire/calls/calls.ts';
import { itemsAudit, itemShapes, type StackAudit } from '../../wire/economy/goods.ts';
import { auditShards, type ShardsAudit } from '../../wire/economy/shard-calls.ts';
import type { Feature } from '../../world/core/feature.ts';
import { land } from '../../demo/land.ts';
import { rewards } from '../../stock/rewards.ts';
import { callOf } from '../../world/core/named-calls.ts';
import { inAllShards } from '../../world/shards/older/feature.ts';
import { type ShardStacks, stacksInAllShards } from '../../world/shards/stack-totals.ts';
import type { StartingGoods } from '../../system/holdings.ts';
import type { Verdicts } from './violation.ts';
import { HOMES_AUDIT, type HomesAudit } from '../../wire/economy/homes.ts';

const BOOKS = { name: 'holdings.audit', shape: itemsAudit };
const HOLDINGS = { name: 'holdings.of', shape: itemShapes().of };
/** Players' holdings are read once in so many entries, until a move is seen. Each entry would slow down long runs. */
const HOLDINGS_EVERY = 8;
const TRAFFIC = { name: 'shards.audit', shape: auditShards };
/** How many rows there are in each table of a stock feature by whose rules gold leaves the world, or more comes into it. */
const LAND = callOf<null, RowCounts>(land as Feature, 'row-counts');
const REWARDS = callOf<null, RowCounts>(rewards as Feature, 'row-counts');
const NO_TRAFFIC = {
  goldSent: 0,
  goldTaken: 0,
  itemsSent: 0,
  itemsTaken: 0,
  leaving: 0,
  openVisits: 0,
  miscounts: 0,
} as const;

type RowCounts = Readonly<Record<string, number>>;
/** Undefined where the log has no such call. */
type Ask = <Value>(call: { readonly name: string; readonly shape: Shape<null, Value> }) => Value | undefined;
type ShardBooks = Audit &
  Omit<ShardsAudit, 'residents' | 'moves' | 'oldestVisitMs' | 'stacks'> &
  ShardStacks & { readonly homes: HomesAudit | undefined };

export interface BooksOptions {
  readonly hasOwnMint: boolean;
  readonly hasShards: boolean;
  /** What new players get in each version of the world's code, starting with the first version. */
  readonly newPlayers: readonly [StartingGoods, ...StartingGoods[]];
}

export class Books {
  /** A log has gone back, so shards may find slots that are lost or doubled. */
  mayRepair = false;
  readonly #verdicts: Verdicts;
  readonly #hasOwnMint: boolean;
  #hasShards: boolean;
  readonly #newPlayers: BooksOptions['newPlayers'];
  /** Counts the gold and items that players got when they opened their holdings. */
  readonly #started = { gold: 0, items: 0 };
  /** Of each log that has holdings, after its last entry. */
  readonly #logs = new Map<number, ShardBooks>();
  #isLandSold = false;
  #areRewardsPaid = false;
  #haveMoved = false;

  constructor(verdicts: Verdicts, o: BooksOptions) {
    this.#verdicts = verdicts;
    this.#hasOwnMint = o.hasOwnMint;
    this.#hasShards = o.hasShards;
    this.#newPlayers = o.newPlayers;
  }

  /** The economy has got its second shard. */
  addShard(): void {
    this.#hasShards = true;
  }

  /** Counts the items that players got when they opened their holdings. */
  get startingItems(): number {
    return this.#started.items;
  }

  /** Is true once gold or items were seen to move. What new players get doesn't count. */
  get haveMoved(): boolean {
    return this.#haveMoved;
  }

  /** Of the whole world; `undefined` where nobody keeps any. */
  get all(): Audit | undefined {
    return this.#logs.size === 0 ? undefined : inAllShards([...this.#logs.values()]);
  }

  /** Nothing is on its way between shards, and nobody waits for one. */
  get areAtRest(): boolean {
    const { goldOnItsWay, itemsOnTheirWay } = inAllShards([...this.#logs.values()]);
    const isQuiet = [...this.#logs.values()].every(
      ({ openVisits, leaving, homes }) =>
        openVisits + leaving + (homes?.standing.waiting ?? 0) + (homes?.standing.loans ?? 0) === 0,
    );
    const areStacksHome = stacksInAllShards([...this.#logs.values()]).every(({ underWay }) => underWay === 0);
    return isQuiet && (this.mayRepair || (areStacksHome && goldOnItsWay === 0 && itemsOnTheirWay === 0));
  }

  /** Checks the state right after entry `index` of a log. */
  applied(log: number, index: number, machine: Pick<StateMachine, 'query'>): void {
    const ask: Ask = (call) => serviceValue(call, machine.query(serviceQuery(call, null), index, 0));
    const books = ask(BOOKS);
    if (books === undefined) return;
    const traffic = this.#hasShards ? ask(TRAFFIC) : undefined;
    const homes = this.#hasShards ? ask(HOMES_AUDIT) : undefined;
    const own = { ...books, homes, ...(traffic ?? NO_TRAFFIC), stacks: books.stacks, traffic: traffic?.stacks };
    const before = this.all;
    this.#logs.set(log, own);
    const all = this.all ?? books;
    this.#countNewPlayers(before, all);
    this.#haveMoved ||= this.#haveTotalsMoved(all) || this.#hasAnyPlayerMoved(all.players, index, machine);
    const isWhole = own.miscounts === 0 && (this.mayRepair || (homes?.repaired.length ?? 0) === 0);
    const isRight = isBalanced(own) && isWhole && (this.#hasOwnMint || this.#isByStockRules(all, ask));
    if (isRight) return;
    const story = this.#hasShards
      ? `${JSON.stringify(own)}, of all shards ${JSON.stringify(all)}`
      : JSON.stringify(own);
    this.#verdicts.broken('GOLD', `the books do not balance after ${index}: ${story}`);
  }

  /** If the code changes, a new player must get what one of its versions says. */
  #countNewPlayers(before: Audit | undefined, after: Audit): void {
    const { players = 0, goldMinted = 0, itemsMinted = 0 } = before ?? {};
    const count = after.players - players;
    const isGiven = ({ gold, items }: StartingGoods): boolean =>
      after.goldMinted - goldMinted === count * gold && after.itemsMinted - itemsMinted === count * items.length;
    const { gold, items } = this.#newPlayers.find(isGiven) ?? this.#newPlayers[0];
    this.#started.gold += count * gold;
    this.#started.items += count * items.length;
  }

  #haveTotalsMoved({ goldHeld, goldLocked, itemsHeld, itemsMinted }: Audit): boolean {
    const { gold, items } = this.#started;
    return goldHeld !== gold || goldLocked > 0 || itemsHeld !== items || itemsMinted !== items;
  }

  /** A move from one player to another leaves all totals as they are. */
  #hasAnyPlayerMoved(players: number, index: number, machine: Pick<StateMachine, 'query'>): boolean {
    if (index % HOLDINGS_EVERY !== 0 || this.#started.gold + this.#started.items === 0) return false;
    for (let player = 1; player <= players; player++) {
      const held = serviceValue(HOLDINGS, machine.query(serviceQuery(HOLDINGS, { player }), index, 0));
      if (held === undefined) continue;
      const isAsGiven = ({ gold, items }: StartingGoods): boolean =>
        held.gold === gold && held.items.length === items.length;
      if (!this.#newPlayers.some(isAsGiven)) return true;
    }
    return false;
  }

  /** Each item that was made took the place of one that was consumed, but for rewards. */
  #isByStockRules({ goldMinted, itemsMinted, itemsConsumed }: Audit, ask: Ask): boolean {
    const made = itemsMinted - this.#started.items;
    const gold = goldMinted - this.#started.gold;
    // The first entry that changes the sum leaves a row, which may be gone later.
    if (gold < 0) this.#isLandSold ||= hasRows(ask(LAND));
    if (gold > 0 || made > itemsConsumed) this.#areRewardsPaid ||= hasRows(ask(REWARDS));
    return (
      made >= 0 && (gold >= 0 || this.#isLandSold) && ((gold <= 0 && made <= itemsConsumed) || this.#areRewardsPaid)
    );
  }
}

function hasRows(counts: RowCounts = {}): boolean {
  return Object.values(counts).some((count) => count > 0);
}

export function isBalanced(books: Audit & { readonly stacks?: readonly StackAudit[] }): boolean {
  return (
    (books.stacks ?? []).every(({ minted, held, locked }) => minted === held + locked) &&
    books.goldMinted === books.goldHeld + books.goldLocked &&
    books.itemsMinted === books.itemsHeld + books.itemsLocked + books.itemsConsumed
  );
}
