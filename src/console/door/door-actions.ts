// The forms of the page "Door": their fields, their calls, and what their previews say.
import type { Preview } from '../../wire/calls/preview.ts';
import type { ShownForm } from '../../wire/calls/world-description.ts';
import { compareVersions, type DoorState } from '../../wire/staff/door-calls.ts';
import { SANCTION_REASON_MAX } from '../../wire/staff/sanction-calls.ts';
import type { Action } from '../kit/action.ts';
import { callSentence } from '../kit/call-words.ts';
import { dateInputText, type Field } from '../kit/field-values.ts';
import type { Call } from '../kit/server.ts';
import { count, joined, timeText } from '../kit/words.ts';

type DoorAction = Action & { readonly title: string; readonly label?: string };
type Maintenance = NonNullable<DoorState['maintenance']>;

const YEAR_MS = 365 * 86_400_000;
const SOME_SPAN: ShownForm = { kind: 'optional', of: { kind: 'integer', min: 1_000, max: YEAR_MS } };
const SOME_DATE: ShownForm = { kind: 'optional', of: { kind: 'integer', min: 0, max: Number.MAX_SAFE_INTEGER } };

export function announcing(former: DoorState['announcement']): DoorAction {
  const hint = 'Leave it empty, and the text stays until somebody takes it down.';
  return {
    name: 'announce',
    title: 'Announce a text to all players',
    verb: 'Announce',
    label: former === null ? 'Announce' : 'Replace',
    fields: [textField(former?.text), spanField('How long', hint, ['1 hour', '1 day', '7 days'])],
    toCall: ({ text, durationMs }) => ({
      call: 'moderation.announce',
      args: { text, untilMs: later(Date.now(), durationMs) },
    }),
    says: (call) => [deedOf(call), 'Players who are online see it at once, and the others when they log in.'],
  };
}

export function startingMaintenance(): DoorAction {
  const hint = 'Players see the expected end. The world stays closed until somebody opens it.';
  return {
    name: 'start maintenance',
    title: 'Close the world for maintenance',
    verb: 'Start maintenance',
    isDanger: true,
    fields: [
      textField(),
      dateField('startsAtMs', 'Begins', null, 'Leave it empty to begin at once.'),
      spanField('Expected length', hint, ['15 minutes', '1 hour', '4 hours']),
    ],
    toCall: ({ text, startsAtMs, durationMs }) => ({
      call: 'moderation.startMaintenance',
      args: { text, startsAtMs, expectedEndMs: later(Number(startsAtMs ?? Date.now()), durationMs) },
    }),
    says: (call, tried) => [deedOf(call), ...maintenanceSentences(tried)],
  };
}

export function changingMaintenance({ text, startsAtMs, expectedEndMs, isOn }: Maintenance): DoorAction {
  return {
    name: 'change maintenance',
    title: 'Change the maintenance',
    verb: 'Change',
    fields: [
      textField(text),
      ...(isOn ? [] : [dateField('startsAtMs', 'Begins', startsAtMs, 'Leave it empty to begin at once.')]),
      dateField('endsAtMs', 'Expected end', expectedEndMs, 'Players see it.'),
    ],
    toCall: (values) => ({
      call: 'moderation.startMaintenance',
      args: { text: values['text'], startsAtMs: values['startsAtMs'] ?? null, expectedEndMs: values['endsAtMs'] },
    }),
    says(call, tried) {
      // A colleague may have opened the world since the page was read. The call then closes it again.
      const isSame = isOn && doorAfter(tried)?.maintenance?.startsAtMs === startsAtMs;
      const [who = '', ...end] = maintenanceSentences(tried);
      return isSame
        ? ['Change what waiting players read', 'The world stays closed.', ...end]
        : [deedOf(call), who, ...end];
    },
  };
}

export function requiringVersion({ seenVersions }: DoorState): DoorAction {
  return {
    name: 'require version',
    title: 'Turn older games away',
    verb: 'Require version',
    isDanger: true,
    fields: [
      {
        name: 'version',
        label: 'Version',
        form: { kind: 'text', min: 1, max: 64 },
        hint: 'One to four numbers, such as 1.4.2.',
        shortcuts: seenVersions.slice(0, 4).map((version) => [version, version]),
      },
      {
        name: 'force',
        label: 'If nobody has logged in with it',
        form: { kind: 'flag' },
        initial: 'false',
        choices: [
          ['false', 'Refuse it as a typo'],
          ['true', 'Require it anyway'],
        ],
      },
    ],
    toCall: (args) => ({ call: 'moderation.requireVersion', args }),
    says(call, tried) {
      const lowest = doorAfter(tried)?.lowestVersion ?? '0';
      const older = seenVersions.filter((version) => compareVersions(version, lowest) < 0);
      const whom = `Games without a version${older.length === 0 ? '' : `, and those with ${joined(older)},`}`;
      const isAll = older.length === seenVersions.length;
      return [
        deedOf(call),
        `${whom} are sent out at once, and are asked to update.`,
        ...(isAll ? ['Nobody has logged in with such a version yet, so this may lock everybody out.'] : []),
      ];
    },
  };
}

/** Returns a form without fields, for a call that ends a part of the door. */
export function ending(name: string, verb: string, sentence: string): DoorAction {
  const call = { call: `moderation.${name}` };
  return { name, title: deedOf(call), verb, toCall: () => call, says: () => [deedOf(call), sentence] };
}

function maintenanceSentences(tried: Preview | undefined): readonly string[] {
  const { maintenance, staffPlayers = 0 } = doorAfter(tried) ?? {};
  if (!maintenance) return [];
  const when = maintenance.isOn ? 'from now on' : `from ${timeText(maintenance.startsAtMs)}`;
  const staff =
    staffPlayers === 0
      ? 'No staff key names a player, so nobody can play'
      : `Only ${count(staffPlayers, 'player')} of the staff can play`;
  const end =
    maintenance.expectedEndMs === null ? [] : [`Players expect the end at ${timeText(maintenance.expectedEndMs)}.`];
  return [`${staff} ${when}. Players are sent out, and wait.`, ...end];
}

/** Each of the door's commands returns the door after it. */
function doorAfter(tried: Preview | undefined): DoorState | undefined {
  return tried?.outcome.kind === 'done' ? (tried.outcome.value as DoorState) : undefined;
}

function deedOf(call: Call): string {
  return callSentence(call, String, Date.now());
}

function textField(initial: string = ''): Field {
  const form = { kind: 'text', min: 1, max: SANCTION_REASON_MAX } as const;
  return { name: 'text', label: 'What players read', form, initial, hint: `Up to ${form.max} characters.` };
}

function spanField(label: string, hint: string, lengths: readonly string[]): Field {
  return { name: 'durationMs', label, form: SOME_SPAN, hint, shortcuts: lengths.map((length) => [length, length]) };
}

function dateField(name: string, label: string, atMs: number | null, hint: string): Field {
  const initial = atMs === null ? '' : dateInputText(atMs);
  return { name, label, form: SOME_DATE, initial, hint: `In your computer's time zone. ${hint}` };
}

function later(fromMs: number, spanMs: unknown): number | null {
  return typeof spanMs === 'number' ? fromMs + spanMs : null;
}
