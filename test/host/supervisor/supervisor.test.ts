// The start of a world whose members can't all run.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { ChildListener } from '../../../src/adapters/node/processes/children.ts';
import { FOREIGN_DATA_ADVICE } from '../../../src/host/supervisor/node-process.ts';
import { Supervisor } from '../../../src/host/supervisor/supervisor.ts';
import { parseTopology, type Topology, withoutLost } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const founded = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));

/** A world of which these nodes say that they can't run; all others get ready. */
async function start(
  broken: readonly string[],
  accepted: readonly string[],
  sentence = 'its data is damaged',
): Promise<{ fault: string; lost: Topology['lost'] }> {
  let topology = founded;
  const supervisor = new Supervisor({
    get topology() {
      return withoutLost(topology);
    },
    clock: new VirtualClock(),
    notify: () => {},
    start({ name }, listener: ChildListener) {
      queueMicrotask(() => {
        listener.message({ kind: 'begun' });
        if (!broken.includes(name)) return listener.message({ kind: 'ready' });
        listener.message({ kind: 'failed', sentence, mayPass: false });
        listener.ended({ code: 2, signal: undefined, tail: '' });
      });
      return { pid: 1, signal: () => {}, notify: () => {} } as never;
    },
    giveUp(names) {
      if (!names.every((name) => accepted.includes(name))) return false;
      topology = { ...topology, lost: topology.nodes.filter(({ name }) => names.includes(name)).map(({ id }) => id) };
      return true;
    },
  });
  const fault = await supervisor.start().then(
    () => '',
    (cause: unknown) => String(cause),
  );
  return { fault, lost: topology.lost };
}

test("a start that most members of a group can't take part in says what goes on without them", async () => {
  const { fault, lost } = await start(['global-2', 'global-3'], []);
  assert.match(fault, /can't run: its data is damaged/);
  assert.match(
    fault,
    /`bluemarble up --accept-loss global-2,global-3` continues with the others\. Data that only those had is lost/,
  );
  assert.equal(lost, undefined);
});

test('a start goes on without the members whose loss is accepted, and gives up none that can run', async () => {
  assert.deepEqual(await start(['global-2', 'global-3'], ['global-1', 'global-2', 'global-3']), {
    fault: '',
    lost: [2, 3],
  });
  assert.deepEqual(await start(['global-3'], ['global-2', 'global-3']), { fault: '', lost: undefined });
  assert.match((await start(['global-1', 'global-2'], ['global-2'])).fault, /--accept-loss global-1,global-2/);
});

test('a start suggests no loss if the data is whole and only needs other code', async () => {
  const { fault } = await start(['global-2', 'global-3'], [], `pets.load failed. ${FOREIGN_DATA_ADVICE}`);
  assert.match(fault, /pets\.load failed/);
  assert.doesNotMatch(fault, /accept-loss/);
});

test('no way on is offered where no member of a group is left', async () => {
  const { fault } = await start(['global-1', 'global-2', 'global-3'], ['global-1', 'global-2']);
  assert.match(fault, /can't run: its data is damaged$/);
});

test('a slow start fails with advice after a minute, and succeeds with a longer limit', async () => {
  const startWithin = (startMs?: number) => {
    const clock = new VirtualClock();
    const started = new Supervisor({
      topology: founded,
      clock,
      startMs,
      notify: () => {},
      start(_node, listener) {
        clock.defer(() => listener.message({ kind: 'begun' }));
        clock.wakeAt(clock.monotonicMs() + 90_000, () => listener.message({ kind: 'ready' }));
        return { pid: 1, signal: () => {}, notify: () => {} } as never;
      },
    }).start();
    clock.advance(90_000);
    return started;
  };
  await assert.rejects(startWithin(), /Not ready after 60 s.*--start-limit/);
  await startWithin(120_000);
});
