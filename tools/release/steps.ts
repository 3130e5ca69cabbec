// Lists the steps of `npm run release` and `npm run nightly`. A stopped run repeats its last step, so steps are short.
import { NEMESES } from '../../src/chaos/schedule.ts';
import { plantedFaults } from '../planted/all.ts';

export interface Step {
  /** It names the step's log, and `--only` matches its beginning. */
  readonly name: string;
  readonly command: readonly [program: string, ...words: string[]];
  readonly env?: Readonly<Record<string, string>>;
  /** The step leaves a core idle, so two such steps run side by side. Each other step runs alone. */
  readonly isLight?: boolean;
}

type SeedCounts = readonly [ofRelease: number, ofNightStep: number];

/** Each commit gets a range of this many seeds. */
export const SEEDS_IN_RANGE = 10_000;
/** The night divides each campaign of seeds into this many steps. */
const SEED_STEPS_AT_NIGHT = 30;
const DRILL_TIMES_AT_NIGHT = 10;
const PLANTED_IN_STEP = 34;
const NEMESES_IN_STEP = 4;
const LOOT = '--world examples/loot.ts --shards 3';
const QUEST = '--world examples/quest/world.ts';

/** A release must fit into two hours on two cores, so the longer campaigns run only at night. */
export function stepsFrom(seed: number, isNightly: boolean): readonly Step[] {
  const checks = npm('tests-checks', 'test -- --nightly --checks');
  const seeded = seedSteps(seed, isNightly).map(light);
  const drills = drillSteps(seed / SEEDS_IN_RANGE, isNightly);
  const names = plantedFaults.map(({ name }) => name);
  const planted = inGroups(names, PLANTED_IN_STEP, (some) => npm('planted', `run sim -- --planted ${some.join(' ')}`));
  // New seeds fail most often, and a fix makes other steps run again. So they come early.
  if (isNightly) {
    const tests = [...inParts('tests-pure', 6, '--nightly --unit'), ...inParts('tests', 12, '--nightly --processes')];
    return [checks, ...seeded, ...tests, ...planted, ...drills];
  }
  // Every live world meets a release through an upgrade, so a release also runs that night test.
  const upgrades = npm('upgrades', 'test -- --nightly upgrade/upgrade.test -t node.by.node');
  return [
    checks,
    // The first seeded step lasts as long as all drills, so no two of them meet.
    ...seeded.slice(0, 1),
    ...[...drills, upgrades, ...oneOf(planted, seed / SEEDS_IN_RANGE)].map(light),
    ...seeded.slice(1),
    // Each part ends with idle cores, so a release has few.
    ...inParts('tests', 6, '--others'),
    // Without a base commit, CI runs the quick set and the long set. Every fix repeats it, so it comes last.
    { name: 'ci', command: ['.ci/run'], env: { TEST_BASE: 'none' } },
  ];
}

function light(step: Step): Step {
  return { ...step, isLight: true };
}

function inParts(name: string, parts: number, words: string): Step[] {
  return numbered(parts, (at) => npm(name, `test -- ${words} --part ${at + 1}/${parts}`));
}

/** Releases take turns with the steps that the night runs all. */
function oneOf(steps: readonly Step[], seed: number): readonly Step[] {
  return steps.filter((_, at) => at === seed % steps.length);
}

