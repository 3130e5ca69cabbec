// `bluemarble player reports`: shows players' reports to moderators.
//
// The accounts log holds the cases, and each region's log holds its chat.
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callOrReport, callWorld, worldIn } from './calls.ts';
import { readStock } from './described-features.ts';
import { missingStock } from '../core/stock-in-world.ts';
import { formatDuration } from '../core/duration.ts';
import { plainText, printResult } from '../core/lines.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { World } from '../core/world-folder.ts';
import type { ChatMessage } from '../../wire/calls/regional-calls.ts';
import type { FoundCase, ShownCase } from '../../system/cases.ts';

const NAMED_MAX = 100;
const NO_REPORTS = `Players can't send reports. ${missingStock('reports')}`;

/** Maps player numbers to names. Players without a name are missing. */
type Names = ReadonlyMap<number, string>;

export async function listCases({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const answer = world && (await callOrReport(world, { call: 'cases.list', args: {} }, ports, withoutCases));
  if (world === undefined || answer === undefined) return EXIT_NOT_DONE;
  const { open, cases } = answer.value;
  // A world that gave up `reports` may still have open cases.
  if (open === 0 && !(await readStock(world))('reports')) {
    ports.terminal.note(`${NO_REPORTS}\n`);
    return EXIT_NOT_DONE;
  }
  const names = await namesOf(
    world,
    cases.map(({ player }) => player),
    ports,
  );
  const nowMs = ports.clock.wallMs();
  const more = open > cases.length ? [`and ${open - cases.length} more that are less urgent`] : [];
  const lines =
    cases.length === 0 ? ['There are no open reports.'] : [...cases.map((each) => lineOf(each, names, nowMs)), ...more];
  printResult(ports.terminal, isJson, { open, cases }, lines);
  return 0;
}

/** Shows a case with the surrounding chat, its reporters, and the other reports about the player. */
export async function showCase(number: number, { folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const found = world && (await caseNumbered(number, world, ports));
  if (world === undefined || found === undefined) return EXIT_NOT_DONE;
  const chat = await chatAround(world, found.case, ports.clock);
  const names = await namesOf(
    world,
    [found.case.player, ...found.reports.map(({ by }) => by), ...(chat ?? []).map(({ player }) => player)],
    ports,
  );
  printResult(
    ports.terminal,
    isJson,
    { ...found, chat: chat ?? null },
    linesOf(found, chat, names, ports.clock.wallMs()),
  );
  return 0;
}

/** If the case doesn't exist or the world doesn't answer, it prints why and returns `undefined`. */
export async function caseNumbered(number: number, world: World, ports: CommandPorts): Promise<FoundCase | undefined> {
  const answer = await callOrReport(world, { call: 'cases.get', args: { case: number } }, ports, explained(number));
  return answer?.value;
}

/** Returns the chat around a reported message or player, or `undefined` if the region doesn't answer. */
export async function chatAround(
  world: World,
  { subject, seenIn }: ShownCase,
  clock: Clock,
): Promise<readonly ChatMessage[] | undefined> {
  if (!(await readStock(world))('reports')) return [];
  const outcome = await callWorld(world, { call: 'reports.evidence', args: { subject }, region: seenIn }, clock);
  return outcome.kind === 'done' ? outcome.value : undefined;
}

/** Whether it is the reported message, or one by the reported player. */
export function isMeantBy({ player, region, number }: ShownCase, said: ChatMessage): boolean {
  return number === 0 ? said.player === player : said.number === number && said.region === region;
}

export async function closeCase(
  request: { readonly case: number; readonly note: string; readonly isActedOn: boolean },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const found = world && (await caseNumbered(request.case, world, ports));
  if (world === undefined || found === undefined) return EXIT_NOT_DONE;
  const { player } = found.case;
  const isClosed = await callOrReport(
    world,
    { call: 'cases.close', args: { ...request, player }, why: request.note },
    ports,
    explained(request.case),
  );
  if (isClosed === undefined) return EXIT_NOT_DONE;
  printResult(ports.terminal, isJson, request, [
    `Report ${request.case} is closed. Those who reported it hear that somebody has looked at it.`,
  ]);
  return 0;
}

function withoutCases(reason: string): string | undefined {
  return reason === 'unknown-call' ? NO_REPORTS : undefined;
}

function explained(number: number): (reason: string) => string | undefined {
  return (reason) => {
    if (reason === 'no-such-case')
      return `There is no report ${number}. \`bluemarble player reports\` lists those that are open.`;
    return reason === 'already-closed'
      ? `Report ${number} is closed already. \`bluemarble player reports ${number}\` says by whom.`
      : withoutCases(reason);
  };
}

/** Looks up the players' names in the game. Players without a name are missing. */
export async function namesOf(
  world: World,
  players: readonly number[],
  { clock }: Pick<CommandPorts, 'clock'>,
): Promise<Names> {
  const [all, names] = [[...new Set(players)], new Map<number, string>()];
  for (let first = 0; first < all.length; first += NAMED_MAX) {
    const args = { name: null, players: all.slice(first, first + NAMED_MAX) };
    const outcome = await callWorld(world, { call: 'names.find', args }, clock);
    const found = outcome.kind === 'done' ? outcome.value : [];
    for (const { player, name } of found) names.set(player, plainText(name));
  }
  return names;
}

/** `Ben (player 12)` */
export function playerLabel(player: number, names: Names): string {
  const name = names.get(player);
  return name === undefined ? `player ${player}` : `${name} (player ${player})`;
}

/** `17  insult  3 reports  Ben (player 12): "you fool"  2 h 04 min ago` */
function lineOf(
  { case: number, why, reports, player, message, openedAtMs, ...rest }: ShownCase,
  names: Names,
  nowMs: number,
): string {
  const said = message === '' ? '' : `: "${plainText(message)}"`;
  const state = rest.isOpen
    ? `${formatDuration(nowMs - openedAtMs)} ago`
    : `closed by ${plainText(rest.closedBy)}: ${plainText(rest.note)}`;
  return `${number}  ${why}  ${reports === 1 ? '1 report' : `${reports} reports`}  ${playerLabel(player, names)}${said}  ${state}`;
}

function linesOf(
  { case: about, reports, earlier }: FoundCase,
  chat: readonly ChatMessage[] | undefined,
  names: Names,
  nowMs: number,
): readonly string[] {
  const { player, seenIn, case: own } = about;
  const said = (chat ?? []).map(
    (each) =>
      `${isMeantBy(about, each) ? '>' : ' '} ${new Date(each.timeMs).toISOString().slice(0, 19)}  ${playerLabel(each.player, names)}: ${plainText(each.text)}`,
  );
  const none =
    chat === undefined
      ? `The chat is in region ${seenIn}, which doesn't answer now.`
      : 'Nothing was said, or the chat is forgotten by now.';
  const next = about.isOpen
    ? [
        '',
        `Ban or mute the player: bluemarble player ban ${player} --for 7d --reason "…" --report ${own}`,
        `Or close it:            bluemarble player reports ${own} --close "no rule broken"`,
      ]
    : [];
  return [
    lineOf(about, names, nowMs),
    '',
    ...(said.length === 0 ? [none] : said),
    '',
    ...reports.map(
      ({ by, why, text }) =>
        `Reported by ${playerLabel(by, names)} for ${why}${text === '' ? '' : `: ${plainText(text)}`}`,
    ),
    ...(earlier.length === 0
      ? ['Nothing else was reported about this player.']
      : ['Also reported about this player:', ...earlier.map((each) => `  ${lineOf(each, names, nowMs)}`)]),
    ...next,
  ];
}
