// A world whose logs are in a real etcd cluster: a leader of ours is killed, then a member of theirs, and a log moves.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { etcd } from '../../../src/adapters/servers/etcd.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { withEngine } from '../../support/engines.ts';
import { untilNight } from '../../support/nightly.ts';
import { ask, order, reportOf, traded, until, upSixNodes } from '../../support/real-world.ts';

await withEngine(etcd, (started) => {
  test(
    'players trade on when a leader dies, when a member of etcd does, and while the log moves',
    { skip: untilNight },
    async (t) => {
      const { world } = await upSixNodes(t, '--players', '8', '--json', '--engine', `log=${started.address}`);
      const seen = await until(world, traded(10));
      assert.ok(seen.groups.every(({ leader }) => leader !== undefined));
      let { crowd } = seen;
      for (const to of ['embedded', 'etcd'] as const) {
        assert.equal((await ask(world, { kind: 'move-log', group: 'economy', to }))?.kind, 'acted');
        await until(world, ({ inHand }) => inHand === undefined);
        const { groups } = JSON.parse(readFileSync(`${world.folder}/topology.json`, 'utf8')) as Topology;
        assert.equal(groups.find(({ name }) => name === 'economy')?.log ?? 'embedded', to);
        ({ crowd } = await until(world, traded((crowd?.trades ?? 0) + 10)));
      }
      await order(world, { kind: 'kill', nodes: ['leader:economy'] });
      ({ crowd } = await until(world, traded((crowd?.trades ?? 0) + 10)));
      await started.crash(0);
      await until(world, traded((crowd?.trades ?? 0) + 10));
      world.process.kill('SIGTERM');
      const report = await reportOf(world);
      assert.equal(report.ok, true, JSON.stringify(report.invariants.filter(({ held }) => !held)));
    },
  );
});
