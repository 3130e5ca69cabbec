// Builds the two features behind `settings()`: `$calendar` in the economy's hub, and its copy `$settings` in every log.
//
// `world.ts` adds them to a world that has settings. Both belong to the studio's code, so a publish brings them.
import { InvalidInputError } from '../../../base/errors.ts';
import { encodeWith, type Schema } from '../../../wire/schema.ts';
import { schemaOf } from '../../../wire/columns.ts';
import { CALENDAR, calendarCalls, SETTING_NAME_MAX, SETTINGS_MAX } from '../../../wire/settings/calendar-calls.ts';
import {
  CALENDAR_COPY,
  type CopiedEntry,
  copiedEntry,
  type CopiedZone,
  copiedZone,
  ownerCalls,
} from '../../../wire/settings/copy-calls.ts';
import type { Feature } from '../../../world/core/feature.ts';
import { call } from '../../builder/call.ts';
import type { FeatureState } from '../../core/feature-state.ts';
import type { SomeFeature } from '../../core/plan.ts';
import { type CopiedCalendar, HEAD } from '../copy-tables.ts';
import { settingsAmong } from '../settings.ts';
import { OTHER_REALMS } from '../timeline.ts';
import { cellNames, type DeclaredSettings, type WorldSettings } from '../tunables.ts';
import { endEntry, planEntry, review, setTimeZone } from './calendar-changes.ts';
import { listCells, listEntries, listSettings } from './calendar-lists.ts';
import { type CalendarCode, emptyCalendar, liveValues, nextStamp, type ReadCalendar } from './calendar-tables.ts';
import { copyRules } from './copy-feature.ts';
import { misfitOf } from './entry-checks.ts';

/** A lesson has rows up to this size. With the stamps that it drops, it fits into one command. */
const LESSON_BYTES_MAX = 26_000;
const UNARCHIVED = { told: [] };

type Head = Readonly<{ id: number; mark: number; change: number | null; realm: string }>;

/** Turns rules into a feature that logs run. */
type Assemble = (name: string, rules: SomeFeature) => Feature<FeatureState>;

export interface WorldWithSettings {
  readonly features: Readonly<Record<string, SomeFeature>>;
  readonly hasRealms: boolean;
  readonly assemble: Assemble;
}

/** Returns nothing for a world without settings. Throws `InvalidInputError` with a sentence for the author. */
export function calendarFeatures({ features, hasRealms, assemble }: WorldWithSettings): readonly Feature[] {
  const settings = settingsOf(features);
  if (settings.size === 0) return [];
  const calendar: Feature<FeatureState> = {
    ...assemble(CALENDAR, calendarRules({ settings, hasRealms })),
    refusesChange: ({ reading }) => misfitOf(reading as unknown as ReadCalendar, settings),
    // Without a calendar, nobody could end an entry that later settings don't fit.
    refusesRemoval: ({ reading }) => misfitOf(reading as unknown as ReadCalendar, new Map()),
  };
  return [copyFeature(copyRules({ hasRealms }), assemble), calendar] as Feature[];
}

function copyFeature(rules: SomeFeature, assemble: Assemble): Feature<FeatureState> {
  // The archive has the calendar itself.
  const storage = { head: UNARCHIVED, entries: UNARCHIVED, zones: UNARCHIVED };
  const made = assemble(CALENDAR_COPY, { ...rules, '~plan': { ...rules['~plan'], storage } });
  return {
    ...made,
    isEverywhere: true,
    create: (needed) => withMethods(made.create(needed)),
    *load(reader, needed) {
      return withMethods(yield* made.load(reader, needed));
    },
  };
}

function withMethods(state: FeatureState): FeatureState & CopiedCalendar {
  const [heads, entries, zones] = state.tables as unknown as readonly [
    { get(key: number): Head | undefined; put(row: Head): unknown },
    Iterable<CopiedEntry>,
    Iterable<CopiedZone>,
  ];
  return Object.assign(state, {
    isKnown: () => (heads.get(HEAD)?.change ?? null) !== null,
    beginEmpty() {
      heads.put({ id: HEAD, mark: 0, change: 0, realm: OTHER_REALMS });
      state.undoLog.commit();
    },
    head: () => heads.get(HEAD),
    entries: () => [...entries],
    zones: () => [...zones],
  });
}

