// Warns of a studio's work that blocks a log and can't be split. That is a slow rule or query, or a slow change of
// rules.
//
// `view.ts` calls it for `status`, and `change-trial.ts` for `publish`. It's pure.
import type { GroupAudit, NodeStatus } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { grouped } from '../core/lines.ts';

/** After a longer pause, other nodes may consider the node failed. */
const CHANGE_MS_MAX = 500;

/** Returns one trouble for each slow query, with the time of its slowest copy. */
export function slowQueries(audits: readonly GroupAudit[]): readonly TroubleView[] {
  const all = audits.flatMap(({ group, slowQueries: slow = [] }) => slow.map((query) => ({ group, ...query })));
  const slowest = new Map(all.toSorted((a, b) => a.tookMs - b.tookMs).map((query) => [query.call, query]));
  return [...slowest.values()].map(({ group, call, tookMs }) => {
    const text =
      `the query ${call} stops a node for ${grouped(tookMs)} ms, so nodes run it less often. ` +
      'Keep its totals in a row, or give it an argument. Then run `bluemarble publish FILE`';
    return { node: group, about: 'slow-query', text, times: 1, lastsMs: 0 };
  });
}

/** Returns one trouble for each slow rule, at the node where it's slowest. */
export function slowRules(statuses: ReadonlyMap<string, Pick<NodeStatus, 'ruleCosts'>>): readonly TroubleView[] {
  const all = [...statuses].flatMap(([node, { ruleCosts = [] }]) =>
    ruleCosts.flatMap(({ rule, slowMs }) => (slowMs === undefined ? [] : [{ node, rule, slowMs }])),
  );
  const slowest = new Map(all.toSorted((a, b) => a.slowMs - b.slowMs).map((each) => [each.rule, each]));
  return [...slowest.values()].map(({ node, rule, slowMs }) => {
    const text =
      `${rule} takes ${grouped(slowMs)} ms, and other players wait meanwhile. ` +
      'Let it read fewer rows, or split its work. Then run `bluemarble publish FILE`';
    return { node, about: 'slow-rule', text, times: 1, lastsMs: 0 };
  });
}

export function slowChangeLines(waitMs: number): readonly string[] {
  if (waitMs <= CHANGE_MS_MAX) return [];
  return [
    '  Warning: its nodes answer nobody for that long, and may fail over. Publish when few people play.',
    '  A migration, or a state outside tables, is copied in one step. Rows in tables need no copy.',
  ];
}
