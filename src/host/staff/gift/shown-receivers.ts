// Shows who gets a gift, by name, so that an operator sees a wrong list before anybody is paid.
//
// `send-gift.ts` calls it before it sends, and for `--preview`. `confirm.ts` shows the same to the second person.
import type { FoundPlayer } from '../../../wire/staff/support-questions.ts';
import { FOUND_MAX } from '../../../system/accounts.ts';
import { RECEIVERS_LISTED_MAX } from '../../../system/gifts.ts';
import { callOrReport, type NotingPorts } from '../calls.ts';
import { lineOf } from '../find-player.ts';
import { count, grouped, plainText } from '../../core/lines.ts';
import type { World } from '../../core/world-folder.ts';

export const SHOWN_MAX = 20;
/** Each hundred receivers cost two queries. */
export const PREVIEWED_MAX: number = RECEIVERS_LISTED_MAX;

export interface ShownReceivers {
  /** The total number of receivers. */
  readonly players: number;
  readonly first: readonly FoundPlayer[];
}

/** Reads the receivers that the world has saved. If it doesn't answer, prints why and returns `null`. */
export async function receiversOfGift(
  args: { readonly gift: number; readonly max: number },
  world: World,
  ports: NotingPorts,
): Promise<ShownReceivers | null> {
  const saved = await callOrReport(world, { call: 'gifts.receivers', args }, ports);
  if (saved === undefined) return null;
  const { players, first } = saved.value;
  const named = await withNames(first, world, ports);
  return named === undefined ? null : { players, first: named };
}

/** If the world doesn't answer, it prints why and returns `undefined`. */
export async function withNames(
  players: readonly number[],
  world: World,
  ports: NotingPorts,
): Promise<readonly FoundPlayer[] | undefined> {
  const found: FoundPlayer[] = [];
  for (let first = 0; first < players.length; first += FOUND_MAX) {
    const some = players.slice(first, first + FOUND_MAX);
    const logIns = await callOrReport(world, { call: 'accounts.find', args: { text: '', players: some } }, ports);
    const names =
      logIns && (await callOrReport(world, { call: 'names.find', args: { name: null, players: some } }, ports));
    if (logIns === undefined || names === undefined) return undefined;
    for (const player of some) {
      const logIn = logIns.value.find((each) => each.player === player)?.logIn ?? '';
      found.push({ player, logIn, name: names.value.find((each) => each.player === player)?.name });
    }
  }
  return found;
}

export function receiverLines(
  { players, words }: { readonly players: number; readonly words: string },
  named: readonly FoundPlayer[],
): readonly string[] {
  const rest = players - named.length;
  return [
    `The gift is for ${count(players, 'player')} (${words}):`,
    ...named.map((each) => `  ${plainText(lineOf(each))}`),
    ...(rest > 0 ? [`  and ${grouped(rest)} more`] : []),
  ];
}
