// Draws the plan of a world with realms from a seed: its shape, its operator's changes and its faults.
//
// `fault sim --realms` calls it. It shares no draw with `plan/faults.ts`, so all other seeds keep their plans.
import { Random } from '../../base/random.ts';
import { drawCut, drawKill, drawSlowDisk } from '../plan/draws.ts';
import { pick } from '../plan/pick.ts';
import { calmPlan, type Fault, type Plan, type RealmStep, type Target } from '../plan/plan.ts';

/** Shards count each other as away after ten seconds, and then take other ways. */
const LONG_CUT_MS = 11_000;
const KINDS = ['kill', 'kill', 'kill', 'cut-realm', 'cut-realm', 'cut', 'stall', 'slow-disk', 'kill-all'] as const;

export function drawRealmPlan(seed: number, givenMs?: number): Plan {
  const random = new Random(`realms ${seed}`);
  const isLong = random.chance(1, 12);
  const chaosMs = givenMs ?? (isLong ? LONG_CUT_MS + 4_000 : random.integer(3, 5) * 1_000);
  const names = random.chance(1, 6) ? ['eu', 'asia', 'us'] : ['eu', 'asia'];
  // With one, the world is like a stored one, whose first realm lives in the hub.
  const first = names.slice(0, random.integer(1, names.length));
  const faults = Array.from({ length: random.integer(1, 3) }, () => drawFault(random, names, chaosMs));
  if (isLong)
    faults.push({
      kind: 'cut-realm',
      realm: 'asia',
      breaks: true,
      atMs: random.integer(1_500, 2_900),
      forMs: LONG_CUT_MS,
    });
  const calm = calmPlan(seed, { hasRegions: true, hasStore: true });
  return {
    ...calm,
    chaosMs,
    clients: random.integer(3, 4),
    // Heartbeats are most of a small world's work.
    raft: { heartbeatMs: 150, electionMsMin: 400, electionMsMax: 700 },
    thinkMsMax: isLong ? 1_200 : 600,
    network: { ...calm.network, oceanUs: pick(random, [0, 20_000, 80_000]) },
    isDiskAsync: random.chance(1, 2),
    syncUsMax: pick(random, [500, 3_000]),
    limits: random.chance(1, 3) ? { checkpointBytesMin: 16_384, trailingEntries: 20 } : calm.limits,
    realms: {
      first,
      steps: drawSteps(random, names, first.length, chaosMs),
      zones: Number(random.chance(1, 10)),
      isWalking: random.chance(1, 6),
      pingMs: pick(random, [10, 150]),
    },
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}

/** One of three realms loses its site under play, and comes back while the plan's other faults go on. */
export function drawLossPlan(seed: number): Plan {
  const random = new Random(`lost site ${seed}`);
  const first = ['eu', 'asia', 'us'];
  const bootMs = first.map(() => pick(random, [1, 1, 500, 4_000]));
  const loss = { realm: pick(random, first), atMs: random.integer(1_500, 5_000), bootMs };
  // After ten seconds, the other shards count the lost one as away.
  const forMs = pick(random, [1_000, 3_000, 3_000, 12_000]);
  const plan = drawRealmPlan(seed, loss.atMs + forMs + 4_000);
  const { zones = 0, isWalking = false, pingMs = 0 } = plan.realms ?? {};
  const faults = plan.faults.filter(({ kind }) => kind !== 'kill-all' || random.chance(1, 2));
  return { ...plan, faults, realms: { first, steps: [], zones, isWalking, pingMs, loss: { ...loss, forMs } } };
}

function drawSteps(random: Random, names: readonly string[], founded: number, chaosMs: number): readonly RealmStep[] {
  const steps = names.slice(founded).map((realm): RealmStep => ({ atMs: pick(random, [0, 0, 100]), realm }));
  if (random.chance(1, 2)) return steps;
  const realm = pick(random, names.slice(1));
  const into = pick(
    random,
    names.filter((name) => name !== realm),
  );
  return [...steps, { atMs: chaosMs - random.integer(500, 2_500), realm, into }];
}

function drawFault(random: Random, names: readonly string[], chaosMs: number): Fault {
  const realm = pick(random, names);
  const when = { atMs: random.integer(0, chaosMs - 500), forMs: random.integer(200, 2_000) };
  const target: Target = { realm, log: pick(random, ['hub', 'home', 'home', 'maps'] as const) };
  const kind = pick(random, KINDS);
  switch (kind) {
    case 'kill':
      return drawKill(random, { ...when, target });
    case 'cut':
      return drawCut(
        random,
        { ...when, target },
        { shapes: ['isolated', 'deaf', 'mute'], flapsOneIn: 4, flapMs: [100, 600] },
      );
    case 'cut-realm':
      return { ...when, kind, realm, breaks: random.chance(1, 2) };
    case 'stall':
      return { ...when, kind, target };
    case 'slow-disk':
      return drawSlowDisk(random, { ...when, target });
    case 'kill-all':
      return { ...when, forMs: 200, kind, power: true };
  }
}