function seedSteps(seed: number, isNightly: boolean): readonly Step[] {
  const campaign = ([ofRelease, ofNightStep]: SeedCounts, make: (first: number, seeds: number) => Step): Step[] => {
    const seeds = isNightly ? ofNightStep : ofRelease;
    return numbered(isNightly ? SEED_STEPS_AT_NIGHT : 1, (at) => make(seed + at * seeds, seeds));
  };
  const played = (name: string, counts: SeedCounts, words: string): Step[] =>
    campaign(counts, (first, seeds) => npm(name, `run bluemarble -- ${words} --seeds ${seeds} --from ${first}`));
  const tested = (name: string, variable: string, counts: SeedCounts): Step[] =>
    campaign(counts, (first, seeds) => ({
      ...npm(name, `test -- ${name}/seeds`),
      env: { [variable]: `${first}-${first + seeds - 1}` },
    }));
  return [
    // From 24 seeds on, this test requires that each part has met each operation. It takes longest, so it comes first.
    ...tested('every-part', 'PART_SEEDS', [8, 24]),
    npm('fuzz', `run fuzz -- --from ${seed}`),
    ...tested('backup', 'BACKUP_SEEDS', [10, 30]),
    ...tested('zones', 'ZONE_SEEDS', [167, 500]),
    ...played('sim', [20, 60], 'fault sim'),
    ...played('sim-small', [10, 30], 'fault sim --topology small'),
    ...played('sim-one', [10, 30], 'fault sim --topology one'),
    ...played('sim-realms', [13, 40], 'fault sim --realms'),
    ...played('sim-lost-sites', [10, 30], 'fault sim --lose-sites'),
    // A run fails if no seed has called some feature of the game, and three seeds often miss one.
    ...played('sim-loot', [10, 10], `fault sim ${LOOT}`),
    ...played('sim-quest', [10, 10], `fault sim ${QUEST}`),
    ...played('twin-loot', [3, 10], 'test --twin --world examples/loot.ts'),
    ...played('twin-quest', [3, 10], 'test --twin --world examples/quest/world.ts'),
    ...played('twin-homestead', [3, 10], 'test --twin --world examples/homestead/world.ts'),
  ];
}

function drillSteps(seed: number, isNightly: boolean): readonly Step[] {
  const times = isNightly ? DRILL_TIMES_AT_NIGHT : 1;
  const chaos = (name: string, seconds: number, words: string): Step =>
    npm(`chaos-${name}`, `run bluemarble -- fault chaos --seed ${seed} --for ${seconds * times}s ${words}`);
  const alone = inGroups(NEMESES, NEMESES_IN_STEP, (some) => chaos('each', 20, `--each --nemesis ${some.join()}`));
  const others = [
    chaos('small', 40, '--topology small'),
    chaos('fight', 60, '--fight'),
    chaos('quest', 40, QUEST),
    chaos('grow', 90, '--grow'),
  ];
  const drills = [
    chaos('all', 60, ''),
    chaos('one', 40, '--topology one'),
    ...(isNightly ? others : oneOf(others, seed)),
    // Each fault alone needs a world of its own.
    ...(isNightly ? [...alone, chaos('loot', 40, LOOT), chaos('grow-quest', 90, `--grow ${QUEST}`)] : []),
  ];
  return [
    // All drills have the same seed, so they would overwrite each other's histories in one folder.
    ...drills.map((step): Step => ({ ...step, command: [...step.command, '--out', `bluemarble-chaos/${step.name}`] })),
    ...(isNightly ? [npm('csharp-faults', `run bench -- csharp ${times} faults`)] : []),
    npm('failover', 'run bench -- failover 1 kill'),
  ];
}

function npm(name: string, words: string): Step {
  return { name, command: ['npm', ...words.trim().split(' ')] };
}

function numbered(count: number, make: (at: number) => Step): Step[] {
  const steps = Array.from({ length: count }, (_, at) => make(at));
  return steps.map((step, at) => ({ ...step, name: `${step.name}-${String(at + 1).padStart(2, '0')}` }));
}

function inGroups(names: readonly string[], size: number, make: (some: readonly string[]) => Step): Step[] {
  return numbered(Math.ceil(names.length / size), (at) => make(names.slice(at * size, (at + 1) * size)));
}

/** Returns the step as a line for a shell. */
export function commandLine({ env = {}, command }: Step): string {
  return [...Object.entries(env).map((pair) => pair.join('=')), ...command].join(' ');
}
