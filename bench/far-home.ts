// The latency of a purchase from Asia under `--wan`, for a player whose home is there.
//
// The default world gets a site in Asia with three global nodes, and a second shard on them.
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeId } from '../src/base/id.ts';
import { connect } from '../src/client/index.ts';
import { seedTopology, type Topology } from '../src/services/topology/topology.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { GATEWAYS, urlOf } from '../test/support/players.ts';
import { runCommand } from '../test/support/program.ts';
import { allUp, end, until, up } from '../test/support/real-world.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import type world from './far-home/world.ts';
import { mustEqual } from './proof.ts';
import { latenciesOf } from './requests.ts';
import { table, tail } from './spread.ts';

const IN_ASIA = [10, 11, 12].map((id) => ({ id: nodeId(id), name: `global-${id}` }));

export async function benchFarHome(calls: number): Promise<void> {
  const ends: (() => unknown)[] = [];
  const ending = { after: (last: () => unknown) => void ends.unshift(last) };
  try {
    const [folder, port] = [studioFolder(ending), await freeBasePort()];
    const [file, topology, data] = [join(folder, 'world.ts'), join(folder, 'sites.json'), join(folder, 'data')];
    copyFileSync(join(import.meta.dirname, 'far-home', 'world.ts'), file);
    writeFileSync(topology, JSON.stringify(withSiteInAsia(port)));
    const running = up(ending, data, '--world', file, '--topology', topology, '--wan', '--port', String(port));
    await until(running, allUp);
    ending.after(() => end(running, 'SIGTERM'));
    const members = IN_ASIA.map(({ name }) => name).join();
    const added = await runCommand(['shard', 'add', 'economy-2', '--members', members, '--data', data]);
    mustEqual(`the exit code of \`shard add\` (${added.err})`, added.code, 0);
    const me = await connect<typeof world>(urlOf(port + GATEWAYS.asia)).enter({ remember: false });
    ending.after(() => me.session.close());
    const rows = [
      { purchase: 'at home', ms: tail(await latenciesOf(() => me.shop.buy(), calls)) },
      { purchase: 'with a shared table', ms: tail(await latenciesOf(() => me.shop.buyFromStock(), calls)) },
    ];
    process.stdout.write(table(rows, 'min / median / p99 / max'));
  } finally {
    for (const last of ends) await last();
  }
}

function withSiteInAsia(basePort: number): Topology {
  const seed = seedTopology({ world: 'far-home', basePort });
  const [site, members] = ['asia', IN_ASIA.map(({ id }) => id)];
  const added = IN_ASIA.map(({ id, name }) => {
    const ports = { peerPort: basePort + 50 + id, httpPort: basePort + id };
    return { id, name, kind: 'global', host: '127.0.0.1', site, ...ports } as const;
  });
  const group = { number: 5, name: 'site-asia', members, founders: members, features: ['placement'], site };
  const nodes = [...seed.nodes.map((node) => (node.name === 'asia' ? { ...node, site } : node)), ...added];
  return { ...seed, nodes, groups: [...seed.groups, group] };
}
