// The charts of a world on three machines, read from an operator's computer that has no data.
import assert from 'node:assert/strict';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import type { CallsChart, EconomyChart } from '../../../src/wire/staff/charts.ts';
import { CHARTED_FILE, SECRET } from '../../support/charted-world.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, until } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const skip = whyNoLoopbackMachines || untilNight;

test('three machines count each coin and each error once, and a chart names a stopped machine', { skip }, async (t) => {
  const { operator, machines, urls, start } = await loopbackWorld(t, CHARTED_FILE);
  await Promise.all(machines.map((machine) => until(start(machine), allUp)));
  const ann: Loose = await waitUntil('Ann is in the world', () =>
    connect(urls)
      .enter({ name: 'ann', password: 'long enough' })
      .catch(() => undefined),
  );
  t.after(() => ann.session.close());
  await ann.quests.claim({ gold: 100 }).orThrow();
  await assert.rejects(ann.quests.brittle({ password: SECRET }));
  const read = async <Chart>(name: string) => {
    const { code, out, err } = await operator.run('world', 'charts', name, '--json', '--data', 'keys/operator');
    return { code, err, chart: JSON.parse(out || assert.fail(err)) as Chart };
  };
  await waitUntil('the charts are whole', async () => {
    const [economy, calls] = [await read<EconomyChart>('economy'), await read<CallsChart>('calls')];
    const counts = calls.chart.rules.flatMap(({ kind, count }) => (kind === 'error' ? [count] : []));
    return economy.code === 0 && economy.chart.days.at(-1)?.supply === 110 && counts.join() === '1';
  });

  await machines[2].stop();
  const { code, out, err } = await machines[0].run('world', 'charts', '--json');
  assert.deepEqual([code, (JSON.parse(out) as EconomyChart).days.at(-1)?.supply], [1, 110]);
  assert.match(err, /these machines don't answer: 127\.0\.0\.3\./);
});
