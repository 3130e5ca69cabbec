// A world with an auction, a town of tiles and a level, and a Godot game that plays it through generated types.
//
// The game is `clients/godot/tests/world/player.gd`. It does what a test asks, and says what came of it.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../sets.ts';
import { startGodot } from '../godot.ts';
import { SAMPLE_PLAN } from '../levels.ts';
import { writeLevel } from '../planned-glb.ts';
import type { Ending } from '../players.ts';
import { runCommand } from '../program.ts';
import { studioFolder } from '../studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../wait-until.ts';
import type { Relay } from './relay.ts';

const WORLD = `import { call, feature, reject, t, table, tilemaps, world } from 'bluemarble';
import { auction } from './auction.ts';
import keep from './keep.glb';

const town = { rows: ['..........#.', '..........#.'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const fair = feature('regional', {
  maps: tilemaps({ town, keep }, { start: 'town', speed: 6, realms: true }),
  flags: table({ id: t.id, place: t.place.seen, by: t.player.seen }),
}).commands({
  plant: ({ flags, standsAt, player }) => (standsAt ? flags.insert({ place: standsAt, by: player }).id : reject('away')),
  climb: ({ maps, move, player }) => void move(player, maps.get('keep').spawn),
});

const scroll = feature('linearizable', {}).queries({
  read: call({ takes: {}, returns: t.list(t.text(1_000), 278) }, () => Array.from({ length: 278 }, () => 'é'.repeat(500))),
});

export default world({ auction, fair, scroll }, { topology: 'small', trade: 'gifts', newPlayers: { gold: 100_000 } });`;

export interface Game {
  /** Carries out the game's method `_do_ACTION`, and returns its answer. */
  act<Answer = unknown>(action: string, ...words: unknown[]): Promise<Answer>;
  /** Waits until the game has heard this. */
  hears(news: string): Promise<void>;
}

/** Returns the path of the world's file. It's gone after the test. */
export function writeFair(t: Ending): string {
  const folder = studioFolder(t);
  writeFileSync(join(folder, 'world.ts'), WORLD);
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ extends: join(ROOT, 'tsconfig.json'), include: ['*.ts'], exclude: [] }),
  );
  symlinkSync(join(ROOT, 'node_modules/typescript'), join(folder, 'node_modules/typescript'), 'junction');
  copyFileSync(join(ROOT, 'examples/auction.ts'), join(folder, 'auction.ts'));
  writeLevel(join(folder, 'keep.glb'), SAMPLE_PLAN);
  return join(folder, 'world.ts');
}

/** The game reaches each gateway through the relay. */
export async function startGame(
  t: Ending,
  worldFile: string,
  relay: Relay,
  gateways: readonly string[],
): Promise<Game> {
  const types = join(worldFile, '..', 'world.gd');
  const { code, err } = await runCommand(['feature', 'types', worldFile, '--gdscript', '--out', types]);
  assert.equal(code, 0, err);
  const args = [String(relay.port), String(PATIENCE_MS), ...gateways];
  const godot = await startGodot(t, {
    main: 'tests/world/player.gd',
    files: { 'world.gd': readFileSync(types) },
    args,
  });
  const act = async <Answer>(...words: unknown[]): Promise<Answer> => (await godot.ask(words)) as Answer;
  const heard: string[] = [];
  return {
    act,
    async hears(news) {
      await waitUntil(`the game hears "${news}"`, async () => {
        heard.push(...(await act<string[]>('news')));
        return heard.includes(news);
      }).catch((error: Error) => assert.fail(`${error.message}. It heard: ${heard.join(', ')}`));
      heard.splice(0, heard.indexOf(news) + 1);
    },
  };
}
