// Gives players' numbers their names, and links to their pages.
import type { JSX } from 'preact';
import { isBagNumber, ownerText } from '../../wire/economy/bags.ts';
import type { FoundPlayer, ShownPlayer } from '../../wire/staff/support-questions.ts';
import { addressOf } from './address.ts';
import type { NameOf } from './call-words.ts';
import { ask, may, send } from './server.ts';
import { SILENT, Trouble } from './trouble.ts';

/** `names.find` takes this many players. */
const ASKED_MAX = 100;

interface Named {
  readonly player: number;
  readonly name?: string;
  readonly logIn?: string;
}

/** A player without a name gets their log-in. If the world doesn't say either, the number stands for them. */
export async function namesOf(players: readonly number[]): Promise<NameOf> {
  const names = new Map<number, string>();
  const wanted = [...new Set(players)].filter((player) => player > 0 && !isBagNumber(player));
  for (const [call, args] of [
    ['names.find', { name: null }],
    ['accounts.find', { text: '' }],
  ] as const) {
    const left = may(call) ? wanted.filter((player) => !names.has(player)) : [];
    for (let first = 0; first < left.length; first += ASKED_MAX) {
      const answer = await send<readonly Named[]>({
        call,
        args: { ...args, players: left.slice(first, first + ASKED_MAX) },
      });
      if (answer.kind !== 'done') break;
      for (const { player, name, logIn } of answer.value) if (name || logIn) names.set(player, name || logIn || '');
    }
  }
  return (player) => names.get(player) ?? ownerText(player);
}

/** Finds players by any name, number or address. With exactly one, `shown` has all about them. Throws `Trouble`. */
export async function lookUp(
  text: string,
): Promise<{ readonly all: readonly FoundPlayer[]; readonly shown?: ShownPlayer }> {
  const { shown, others = [], isAway } = await ask({ kind: 'player', text });
  if (isAway === true) throw new Trouble(SILENT);
  return shown === undefined ? { all: others } : { all: [shown], shown };
}

/** Reads a field that names a player. A role that can't look players up must type the number. Throws `Trouble`. */
export async function findOnePlayer(text: string): Promise<number> {
  const number = /^#?([1-9]\d{0,14})$/.exec(text)?.[1];
  if (number !== undefined && !may('accounts.find')) return Number(number);
  if (text === '' || !may('accounts.find')) throw new Trouble("Write the player's number.");
  const [first, ...others] = (await lookUp(text)).all;
  if (first === undefined) throw new Trouble(`Nobody is called "${text}".`);
  if (others.length > 0)
    throw new Trouble(`"${text}" fits ${others.length + 1} players. Write a number, such as #${first.player}.`);
  return first.player;
}

export function nameOfFound({ player, name, logIn }: FoundPlayer): string {
  return name ?? (logIn || ownerText(player));
}

/** People who may not look at players get only the name. */
export function PlayerLink({
  player,
  name,
}: {
  readonly player: number;
  readonly name?: string | undefined;
}): JSX.Element {
  const text = <bdi>{name ?? ownerText(player)}</bdi>;
  return may('accounts.find') && !isBagNumber(player) ? <a href={addressOf(['players', player])}>{text}</a> : text;
}
