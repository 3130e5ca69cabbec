// What a topology with sites must look like, and what `site add` refuses.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withChange } from '../../../src/services/changes/changes.ts';
import { followedPages } from '../../../src/services/placement/followed-pages.ts';
import type { GroupPlan, RegionPlan, Topology } from '../../../src/services/topology/topology.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { BEATING_NODES_MAX, followTopology } from '../../../src/wire/topology/placement.ts';
import { testify } from '../../../src/wire/topology/placement-groups.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { LOGS_MAX } from '../../../src/wire/topology/topology-calls.ts';
import { beforeSite, withSite } from '../../support/site-world.ts';
import { siteFaults } from '../../../src/services/topology/site-faults.ts';

const RUNNING = { running: beforeSite().nodes.map(({ name }) => name) };

function faultsWith(changed: { group?: Partial<GroupPlan>; region?: Partial<RegionPlan> }): string {
  const { groups, regions, ...rest } = withSite();
  const topology: Topology = {
    ...rest,
    groups: groups.map((plan) => (plan.site === undefined ? plan : { ...plan, ...changed.group })),
    regions: regions.map((plan) => (plan.site === undefined ? plan : { ...plan, ...changed.region })),
  };
  return validateTopology(topology, stockFeatures).join(' ');
}

test('a site that could not run by itself is refused with what to change', () => {
  assert.equal(faultsWith({}), '');
  assert.match(faultsWith({ group: { members: [1, 10, 11].map(nodeId) } }), /names global-1, which is elsewhere/);
  assert.match(faultsWith({ group: { features: ['placement', 'names'] } }), /"placement" and no other/);
  assert.match(faultsWith({ group: { site: 'asia' } }), /Region eu has the site europe, but no group has/);
  assert.match(faultsWith({ region: { wanted: [6, 13, 14].map(nodeId) } }), /a copy on na-east, which is elsewhere/);
});

test('`site add` refuses too few witnesses, unknown nodes, and nodes of another site', () => {
  const refusal = (topology: Topology, nodes: readonly string[]): unknown =>
    withChange(topology, { kind: 'add-site', name: 'west', nodes }, RUNNING);
  assert.match(String(refusal(beforeSite(), ['eu-10', 'eu-11'])), /needs 3 running global nodes .* and has 2/);
  assert.match(String(refusal(beforeSite(), ['nobody'])), /There is no node "nobody"/);
  assert.match(String(refusal(withSite(), ['eu-10'])), /eu-10 is in site europe/);
});

test("a drain doesn't take a site's copy elsewhere", () => {
  const result = withChange({ ...withSite(), revision: 1 }, { kind: 'drain-nodes', nodes: ['eu-13'] }, RUNNING);
  assert.match(String(result), /Nothing was changed, because eu needs eu-13/);
  assert.match(String(result), /no free region node runs in site europe.*`bluemarble world site add europe [a-z-]+`/);
});

test('in the largest world, each command of a witness stays below 64 KiB', () => {
  const seed = beforeSite();
  const copies = Array.from({ length: 7 }, (_, at) => nodeId(60_000 + at));
  const regions = Array.from({ length: LOGS_MAX }, (_, at) => ({
    ...(seed.regions[0] as RegionPlan),
    number: at + 1,
    copies,
  }));
  const pages = followedPages({ ...seed, regions }, {});
  assert.equal(pages.flatMap((page) => page.regions).length, LOGS_MAX);
  const opinions = Array.from({ length: BEATING_NODES_MAX }, (_, at) => {
    return { node: nodeId(60_000 + at), incarnation: 2 ** 42, opinion: 'failed' } as const;
  });
  const statement = encodeWith(testify.args, { witness: nodeId(1), number: 2 ** 42, opinions });
  for (const { length } of [statement, ...pages.map((page) => encodeWith(followTopology.args, page))])
    assert.ok(length < 60_000);
  const spread = regions.map((region) => ({ ...region, copies: [nodeId(region.number)] }));
  assert.match(siteFaults({ ...seed, regions: spread }, []).join(), /copies on 2048 nodes at most/);
});
