// Describes the rows and tiles that a rule has changed, and says which later changes must wait for its outcome.
//
// A change is plain data, because it waits in a table as JSON, travels between zones and outlives a publish.
import type { HiddenValue } from '../../world/tables/hidden-values.ts';
import type { LatLon } from '../../base/earth.ts';
import type { Spot } from '../../wire/spot.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Row } from '../core/rows.ts';
import type { Payer } from '../core/rule-shares.ts';
import type { TileWrite } from '../layers/tile-writes.ts';

interface Changed {
  readonly feature: string;
  readonly part: string;
  /** The row travels between zones with this player. It's 0 for other rows, and for tiles. */
  readonly owner: number;
  /** It's `null` for a new row, or for a tile without an edit. */
  readonly before: Row | null;
  readonly after: Row | null;
  /** These players have texts in either row. */
  readonly authors: readonly number[];
  /** The change is `back` while the report of its refusal waits, and `redone` while that report runs. */
  readonly stage?: 'back' | 'redone';
}

export interface RowChange extends Changed {
  readonly kind: 'row';
  readonly key: Value;
  /** A command has inserted the row only to count in it. So `before` has the defaults, and other rules may count there too. */
  readonly isTally?: true;
  /** The timers of these columns had run for the times in `before`. */
  readonly ran: readonly string[];
  /** The refused rule was the timer of this column, which then runs again. */
  readonly due?: string;
  /** The row had these hidden values, which JSON leaves out of `before`. */
  readonly hidden?: readonly HiddenValue[];
  /** A deleted row stood on this map. */
  readonly on?: { readonly map: number; readonly place: LatLon };
}

export interface TileChange extends Changed, Pick<TileWrite, 'at' | 'spawn'> {
  readonly kind: 'tile';
}

export type Change = RowChange | TileChange;

/** A handler has taken this event. After a refusal, the event waits for another try. */
export interface TakenEvent {
  readonly kind: 'event';
  readonly event: string;
  readonly origin: number;
  readonly taker: string;
  /** Holds the bytes as `octetText` writes them. */
  readonly body: string;
  readonly player: number;
  /** The event has waited before. */
  readonly isRetry: boolean;
  readonly authors: readonly number[];
}

/** A rule has called this method, and it takes effect once the outcome is `done`. */
export interface HeldCall {
  readonly kind: 'call';
  readonly feature: string;
  /** It's absent for a method of the rule's context. */
  readonly part?: string;
  readonly method: string;
  /** Holds the JSON of the list of arguments. */
  readonly args: string;
  /** Says who has caused the call. A stun holds that player's own move. */
  readonly payer: Payer;
  readonly authors: readonly number[];
}

export type PendingEntry = Change | TakenEvent | HeldCall;

/** Says how a rule has used a row, a tile or a bag. Without `columns`, it has used all of it. */
export interface Use {
  readonly subject: string;
  readonly owner: number;
  readonly columns?: Readonly<Record<string, 'set' | 'raised' | 'lowered'>>;
  readonly isTally?: true;
  /** Only the use of a row names its table. */
  readonly table?: string;
  /** Has the earlier and the later value of each changed column by which rules can find the row. */
  readonly found?: Readonly<Record<string, readonly unknown[]>>;
  /** The row has come to these places, or left them. */
  readonly places?: readonly Spot[];
  /** Names the rows with a place that take the row to another zone, as pointers name them. */
  readonly things?: readonly string[];
}

/** Names the row or tile. A report may run under newer code, so the caller passes the present names. */
export function subjectOf(change: Change, name = `${change.feature}.${change.part}`): string {
  return nameOfSubject(name, change.kind === 'row' ? change.key : change.at);
}

export function nameOfSubject(tableOrLayer: string, key: Value | TileChange['at']): string {
  return `${tableOrLayer} ${JSON.stringify(key)}`;
}

export function useOfBag(bag: number): Use {
  return { subject: `bag ${bag}`, owner: 0 };
}

/** A refusal may need a freed value of a unique column again. */
export function useOfUnique(column: string, value: unknown, owner: number): Use {
  return { subject: `${column}=${JSON.stringify(value)}`, owner };
}

/** Counters add up in any order. But nobody may spend what a refusal could take back. */
export function mustWait(later: Use, pending: Use): boolean {
  if (later.columns === undefined || pending.columns === undefined) return true;
  return Object.entries(later.columns).some(([column, how]) => {
    const first = Object.hasOwn(pending.columns ?? {}, column) ? pending.columns?.[column] : undefined;
    return first === 'set' || (first === 'raised' && how === 'lowered');
  });
}
