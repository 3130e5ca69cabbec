// Describes the calls by which staff read and change a world's calendar of settings.
//
// `authoring/settings` answers them, and the command line, the console and tests make them. Only a world with
// `settings()` has them. A setting is named `part.setting`, and a sheet's cell `part.sheet.key.column`.
import { InvalidInputError } from '../../base/errors.ts';
import { type Column, column, type ObjectOf, t, type ValueOf } from '../columns.ts';
import type { Form } from '../form.ts';
import { checkedFields } from '../json-checks.ts';
import type { Schema } from '../schema.ts';
import { staffName } from '../staff/staff-calls.ts';
import { realmName, REALMS_MAX } from '../topology/realms.ts';

export const CALENDAR = '$calendar';
/** Lists the settings and the sheets. */
export const LIST_SETTINGS = '$calendar.settings';
/** Lists a page of a sheet's cells. */
export const LIST_CELLS = '$calendar.cells';
/** Lists a page of entries, the newest first. */
export const LIST_ENTRIES = '$calendar.entries';
export const PLAN_ENTRY = '$calendar.plan';
/** Cancels an entry that hasn't begun, or ends one that runs. */
export const END_ENTRY = '$calendar.end';
export const SET_TIME_ZONE = '$calendar.setTimeZone';
/** A gateway answers it. It waits up to 3 s for all logs, and returns a `LogReach` for each. */
export const CALENDAR_REACH = '$calendar.reach';

/** A world has this many settings, and as many sheets. */
export const SETTINGS_MAX = 500;
export const SETTING_NAME_MAX = 200;
/** One entry sets this many values. */
export const ENTRY_VALUES_MAX = 200;
/** Of an entry's names and values as JSON. One command carries an entry to each log. */
export const ENTRY_BYTES_MAX = 16_000;
/** This many entries can be planned or running. Every log keeps them. */
export const OPEN_ENTRIES_MAX = 2_000;
/** Of the values of all those entries. */
export const OPEN_BYTES_MAX = 1_000_000;
/** The calendar lists this many past entries. The audit log keeps all. */
export const PAST_ENTRIES_MAX = 1_000;
export const ENTRIES_PER_PAGE = 25;
export const CELLS_PER_PAGE = 100;
export const TITLE_MAX = 80;
/** A zone has two changes a year, and the calendar keeps those of 20 years. */
export const ZONE_CHANGES_MAX = 128;
const SENTENCES_MAX = 40;
const DAY_MINUTES = 1_440;

/** By the name of a setting or cell. */
export type SettingValues = Readonly<Record<string, unknown>>;

function json<Value>(parse: Schema<Value>['parse'] = (input) => input as Value): Column<Value> {
  return column<Value>({
    form: { kind: 'any', isText: true },
    parse,
    encode: (writer, value) => void writer.text(JSON.stringify(value)),
    decode(reader) {
      const text = reader.text();
      try {
        return parse(JSON.parse(text), 'it');
      } catch (cause) {
        throw cause instanceof SyntaxError ? new InvalidInputError('it is no JSON', { cause }) : cause;
      }
    },
  });
}

function parseValues(input: unknown, path: string): SettingValues {
  const count = typeof input === 'object' && input !== null && !Array.isArray(input) ? Object.keys(input).length : 0;
  if (count < 1 || count > ENTRY_VALUES_MAX)
    throw new InvalidInputError(`${path} must name 1 to ${ENTRY_VALUES_MAX} settings, as { "tuning.lootTimes": 2 }`);
  if (new TextEncoder().encode(JSON.stringify(checkedFields(input, path))).length > ENTRY_BYTES_MAX)
    throw new InvalidInputError(`${path} may have ${ENTRY_BYTES_MAX} bytes as JSON. Plan several entries`);
  return input as SettingValues;
}

const name = t.text(1, SETTING_NAME_MAX);
const realm: Column<string> = column(realmName);
export const realmNames: Column<readonly string[]> = t.distinct(realm, REALMS_MAX);
const realms = realmNames;
/** Such as `Asia/Tokyo`. */
const timeZone = t.text(1, 64);
/** Such as `2027-01-15 18:00`. It's in UTC, unless it has an offset or its entry is local. */
const time = t.text(1, 40);
const sentence = t.text(2_000);
const by = staffName.default('operator');

/** A setting or a cell. */
const setting = {
  name,
  form: json<Form>(),
  /** The value in the code or in the sheet's file. */
  default: json<unknown>(),
  /** Whether clients can watch it. */
  isSeen: t.flag,
  /** Its present values. Each realm is in one of them. `entry` is `null` for the default. */
  present: t.list(t.object({ realms, value: json<unknown>(), entry: t.int.optional }), REALMS_MAX),
};
export type ListedSetting = ObjectOf<typeof setting>;

