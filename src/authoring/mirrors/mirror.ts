// `mirror()`: a part by which a regional feature reads players' rows of another log, without waiting for that log.
import { InvalidInputError } from '../../base/errors.ts';
import { MIRRORS } from '../../wire/events/mirrors.ts';
import type { Capability } from '../core/capability.ts';
import type { SomeFeature, Other, PartsThatAre } from '../core/plan.ts';
import type { Table } from '../core/table.ts';
import type { Copies } from './copies.ts';
import type { Mirrorable, MirrorableInEconomy, MirrorSource } from './mirror-source.ts';
import { type MirroredTable, mirroredTable } from './mirrored-table.ts';

/** The method that every mirror has. */
export interface MirrorStatus {
  /**
   * Returns whether this region has a player's rows. They are `missing` if the player hasn't joined it, or left over an
   * hour ago. They are `too-large` above 1,900 bytes. In both cases, the mirror shows no rows.
   */
  status(player: number): 'ready' | 'missing' | 'too-large';
}

/** The part that `mirror()` returns. */
export interface Mirror<Api, Where extends string = 'regional'> extends Capability<Api & MirrorStatus, Where> {
  /** Describes the rows to BlueMarble. Your rules don't use it. */
  readonly '~source': MirrorSource;
}

type RowOf<Part> = Part extends Table<infer Row, unknown, unknown, unknown, unknown> ? Row : never;

/**
 * Gives a regional feature a read-only copy of its players' equipment, names or groups. Pass `playerNames`, the result
 * of `holdings.with()`, or a stock feature that has a mirror. Reading never waits for another log, so the copy can be stale.
 * A linearizable feature can mirror the stock guilds too.
 */
export function mirror<Api>(source: MirrorableInEconomy<Api>): Mirror<Api, 'regional' | 'linearizable'>;
/** Gives a regional feature a read-only copy of its players' equipment, names or parties. The copy can be stale. */
export function mirror<Api>(source: Mirrorable<Api>): Mirror<Api>;
/** Gives a regional feature a read-only copy of its players' rows in a table. The table's key must be `t.player.key`. */
export function mirror<P, Name extends PartsThatAre<P, 'table'>>(
  feature: Other<'linearizable', P>,
  table: Name,
): Mirror<MirroredTable<RowOf<P[Name]>>>;
export function mirror(given: unknown, table?: unknown): Mirror<unknown, string> {
  const { catalogue, '~economy': copy } = Object(given) as { readonly catalogue?: unknown; '~economy'?: unknown };
  const source = sourceOf(Object(given) as object, table);
  const open = (state: unknown) => (state as Copies).viewOf(source) as MirrorStatus;
  const part = {
    kind: 'capability',
    of: MIRRORS,
    guarantee: 'regional',
    '~source': source,
    readsTables: true,
    open,
    look: open,
    ...(copy !== undefined && { '~economy': copy }),
  } as const;
  // The world gets its catalogue from the parts of its features, and this may be the only one.
  return catalogue === undefined ? part : Object.assign(part, { catalogue });
}

/** Node runs world files without checking their types. */
function sourceOf(given: object, table: unknown): MirrorSource {
  if ('~mirror' in given && table === undefined) return (given as Mirrorable<unknown>)['~mirror'];
  if ('~plan' in given && typeof table === 'string') return mirroredTable(given as SomeFeature, table);
  throw new InvalidInputError(
    "mirror() takes the result of holdings.with(), or a feature and one of its tables: mirror(heroes, 'levels')",
  );
}
