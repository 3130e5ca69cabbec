// Sagas and locks of a simulated world, when faults are over: all have ended, whole, and nobody struck in another's turn.
//
// `run.ts` calls it. Of a studio's sagas only their end is known; what those of `play/market-world.ts` come to is counted.
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { listSagas } from '../../wire/calls/saga-calls.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import { bossBlows, wrongBlow } from '../play/boss.ts';
import { allStock } from '../play/shop.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Verdicts } from '../checks/violation.ts';

/** A saga that is not over, with its step; whatever could not be taken back stays, and waits for an operator. */
export function openSaga(cluster: Cluster): string | undefined {
  for (const { name: feature } of cluster.world.features.filter(isSagaFeature)) {
    const open = read(cluster, `${feature}.sagas`, listSagas)?.find(
      ({ state }) => state === 'running' || state === 'undoing',
    );
    if (open === undefined) continue;
    const { saga, name, state, steps, reason } = open;
    const step = steps.findLast((each) => each.state !== 'undone' && each.state !== 'refused') ?? steps.at(-1);
    const said = [reason, step?.reason].filter((each) => each !== undefined && each !== '').join(', ');
    const at =
      step === undefined
        ? 'before its first step'
        : `at its step "${step.name}", which is ${step.state} after ${step.tries + 1} tries`;
    return `the saga ${feature}/${saga} (${name}) is ${state} ${at}${said === '' ? '' : `: ${said}`}`;
  }
  return undefined;
}

/** Each purchase has come to one sword, one payment and one title, or to none of them. */
export function countPurchases(cluster: Cluster, verdicts: Verdicts): void {
  const [swords, titles] = ['swords', 'titles'].map((name) => read(cluster, `${name}.all`, allStock)?.now);
  const payments = cluster.world.outside.kept('payment');
  if (swords !== titles || swords !== payments) {
    verdicts.broken('SAGA', `${swords} swords, ${payments} payments and ${titles} titles have come of the same sagas`);
  }
  const wrong = wrongBlow(read(cluster, 'boss.blows', bossBlows) ?? []);
  if (wrong !== undefined) verdicts.broken('LOCK', wrong);
}

/** What the leader of the feature's group holds; `undefined` where nobody leads, or has it. */
function read<Value>(cluster: Cluster, call: string, shape: Shape<null, Value>): Value | undefined {
  const feature = call.slice(0, call.indexOf('.'));
  const group = cluster.world.topology.groups.find(({ features }) => features.includes(feature))?.number ?? 0;
  const leader = cluster.globals.get(cluster.leaderOf(group) ?? 0)?.groups.get(group);
  const asked = { name: call, shape };
  return leader && serviceValue(asked, leader.read(serviceQuery(asked, null)));
}