const settingsList = {
  /** The calendar's time. */
  nowMs: t.int,
  /** The zone of each realm without one of its own, and of those that come later. */
  timeZone,
  /** A world without realms lists one. */
  realms: t.list(t.object({ name: realm, timeZone, hasOwnZone: t.flag }), REALMS_MAX),
  settings: t.list(t.object(setting), SETTINGS_MAX),
  sheets: t.list(t.object({ name, rows: t.int, columns: t.list(name, SETTINGS_MAX) }), SETTINGS_MAX),
};
export type SettingsList = ObjectOf<typeof settingsList>;

/** `find` is a part of a cell's name, in any case. `after` is the former page's `next`. */
const cellsAsked = { sheet: name, find: t.text(SETTING_NAME_MAX).default(''), after: t.int.default(0) };
const cellsPage = { cells: t.list(t.object(setting), CELLS_PER_PAGE), next: t.int.optional };
export type CellsPage = ObjectOf<typeof cellsPage>;

const plan = {
  title: t.text(TITLE_MAX).default(''),
  values: json(parseValues),
  /** `null` means all realms, also later ones. */
  realms: realms.optional,
  /** `null` means now. */
  from: time.optional,
  /** `null` changes the usual values for good. An entry with an end lies on top of those. */
  until: time.optional,
  /** Whether each realm reads both times on its own clock. */
  isLocal: t.flag.default(false),
  by,
};
export type Plan = ObjectOf<typeof plan>;

const entry = {
  entry: t.int(1),
  ...plan,
  /** `running`: in some realm. `over`: it has run out, or later entries have replaced it. `ended`: by staff. */
  state: t.word('planned', 'running', 'over', 'ended', 'cancelled'),
  /** Its times in UTC, for the realms that share them. */
  spans: t.list(t.object({ realms, fromMs: t.int, untilMs: t.int.optional }), REALMS_MAX),
  plannedAtMs: t.int,
  endedBy: staffName.optional,
  endedAtMs: t.int.optional,
  /** Says where and when it applies. */
  when: sentence,
};
export type ListedEntry = ObjectOf<typeof entry>;

/** `past` lists the entries that no longer count, in place of the others. `before` is the former page's `next`. */
const entriesAsked = { past: t.flag.default(false), before: t.int.optional };
const entriesPage = { entries: t.list(t.object(entry), ENTRIES_PER_PAGE), next: t.int.optional };
export type EntriesPage = ObjectOf<typeof entriesPage>;

/** The sentences say what the call does. They fit a preview too. */
const told = { sentences: t.list(sentence, SENTENCES_MAX) };
const planned = { entry: t.int(1), ...told };
export type Planned = ObjectOf<typeof planned>;

/** From `fromMs` on, a zone's clocks are this many minutes ahead of UTC. */
export const zoneOffsets = t.list(
  t.object({ fromMs: t.int, minutes: t.int(-DAY_MINUTES, DAY_MINUTES) }),
  ZONE_CHANGES_MAX,
);
export type ZoneOffsets = ValueOf<typeof zoneOffsets>;

const zoneAsked = {
  /** `null` sets the zone of all realms without one. */
  realm: realm.optional,
  timeZone,
  /** Accepts a realm that the world doesn't have yet. */
  isComing: t.flag.default(false),
  /** Leave it out. The gateway fills it in, so that all logs go by the same data. */
  offsets: zoneOffsets.default([]),
};

/** Each refusal has a sentence as its `detail`. */
export const calendarCalls = {
  settings: { takes: {}, returns: settingsList },
  cells: { takes: cellsAsked, returns: cellsPage, refuses: ['no-such-sheet'] },
  entries: { takes: entriesAsked, returns: entriesPage },
  plan: {
    takes: plan,
    returns: planned,
    refuses: ['no-such-setting', 'bad-value', 'no-such-realm', 'bad-time', 'overlap', 'calendar-full'],
  },
  end: { takes: { entry: t.int(1), by }, returns: told, refuses: ['no-such-entry', 'already-over'] },
  setTimeZone: { takes: zoneAsked, returns: told, refuses: ['no-such-realm', 'bad-zone', 'overlap'] },
} as const;

export interface LogReach {
  readonly log: string;
  /** It's `null` in a world without realms. */
  readonly realm: string | null;
  readonly hasLatest: boolean;
}
