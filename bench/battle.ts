// A battle: 100 bots fight 200 wolves in one place, with poses, arrows and pushes to everybody nearby.
//
// It measures as `whole-game.ts` does, in a small world. Another checkout runs this checkout's game and bots.
import { basename, join, resolve } from 'node:path';
import { StartError } from '../src/adapters/node/start-error.ts';
import { isCheckout } from './checkout.ts';
import { playByTurns } from './whole-game.ts';
import { ROOT, type Side, worldSide } from './whole-game/sides.ts';

const GAME = join(import.meta.dirname, 'battle');

export function benchBattle(rounds: number, words: readonly string[]): Promise<void> {
  const usual = { sides: ['small'], players: 100, seconds: 60 };
  return playByTurns({ usual, sideNamed, calls: ['battle.shoot', 'battle.strike'] }, rounds, words);
}

function sideNamed(word: string): Side {
  const played = { game: GAME, bots: join(GAME, 'bots.ts'), topology: 'small' };
  if (word === 'small') return worldSide('small world', ROOT, played);
  if (isCheckout(word)) return worldSide(basename(resolve(word)), resolve(word), played);
  throw new StartError(`"${word}" can't be measured. Name small, or the folder of another checkout.`);
}
