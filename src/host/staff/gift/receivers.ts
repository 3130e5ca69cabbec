// Resolves `bluemarble player gift --to …`: everybody, the players online on a day, a file's players, or a query's
// result.
//
// `send-gift.ts` calls it. If one name is unknown or matches two players, nobody gets anything, and the names are
// listed.
import { openArchive } from '../../../adapters/archive/open.ts';
import { readTextFile } from '../../../adapters/node/files/text-files.ts';
import { fromBase64Url } from '../../../base/base64url.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { DAY_MS, dayOf } from '../../../wire/accounts/attendance-calls.ts';
import { NAMED_MAX, playersIn } from '../../../wire/player-sets.ts';
import type { PlayerRange } from '../../../system/account-numbers.ts';
import { NAME_BYTES_MAX } from '../../../world/names/world-name.ts';
import type { CommandPorts } from '../../core/commands.ts';
import { callOrReport } from '../calls.ts';
import type { AnswerOf } from '../operator-calls.ts';
import { plainText } from '../../core/lines.ts';
import { noteGaps } from '../../archive/command.ts';
import type { World } from '../../core/world-folder.ts';
import { matchPlayers, namesToAsk } from './listed-players.ts';
import { type PlayerList, playersInFile } from './players-file.ts';

/** `accounts.named` refuses a longer text. */
const LOG_IN_ASKED_MAX = 64;

export interface Receivers {
  readonly players: readonly number[];
  /** A short description of the receivers, such as `online on 2026-12-22 UTC`. */
  readonly words: string;
  /** Identifies a selection whose result can change while the world runs. A file has no rule. */
  readonly rule?: string;
}

/** Returns an error message for invalid input. If the world doesn't answer, it prints that and returns `undefined`. */
export async function receiversOf(
  { to, column }: { readonly to: string; readonly column?: string | undefined },
  world: World,
  ports: CommandPorts,
): Promise<Receivers | string | undefined> {
  const day = dayMeant(to, ports.clock.wallMs());
  const isQuery = /^\s*(?:select|with)\s/i.test(to);
  if (column !== undefined && (to === 'all' || day !== undefined || isQuery))
    return '--column is for a file. Leave it out.';
  const all = await allPlayers(world, ports);
  if (all === undefined) return undefined;
  if (to === 'all') {
    const players = all.flatMap(({ first, count }) => Array.from({ length: count }, (_, place) => first + place));
    return { players, words: 'everybody', rule: 'all' };
  }
  if (day !== undefined) return playersOn(day, world, ports);
  if (isQuery) return selected(to, all, world, ports);
  const text = readTextFile(to);
  if (text === undefined) {
    return `"${to}" is no file. Write --to all, --to "online yesterday", --to "online 2026-12-24", the name of a file, or --to "select player from …".`;
  }
  let list: PlayerList;
  try {
    list = playersInFile(text, column);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return `Nothing was sent, because ${to} is unclear: ${cause.message}.`;
  }
  return listed(list, { all, file: to }, world, ports);
}

type AllPlayers = readonly PlayerRange[];

async function allPlayers(world: World, ports: CommandPorts): Promise<AllPlayers | undefined> {
  return (await callOrReport(world, { call: 'accounts.ranges', args: { from: 1 } }, ports))?.value;
}

function isAmong(all: AllPlayers, player: number): boolean {
  return all.some(({ first, count }) => player >= first && player < first + count);
}

/** Parses `online yesterday`, `online today` or `online 2026-12-24` into a day number. */
function dayMeant(to: string, nowMs: number): number | undefined {
  const [, word = ''] = /^online (today|yesterday|\d{4}-\d\d-\d\d)$/.exec(to) ?? [];
  if (word === '') return undefined;
  if (word === 'today') return dayOf(nowMs);
  if (word === 'yesterday') return dayOf(nowMs) - 1;
  const atMs = Date.parse(word);
  return Number.isNaN(atMs) ? undefined : dayOf(atMs);
}

async function playersOn(day: number, world: World, ports: CommandPorts): Promise<Receivers | undefined> {
  const players: number[] = [];
  for (let [from, more] = [0, true]; more;) {
    const page = await callOrReport(world, { call: 'attendance.on', args: { day, from } }, ports);
    if (page === undefined) return undefined;
    const { parts, ...rest } = page.value;
    for (const { part, players: bits } of parts) players.push(...playersIn({ part, players: fromBase64Url(bits) }));
    [from, more] = [(parts.at(-1)?.part ?? 0) + 1, rest.more];
  }
  return { players, words: `online on ${new Date(day * DAY_MS).toISOString().slice(0, 10)} UTC`, rule: `day ${day}` };
}

/** The archive may be some moments behind the world. */
async function selected(
  select: string,
  all: AllPlayers,
  { folder, topology }: World,
  { terminal }: CommandPorts,
): Promise<Receivers | string> {
  const address = topology.engines?.archive;
  if (address === undefined)
    return 'This world has no archive to query. Give it one with `bluemarble up --engine archive=sqlite:`.';
  const archive = await openArchive(address, { folder, world: topology.world });
  try {
    const answer = await archive.numbers(select);
    if (answer.kind !== 'done') return `The archive refused the query: ${answer.why}.`;
    const players = [...new Set(answer.value)].filter((player) => player !== 0);
    const strange = players.find((player) => !Number.isSafeInteger(player) || !isAmong(all, player));
    if (strange !== undefined)
      return `The first column of the query must have the numbers of players, and ${strange} is none. Write "select player from …".`;
    await noteGaps(archive, terminal);
    return { players, words: 'found by the query', rule: select.trim() };
  } finally {
    await archive.close();
  }
}

async function listed(
  list: PlayerList,
  { all, file }: { readonly all: AllPlayers; readonly file: string },
  world: World,
  ports: CommandPorts,
): Promise<Receivers | string | undefined> {
  const names = namesToAsk(list).filter(({ length }) => length <= NAME_BYTES_MAX);
  const byName = new Map<string, readonly number[]>();
  for (let first = 0; first < names.length; first += NAMED_MAX) {
    const found = await playersNamed(names.slice(first, first + NAMED_MAX), world, ports);
    if (found === undefined) return undefined;
    for (const { name, player } of found) byName.set(name, [...(byName.get(name) ?? []), player]);
  }
  const matched = matchPlayers(list, {
    has: (player) => isAmong(all, player),
    called: (name) => byName.get(name) ?? [],
  });
  if (matched.kind === 'unclear') {
    return [`Nothing was sent, because these lines of ${file} don't name exactly one player:`, ...matched.lines].join(
      '\n  ',
    );
  }
  const { heading } = list;
  const column = heading === undefined ? '' : `, column "${plainText(heading.text)}" below line ${heading.line}`;
  return { players: matched.players, words: `from ${file}${column}` };
}

/** Looks players up by log-in name and by name in the game. Each result keeps the spelling of `names`. */
async function playersNamed(
  names: readonly string[],
  world: World,
  ports: CommandPorts,
): Promise<AnswerOf<'names.named'> | undefined> {
  const [logIns, inGame] = await Promise.all([
    callOrReport(
      world,
      { call: 'accounts.named', args: { names: names.filter(({ length }) => length <= LOG_IN_ASKED_MAX) } },
      ports,
    ),
    callOrReport(world, { call: 'names.named', args: { names } }, ports),
  ]);
  if (logIns === undefined || inGame === undefined) return undefined;
  const accounts = logIns.value.map(({ player, logIn: name }) => ({ player, name }));
  return [...accounts, ...inGame.value];
}
