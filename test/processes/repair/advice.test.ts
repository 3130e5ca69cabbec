// An operator does what the commands advise, word for word, and it helps.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { onThreeNodes } from '../../../src/services/topology/small-topology.ts';
import { HALF_GLOBE } from '../../../src/services/topology/topology.ts';
import { adviceIn } from '../../support/advised-commands.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, order, until, up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WORLD = `import { event, feature, holdings, t, table, world } from 'bluemarble';
const shop = feature('linearizable', { holdings })
  .requests({ loot: ({ holdings, player }) => void holdings.earn(player, 100) });
const field = feature('regional', { won: event({ player: t.player }), stones: table({ id: t.id, place: t.place }) })
  .commands({ pick: ({ ask }) => ask(shop, 'loot'), win: ({ send, player }) => void send('won', { player }) });
const prizes = feature('linearizable', { holdings })
  .on(field, 'won', ({ holdings }, { player }) => void holdings.earn(player, 100));
export default world({ shop, field, prizes }, { stock: [], newPlayers: { gold: 0, items: [] } });`;

test('the advice of commands works', async (t) => {
  const [file, port] = [join(studioFolder(t), 'world.ts'), await freeBasePort()];
  writeFileSync(file, WORLD);
  const three = onThreeNodes(smallTopology({ basePort: port, gateways: 0 }));
  const regions = [{ ...three.regions[0], westLon: -HALF_GLOBE, eastLon: HALF_GLOBE }];
  writeFileSync(`${file}.json`, JSON.stringify({ ...three, regions }));
  const world = up(t, folderOf(t), '--topology', `${file}.json`, '--world', file);
  await until(world, (view) => allUp(view) && view.spareNodes === 1);
  const run = async (line: string | readonly string[], expected: number = 0): Promise<string> => {
    const words = typeof line === 'string' ? line.split(' ') : line;
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, expected, `${words.join(' ')}: ${out}\n${err}`);
    return `${out}\n${err}`;
  };
  const follow = async (message: string, only?: string): Promise<void> => {
    const advised = adviceIn(message).filter(({ words }) => only === undefined || words[1] === only);
    assert.ok(advised.length > 0, message);
    for (const { words } of advised) await run(words);
  };

  await t.test('the steps of undo stop an exploit by a request or by an event', async (inner) => {
    const regional = { kind: 'command', promise: 'regional' } as const;
    const calls = { 'field.pick': regional, 'field.win': regional };
    const ann = await player(inner, { name: 'ann', ports: three.nodes.map(({ httpPort }) => httpPort), calls });
    valueOf(await ann.call('holdings.open', null));
    valueOf(await ann.enter({ lat: 488_566_000, lon: 23_522_000 }));
    for (const call of ['field.pick', 'field.win']) valueOf(await ann.ask(call));
    await waitUntil('both have paid', async () => valueOf(await ann.call('holdings.mine', null)).gold === 200);
    for (const [call, cause, only] of [
      ['field.pick', 'shop.loot', 'close'],
      ['field.win', 'field.won', undefined],
    ] as const) {
      await follow(await run(`world undo ${cause} --from 1h`), only);
      await waitUntil(`${call} is closed`, async () => JSON.stringify(await ann.ask(call)).includes('call-closed'));
    }
  });

  await t.test("a checkpoint has the region's zone, and a second area needs a merge first", async () => {
    const split = 'region zone split west --no-simulation --on node-2 --km 1 --at';
    await run(`${split} 48.857,2.352`);
    assert.match(
      await run('region checkpoint west'),
      /node-2 has saved its copies of west, west-102[^]* of 6 copies have saved/,
    );
    await follow(await run(`${split} 52.52,13.405`, 1));
  });

  await t.test('after the loss of most nodes, promote waits until they count as failed', async () => {
    await order(world, { kind: 'kill', nodes: ['node-1', 'node-2'] });
    await run('node promote economy node-3 --accept-loss');
    await run('node promote west-102 node-3 --accept-loss');
    await follow(await run('node promote west node-3 --accept-loss'), 'replace');
    await until(world, allUp);
  });

  await end(world, 'SIGTERM');
  assert.match(await run('region checkpoint --json', 1), /^\[\{"node":"supervisor","done":false,"text":"No world runs/);
});
