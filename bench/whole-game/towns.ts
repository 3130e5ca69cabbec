// Copies `examples/quest`, and gives it a town and a meadow for every 40 players. Fights and trade keep their rules.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const PLAYERS_PER_TOWN = 40;

/** Returns the name of this player's town or meadow. */
export function homeOf(number: number, map: 'town' | 'meadow'): string {
  return `${map}${Math.floor(number / PLAYERS_PER_TOWN) || ''}`;
}

/** Copies the game of the checkout `root`, and returns its world file. Throws if an edit no longer fits. */
export function writeGame(root: string, folder: string, players: number): string {
  cpSync(join(root, 'examples/quest'), folder, { recursive: true });
  const edit = (file: string, from: string, to: string): void => {
    const path = join(folder, 'rules', file);
    const text = readFileSync(path, 'utf8');
    if (!text.includes(from)) throw new Error(`${file} no longer has "${from}". Adapt ${import.meta.filename}.`);
    writeFileSync(path, text.replace(from, to));
  };
  const further = Math.ceil(players / PLAYERS_PER_TOWN) - 1;
  const maps = Array.from({ length: further }, (_, at) => `, town${at + 1}: town, meadow${at + 1}: meadow`);
  edit('maps.ts', '{ town, meadow, vault }', `{ town, meadow, vault${maps.join('')} }`);
  edit('places.ts', "String(portal.properties['to'])", "$& + from.name.replace(/\\D/g, '')");
  edit('places.ts', 'name === from.name', "$&.replace(/\\d/g, '')");
  const settle = 'takes({ map: t.text(32) }, ({ maps, move, player }, { map }) => move(player, maps.get(map).spawn))';
  edit('places.ts', '.commands({', `$&\n    settle: ${settle},`);
  edit('fighters.ts', "maps.get('town')", "maps.get('town' + map.name.replace(/\\D/g, ''))");
  return join(folder, 'world.ts');
}
