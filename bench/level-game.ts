// What a whole player costs on a level: the same game, bots and layout run on hills and on tiles, by turns.
//
// It measures as `whole-game.ts` does, in a small world. Only the servers' processor time counts.
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StartError } from '../src/adapters/node/start-error.ts';
import { box, hills } from '../test/support/levels.ts';
import { writeLevel } from '../test/support/planned-glb.ts';
import { heightAt, HOUNDS, HOUSE, HOUSES, SIDE, SPAWN } from './level-game/layout.ts';
import { playByTurns } from './whole-game.ts';
import { ROOT, type Side, worldSide } from './whole-game/sides.ts';

const GAME = join(import.meta.dirname, 'level-game');

export function benchLevelGame(rounds: number, words: readonly string[]): Promise<void> {
  const usual = { sides: ['tiles', 'level'], players: 200, seconds: 20 };
  return playByTurns({ usual, sideNamed, calls: ['hunt.stone'] }, rounds, words);
}

function sideNamed(word: string): Side {
  if (word !== 'tiles' && word !== 'level') throw new StartError(`"${word}" can't be measured. Name tiles or level.`);
  const game = word === 'tiles' ? GAME : gameOnLevel();
  return worldSide(word, ROOT, { game, bots: join(GAME, 'bots.ts'), topology: 'small' });
}

/** Returns a copy of the game's folder. `main.ts` removes all temporary folders. */
function gameOnLevel(): string {
  const folder = mkdtempSync(join(tmpdir(), 'level-game-'));
  cpSync(GAME, folder, { recursive: true });
  writeFileSync(join(folder, 'field.ts'), "export { default } from './field.glb';\n");
  const marked = (type: string, { x, z }: { x: number; z: number }) => ({
    type,
    name: `${type} ${x} ${z}`,
    at: { x, y: heightAt(x, z), z },
  });
  writeLevel(join(folder, 'field.glb'), {
    solids: [
      hills({ x: [0, SIDE], z: [0, SIDE] }, heightAt),
      ...HOUSES.map(({ x, z }) => box({ x: [x, x + HOUSE], y: [-5, 8], z: [z, z + HOUSE] })),
    ],
    objects: [marked('spawn', SPAWN), ...HOUNDS.map((hound) => marked('hound', hound))],
  });
  return folder;
}
