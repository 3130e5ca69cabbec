// `bluemarble world calendar`: plans an entry, ends one, or sets a time zone, and says what that does.
//
// The calendar writes the sentences, so a preview reads as the real answer does.
import { listed } from '../../base/listed.ts';
import {
  CALENDAR_REACH,
  type END_ENTRY,
  type LogReach,
  type PLAN_ENTRY,
  type Planned,
  type SET_TIME_ZONE,
} from '../../wire/settings/calendar-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { plainText, printResult } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callOrReport, callWorld, worldIn } from './calls.ts';
import type { ArgsOf } from './operator-calls.ts';

type Changing = typeof PLAN_ENTRY | typeof END_ENTRY | typeof SET_TIME_ZONE;
export type CalendarChange = { [Name in Changing]: { readonly call: Name; readonly args: ArgsOf<Name> } }[Changing];

interface ChangeOptions extends AskOptions {
  readonly why: string;
  readonly isPreview: boolean;
}

export async function makeChange(
  change: CalendarChange,
  { folder, isJson, why, isPreview }: ChangeOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  if (isPreview) {
    const tried = await callOrReport<Changing, true>(world, { ...change, why, isPreview }, ports, explainRefusal);
    const { outcome } = tried?.value ?? {};
    if (outcome?.kind === 'rejected') terminal.note(`${plainText(outcome.detail ?? outcome.reason)}\n`);
    if (outcome?.kind !== 'done') return EXIT_NOT_DONE;
    const { sentences } = outcome.value;
    printResult(terminal, isJson, { isPreview, sentences }, [...sentences.map(plainText), 'Nothing is done yet.']);
    return 0;
  }
  const made = await callOrReport<Changing>(world, { ...change, why }, ports, explainRefusal);
  if (made === undefined) return EXIT_NOT_DONE;
  const { entry, sentences }: Partial<Planned> & Pick<Planned, 'sentences'> = made.value;
  const logs = await reachOf(world, ports);
  const named = entry === undefined ? [] : [`This is entry ${entry}.`];
  printResult(terminal, isJson, { entry, sentences, logs }, [...sentences.map(plainText), ...named, reachLine(logs)]);
  // The change is durable, and a second run would not bring it further.
  return 0;
}

/** Returns `null` if no gateway could find it out. */
export async function reachOf(world: World, { clock }: CommandPorts): Promise<readonly LogReach[] | null> {
  const answer = await callWorld(world, { call: CALENDAR_REACH, args: null }, clock);
  return answer.kind === 'done' ? answer.value : null;
}

export function reachLine(logs: readonly LogReach[] | null): string {
  if (logs === null) return 'Some logs may lack the latest change. `bluemarble world calendar show` asks them again.';
  const behind = logs.filter(({ hasLatest }) => !hasLatest).map(({ log }) => log);
  if (behind.length === 0) return 'All logs have the latest change.';
  return `The latest change hasn't reached ${listed(behind)}. Players there get it once the connection is back.`;
}

/** The calendar's own refusals are sentences already. */
export function explainRefusal(reason: string, detail: string | undefined): string | undefined {
  if (reason === 'unknown-call')
    return 'This world has no settings, and so no calendar or time zones. List settings({ … }) in a feature, and publish it.';
  return detail?.endsWith('.') === true || detail?.endsWith('?') === true ? plainText(detail) : undefined;
}
