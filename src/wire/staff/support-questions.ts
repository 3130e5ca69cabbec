// Describes what staff see of a player, and how they correct a row.
//
// The console and `bluemarble player who` show players. The console and the dashboard's tab Features correct rows.
import type { StaffAnswer } from './outside-call.ts';
import type { PersonalRow, RowValues } from '../personal.ts';
import type { Form } from '../schema.ts';

/** One of the things that are known of a player, such as their land. */
export interface ShownSection {
  readonly title: string;
  /** The feature that knows it. */
  readonly of: string;
  /** As the feature's call returns it; absent where it could not be read. */
  readonly value?: unknown;
  /** Why it could not be read. */
  readonly trouble?: string;
  /** For people; empty if there is nothing to tell. */
  readonly words: string;
}

export interface FoundPlayer {
  readonly player: number;
  readonly logIn: string;
  /** What they are called in the game; `undefined` for a player who has claimed no name. */
  readonly name: string | undefined;
  /** `player remove-guests` has removed the account, so `logIn` is empty. */
  readonly isRemoved?: true;
}

export interface ShownPlayer extends FoundPlayer {
  /** Where they are in the world now. */
  readonly region?: string | undefined;
  /** No gateway named a region, but some weren't reached. */
  readonly isRegionUnknown?: true;
  readonly sections: readonly ShownSection[];
}

/** A row that says something of a player, in whatever feature. */
export interface ShownRow extends Pick<PersonalRow, 'of' | 'key' | 'row' | 'ranks'> {
  /** The group or region that has it. */
  readonly log: string;
  /** Staff can correct it by hand. */
  readonly isCorrectable: boolean;
}

/** The forms of a table's columns that staff can change, or why they can't correct its rows. */
export type EditableColumns = Readonly<Record<string, Form>> | string;

export type SupportQuestion =
  /** Only if the row is still as it was seen. */
  | {
      readonly kind: 'correct-row';
      readonly row: ShownRow;
      readonly set: RowValues;
      readonly why: string;
      readonly id: string;
    }
  | { readonly kind: 'editable-columns' };

export type SupportAnswer =
  /** `others`: all whom the text fits, if these are several. Nobody: neither. `isAway`: the world doesn't answer. */
  | {
      readonly kind: 'player';
      readonly shown?: ShownPlayer;
      readonly others?: readonly FoundPlayer[];
      readonly isAway?: boolean;
    }
  /** `isWhole`: false if some log didn't answer, or there are more. */
  | { readonly kind: 'rows-about'; readonly rows: readonly ShownRow[]; readonly isWhole: boolean }
  /** `tables` has the studio's tables, by `feature.table`. */
  | { readonly kind: 'editable-columns'; readonly tables: Readonly<Record<string, EditableColumns>> }
  /** `changes`: a line for each thing that would change. */
  | { readonly kind: 'staff-call'; readonly outcome: StaffAnswer; readonly changes: readonly string[] };
