// A running world with two realms gains seasons. The season ends during a cut, and each rank is paid once afterwards.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type tourney from '../../../examples/tourney.ts';
import { connect } from '../../../src/client/index.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const SOURCE = readFileSync(new URL('../../../examples/tourney.ts', import.meta.url), 'utf8');
const BEFORE = `import { feature, tilemaps, world } from 'bluemarble';
const ring = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const arena = feature('regional', { maps: tilemaps({ ring }, { start: 'ring', realms: true }) });
export default world({ arena }, { stock: [], topology: 'small' });`;
/** The publish and the fights must fit into the first season, also on a busy machine. */
const SEASON_MS = 75_000;

test('a published season waits for a cut realm, and pays both realms', { skip: untilNight }, async (t) => {
  const [file, port] = [join(studioFolder(t), 'world.ts'), await freeBasePort()];
  writeFileSync(file, BEFORE);
  const world = up(t, folderOf(t), '--world', file, '--realms', 'eu,asia', '--port', `${port}`);
  const { nodes } = await until(world, (view) => allUp(view) && view.realms?.length === 2);
  const gateways = nodes.flatMap(({ playersAt }) => playersAt ?? []);
  const printed = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, err);
    return out;
  };
  writeFileSync(file, SOURCE.replace('days: 28,', `days: 28, beginsAt: ${Date.now() + SEASON_MS},`));
  await printed('publish', file, '--no-simulation');
  const enter = async (name: string, realm: string) => {
    const entrance = connect<typeof tourney>(gateways);
    const player = await entrance.enter({ name, password: 'correct horse' }, { realm });
    t.after(() => player.session.close());
    await player.position.enter().orThrow();
    await player.arena.fight().orThrow();
    return player;
  };
  const [ann, bao] = [await enter('ann', 'eu'), await enter('bao', 'asia')];
  let seen = { season: 0, players: 0 };
  bao.seasons.top.watch({}, (page) => void (seen = page));
  await waitUntil('asia sees both players', () => seen.players === 2);

  await printed('fault', 'partition', 'realm:asia', '/', 'rest');
  for (let fights = 0; fights < 7; fights++) await bao.arena.fight().orThrow();
  await waitUntil('the cut realm begins the next season', () => seen.season === 2);
  assert.match(await printed('feature', 'call', 'seasons.status'), /counting.*asia/s);
  await printed('fault', 'heal');
  const gold = new Map<object, number>();
  for (const player of [ann, bao]) player.holdings.mine.watch((mine) => void gold.set(player, mine.gold));
  await waitUntil('both ranks are paid', () => gold.get(bao) === 1_000 && gold.get(ann) === 500);
  assert.match(await printed('player', 'export', 'bao', '--why', 'a request'), /seasons\.receipts/);
});
