// Describes the requests of the dashboard's support view, and their answers. They need the operator's key.
//
// `host/page/support-desk.ts` answers, `dashboard/support.tsx` shows it. `bluemarble player who` shows the same of a
// player.
import type { StaffLogLine } from '../console/call-questions.ts';
import type { Fact, Move } from './audit-log.ts';
import type { StaffAnswer } from './outside-call.ts';
import type { PersonalRow, RowValues } from '../personal.ts';
import type { Form } from '../schema.ts';

/** One of the things that are known of a player, such as their land. */
export interface ShownSection {
  readonly title: string;
  /** The feature that knows it. Calls of staff with its name belong here. */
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

/** A call by which staff act on a player. */
export interface ShownStaffCall {
  /** `feature.call`. */
  readonly name: string;
  readonly args: Form;
  readonly needsSecond: boolean;
}

/** A row that says something of a player, in whatever feature. */
export interface ShownRow extends Pick<PersonalRow, 'of' | 'key' | 'row' | 'ranks'> {
  /** The group or region that has it. */
  readonly log: string;
  /** Staff can correct it by hand. */
  readonly isCorrectable: boolean;
}

/** What one command, timer or event did to a player's goods or to an item. */
export interface HistoryLine {
  readonly atMs: number;
  /** The call and who made it. */
  readonly cause: string;
  /** A sentence for each move, and for each change of properties. */
  readonly changes: readonly string[];
  /** `feature.call`, `time` for a timer, or empty for an event. */
  readonly call: string;
  /** The player who made the call, or 0. */
  readonly player: number;
  readonly moves: readonly Move[];
  /** The changed properties of items. */
  readonly facts: readonly Fact[];
  /** These name the entry for `bluemarble replay`. They are empty and 0 for a staff call that moved nothing. */
  readonly log: string;
  readonly order: number;
  /** The staff call that caused it. */
  readonly staff?: StaffLogLine;
}

/** A player as a list shows them; without a name, their number stands there. */
export interface ListedPlayer {
  readonly player: number;
  readonly name: string;
}

/** What players have reported about one message or one player. */
export interface ListedCase extends ListedPlayer {
  readonly case: number;
  readonly why: string;
  readonly reports: number;
  /** Empty where the player was reported, and no message. */
  readonly message: string;
  readonly openedAtMs: number;
}

export interface ListedAppeal extends ListedPlayer {
  readonly appeal: number;
  readonly kind: 'ban' | 'mute';
  readonly reason: string;
  /** Whose ban or mute it is. */
  readonly by: string;
  /** `null` for good. */
  readonly untilMs: number | null;
  readonly text: string;
}

/** A message around a reported one. */
export interface ShownMessage extends ListedPlayer {
  readonly text: string;
  readonly timeMs: number;
  /** Whether it was reported, or its player. */
  readonly isMeant: boolean;
}

/** The forms of a table's columns that staff can change, or why they can't correct its rows. */
export type EditableColumns = Readonly<Record<string, Form>> | string;

export type SupportQuestion =
  /** What waits for staff. */
  | { readonly kind: 'reports' }
  | { readonly kind: 'case'; readonly case: number }
  /** Any name of a player. */
  | { readonly kind: 'player'; readonly text: string }
  | { readonly kind: 'rows-about'; readonly player: number }
  | { readonly kind: 'history'; readonly of: 'player' | 'item'; readonly id: number }
  /** Only if the row is still as it was seen. */
  | {
      readonly kind: 'correct-row';
      readonly row: ShownRow;
      readonly set: RowValues;
      readonly why: string;
      readonly id: string;
    }
  | { readonly kind: 'staff-calls' }
  | { readonly kind: 'editable-columns' }
  /** `id`: the same for a repeat. Without it, it is only said what the call would do. */
  | {
      readonly kind: 'staff-call';
      readonly call: string;
      readonly args: unknown;
      readonly why: string;
      readonly id?: string;
    };

export type SupportAnswer =
  /** `open`: how many cases there are; the most urgent are listed. `isAway`: the world doesn't answer. */
  | {
      readonly kind: 'reports';
      /** Whether players can send reports. A world that gave that feature up may still have open cases. */
      readonly hasReports: boolean;
      readonly open: number;
      readonly cases: readonly ListedCase[];
      readonly appeals: readonly ListedAppeal[];
      readonly isAway?: boolean;
    }
  /** `chat`: absent while its region doesn't answer. `earlier`: cases about the same player, in words. */
  | {
      readonly kind: 'case';
      readonly reports: readonly string[];
      readonly earlier: readonly string[];
      readonly chat?: readonly ShownMessage[];
    }
  /** `others`: all whom the text fits, if these are several. Nobody: neither. `isAway`: the world doesn't answer. */
  | {
      readonly kind: 'player';
      readonly shown?: ShownPlayer;
      readonly others?: readonly FoundPlayer[];
      readonly isAway?: boolean;
    }
  /** `isWhole`: false if some log didn't answer, or there are more. */
  | { readonly kind: 'rows-about'; readonly rows: readonly ShownRow[]; readonly isWhole: boolean }
  /** `lines` has the newest ones, the newest first. `count` includes the others. `notes` say what couldn't be read. */
  | {
      readonly kind: 'history';
      readonly lines: readonly HistoryLine[];
      readonly count: number;
      readonly notes: readonly string[];
    }
  /** `tables` has the studio's tables, by `feature.table`. */
  | { readonly kind: 'editable-columns'; readonly tables: Readonly<Record<string, EditableColumns>> }
  | { readonly kind: 'staff-calls'; readonly calls: readonly ShownStaffCall[] }
  /** `changes`: a line for each thing that would change. */
  | { readonly kind: 'staff-call'; readonly outcome: StaffAnswer; readonly changes: readonly string[] };
