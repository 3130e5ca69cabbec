// Faults planted in who may play a character, and in how sanctions reach all characters of an account.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inCharacters: readonly PlantedFault[] = [
  {
    name: 'character-of-anybody',
    what: "any account opens a character's session",
    changes: [
      {
        file: 'system/characters.ts',
        from: `state.members.get(asked.player)?.account === asked.account`,
        to: `state.members.get(asked.player) !== undefined`,
      },
    ],
  },
  {
    name: 'character-while-banned',
    what: "a banned account opens a character's session",
    changes: [
      {
        file: 'system/characters.ts',
        from: `inForce(sanctions.of(account), 'ban', now)`,
        to: `inForce([], 'ban', now)`,
      },
    ],
  },
  {
    name: 'later-character-unmuted',
    what: "a new character doesn't get the account's mute",
    changes: [{ file: 'system/characters.ts', from: `sanctions.copy(account, made.player);`, to: `` }],
  },
];
