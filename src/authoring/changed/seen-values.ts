// Remembers which value of each player a feature's `.changed` has seen, and when to compare it again.
//
// `changed-feature.ts` has it as its state. The tables share the feed's undo log, so each change wakes that feature.
import { integer, nullable } from '../../wire/schema.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';
import { playerTable, TableZoning } from '../../world/partitions/table-zoning.ts';
import type { CarriedRow } from '../../world/partitions/zoning.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Feed, NOTHING, type OpenFeed } from './feed.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const OWN = { told: [], isFrozen: false } as const;
const columns = { player: count, digest: count, dueMs: nullable(count) };
const seenPlan = { ...OWN, name: 'seen-values', columns, key: 'player', ordered: ['dueMs'] } as const;
const cursorPlan = { ...OWN, name: 'feed-cursor', columns: { id: count, cursor: count }, key: 'id' } as const;

export class SeenValues {
  readonly feed: OpenFeed;
  /** This is the state of the feature with the rule. */
  readonly owner: FeatureState;
  readonly undoLog: UndoLog;
  /** A player without a row has the digest `NOTHING`. */
  readonly players: Table<RowOf<typeof columns>, number>;
  readonly tables: readonly Table[];
  readonly #cursors: Table<RowOf<typeof cursorPlan.columns>, number>;

  constructor(feed: OpenFeed, owner: FeatureState) {
    this.feed = feed;
    this.owner = owner;
    this.undoLog = feed.undoLog;
    this.players = createTable(seenPlan, feed.undoLog);
    this.#cursors = createTable(cursorPlan, feed.undoLog);
    this.tables = [this.players, this.#cursors] as readonly unknown[] as readonly Table[];
  }

  get dueMs(): number | undefined {
    return this.feed.hasMore(this.#cursor) ? 0 : (this.players.least('dueMs') as number | undefined);
  }

  get #cursor(): number {
    return this.#cursors.get(0)?.cursor ?? 0;
  }

  /** Returns the feed's next players, and moves the cursor past them. */
  readOn(): Iterable<number> {
    if (!this.feed.hasMore(this.#cursor)) return [];
    const { players, cursor } = this.feed.read(this.#cursor);
    this.#cursors.put({ id: 0, cursor });
    return players;
  }

  isOutdated(player: number, nowMs: number): boolean {
    return this.feed.valueOf(player, nowMs).digest !== (this.players.get(player)?.digest ?? NOTHING);
  }

  /** Makes the player due if the rule hasn't seen their value. A player who is due already keeps their turn. */
  compare(player: number, nowMs: number): void {
    if (!this.isOutdated(player, nowMs)) return this.settle(player, nowMs);
    const { digest = NOTHING, dueMs } = this.players.get(player) ?? {};
    if ((dueMs ?? Infinity) > nowMs) this.players.put({ player, digest, dueMs: nowMs });
  }

  /** Notes that the rule has seen the player's value. */
  settle(player: number, nowMs: number): void {
    const { digest, untilMs: dueMs } = this.feed.valueOf(player, nowMs);
    const known = this.players.get(player);
    if (digest === NOTHING) this.players.delete(player);
    else if (known?.digest !== digest || known.dueMs !== dueMs) this.players.put({ player, digest, dueMs });
  }
}

/** A player's row travels with their mirrored rows. So the rule doesn't notice the edge of a zone. */
export class SeenZoning extends TableZoning<SeenValues> {
  constructor(feature: string, { isZoned }: Feed) {
    super(isZoned ? [playerTable(`${feature}.players`, seenPlan)] : []);
  }

  /** A large partition arrives in several entries, so this log may have made a row meanwhile. */
  override put(state: SeenValues, row: CarriedRow): string | undefined {
    const player = Number(row.key);
    state.players.delete(player);
    const fault = super.put(state, row);
    // A mirror's value doesn't depend on the time.
    if (state.isOutdated(player, 0)) state.compare(player, 0);
    return fault;
  }
}
