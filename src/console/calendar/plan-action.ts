// The forms that plan an entry of the calendar, and end one. The world itself writes the sentences of their previews.
import type { Preview } from '../../wire/calls/preview.ts';
import type { ShownForm } from '../../wire/calls/world-description.ts';
import {
  END_ENTRY,
  type ListedEntry,
  type ListedSetting,
  PLAN_ENTRY,
  type Planned,
  SET_TIME_ZONE,
  type SettingsList,
  TITLE_MAX,
} from '../../wire/settings/calendar-calls.ts';
import type { Action } from '../kit/action.ts';
import { callSentence } from '../kit/call-words.ts';
import { choicesOf, type Field, hintOf, type Values } from '../kit/field-values.ts';
import type { Call } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { joined, valueText } from '../kit/words.ts';

type TitledAction = Action & { readonly title: string; readonly label?: string };
type Realms = Pick<SettingsList, 'realms'>;

const SOME_TEXT: ShownForm = { kind: 'optional', of: { kind: 'text', min: 0, max: TITLE_MAX } };
/** With more realms, people type the names. */
const REALM_BUTTONS_MAX = 8;

/** With one setting, its value is required. With several, people fill in those that change. */
export function planning(settings: readonly ListedSetting[], list: Realms): TitledAction {
  const only = settings.length === 1 ? settings[0] : undefined;
  return {
    name: `plan ${only?.name ?? 'several'}`,
    title: only ? `Plan ${only.name}` : 'Plan an event',
    verb: 'Plan',
    label: only ? 'Plan' : 'Plan an event',
    fields: [
      ...settings.map((setting) => (only ? valueField(setting, 'New value') : optionalValueField(setting))),
      ...realmFields(list),
      ...timeFields(list),
      { name: 'title', label: 'Title', form: SOME_TEXT, hint: 'Only staff see it.' },
    ],
    toCall: (values) => ({ call: PLAN_ENTRY, args: planOf(settings, values) }),
    says,
    why: ({ title }) => String(title ?? ''),
  };
}

export function endingEntry(entry: ListedEntry): TitledAction {
  const isRunning = entry.state === 'running';
  const title = `${isRunning ? 'End' : 'Cancel'} ${entry.title || `entry ${entry.entry}`}`;
  return {
    name: `end entry ${entry.entry}`,
    title,
    verb: isRunning ? 'End now' : 'Cancel entry',
    isDanger: true,
    toCall: () => ({ call: END_ENTRY, args: { entry: entry.entry } }),
    says: (call, tried) => [title, ...says(call, tried).slice(1)],
  };
}

/** A world with one realm may be one without realms, which has only the world's own zone. */
export function settingZone(
  { name, timeZone, hasOwnZone }: Realms['realms'][number],
  { realms }: Realms,
): TitledAction {
  const realm = realms.length === 1 && !hasOwnZone ? null : name;
  const form = { kind: 'text', min: 1, max: 64 } as const;
  return {
    name: `time zone ${name}`,
    title: `Set the time zone of ${realm ?? 'the world'}`,
    verb: 'Set the time zone',
    fields: [{ name: 'timeZone', label: 'Time zone', form, initial: timeZone, hint: 'Such as Asia/Tokyo.' }],
    toCall: (values) => ({ call: SET_TIME_ZONE, args: { ...values, realm } }),
    says,
  };
}

/** Says what a setting is now, and where if the realms differ. */
export function presentText({ present }: ListedSetting): string {
  return present
    .map(({ value, realms }) => `${valueText(value)}${present.length === 1 ? '' : ` in ${joined(realms)}`}`)
    .join('; ');
}

function says(call: Call, tried: Preview | undefined): readonly string[] {
  const told = tried?.outcome.kind === 'done' ? (tried.outcome.value as Pick<Planned, 'sentences'>).sentences : [];
  return [callSentence(call, String, Date.now()), ...told];
}

function planOf(settings: readonly ListedSetting[], typed: Values): object {
  const given = settings.filter((setting) => Object.hasOwn(typed, fieldNameOf(setting)));
  if (given.length === 0) throw new Trouble('Fill in at least one setting.');
  const { realms = null, from, until, isLocal = false, title } = typed;
  const values = Object.fromEntries(given.map((setting) => [setting.name, typed[fieldNameOf(setting)]]));
  return { title: title ?? '', values, realms, from, until, isLocal };
}

/** A field's name says whether it's nested, a date or a span. A setting's own name must say none of that. */
function fieldNameOf({ name }: ListedSetting): string {
  return `value ${name.replaceAll('.', ' ')} `;
}

function valueField(setting: ListedSetting, label: string): Field {
  const form = setting.form.kind === 'any' ? (setting.form.looks ?? setting.form) : setting.form;
  const field = { name: fieldNameOf(setting), label, form };
  return { ...field, hint: `Now: ${presentText(setting)}. ${hintOf(field)}`.trim() };
}

function optionalValueField(setting: ListedSetting): Field {
  const field = { ...valueField(setting, setting.name), mayBeEmpty: true };
  const choices = choicesOf(field)?.filter(([choice]) => choice !== '');
  return choices === undefined ? field : { ...field, choices: [['', 'No change'], ...choices] };
}

function realmFields({ realms }: Realms): readonly Field[] {
  if (realms.length < 2) return [];
  const names = realms.map(({ name }) => name);
  const buttons = names.length > REALM_BUTTONS_MAX ? [] : names.map((name) => [name, name] as const);
  const read = (text: string): readonly string[] | null => {
    const named = [...new Set(text.split(/[\s,]+/).filter((name) => name !== ''))];
    const unknown = named.find((name) => !names.includes(name));
    if (unknown !== undefined) throw new Trouble(`No realm is called "${unknown}". There are ${joined(names)}.`);
    if (named.length === 0 && text !== '') throw new Trouble('Name a realm, or leave this empty.');
    return text === '' ? null : named;
  };
  const hint = 'Put commas between several. If you leave it empty, it holds for all realms, also later ones.';
  return [
    { name: 'realms', label: 'Realms', form: SOME_TEXT, hint, shortcuts: [['', 'All realms'], ...buttons], read },
  ];
}

function timeFields({ realms }: Realms): readonly Field[] {
  const zones = [...new Set(realms.map(({ timeZone }) => timeZone))];
  const time = { form: SOME_TEXT, type: 'datetime-local', read: (text: string) => text || null };
  return [
    {
      name: 'isLocal',
      label: 'Clock',
      form: { kind: 'flag' },
      initial: 'false',
      choices: [
        ['false', 'UTC'],
        ['true', realms.length > 1 ? "Each realm's local time" : "The world's local time"],
      ],
      hint: zones.length > REALM_BUTTONS_MAX ? '' : `Local time is ${joined(zones)}.`,
    },
    { ...time, name: 'from', label: 'From', hint: 'On that clock. If you leave it empty, it begins now.' },
    { ...time, name: 'until', label: 'Until', hint: 'If you leave it empty, this becomes the usual value.' },
  ];
}
