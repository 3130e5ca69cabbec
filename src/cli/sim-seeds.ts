// Seeds through the simulator on all cores: progress, verdict, and the story of what failed.
//
// `sim.ts` calls it. A failing seed is made smaller and reported: the one command that repeats it, its
// plan and timeline as text, and a picture.
import { join } from 'node:path';
import { mustTakeFiles, writeText } from '../adapters/node/files/drill-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import type { Terminal } from '../adapters/node/terminal.ts';
import { shellWord } from '../base/shell-word.ts';
import { spanOf } from '../host/core/duration.ts';
import { SampledStory } from '../host/page/story-writer.ts';
import { type Subject, uncheckedIn } from '../sim/checks/unchecked.ts';
import { minimise } from '../sim/minimise.ts';
import { describePlan, type Plan } from '../sim/plan/plan.ts';
import { digestOf, type Note, runPlan, type Verdict } from '../sim/run.ts';
import { drawSvg, drawText, type Mark } from '../sim/timeline.ts';
import type { WorldUnderTest } from '../sim/play/worlds.ts';
import {
  addActivity,
  describeItems,
  describeRequests,
  describeStacks,
  type EconomyActivity,
} from '../world/checks/economy-activity.ts';
import { economyScopeOf } from '../world/economy-replay.ts';
import { isConvergent } from '../world/convergent/feature.ts';
import { troubleOf } from './all-cores.ts';
import { ignoreKilledPromises } from './killed-promises.ts';
import { EXIT_INTERRUPTED } from './options.ts';
import { isClone } from './version.ts';
import { SimProgress } from './sim-progress.ts';
import { type Result, seedsOnAllCores } from './sim-worker.ts';
import { loadWorld, planOf, type WorldFiles } from './world-file.ts';

/** So many failing seeds are reported in full; the others are named. */
const TOLD_MAX = 3;
const EXIT_SAFETY = 1;
const EXIT_NOT_ASKED = 2;
const EXIT_LIVENESS = 3;

export interface SeedsOptions extends WorldFiles {
  readonly from: number;
  readonly count: number;
  /** Everything that happens is printed. */
  readonly isTold: boolean;
  readonly endsAfterMs: number;
  readonly chaosMs: number | undefined;
  readonly out: string;
  readonly isJson: boolean;
}

interface Failure {
  readonly seed: number;
  readonly verdict: Verdict;
}

interface Tally {
  /** How many were run. */
  seeds: number;
  /** By Ctrl-C, before all were run. */
  isStopped: boolean;
  virtualMs: number;
  steps: number;
  decided: number;
  /** Of those, by feature of a studio that players can ask something of. */
  readonly decidedOf: Map<string, number>;
  /** Counts the finished changes of topologies by kind, and the publishes. */
  readonly changes: Record<string, number>;
  readonly exercised: Set<Subject>;
  /** Lists the checks that no run has exercised. It's set after the last run. */
  notChecked: readonly string[];
  /** Adds up what happened in a world with a catalogue or with requests. */
  economy?: EconomyActivity;
  /** Has the most play that a lost site has cost in any run. */
  lostPlayMs?: Verdict['lostPlayMs'];
  readonly failures: Failure[];
  /** Of each run, by seed. */
  readonly digests: Map<number, string>;
}

/** Returns the exit code. */
export async function runSeeds(options: SeedsOptions, terminal: Terminal): Promise<number> {
  ignoreKilledPromises();
  const world = await loadWorld(options);
  // A failing seed has a picture: better refused now than after all seeds have run.
  mustTakeFiles(options.out);
  const none = { seeds: 0, isStopped: false, virtualMs: 0, steps: 0, decided: 0, changes: {} };
  const decidedOf = new Map(world.asked.map((feature) => [feature, 0]));
  const tally: Tally = { ...none, decidedOf, exercised: new Set(), notChecked: [], failures: [], digests: new Map() };
  const beganMs = performance.now();
  if (options.isTold) {
    count(tally, await reportSeed(options, world, terminal));
  } else {
    await runAll(options, terminal, tally);
  }
  const seconds = (performance.now() - beganMs) / 1_000;
  tally.notChecked = uncheckedIn(world, tally.exercised);
  tally.failures.sort((a, b) => a.seed - b.seed);
  for (const failure of tally.failures.slice(0, TOLD_MAX)) await notify(failure, options, { world, terminal });
  const print = (text: string): void => (options.isJson ? terminal.note(text) : terminal.print(text));
  print(summary(tally, options, seconds) + economyLines(tally, world));
  if (options.isJson) terminal.print(`${JSON.stringify(reportOf(tally, seconds))}\n`);
  return exitCodeOf(tally);
}

function exitCodeOf(tally: Tally): number {
  if (tally.failures.some(({ verdict }) => verdict.result === 'safety')) return EXIT_SAFETY;
  if (tally.failures.length > 0) return EXIT_LIVENESS;
  if (tally.isStopped) return EXIT_INTERRUPTED;
  return unasked(tally).length > 0 ? EXIT_NOT_ASKED : 0;
}

