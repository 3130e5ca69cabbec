// Replays all entries of a drawn world, across its publishes and its restore: for the twin, and for the audit log.
import assert from 'node:assert/strict';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import type { Moment } from '../../../src/sim/twin/play-record.ts';
import { judgeTwin } from '../../../src/sim/twin/twin-judge.ts';
import { describeDifference } from '../../../src/sim/twin/twin-report.ts';
import { EconomyReplay } from '../../../src/world/economy-replay.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { RESHAPED } from './drawn-world.ts';
import { digestOf, entriesOf, type Life } from './life.ts';

/** Each log grants a share of its own, so these may be refused in the divided world alone. */
const BY_SHARE = ['attic.hoard', 'cellar.hoard'];

/** The whole world has the first tables throughout, and runs each rule in the version that the divided world ran. */
export function checkTwin({ rules: { topology, code }, edition }: Life, moments: readonly Moment[]): void {
  const { live: _, ...studio } = code.studio ?? assert.fail();
  const digest = digestOf({ ...edition, isLater: false });
  const first = studio.featuresOf?.(digest)?.map(takingLaterRows) ?? [];
  const features = code.features.map((feature) => first.find(({ name }) => name === feature.name) ?? feature);
  const { difference, isComplete, rules } = judgeTwin({ topology, features, studio: { ...studio, digest } }, moments, [
    ...RESHAPED,
    ...BY_SHARE,
  ]);
  if (difference !== null) assert.fail(describeDifference(difference));
  assert.ok(isComplete && rules.some(({ succeeded }) => succeeded > 0), "the twin hasn't compared all rules");
}

/** After a reshaped rule, the whole world adopts the divided one's row. It must drop the later column for that. */
function takingLaterRows(feature: Feature): Feature {
  const create: Feature['create'] = (needed) => {
    const state = feature.create(needed);
    for (const table of feature.tables?.(state).filter(({ name }) => RESHAPED.includes(name)) ?? []) {
      const put = table.put.bind(table);
      table.put = ({ likes: _, ...row }: Record<string, unknown>) => put(row);
    }
    return state;
  };
  return Object.create(feature, { create: { value: create } }) as Feature;
}

/** The audit log explains each ledger, and each request has one decision and one reply. */
export function checkAudit({ rules: { topology, code } }: Life, moments: readonly Moment[]): void {
  const replay = new EconomyReplay({ hasCatalogue: true, hasRequests: true });
  for (const plan of logsOf(topology).filter((log) => 'copies' in log || log.features.includes('holdings')))
    replay.replay(surroundingsOf(topology, plan.number), logRules(plan, code), entriesOf(moments, plan.number));
  const { stacks, slots, audit, requests, openRequests } = replay.findings();
  assert.deepEqual([stacks, slots, audit, requests, openRequests].flat(), []);
}
