// Players who come and go, in a world of real processes whose gateways and leaders die.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Client } from '../../../src/client/index.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { allUp, ask, end, order, until, up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** The numbers of the region nodes. */
const [WEST, EAST] = [4, 5];
const LOBBY = `
import { feature, t, table, takes, world } from 'bluemarble';
const lobby = feature('linearizable', { names: table({ player: t.player.key, name: t.text(20) }), visits: table({ visit: t.id, player: t.player, what: t.text(3) }) })
  .commands({ call: takes({ name: t.text(20) }, ({ names, player }, { name }) => { names.put({ player, name }); }) })
  .joined(({ visits, player }) => { visits.insert({ player, what: 'in' }); })
  .left(({ visits, player }) => { visits.insert({ player, what: 'out' }); })
  .queries({ all: ({ visits, names }) => [...visits].map(({ player, what }) => [names.get(player)?.name ?? '', what].join(' ')) });
export default world({ lobby });
`;

test(
  'a feature hears once of each player who comes or goes, whoever dies meanwhile',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'lobby.ts');
    writeFileSync(file, LOBBY);
    const { world, basePort } = await upSixNodes(t, '--world', file);
    await until(world, allUp);
    const calls = playerCalls(
      ((await import(pathToFileURL(file).href)) as { readonly default: readonly Feature[] }).default,
    );
    const enter = async (name: string, ...nodes: readonly number[]): Promise<Client> => {
      const client = await player(t, { name, ports: nodes.map((node) => basePort + node), calls });
      valueOf(await client.ask('lobby.call', { name }));
      return client;
    };
    const cid = await enter('cid', EAST);
    /** Of each player, in order. */
    const heard = (wanted: Readonly<Record<string, string>>): Promise<unknown> =>
      waitUntil(`the lobby has heard ${JSON.stringify(wanted)}`, async () => {
        const all = valueOf(await cid.ask('lobby.all')) as readonly string[];
        const of = (name: string): string =>
          all
            .filter((line) => line.startsWith(name))
            .map((line) => line.slice(name.length + 1))
            .join(' ');
        return Object.entries(wanted).every(([name, visits]) => of(name) === visits);
      });
    const [ann, bob] = [await enter('ann', WEST), await enter('bob', WEST, EAST)];
    await heard({ ann: 'in', bob: 'in', cid: 'in' });

    // Bob goes on at the other gateway. Ann knows none, and the economy has another leader by then.
    await order(world, { kind: 'kill', nodes: ['west', 'leader:economy'] });
    await heard({ ann: 'in out', bob: 'in', cid: 'in' });
    await ask(world, { kind: 'restart', nodes: ['all'] });
    await until(world, allUp);
    await heard({ ann: 'in out in', bob: 'in', cid: 'in' });
    ann.close();
    await heard({ ann: 'in out in out', bob: 'in', cid: 'in' });

    // The whole world stops. Bob is not there when it is back.
    assert.equal(await end(world, 'SIGTERM'), 0);
    bob.close();
    const again = up(t, world.folder);
    await until(again, allUp);
    await heard({ ann: 'in out in out', bob: 'in out', cid: 'in' });
  },
);