/** Features of a studio of which nothing is proved: no call of theirs had an answer. */
function unasked({ decidedOf }: Tally): readonly string[] {
  return [...decidedOf].filter(([, decided]) => decided === 0).map(([feature]) => feature);
}

async function runAll(options: SeedsOptions, terminal: Terminal, tally: Tally): Promise<void> {
  const beganMs = performance.now();
  let seed = options.from;
  const progress = new SimProgress(terminal, options.count);
  let isStopping = false;
  const unlisten = terminal.onStop(() => (isStopping = true));
  const take = (result: Result): void => {
    if (result.kind === 'trouble') throw new StartError(result.sentence);
    count(tally, result);
    progress.ended(result.seed, result.verdict, performance.now() - beganMs);
  };
  await seedsOnAllCores(() => {
    if (seed >= options.from + options.count) return undefined;
    tally.isStopped = isStopping;
    if (isStopping || performance.now() - beganMs > options.endsAfterMs) return undefined;
    const { worldFile, beforeFile, shards, topologyName, hasRealms, losesSite, chaosMs } = options;
    return { seed: seed++, worldFile, beforeFile, shards, topologyName, hasRealms, losesSite, chaosMs };
  }, take);
  unlisten();
  progress.finish();
}

function count(tally: Tally, { seed, verdict }: Failure): void {
  tally.seeds += 1;
  tally.virtualMs += verdict.virtualMs;
  tally.steps += verdict.steps;
  tally.decided += verdict.decided;
  for (const [feature, decided] of tally.decidedOf) {
    tally.decidedOf.set(feature, decided + (verdict.decidedOf[feature] ?? 0));
  }
  for (const [kind, times] of Object.entries(verdict.changes)) tally.changes[kind] = (tally.changes[kind] ?? 0) + times;
  for (const subject of verdict.exercised) tally.exercised.add(subject);
  if (verdict.economy !== undefined) tally.economy = addActivity(tally.economy, verdict.economy);
  if (verdict.lostPlayMs !== undefined) {
    const [{ there, elsewhere }, most = verdict.lostPlayMs] = [verdict.lostPlayMs, tally.lostPlayMs];
    tally.lostPlayMs = { there: Math.max(there, most.there), elsewhere: Math.max(elsewhere, most.elsewhere) };
  }
  tally.digests.set(seed, verdict.digest);
  if (verdict.result !== 'ok') tally.failures.push({ seed, verdict });
}

function lostPlayLine({ there, elsewhere }: NonNullable<Verdict['lostPlayMs']>): string {
  return `most play lost: ${(there / 1_000).toFixed(1)} s in the lost realm, ${(elsewhere / 1_000).toFixed(1)} s elsewhere`;
}

function summary(tally: Tally, options: SeedsOptions, seconds: number): string {
  const simulated = tally.virtualMs / 1_000;
  const failed = tally.failures.map(({ seed }) => seed).join(', ');
  const kept = tally.seeds === 0 ? 'nothing was run' : 'every guarantee was kept';
  const own = [...tally.decidedOf].map(([feature, decided]) => `${feature} ${decided}`).join(', ');
  const changes = Object.entries(tally.changes).map(([kind, times]) => `${kind} ${times}`);
  // A run ends where a promise breaks, so that then little is asked of anybody.
  const silent = failed === '' ? unasked(tally).join(', ') : '';
  const [counted, advice] =
    options.hasRealms === true
      ? ['calls that were done', 'Run more seeds']
      : ['decided calls of your features', 'Export nextAction to call it'];
  return [
    ...tally.notChecked.map((what) => `not checked: ${what}`),
    ...(changes.length === 0 ? [] : [`finished changes: ${changes.toSorted().join(', ')}`]),
    ...(tally.lostPlayMs === undefined ? [] : [lostPlayLine(tally.lostPlayMs)]),
    ...(tally.isStopped ? [`STOPPED before all ${options.count} seeds were run`] : []),
    `${tally.seeds} seeds in ${seconds.toFixed(1)} s: ${simulated.toFixed(0)} simulated seconds, ` +
      `${tally.steps} steps, ${tally.decided} decided calls; ` +
      `${failed === '' ? kept : `FAILED: ${failed}`}`,
    ...(own === '' ? [] : [`${counted}: ${own}`]),
    ...(silent === '' ? [] : [`NOT CALLED: ${silent}, so nothing is known about it. ${advice}`]),
    '',
  ].join('\n');
}

function economyLines({ economy }: Tally, world: WorldUnderTest): string {
  const scope = economyScopeOf([world, ...world.later].map(({ features }) => features));
  if (economy === undefined || scope === undefined) return '';
  const goods = scope.hasCatalogue ? `${describeItems(economy)}\n${describeStacks(economy)}\n` : '';
  return scope.hasRequests ? `${goods}${describeRequests(economy)}\n` : goods;
}

/** `digest` sums up all runs: equal for equal seeds on every machine. */
function reportOf(tally: Tally, seconds: number): object {
  const { digests, decidedOf, isStopped, exercised: _, ...rest } = tally;
  const inOrder = [...digests].sort(([a], [b]) => a - b).map(([, digest]) => digest);
  return {
    ok: exitCodeOf(tally) === 0,
    stopped: isStopped,
    seconds,
    ...rest,
    decidedOf: Object.fromEntries(decidedOf),
    digest: digestOf(inOrder),
  };
}

