// A region's copies of its players' rows, and the methods by which rules read them.
//
// `copies-feature.ts` changes the tables. A copy stays the JSON that its sender wrote, so a publish converts nothing.
import { invariant } from '../../base/errors.ts';
import { contentFields, MIRRORS } from '../../wire/events/mirrors.ts';
import type { PersonalMarks } from '../../wire/personal-marks.ts';
import { type Infer, integer, list, nullable, object, text } from '../../wire/schema.ts';
import type { Companions } from '../../world/maps/channel-choice.ts';
import type { Visitors } from '../../world/visits/region-visits.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import { deepFrozen } from '../../world/tables/row-form.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { touch } from '../zones/row-watch.ts';
import { ZonedRules } from '../zones/zoned-rules.ts';
import type { MirrorSource } from './mirror-source.ts';

/** A world can mirror this many sources. */
export const SOURCES_MAX = 32;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const copy = object({ sender: text(1, 64), version: count, ...contentFields });
export type Copy = Infer<typeof copy>;

const playerColumns = {
  player: count,
  copies: list(copy, SOURCES_MAX),
  /** A digest of the senders' names at the last renewal. It changes when a publish adds or removes a mirror. */
  senders: count,
  renewsAtMs: count,
  /** This is `null` while the player is in the region. */
  forgetsAtMs: nullable(count),
};
export type MirroredPlayer = RowOf<typeof playerColumns>;

/** An erasure empties a player's copies. Exports leave them out, because they have the source's rows. */
const personal: PersonalMarks = {
  player: { kind: 'player' },
  copies: { kind: 'list', of: { kind: 'fields', of: { json: { kind: 'text', blank: '' } } }, isUnexported: true },
};
const OWN = { key: 'player', told: [], isFrozen: false } as const;
export const playersPlan = {
  ...OWN,
  name: 'mirrors',
  columns: playerColumns,
  ordered: ['forgetsAtMs'],
  personal,
} as const;

export class Copies implements Companions {
  readonly undoLog: UndoLog = new UndoLog();
  /** The oldest row is the next to be renewed. */
  readonly players: Table<MirroredPlayer, number>;
  /** At `atMs`, the senders must hear whether the region wants this player's rows. */
  readonly asks: Table<{ readonly player: number; readonly atMs: number }, number>;
  readonly tables: readonly Table[];
  readonly visitors: Visitors;
  /** A rule that reads a player's copies needs that player's partition. */
  readonly zoned: ZonedRules = new ZonedRules(MIRRORS);
  readonly #senders: ReadonlyMap<MirrorSource, string>;

  /** `senders` has the name of each source's sender. */
  constructor(senders: ReadonlyMap<MirrorSource, string>, visitors: Visitors) {
    this.#senders = senders;
    this.visitors = visitors;
    this.players = createTable(playersPlan, this.undoLog);
    this.asks = createTable(
      { ...OWN, name: 'mirror-asks', columns: { player: count, atMs: count }, ordered: ['atMs'] },
      this.undoLog,
    );
    this.tables = [this.players, this.asks] as readonly unknown[] as readonly Table[];
  }

  copyOf(player: number, sender: string): Copy | undefined {
    return this.players.get(player)?.copies.find((each) => each.sender === sender);
  }

  /** Whether the first rows of all these sources have arrived for a player. */
  hasAll(player: number, sources: Iterable<MirrorSource> = this.#senders.keys()): boolean {
    for (const source of sources) if (this.copyOf(player, this.#senderOf(source)) === undefined) return false;
    return true;
  }

  companionsOf(player: number): readonly number[] {
    for (const [source, sender] of this.#senders) {
      if (source.companionsIn === undefined) continue;
      const json = this.copyOf(player, sender)?.json;
      if (json) return source.companionsIn(source.read(JSON.parse(json)));
    }
    return [];
  }

  /** Returns the methods that rules get for a mirror. */
  viewOf(source: MirrorSource): object {
    // Each copy is parsed once. Values are frozen, so no rule can tell whether it got a remembered one.
    const values = new WeakMap<Copy, unknown>();
    const valueOf = (player: number): unknown => {
      touch(this.zoned, player);
      const found = this.copyOf(player, this.#senderOf(source));
      if (found === undefined || found.json === '') return undefined;
      if (!values.has(found)) values.set(found, deepFrozen(source.read(JSON.parse(found.json))));
      return values.get(found);
    };
    const status = (player: number): 'ready' | 'missing' | 'too-large' => {
      touch(this.zoned, player);
      const found = this.copyOf(player, this.#senderOf(source));
      if (found === undefined) return 'missing';
      return found.isTooLarge ? 'too-large' : 'ready';
    };
    return Object.freeze({ ...(source.methods(valueOf) as object), status });
  }

  #senderOf(source: MirrorSource): string {
    const sender = this.#senders.get(source);
    invariant(sender !== undefined, 'a feature runs with the mirrors of its own code');
    return sender;
  }
}
