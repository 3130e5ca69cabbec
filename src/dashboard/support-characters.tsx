// The characters of a player's account, each with a button that shows it.
//
// `support.tsx` shows it in the section `characters`.
import type { JSX } from 'preact';
import type { AccountCharacters } from '../wire/accounts/character-calls.ts';
import { timeIn } from './tables.ts';

interface CharactersProps extends AccountCharacters {
  /** The character that the console shows now. */
  readonly shown: number;
  onFind(whom: string): void;
}

export function Characters({ account, characters, shown, onFind }: CharactersProps): JSX.Element {
  return (
    <ul class="near">
      {characters.map(({ player, deletedAtMs }) => (
        <li key={player}>
          <span>
            <span class={player === shown ? 'chosen' : ''}>player {player}</span>{' '}
            <span class="soft">
              {player === account && "has the account's log-ins"}
              {deletedAtMs !== null && `deleted ${timeIn('deletedAtMs', deletedAtMs)}`}
            </span>
          </span>
          {player !== shown && (
            <button type="button" aria-label={`Show player ${player}`} onClick={() => onFind(`#${player}`)}>
              Show
            </button>
          )}
        </li>
      ))}
    </ul>
  );
}
