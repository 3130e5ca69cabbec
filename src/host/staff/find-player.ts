// Finds players by their number, log-in name, name in the game, address, or ID at another service.
//
// Every command that acts on a player uses it. If a text matches two players, the command lists both and does nothing.
// `#12` always means player 12, because no name contains `#`.
import type { Clock } from '../../runtime/ports.ts';
import { CHARACTERS_OF } from '../../wire/accounts/character-calls.ts';
import { readAddress } from '../../wire/accounts/email.ts';
import { bagNumberIn } from '../../wire/economy/bags.ts';
import type { FoundPlayer } from '../../wire/staff/support-questions.ts';
import { isInRanges } from '../../system/account-numbers.ts';
import { callUnlessStopped, callWorld, gatewayHint, sentenceOf, worldIn } from './calls.ts';
import type { AnswerOf, ArgsOf } from './operator-calls.ts';
import { type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import { plainText } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';

type LookUp = 'accounts.find' | 'accounts.ranges' | 'names.find' | 'proofs.find';

export const REMOVED_GUEST = 'removed guest';

const NOBODY: readonly string[] = ['bad-arguments', 'unknown-call'];

/** Returns `undefined` if the world refuses or doesn't answer. `refused` gets the message of each refusal. */
export async function findPlayers(
  world: World,
  text: string,
  clock: Clock,
  refused?: (sentence: string) => void,
): Promise<readonly FoundPlayer[] | undefined> {
  const number = /^#?(\d{1,15})$/.exec(text)?.[1];
  const numbers = number === undefined || Number(number) === 0 ? [] : [Number(number)];
  const ask = async <Name extends LookUp>(
    call: Name,
    args: ArgsOf<Name>,
  ): Promise<AnswerOf<Name> | readonly never[] | undefined> => {
    const outcome = await callUnlessStopped(world, { call, args }, clock);
    if (outcome.kind === 'done') return outcome.value;
    if (outcome.kind !== 'rejected') return undefined;
    // The text isn't a valid name, or the world lacks the feature.
    if (NOBODY.includes(outcome.reason)) return [];
    refused?.(sentenceOf('The look-up', '', outcome));
    return undefined;
  };
  const address = readAddress(text);
  const [byLogIn, byName, byService, byAddress] = await Promise.all([
    ask('accounts.find', { text, players: numbers }),
    ask('names.find', { name: text, players: [] }),
    ask('proofs.find', { subject: text }),
    address === undefined || address === text ? [] : ask('proofs.find', { subject: address }),
  ]);
  if (byLogIn === undefined || byName === undefined || byService === undefined || byAddress === undefined)
    return undefined;
  // A removed guest has no account, but their number stays in its range.
  const unknown = numbers.filter((each) => !byLogIn.some(({ player }) => player === each));
  const ranges = unknown.length === 0 ? [] : await ask('accounts.ranges', { from: 1 });
  if (ranges === undefined) return undefined;
  const removed = unknown.filter((each) => isInRanges(each, ranges));
  const players = [
    ...new Set([...[...byLogIn, ...byName].map(({ player }) => player), ...byService, ...byAddress, ...removed]),
  ];
  if (players.length === 0) return [];
  const [logIns, names] = await Promise.all([
    ask('accounts.find', { text: '', players }),
    ask('names.find', { name: null, players }),
  ]);
  if (logIns === undefined || names === undefined) return undefined;
  return players.map((player) => ({
    player,
    logIn: logIns.find((each) => each.player === player)?.logIn ?? '',
    name: names.find((each) => each.player === player)?.name,
    ...(logIns.some((each) => each.player === player) ? {} : { isRemoved: true as const }),
  }));
}

/** Opens the world in a folder, and finds the player whom a text means. Returns the exit code if either is missing. */
export async function playerInWorld(
  folder: string,
  text: string,
  ports: CommandPorts,
): Promise<{ readonly world: World; readonly found: FoundPlayer } | number> {
  const world = worldIn(folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const found = await playerMeant(world, text, ports);
  return typeof found === 'number' ? found : { world, found };
}

/** Also finds a bag, unless a player has its number as a name. */
export async function ownerInWorld(
  folder: string,
  text: string,
  ports: CommandPorts,
): ReturnType<typeof playerInWorld> {
  const bag = bagNumberIn(text);
  if (bag === undefined) return playerInWorld(folder, text, ports);
  const world = worldIn(folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const namesakes = await findPlayers(world, text, ports.clock);
  if (namesakes?.length !== 0) return playerInWorld(folder, text, ports);
  return { world, found: { player: bag, logIn: '', name: undefined } };
}

/** Returns the one player that the text matches. Otherwise it prints why, and returns the exit code. */
export async function playerMeant(
  world: World,
  text: string,
  { terminal, clock }: CommandPorts,
): Promise<FoundPlayer | number> {
  let refusal: string | undefined;
  const found = await findPlayers(world, text, clock, (sentence) => void (refusal ??= sentence));
  const [player, ...others] = found ?? [];
  if (player !== undefined && others.length === 0) return player;
  if (found === undefined) {
    const silence = "The world doesn't answer, so nobody was looked up: `bluemarble status` says why.";
    terminal.note(`${refusal ?? silence + gatewayHint()}\n`);
    return EXIT_NOT_DONE;
  }
  if (player === undefined)
    terminal.note(
      `Nobody is called "${plainText(text)}". Try the player's number, log-in name, name in the game, or ID at a service such as Steam.\n`,
    );
  else
    terminal.note(
      `"${plainText(text)}" fits ${found.length} players, so nothing was done. Name one by number, such as "#${player.player}":\n${found.map((each) => `  ${lineOf(each)}\n`).join('')}`,
    );
  return EXIT_USAGE;
}

/** Returns all characters of the player's account, its own player first. Otherwise it prints why, and returns the exit code. */
export async function charactersInWorld(
  world: World,
  player: number,
  { terminal, clock }: CommandPorts,
): Promise<readonly number[] | number> {
  const outcome = await callWorld(world, { call: CHARACTERS_OF, args: { player } }, clock);
  if (outcome.kind === 'done') return outcome.value.characters.map((each) => each.player);
  // The world has one character for each account.
  if (outcome.kind === 'rejected' && outcome.reason === 'unknown-call') return [player];
  terminal.note(`${sentenceOf('The look-up', '', outcome)}\n`);
  return EXIT_NOT_DONE;
}

/** `12  Ada (log-in ann)` */
export function lineOf({ player, name, logIn, isRemoved }: FoundPlayer): string {
  return `${player}  ${name ?? 'without a name'} (${isRemoved === true ? REMOVED_GUEST : `log-in ${logIn}`})`;
}
