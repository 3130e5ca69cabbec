// The first primary of a new zone is gone for good before the other copies count, and an operator repairs that.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { NodeProcess } from '../../../src/host/node-process.ts';
import { type ChangeableWorld, OperationLock } from '../../../src/host/repair/changeable-world.ts';
import { promoteCopy } from '../../../src/host/repair/promoting.ts';
import { replacementHindrance } from '../../../src/host/repair/replacing.ts';
import { viewOf } from '../../../src/host/status/view.ts';
import { nextNodeId } from '../../../src/services/topology/growth.ts';
import { nodeName } from '../../../src/services/topology/topology.ts';
import { BossFight } from '../../support/boss-fight.ts';
import type { ChangingWorld } from '../../support/changing-world.ts';
import { SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

const FREE_NODE = nodeId(10);

/** Lets the repair commands see the nodes, and talk to them, as a supervisor does. */
function supervised(world: ChangingWorld): ChangeableWorld {
  const { clock } = world;
  const nodeControl = (name: string): NodeProcess => {
    const node = [...world.nodes].find(([id]) => nodeName(world.map, id) === name)?.[1];
    const child = { pid: 1, signal() {}, notify: (message: unknown) => node?.operate(message) };
    const control = new NodeProcess({ name, clock, start: () => child, notify() {} });
    if (node !== undefined) control.start();
    return control;
  };
  const latest: Required<ChangeableWorld>['latest'] = () => {
    const statuses = new Map([...world.nodes.values()].map((node) => node.status()).map((each) => [each.name, each]));
    const nodes = world.map.nodes.map(({ id, name }) => {
      const condition = world.nodes.has(id) ? 'up' : 'down';
      return { name, condition, pid: id, selfExits: 0, outsideEnds: 0, cause: undefined } as const;
    });
    const around = { upMs: 0, nodes, leaderChanges: 0, linkFaults: [], crowd: undefined };
    return { statuses, view: viewOf(world.map, { atMs: 0, statuses, audits: new Map() }, undefined, around) };
  };
  return {
    clock,
    nodeControl,
    latest,
    topology: () => world.map,
    view: () => Promise.resolve(latest().view),
    membersOf: () => undefined,
    adopt: () => assert.fail('the map changes only through its log'),
    event() {},
    inHand: new OperationLock(),
    isEnding: () => false,
  };
}

test('a split goes on after `promote --accept-loss` and `replace`', { skip: untilNight }, async () => {
  const fight = await BossFight.begin(1_000);
  const { world } = fight;
  const operator = supervised(world);
  assert.equal(await fight.wish(SPLIT), 'done');
  await world.until('the zone runs', () => world.primaryOf(ZONE) === FREE_NODE, 1);
  await world.kill(FREE_NODE);
  await world.clock.live(2_000);
  assert.deepEqual([world.primaryOf(ZONE), world.map.tiles ?? []], [undefined, []]);
  assert.notEqual(await replacementHindrance(operator, nodeName(world.map, FREE_NODE)), undefined);

  const [heir = assert.fail()] = world.copiesOf(ZONE).keys();
  let promoted: { readonly done: boolean; readonly text: string } | undefined;
  void promoteCopy(operator, { region: ZONE, node: nodeName(world.map, heir), acceptLoss: true }).then(
    (result) => (promoted = result),
  );
  await fight.until('`promote` has answered', () => promoted !== undefined);
  assert.ok(promoted?.done, JSON.stringify(promoted));

  assert.equal(await replacementHindrance(operator, nodeName(world.map, FREE_NODE)), undefined);
  const successor = nextNodeId(world.map);
  assert.equal(await fight.wish({ kind: 'replace-node', id: FREE_NODE, host: null }), 'done');
  world.join(successor);
  await fight.finished();
  await fight.until('two stand in the zone', () => fight.playersIn(ZONE) === 2);
  await fight.finish();
});
