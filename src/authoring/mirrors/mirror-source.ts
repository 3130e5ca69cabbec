// A source tells a mirror where the rows are, when they change, and how a rule reads them.
//
// `mirrored-table.ts` and `mirrored-goods.ts` are sources. Any other part becomes one by the field `~mirror`.
import type { Feature, NeededStates, Surroundings } from '../../world/core/feature.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';
import type { Capability } from '../core/capability.ts';
import type { Names } from '../core/names.ts';
import type { SomeParts } from '../core/some-part.ts';

/** A source as its own log sees it. */
export interface SourceRows {
  /** Every change of the rows is noted in this undo log. */
  readonly undoLog: UndoLog;
  /** Lists the players whose rows the current entry has changed. A player may stand twice. */
  changed(): Iterable<number>;
  /** Lists the players whom the current entry has moved, in shards without homes. */
  moved?(here: Surroundings): Iterable<number>;
  /** Returns a player's rows as plain data, or `undefined` if there are none. Every copy must give the same JSON. */
  of(player: number): unknown;
  /** Returns the log to ask for a player's rows, in shards without homes. Without it, this log has all rows. */
  homeOf?(player: number, here: Surroundings): number;
}

/** A source within one world. */
export interface Sender {
  /** The name of the feature that sends the rows. Equal sources have equal names. */
  readonly name: string;
  /** The features whose states `open` gets. */
  readonly needs: readonly string[];
  readonly isSharded?: boolean;
  /** The rows lie in their players' slots. */
  readonly isOwned?: boolean;
  open(needed: NeededStates): SourceRows;
}

/** Describes rows that regions can mirror. `Api` has the methods that rules call. */
export interface MirrorSource<Api = unknown> {
  /** `asker` names a feature with this mirror, for messages. */
  senderIn(names: Names, asker: string): Sender;
  /** Turns data from `SourceRows.of` into the value that rules get. Older or newer rules may have sent the data. */
  read(data: unknown): unknown;
  /** Returns `false` if the data lacks something that these rules read. */
  understands(data: unknown): boolean;
  /** `valueOf` returns the result of `read`, or `undefined` if the region has no rows of the player. */
  methods(valueOf: (player: number) => unknown): Api;
  /** Returns the players in a result of `read` who should share a channel. A world with channels mirrors such a source. */
  companionsIn?(value: unknown): readonly number[];
}

/** A part that you can pass to `mirror()` by itself, such as the result of `holdings.with()`. */
export interface Mirrorable<Api> {
  /** Describes the rows to BlueMarble. Your rules don't use it. */
  readonly '~mirror': MirrorSource<Api>;
}

/** Lets linearizable features mirror a source of another log, and lets its groups own bags. */
export interface EconomyCopy {
  /** A linearizable feature gets this part in place of the mirror. */
  readonly part: Capability<unknown, 'linearizable'>;
  /** Returns the features that keep the copy. */
  features(): readonly Feature[];
  /** This feature reports the end of a group to the logs with its bags. */
  readonly claims: Feature;
}

/** A source that the economy's rules can mirror too, such as the stock guilds. */
export interface MirrorableInEconomy<Api> extends Mirrorable<Api> {
  /** Describes the economy's copy to BlueMarble. Your rules don't use it. */
  readonly '~economy': EconomyCopy;
}

/** Returns the copies that a feature's mirrors have in the economy, whether or not it runs there. */
export function economyCopiesIn(parts: SomeParts): readonly EconomyCopy[] {
  return Object.values(parts).flatMap((part) => ('~economy' in part ? [part['~economy'] as EconomyCopy] : []));
}

export function claimKeepersIn(parts: SomeParts): readonly Feature[] {
  return economyCopiesIn(parts).map(({ claims }) => claims);
}

/** Returns the sources of the mirrors among a feature's parts. */
export function mirroredIn(parts: SomeParts): readonly MirrorSource[] {
  return Object.values(parts).flatMap((part) => ('~source' in part ? [part['~source'] as MirrorSource] : []));
}
