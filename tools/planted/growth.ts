// Faults in the changes of a topology. Only whole worlds that grow can find them.
import type { GrowthKind } from '../../src/sim/plan/plan.ts';
import type { SoughtFault } from './fault.ts';

function fault(
  name: string,
  step: GrowthKind,
  what: string,
  [file, from, to]: readonly [string, string, string],
): SoughtFault {
  return { name, what, worlds: 'growth', step, changes: [{ file, from, to }] };
}

export const inGrowth: readonly SoughtFault[] = [
  fault('learner-counts', 'region-copies', 'a region counts the wanted copies before placement does', [
    'services/regions/region-copies.ts',
    `this.#counted.get(plan.number) ?? plan.copies`,
    `plan.wanted ?? this.#counted.get(plan.number) ?? plan.copies`,
  ]),
  fault('leaver-keeps-its-vote', 'group-members', 'a change of members ends before the old member has left', [
    'services/groups/member-steps.ts',
    `missing.length === 0 && leaving.length === 0`,
    `missing.length === 0`,
  ]),
  fault('drain-forgets-the-store', 'drain-region', 'a drain moves the logs, but not the CRDT store', [
    'services/changes/drained-nodes.ts',
    `return withStoreGoal(next, facts);`,
    `return next;`,
  ]),
  fault(
    'replaced-member-stays',
    'replace-global',
    'a leader acts only on goals, so a replaced member is never exchanged',
    [
      'services/groups/member-steps.ts',
      `const all = plan.wanted ?? plan.members;`,
      `const all = plan.wanted ?? incoming;`,
    ],
  ),
  fault('site-move-is-not-recorded', 'add-site', 'a site takes a region, and the topology never says so', [
    'services/placement/site-moves.ts',
    `withArrived(now, plan.number)`,
    `now`,
  ]),
  fault('route-misses-new-shard', 'add-shard', 'a running global node never learns the way to a new shard', [
    'services/global-node.ts',
    `route.adopt(routedLogs(setting.topology));`,
    `route.adopt(routedLogs(setting.topology).filter(({ isAdded }) => isAdded !== true));`,
  ]),
  fault('split-drops-rows', 'split', 'a split moves the ground, but not the things on it', [
    'world/zones/tile-moves.ts',
    `'tile', { owner, rows });`,
    `'tile', { owner, rows: [] });`,
  ]),
];
