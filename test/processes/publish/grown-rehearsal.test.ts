// The trial before a publish, in a real world that has got a zone, a shard and a site.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { copiedWorld } from '../../../src/dev/copied-world.ts';
import { rehearseChange } from '../../../src/dev/rehearsal.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { changeInPlace } from '../../../src/host/publish/publishing.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const OPTIONS = { hasTests: false, hasSimulation: true, limitMs: 2 * PATIENCE_MS, note() {} };
const CAMP = `
import { feature, t, table, takes, world } from 'bluemarble';

const camp = feature('regional', { fires: table({ id: t.id, place: t.place, story: t.text(1000) }) })
  .commandsBy('operator', {
    light: takes({ place: t.place, count: t.int }, ({ fires }, { place, count }) => {
      for (let lit = 0; lit < count; lit++) fires.insert({ place, story: String(lit).padEnd(1000, '.') });
    }),
  })
  .queries({ count: ({ fires }) => { return [...fires].length; } });

export default world({ camp }, { stock: [] });
`;
/** Paris has one fire, and Rome has more. So this throws only in the zone around Paris. */
const FAULTY = CAMP.replace('return [...fires]', "if ([...fires].length === 1) throw new Error('a lone fire'); $&");

test(
  'the trial before a publish keeps zones, shards and sites, and finds a fault that only a zone has',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'camp.ts');
    writeFileSync(file, CAMP);
    const running = up(t, folderOf(t), '--world', file, '--port', String(await freeBasePort()));
    const { folder } = running;
    const run = async (line: string): Promise<void> => {
      const { code, out, err } = await runCommand([...line.split(' '), '--data', folder]);
      assert.equal(code, 0, `${line}: ${out} ${err}`);
    };
    const light = (lat: number, lon: number, count: number): Promise<void> =>
      run(
        `feature call camp.light ${JSON.stringify({ place: { lat: lat * 1e7, lon: lon * 1e7 }, count })} --region eu`,
      );
    const planned = async (source: string) => {
      writeFileSync(file, source);
      const [read, world] = [await readWorldFile(file), findWorld(folder)];
      assert.ok(world?.own);
      const { topology, logs } = changeInPlace(world, read, false);
      const change = { folder, topology, logs, own: { file, digest: read.digest } };
      return { change, copy: (await copiedWorld({ ...world, own: world.own }, change, () => {})).world.topology };
    };
    await until(running, allUp);
    await light(49, 2, 1);
    await light(42, 13, 2);
    await run('node add eu-2 --kind region');
    await run('region zone split eu --at 49,2 --km 1 --no-simulation');
    await run('shard add economy-2 --no-simulation');
    await run('world site add europe global-1,global-2,global-3,eu,eu-2,asia,na-east,na-west');

    const { change, copy } = await planned(CAMP.replace('[...fires].length', '[...fires].length + 1'));
    assert.deepEqual(
      copy.groups.slice(4).map(({ name }) => name),
      ['economy-2', 'site-europe'],
    );
    assert.deepEqual(copy.tiles, change.topology.tiles);
    assert.match(
      (await rehearseChange(change, OPTIONS)).join('\n'),
      /^Simulated with all of your \d rows.*no new fault\nWarning: the twin test found a difference: camp\.count/,
    );
    await assert.rejects(rehearseChange((await planned(FAULTY)).change, OPTIONS), /a lone fire/);

    // A large region is thinned out, and its zone gets its rows again.
    await light(42, 13, 2_200);
    const large = await planned(FAULTY);
    assert.deepEqual(large.copy.tiles, []);
    await assert.rejects(rehearseChange(large.change, OPTIONS), /a lone fire/);
  },
);
