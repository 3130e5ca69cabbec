// Describes the dashboard's requests about tables, and their answers. They need the operator's key.
//
// `host/page/open-page.ts` answers.
import type { StaffAnswer } from '../staff/outside-call.ts';
import type { WorldDescription } from '../calls/world-description.ts';
import type { RowValues } from '../personal.ts';
import type { FoundRows } from '../staff/row-search.ts';

/** A table of designers' data in the code that the world runs. */
export interface ShownDataTable {
  /** The path from the world file's folder. It's `null` for a list that the code has written or changed. */
  readonly file: string | null;
  readonly rows: number;
  /** Covers the values that rules read. The file's encoding and its ignored columns don't count. */
  readonly digest: string;
}

export type TablesQuestion =
  | { readonly kind: 'describe' }
  | { readonly kind: 'data-tables' }
  /** `table`: as `feature.table`. `after`: `next` of the page before. Without `region`, all regions answer. */
  | {
      readonly kind: 'rows';
      readonly table: string;
      readonly region?: string;
      readonly where?: RowValues;
      readonly after?: unknown;
    };

export type TablesAnswer =
  /** `undefined` while no gateway answers. */
  | { readonly kind: 'described'; readonly world: WorldDescription | undefined }
  /** `trouble` says why they can't be listed. */
  | { readonly kind: 'data-tables'; readonly tables: readonly ShownDataTable[]; readonly trouble?: string }
  /** `done` with a list of rows. `found` says where they are. */
  | { readonly kind: 'rows'; readonly outcome: StaffAnswer; readonly found?: FoundRows };
