// A log that moves into a real etcd and back, while players trade on it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { etcd } from '../../../src/adapters/servers/etcd.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { withEngine } from '../../support/engines.ts';
import { untilNight } from '../../support/nightly.ts';
import { ask, reportOf, traded, until, up, upSixNodes } from '../../support/real-world.ts';

await withEngine(etcd, (started) => {
  test('a log moves into etcd and back while players trade, and nothing is lost', { skip: untilNight }, async (t) => {
    const { world } = await upSixNodes(t, '--players', '20', '--json');
    await until(world, traded(5));
    const refused = await ask(world, { kind: 'move-log', group: 'economy', to: 'etcd' });
    assert.ok(refused?.kind === 'refused' && refused.sentence.includes('--engine log='));
    world.process.kill('SIGTERM');
    assert.equal((await reportOf(world)).ok, true);

    const again = up(t, world.folder, '--players', '20', '--json', '--engine', `log=${started.address}`);
    let { crowd } = await until(again, traded(5));
    for (const to of ['etcd', 'embedded', 'etcd'] as const) {
      const moved = await ask(again, { kind: 'move-log', group: 'economy', to });
      assert.equal(moved?.kind, 'acted', JSON.stringify(moved));
      await until(again, ({ inHand }) => inHand === undefined);
      assert.equal(homeOf(world.folder), to);
      ({ crowd } = await until(again, traded((crowd?.trades ?? 0) + 20)));
    }
    await started.pause();
    assert.equal((await ask(again, { kind: 'move-log', group: 'economy', to: 'embedded' }))?.kind, 'acted');
    await until(again, ({ inHand }) => inHand === undefined);
    assert.equal(homeOf(world.folder), 'etcd');
    await started.resume();
    await until(again, traded((crowd?.trades ?? 0) + 20));
    again.process.kill('SIGTERM');
    const report = await reportOf(again);
    assert.equal(report.ok, true, JSON.stringify(report.invariants.filter(({ held }) => !held)));
  });
});

function homeOf(folder: string): string {
  const { groups } = JSON.parse(readFileSync(`${folder}/topology.json`, 'utf8')) as Topology;
  return groups.find(({ name }) => name === 'economy')?.log ?? 'embedded';
}
