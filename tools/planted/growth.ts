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
    'services/region-copies.ts',
    `this.#counted.get(plan.number) ?? plan.copies;`,
    `plan.wanted ?? this.#counted.get(plan.number) ?? plan.copies;`,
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
  fault('site-never-takes', 'add-site', "the topology records a region's site before that site has taken the region", [
    'services/placement/site-moves.ts',
    `if ((await this.#ask(site, 'take', takeRegion, handed.value)).kind !== 'done') return;`,
    ``,
  ]),
  fault('hub-is-not-told', 'add-shard', "a new shard opens without an entry in the hub's log", [
    'services/groups/group-changes.ts',
    ` && (await this.#markHub())`,
    ``,
  ]),
  fault('split-drops-rows', 'split', 'a split moves the ground, but not the things on it', [
    'world/zones/tile-moves.ts',
    `'tile', { owner, rows });`,
    `'tile', { owner, rows: [] });`,
  ]),
];
