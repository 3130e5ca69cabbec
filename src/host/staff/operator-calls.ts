// Declares the arguments and the answer of each call that a staff command makes. It has only types.
//
// `calls.ts` makes the calls. The types come from the calls' own definitions, so a rename there fails to compile in
// each command. Nothing checks an answer at run time, and an older gateway may leave newer fields out.
import type { RealmSanction, RealmSanctioned, SANCTION_IN_REALM } from '../../wire/staff/realm-sanctions.ts';
import type { StockCalls, ValueOf } from '../../client/stock-world.ts';
import type { WHEREABOUTS } from '../../services/outside/outside-calls.ts';
import type { PurchasesOffering } from '../../stock/purchases/purchases.ts';
import type { reports } from '../../stock/reports.ts';
import type { accounts } from '../../system/accounts.ts';
import type { attendance } from '../../system/attendance.ts';
import type { cases } from '../../system/cases.ts';
import type { characters } from '../../system/characters.ts';
import type { erased } from '../../system/erased.ts';
import type { erasures } from '../../system/erasures.ts';
import type { catalogueGifts, gifts } from '../../system/gifts.ts';
import type { idleGuests } from '../../system/idle-guests.ts';
import type { idleHoldings } from '../../system/idle-holdings.ts';
import type { ItemUndoCommands } from '../../system/item-undo.ts';
import type { moderation } from '../../system/moderation.ts';
import type { names } from '../../system/names.ts';
import type { proofs } from '../../system/proofs.ts';
import type { sessions } from '../../system/sessions.ts';
import type { staff } from '../../system/staff.ts';
import type { undo } from '../../system/undo.ts';
import type { CHARACTERS } from '../../wire/accounts/character-calls.ts';
import type { FIND_PLAYED, findPlayed } from '../../wire/accounts/played.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { audit, holdingsOf } from '../../wire/calls/calls.ts';
import type { Call, OfferOf, Offering } from '../../wire/calls/offer.ts';
import type { ItemsView } from '../../wire/economy/goods.ts';
import type { FIND_PERSONAL, findPersonal } from '../../wire/personal.ts';
import type { whereabouts } from '../../wire/space/position-calls.ts';
import type {
  CORRECT,
  correctRow,
  FIND_ROWS,
  FoundRows,
  RESTORE,
  RestoreAnswer,
  RowSearch,
  RowsRestore,
} from '../../wire/staff/row-search.ts';
import type {
  CLOSE_IN_REALM,
  CLOSED_IN_REALMS,
  RealmClosing,
  UNREACHED_LOGS,
} from '../../wire/staff/sanction-calls.ts';
import type { DESK, LOOK, LookRequest, StaffPerson, WHO_AM_I } from '../../wire/staff/gateway-questions.ts';
import type { Amounts } from '../../wire/staff/moved-goods.ts';
import type { ObjectOf, SaidOf } from '../../wire/columns.ts';
import type { CALENDAR_REACH, calendarCalls, LogReach } from '../../wire/settings/calendar-calls.ts';

/** Bytes travel as base64url. */
type Json<Value> =
  Value extends Pick<Uint8Array, 'byteLength'>
    ? string
    : Value extends object
      ? { readonly [Name in keyof Value]: Json<Value[Name]> }
      : Value;

/**
 * A command names every argument, and passes `undefined` to leave an optional one out. Otherwise a renamed optional
 * argument would still compile. Gateways write `by` themselves.
 */
type Said<Args> = Args extends object ? { readonly [Name in Exclude<keyof Args, 'by'>]: Json<Args[Name]> } : Args;

interface Typed<Args, Value> {
  readonly args: Said<Args>;
  readonly value: Value;
}

/** Reads the types of a shape, or of a call that a feature offers. */
type TypesOf<Defined> =
  Defined extends Shape<infer Args, infer Value>
    ? Typed<Args, Value>
    : Defined extends Call<unknown, unknown>
      ? Typed<Defined['args'], ValueOf<Defined['result']>>
      : never;

type Outside<Made> = OfferOf<Made> extends { readonly outside: infer Calls } ? Calls : never;
type CallsOf<Name extends string, Made extends Offering<unknown>> = {
  readonly [Each in keyof Outside<Made> & string as `${Name}.${Each}`]: TypesOf<Outside<Made>[Each]>;
};

