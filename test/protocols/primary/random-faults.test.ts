// A region's copies under random faults: every seed mixes losses, cuts, crashes, new disks, checkpoints and
// promotions, then heals.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { ChangingPlacement } from '../../support/changing-placement.ts';
import { untilNight } from '../../support/nightly.ts';
import { type ClusterOptions, type Member, RegionCluster } from '../../support/region-cluster.ts';

const SEEDS = Number(process.env['REGION_SEEDS'] ?? 60);
const FIRST = Number(process.env['REGION_FIRST_SEED'] ?? 1);
const ROUNDS = 100;
/** Each of these seeds runs six nodes. */
const CHANGING_SEEDS = Number(process.env['REGION_SEEDS'] ?? (untilNight === false ? 100 : 4));

/** Changes the wanted copies during a run. */
interface Changing {
  readonly options: Partial<ClusterOptions>;
  disturb(random: Random): void;
  readonly hasArrived: () => boolean;
  steps(): number;
}

function changingCopies(): Changing {
  const nodes = [1, 2, 3, 4, 5, 6].map(nodeId);
  let made: { readonly cluster: RegionCluster; readonly placement: ChangingPlacement } | undefined;
  const placement = (cluster: RegionCluster): ChangingPlacement =>
    (made = { cluster, placement: new ChangingPlacement(cluster, nodes.slice(0, 3)) }).placement;
  return {
    options: { size: nodes.length, placement },
    disturb(random) {
      if (made === undefined || !random.chance(1, 8)) return;
      const drawn = nodes.map((node) => ({ node, lot: random.integer(0, 1_000) })).toSorted((a, b) => a.lot - b.lot);
      made.placement.wanted = drawn.slice(0, random.integer(3, 5)).map(({ node }) => node);
    },
    hasArrived() {
      const { region, wanted } = made?.placement ?? assert.fail();
      return (
        region.search === null &&
        region.copies.join() === wanted.join() &&
        made?.cluster.serving?.copy.promised === region.epoch
      );
    },
    steps: () => made?.placement.steps ?? 0,
  };
}

function runRandomFaults(seed: number, changing?: Changing): RegionCluster {
  const random = new Random(`region ${seed}`);
  const cluster = new RegionCluster({
    size: random.chance(3, 4) ? 3 : 5,
    seed,
    delayMsMax: random.pick([1, 10, 60]) ?? 1,
    syncMsMax: random.pick([0, 3, 20]) ?? 0,
    installMsMax: random.pick([0, 50, 1_000]) ?? 0,
    lost: random.pick([0, 20, 150]) ?? 0,
    doubled: random.pick([0, 50]) ?? 0,
    ...changing?.options,
  });
  cluster.run(500);
  for (let round = 0; round < ROUNDS; round++) {
    for (const member of cluster.live) {
      if (member.copy.isPrimary) write(cluster, member, { random, name: `${seed}/${round}` });
      if (random.chance(1, 3)) read(cluster, member, random);
    }
    disturb(cluster, random);
    changing?.disturb(random);
    cluster.run(random.integer(1, 200));
  }
  heal(cluster, changing?.hasArrived);
  return cluster;
}

function write(
  cluster: RegionCluster,
  member: Member,
  { random, name }: { readonly random: Random; readonly name: string },
): void {
  const count = random.integer(0, 5);
  for (let i = 0; i < count; i++) cluster.propose(member, `${name}/${i}/${member.id}`);
}

function read(cluster: RegionCluster, member: Member, random: Random): void {
  const place = random.pick(cluster.live.flatMap(({ applied }) => applied.slice(-3)));
  const dice = random.integer(0, 2);
  if (dice === 0) cluster.read(member, { kind: 'primary' });
  else if (dice === 1) cluster.read(member, { kind: 'atMostMsOld', ms: random.integer(0, 600) });
  else if (place !== undefined) {
    const { epoch, sequence } = place;
    cluster.read(member, { kind: 'atLeast', epoch, sequence });
  }
}

