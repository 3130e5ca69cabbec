// Decides which player each entry of a list means.
//
// `receivers.ts` asks the world for the names, and calls this with the answers. Each entry must fit exactly one player,
// or nobody gets anything. Pure.
import { plainText } from '../../core/lines.ts';
import type { Digits, PlayerList } from './players-file.ts';

const LISTED_MAX = 20;
/** A spreadsheet has formatted a number: `1,005`, `1.005`, `1 005` or `1.2E+05`. */
const FORMATTED = /^\d+(?:[.,'\s]\d+)+(?:e\+?\d+)?$/i;

export interface KnownPlayers {
  readonly has: (player: number) => boolean;
  /** Returns the players who have this log-in name, or this name in the game. */
  readonly called: (name: string) => readonly number[];
}

export type Matched =
  | { readonly kind: 'found'; readonly players: readonly number[] }
  | { readonly kind: 'unclear'; readonly lines: readonly string[] };

/** Returns the texts that `matchPlayers` looks up as names, each once. */
export function namesToAsk({ entries, titles, digits }: PlayerList): readonly string[] {
  return [...new Set([...titles, ...entries].map(({ text }) => text))].filter((text) => mayBeName(text, digits));
}

/** Returns each player once, in the order of the list. */
export function matchPlayers({ entries, titles, digits }: PlayerList, known: KnownPlayers): Matched {
  const faults = titles
    .filter(({ text }) => fitting(text, digits, known).length > 0)
    .map((title) => ({ ...title, fault: 'names a player above the heading, so move or delete the line' }));
  const players = new Set<number>();
  for (const entry of entries) {
    const { text, number } = entry;
    const fits = fitting(text, digits, known).filter(
      (player) => number === undefined || player === numberIn(number, 'number'),
    );
    const fault =
      number !== undefined && fits.length === 0
        ? `isn't the player with the number "${plainText(number)}". Name the players' column with --column`
        : faultOf(text, digits, fits, known);
    if (fault !== undefined) faults.push({ ...entry, fault });
    else for (const player of fits) players.add(player);
  }
  if (faults.length === 0) return { kind: 'found', players: [...players] };
  const lines = faults
    .slice(0, LISTED_MAX)
    .map(({ line, text, fault }) => `line ${line}, ${plainText(text)}: ${fault}`);
  const more = faults.length > LISTED_MAX ? [`and ${faults.length - LISTED_MAX} more`] : [];
  return { kind: 'unclear', lines: [...lines, ...more] };
}

function fitting(text: string, digits: Digits, known: KnownPlayers): readonly number[] {
  const number = numberIn(text, digits);
  const byNumber = number !== undefined && known.has(number) ? [number] : [];
  return [...new Set([...byNumber, ...(mayBeName(text, digits) ? known.called(text) : [])])];
}

function faultOf(text: string, digits: Digits, fits: readonly number[], known: KnownPlayers): string | undefined {
  const [first, ...others] = fits;
  if (others.length > 0) return `fits the players ${fits.join(' and ')}, so write the number, such as #${first}`;
  if (first === undefined && FORMATTED.test(text)) return 'nobody is called that. Write numbers as plain digits';
  // Leading zeros suggest a name, which may be mistyped or erased.
  const isPadded = digits === 'either' && /^0\d+$/.test(text) && known.called(text).length === 0;
  if (first !== undefined && !isPadded) return undefined;
  const isNumber = /^\d{1,15}$/.test(text) && known.has(Number(text));
  return `nobody is called that${isNumber ? `. For the player with this number, write #${Number(text)}` : ''}`;
}

function numberIn(text: string, digits: Digits): number | undefined {
  // Data tools write 12 as 12.0 if the column has a gap.
  const pattern = { number: /^#?(\d{1,15})(?:\.00?)?$/, either: /^#?(\d{1,15})$/, name: /^#(\d{1,15})$/ }[digits];
  const [, number] = pattern.exec(text) ?? [];
  return number === undefined ? undefined : Number(number);
}

function mayBeName(text: string, digits: Digits): boolean {
  return !text.startsWith('#') && !(digits === 'number' && (/^\d+$/.test(text) || FORMATTED.test(text)));
}
