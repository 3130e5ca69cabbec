// Finds the account that a player is a character of.
//
// A node's `TimeShares` asks for players who use much time, so that all characters of an account have one share.
import { accountOfCharacter } from '../../system/characters.ts';
import { CHARACTERS } from '../../wire/accounts/character-calls.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Topology } from '../topology/topology.ts';

const CALL = { name: `${CHARACTERS}.of`, shape: accountOfCharacter };

/** It doesn't call `found` if the log of accounts doesn't answer, or the world has no characters. */
export function findAccount(
  route: AskingRoute,
  { groups }: Topology,
  player: number,
  found: (account: number) => void,
): void {
  const group = groups.find(({ features }) => features.includes(CHARACTERS))?.number;
  if (group === undefined) return;
  void askService(route, { group, mode: 'query' }, CALL, { player }).then((outcome) => {
    if (outcome.kind === 'done') found(outcome.value.account);
  });
}