type FeatureCalls = CallsOf<'accounts', typeof accounts> &
  CallsOf<'attendance', typeof attendance> &
  CallsOf<'cases', typeof cases> &
  CallsOf<typeof CHARACTERS, typeof characters> &
  CallsOf<'erased', typeof erased> &
  CallsOf<'erasures', typeof erasures> &
  CallsOf<'gifts', typeof gifts> &
  CallsOf<'idle-guests', typeof idleGuests> &
  CallsOf<'idle-holdings', typeof idleHoldings> &
  CallsOf<'moderation', typeof moderation> &
  CallsOf<'names', typeof names> &
  CallsOf<'proofs', typeof proofs> &
  CallsOf<'purchases', PurchasesOffering> &
  CallsOf<'reports', typeof reports> &
  CallsOf<'sessions', typeof sessions> &
  CallsOf<'staff', typeof staff> &
  CallsOf<'undo', typeof undo>;

type Calendar = typeof calendarCalls;
type CalendarCalls = {
  readonly [Name in keyof Calendar as `$calendar.${Name}`]: Typed<
    SaidOf<Calendar[Name]['takes']>,
    ObjectOf<Calendar[Name]['returns']>
  >;
} & { readonly [CALENDAR_REACH]: Typed<null, readonly LogReach[]> };

/** Staff make these queries with `as`, in a player's name. */
export type PlayerQuery = 'erasures.mine' | 'guilds.of' | 'holdings.mine' | 'land.mine' | 'mail.mine';
type PlayerCalls = { readonly [Name in PlayerQuery]: TypesOf<StockCalls[Name]> };

/** Only a world with a catalogue adds the further fields to its answer. */
interface WithStacks<Name extends 'take' | 'giveBack'> {
  readonly args: TypesOf<ItemUndoCommands[Name]>['args'];
  readonly value: FeatureCalls[`undo.${Name}`]['value'] & Partial<TypesOf<ItemUndoCommands[Name]>['value']>;
}

/** These calls have no feature of the studio API, or a gateway or a catalogue changes them. */
interface OtherCalls {
  readonly 'gifts.open': CallsOf<'gifts', ReturnType<typeof catalogueGifts>>['gifts.open'];
  readonly 'holdings.audit': TypesOf<typeof audit>;
  readonly 'holdings.of': TypesOf<typeof holdingsOf> & { readonly value: Partial<Pick<ItemsView, 'stacks'>> };
  readonly 'staff.waiting': {
    readonly args: FeatureCalls['staff.waiting']['args'];
    readonly value: readonly WaitingCall[];
  };
  readonly 'undo.giveBack': WithStacks<'giveBack'>;
  readonly 'undo.take': WithStacks<'take'>;
  readonly [WHO_AM_I]: Typed<null, StaffPerson>;
  readonly [DESK]: { readonly args: object; readonly value: unknown };
  readonly [LOOK]: Typed<LookRequest, null>;
  readonly [FIND_PERSONAL]: TypesOf<typeof findPersonal>;
  readonly [FIND_PLAYED]: TypesOf<typeof findPlayed>;
  readonly [FIND_ROWS]: Typed<Pick<RowSearch, 'of'> & Partial<RowSearch>, FoundRows>;
  /** The answer names the logs that haven't confirmed the change. */
  readonly [CLOSE_IN_REALM]: Typed<RealmClosing, readonly string[]>;
  readonly [CLOSED_IN_REALMS]: Typed<null, readonly RealmClosing[]>;
  readonly [SANCTION_IN_REALM]: Typed<RealmSanction, RealmSanctioned>;
  readonly [UNREACHED_LOGS]: Typed<null, readonly string[]>;
  readonly [WHEREABOUTS]: TypesOf<typeof whereabouts>;
  readonly [call: `${string}.${typeof CORRECT}`]: TypesOf<typeof correctRow>;
  /** The answer is `null` if the log of staff calls hasn't kept it. */
  readonly [call: `${string}.${typeof RESTORE}`]: Typed<RowsRestore, RestoreAnswer | null>;
}

/** A call that waits for a second person. Gateways add the whole `args` once the world's last node is upgraded. */
export type WaitingCall = FeatureCalls['staff.waiting']['value'][number] & {
  readonly args?: unknown;
  /** A try of the call has moved these goods. */
  readonly moved?: Amounts;
  /** Whether the reader's role may confirm it. */
  readonly isInRole?: boolean;
};

export type OperatorCalls = Omit<FeatureCalls, keyof OtherCalls> & PlayerCalls & OtherCalls & CalendarCalls;
export type CallName = keyof OperatorCalls;
export type ArgsOf<Name extends CallName> = OperatorCalls[Name]['args'];
/** The value of a call that is done. */
export type AnswerOf<Name extends CallName> = OperatorCalls[Name]['value'];
