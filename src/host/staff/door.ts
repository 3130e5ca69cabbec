// `bluemarble world door`: shows or changes the announcement, maintenance and the lowest version.
//
// Each change is one staff call, which is safe to repeat. The command names the logs that the change hasn't reached.
import type { DoorState } from '../../wire/staff/door-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { doorSentences } from '../core/door-lines.ts';
import { count, plainText, printResult } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callOrReport, type OperatorsCall, whyNotEverywhere, worldIn } from './calls.ts';

type DoorCall = `moderation.${
  | 'announce'
  | 'endAnnouncement'
  | 'startMaintenance'
  | 'endMaintenance'
  | 'requireVersion'
  | 'allowAllVersions'}`;

export type DoorChange = { [Name in DoorCall]: Pick<OperatorsCall<Name>, 'call' | 'args'> }[DoorCall];

export interface DoorOptions extends AskOptions {
  readonly why: string;
  readonly isPreview: boolean;
}

const OWN_REFUSALS = ['bad-time', 'already-on', 'bad-version', 'unseen-version'];
const NOT_UPGRADED = "This world can't use the door yet. Upgrade all of its nodes, and repeat the command.";

export async function showDoor({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const door = world && (await callOrReport(world, { call: 'moderation.door', args: null }, ports, explain));
  if (door === undefined) return EXIT_NOT_DONE;
  const { seenVersions } = door.value;
  const seen = seenVersions.length === 0 ? [] : [`Players have logged in with: ${plainText(seenVersions.join(', '))}.`];
  printResult(ports.terminal, isJson, door.value, [...linesOf(door.value), ...seen]);
  return 0;
}

export async function changeDoor(change: DoorChange, options: DoorOptions, ports: CommandPorts): Promise<number> {
  const { folder, isJson, why, isPreview } = options;
  const world = worldIn(folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const asked: OperatorsCall<DoorCall> = { ...change, why };
  if (isPreview) return preview(world, asked, isJson, ports);
  const done = await callOrReport(world, asked, ports, explain);
  if (done === undefined) return EXIT_NOT_DONE;
  const incomplete = await whyNotEverywhere(world, ports);
  printResult(ports.terminal, isJson, { ...done.value, staffCall: done.staffCall, incomplete }, linesOf(done.value));
  if (incomplete !== undefined) ports.terminal.note(`${incomplete}\n`);
  return incomplete === undefined ? 0 : EXIT_NOT_DONE;
}

async function preview(world: World, asked: OperatorsCall<DoorCall>, isJson: boolean, ports: CommandPorts) {
  const tried = await callOrReport(world, { ...asked, isPreview: true }, ports, explain);
  if (tried === undefined) return EXIT_NOT_DONE;
  const { outcome } = tried.value;
  if (outcome.kind === 'rejected') {
    ports.terminal.note(`${explain(outcome.reason, outcome.detail) ?? `The world would refuse: ${outcome.reason}`}\n`);
    return EXIT_NOT_DONE;
  }
  const lines = ['Nothing was changed. After this command:', ...linesOf(outcome.value)];
  printResult(ports.terminal, isJson, { ...outcome.value, isPreview: true }, lines);
  return 0;
}

function linesOf(door: DoorState): readonly string[] {
  const { maintenance, lowestVersion, staffPlayers } = door;
  if (maintenance === null)
    return [`The world is open${lowestVersion ? '' : ' to all games'}.`, ...doorSentences(door)];
  return [
    ...doorSentences(door),
    staffPlayers === 0
      ? 'No staff key names a player, so nobody gets in. Add one: `bluemarble access staff add NAME --role support --player PLAYER`.'
      : `The staff's keys name ${count(staffPlayers, 'player')}.`,
    'The world stays closed until you run `bluemarble world door open --why REASON`.',
  ];
}

function explain(reason: string, detail = ''): string | undefined {
  if (reason === 'unknown-call') return NOT_UPGRADED;
  if (!OWN_REFUSALS.includes(reason)) return undefined;
  const advice = reason === 'unseen-version' ? ' If the version is right, add --force.' : '';
  return `Nothing was changed: ${plainText(detail)}.${advice}`;
}