function disturb(cluster: RegionCluster, random: Random): void {
  const all = [...cluster.members.values()];
  const victim = random.pick(all);
  if (victim === undefined) return;
  const dice = random.integer(0, 24);
  if (dice <= 1 && victim.isAlive) cluster.crash(victim);
  else if (dice <= 5 && !victim.isAlive) cluster.restart(victim);
  else if (dice === 6) cluster.cut = (from, to) => from === victim.id || to === victim.id;
  else if (dice === 7) cluster.cut = (_, to) => to === victim.id;
  else if (dice === 8) cluster.cut = (from) => from === victim.id;
  else if (dice <= 11) cluster.cut = () => false;
  else if (dice <= 13 && victim.isAlive) cluster.checkpoint(victim, random.integer(0, 10));
  else if (dice <= 15) cluster.placement.failOver();
  else if (dice === 16) cluster.placement.unreachable = new Set([victim.id]);
  else if (dice === 19) cluster.placement.unreachable = new Set();
  else if (dice === 17 && cluster.serving !== undefined) isolate(cluster, cluster.serving);
  else if (dice === 18 && all.every(({ stored }) => !stored.isBlank)) cluster.wipe(victim);
}

/** What it takes from now on is on its own disk alone, and soon another is primary. */
function isolate(cluster: RegionCluster, primary: Member): void {
  cluster.cut = (from, to) => from === primary.id || to === primary.id;
  cluster.run(50);
  for (let i = 0; i < 3; i++) cluster.propose(primary, `alone ${cluster.nowMs} ${i}`);
  cluster.run(50);
  if (primary.isAlive) cluster.crash(primary);
  cluster.placement.failOver();
}

function heal(cluster: RegionCluster, hasArrived: () => boolean = () => true): void {
  cluster.cut = () => false;
  cluster.lost = 0;
  cluster.doubled = 0;
  cluster.placement.unreachable = new Set();
  for (const member of cluster.members.values()) if (!member.isAlive) cluster.restart(member);
  cluster.run(2_000);
  // A primary whose disk is gone does not serve: whoever watches it has another appointed.
  if (cluster.serving === undefined) cluster.placement.failOver();
  cluster.run(3_000);
  cluster.until(hasArrived, 30_000, 'the region is on the wanted copies');
  const primary = cluster.serving;
  assert.ok(primary, `a primary serves after healing\n${cluster.picture()}`);
  cluster.propose(primary, 'last');
  cluster.until(
    () => cluster.live.every(({ applied }) => applied.at(-1)?.text === 'last'),
    20_000,
    'all copies become level',
  );
  cluster.run(1_000);
  for (const { applied, copy } of cluster.live) {
    assert.deepEqual(applied, primary.applied, 'all copies are the same');
    assert.equal(copy.status.isBlank, false);
  }
}

test('no mix of faults, new disks and promotions breaks a rule or keeps healed copies apart', () => {
  let [acknowledged, lost] = [0, 0];
  for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
    try {
      const { rules } = runRandomFaults(seed);
      acknowledged += rules.acknowledged;
      lost += rules.lostEntries;
    } catch (cause) {
      throw new Error(`seed ${seed} (REGION_FIRST_SEED=${seed} REGION_SEEDS=1)`, { cause });
    }
  }
  assert.ok(acknowledged > 0 && lost > 0, `${acknowledged} acknowledged, ${lost} lost entries`);
});

test('no mix of faults loses an acknowledged entry while the copies change', () => {
  let steps = 0;
  for (let seed = FIRST; seed < FIRST + CHANGING_SEEDS; seed++) {
    const changing = changingCopies();
    try {
      runRandomFaults(seed, changing);
    } catch (cause) {
      throw new Error(`seed ${seed} (REGION_FIRST_SEED=${seed} REGION_SEEDS=1)`, { cause });
    }
    steps += changing.steps();
  }
  assert.ok(steps > CHANGING_SEEDS, `the copies changed in ${steps} steps`);
});