function calendarRules(code: CalendarCode): SomeFeature {
  return emptyCalendar
    .commandsBy('operator', {
      plan: call(calendarCalls.plan, (calendar, plan) => planEntry(calendar, plan, code)),
      end: call(calendarCalls.end, (calendar, asked) => endEntry(calendar, asked, code)),
      setTimeZone: call(calendarCalls.setTimeZone, (calendar, asked) => setTimeZone(calendar, asked, code)),
    })
    .queriesBy('operator', {
      settings: call(calendarCalls.settings, (calendar) => listSettings(calendar, code)),
      cells: call(calendarCalls.cells, (calendar, asked) => listCells(calendar, asked, code)),
      entries: call(calendarCalls.entries, (calendar, asked) => listEntries(calendar, asked, code)),
    })
    .commandsBy('service', {
      overtake: call(ownerCalls.overtake, (calendar, { change }) => {
        if (change > (calendar.head.get(HEAD)?.change ?? 0)) nextStamp(calendar, { least: change });
        return {};
      }),
    })
    .queriesBy('service', {
      latest: call(ownerCalls.latest, ({ head }) => ({ change: head.get(HEAD)?.change ?? 0 })),
      stamps: call(ownerCalls.stamps, ({ open, zones }) => ({ stamps: [...zones, ...open].map(({ stamp }) => stamp) })),
      rows: call(ownerCalls.rows, ({ open, zones }, { stamps }) => {
        const page = new LessonPage();
        for (const stamp of stamps) {
          const [[entry], [zone]] = [open.by('stamp', stamp), zones.by('stamp', stamp)];
          if (entry !== undefined && !page.addEntry({ ...entry, values: JSON.stringify(liveValues(entry)) })) break;
          if (zone !== undefined && !page.addZone(zone)) break;
        }
        return { entries: page.entries, zones: page.zones };
      }),
    })
    .at('open.reviewAtMs', review);
}

/** Collects rows until a lesson is full. The largest entry fits into an empty one. */
class LessonPage {
  readonly entries: CopiedEntry[] = [];
  readonly zones: CopiedZone[] = [];
  #bytes = 0;

  addEntry(entry: CopiedEntry): boolean {
    return this.#add(this.entries, ENTRY, entry);
  }

  addZone(zone: CopiedZone): boolean {
    return this.#add(this.zones, ZONE, zone);
  }

  #add<Row>(rows: Row[], schema: Schema<Row>, row: Row): boolean {
    const isFirst = this.#bytes === 0;
    this.#bytes += encodeWith(schema, row).length;
    return (isFirst || this.#bytes <= LESSON_BYTES_MAX) && rows.push(row) > 0;
  }
}

const [ENTRY, ZONE] = [schemaOf(copiedEntry), schemaOf(copiedZone)];

/** Staff know a setting by the name of its part, so one name must mean the same settings in all features. */
function settingsOf(features: WorldWithSettings['features']): WorldSettings {
  const all = new Map<string, DeclaredSettings>();
  for (const [feature, { parts }] of Object.entries(features)) {
    for (const [name, part] of settingsAmong(parts)) {
      const [other] = [...all].find(([, each]) => each === part) ?? [name];
      if (other !== name)
        throw new InvalidInputError(`"${feature}" lists the settings "${other}" as "${name}": use one name everywhere`);
      if ((all.get(name) ?? part) !== part)
        throw new InvalidInputError(
          `two different settings have the name "${name}": give those of "${feature}" another`,
        );
      all.set(name, part);
    }
  }
  refuseTooLarge(all);
  return all;
}

function refuseTooLarge(all: WorldSettings): void {
  const count = all.values().reduce((sum, { columns, sheets }) => sum + columns.size + sheets.size, 0);
  if (count > SETTINGS_MAX)
    throw new InvalidInputError(
      `a world has up to ${SETTINGS_MAX} settings, and not ${count}: put the rest into a sheet`,
    );
  for (const [part, { columns, sheets }] of all) {
    const cells = [...sheets].flatMap(([own, sheet]) => [...cellNames(`${part}.${own}`, sheet)]);
    const names = [...columns.keys().map((own) => `${part}.${own}`), ...cells];
    const long = names.find(({ length }) => length > SETTING_NAME_MAX);
    if (long !== undefined)
      throw new InvalidInputError(`the name ${long} has over ${SETTING_NAME_MAX} characters: shorten a part of it`);
  }
}