/** One seed in full, as it happens. */
async function reportSeed(options: SeedsOptions, world: WorldUnderTest, terminal: Terminal): Promise<Failure> {
  const plan = planOf({ ...options, seed: options.from }, world);
  terminal.note(`${describePlan(plan)}\n`);
  const verdict = await runTold(plan, world, (atMs, lane, what) => {
    const who = lane === 0 ? 'world ' : `node ${lane}`;
    terminal.note(`${atMs.toFixed(1).padStart(9)} ms  ${who}  ${what}\n`);
  });
  terminal.note(`digest ${verdict.digest}, ${verdict.steps} steps, ${verdict.result}\n`);
  return { seed: options.from, verdict };
}

async function runTold(plan: Plan, world: WorldUnderTest, note: Note): Promise<Verdict> {
  try {
    return await runPlan(plan, world, note);
  } catch (cause) {
    throw new StartError(troubleOf(plan.seed, cause), { cause });
  }
}

async function notify(
  { seed, verdict }: Failure,
  options: SeedsOptions,
  { world, terminal }: { readonly world: WorldUnderTest; readonly terminal: Terminal },
): Promise<void> {
  const whole = planOf({ ...options, seed }, world);
  // The search can take minutes, and Ctrl-C must not cost the seed's number.
  terminal.note(`\nlooking for a smaller run of failed seed ${seed}\n`);
  const smaller = await minimise(whole, verdict, world);
  const marks: Mark[] = [];
  const reported = seedStory(smaller.plan, world);
  await runPlan(smaller.plan, world, (...[atMs, lane, what, look]) => {
    marks.push({ atMs, lane, what });
    reported.note(atMs, lane, what, look);
  });
  const [picture, story] = [`seed-${seed}.svg`, `seed-${seed}-story.jsonl`];
  const [all, faults] = [whole.faults, smaller.plan.faults];
  terminal.note(
    `\nseed ${seed} broke ${verdict.invariant}: ${verdict.what}\n` +
      `again: ${again(seed, options)}\npicture: ${join(options.out, picture)}\n` +
      `see it: npx bluemarble replay ${shellWord(join(options.out, story))}\n` +
      `the smaller run below and in the picture (faults: ${faults.length} of ${all.length}) breaks ` +
      `${smaller.verdict.invariant}: ${smaller.verdict.what}\n` +
      `${drawText(smaller.plan, smaller.verdict, marks)}\n`,
  );
  // Last: what it says is not lost with a disk that is full by now.
  writeText(options.out, picture, drawSvg(smaller.plan, smaller.verdict, marks));
  writeText(options.out, story, reported.text());
  writeText(options.out, `seed-${seed}-plan.json`, `${JSON.stringify(whole)}\n`);
}

/** The command that repeats the run, for a shell; `npm run` is there in a clone only. */
function again(
  seed: number,
  { worldFile, beforeFile, shards, topologyName, hasRealms, losesSite, chaosMs }: SeedsOptions,
): string {
  const realms = losesSite === true ? ' --lose-sites' : ' --realms';
  const own = worldFile === undefined ? (hasRealms === true ? realms : '') : ` --world ${shellWord(worldFile)}`;
  const before = beforeFile === undefined ? '' : ` --before ${shellWord(beforeFile)}`;
  const split = shards === undefined ? '' : ` --shards ${shards}`;
  const nodes = topologyName === undefined ? '' : ` --topology ${topologyName}`;
  const span = chaosMs === undefined ? '' : ` --chaos ${spanOf(chaosMs)}`;
  return `${isClone() ? 'npm run sim --' : 'npx bluemarble fault sim'} --seed ${seed}${own}${before}${split}${nodes}${span}`;
}

/** Marks that come nearer to each other share a look. */
const LOOK_EVERY_MS = 20;

/**
 * The story of a failed seed, for `bluemarble replay`: what its world was like wherever something is marked.
 * `sim-seeds.ts` runs the seed with it once more.
 * Hand `note` to the run, then take the text.
 */
function seedStory(
  { seed, hasStore }: Plan,
  { topology, features: all }: WorldUnderTest,
): { readonly note: Note; text(): string } {
  const lines: string[] = [];
  const features = all.filter((feature) => hasStore === true || !isConvergent(feature));
  const title = `sim, seed ${seed}`;
  const story = new SampledStory({ title, topology, features, add: (line) => lines.push(line) });
  let lookedAtMs = Number.NEGATIVE_INFINITY;
  return {
    note(atMs, lane, what, look) {
      const who = topology.nodes.find(({ id }) => id === lane)?.name;
      story.happened('other', who === undefined ? what : `${who} ${what}`, atMs);
      if (atMs - lookedAtMs < LOOK_EVERY_MS && who !== undefined) return;
      lookedAtMs = atMs;
      story.looked(look(), atMs);
    },
    text: () => `${lines.join('\n')}\n`,
  };
}
