// Changed files of a studio's features, published one after the other while players play, with nodes killed in the middle.
//
// `run.ts` lets it loose beside the nemesis, where a drill names such files. It runs `bluemarble publish`, as an operator does.
// The seed draws who is killed, and how long after the world was asked to take the file.
import { runCommand } from '../adapters/node/processes/children.ts';
import { Random } from '../base/random.ts';
import { pause } from '../crowd/insist.ts';
import { formatDuration } from '../host/core/duration.ts';
import type { DrawnWorldFile } from '../host/core/world-file.ts';
import { check, type Check } from './check.ts';
import type { Cluster } from './cluster.ts';
import type { Struck } from './nemesis.ts';
import type { Span } from './timeline.ts';

/** Behind the first, so that players have something that they could lose. */
const FIRST_MS = 2_000;
/** A publish takes about a second, most of it before the world is asked. */
const KILL_AFTER_MS_MAX = 400;
const DOWN_MS: readonly [number, number] = [200, 3_000];
/** Other work may be in hand, such as a replacement: then an operator publishes again. */
const TRIES_MAX = 5;
const TRY_AGAIN_MS = 2_000;
/** The drill itself plays the change, and only the world that runs is judged here. */
const ONLY_PUBLISH = ['--no-tests', '--no-simulation'] as const;
/** After a fault players may still wait for somebody who leads. */
const AFTERMATH_MS = 2_000;

export interface PublishPlan {
  /** What the world has one after the other, and then again from the first; it begins with the last. */
  readonly files: readonly DrawnWorldFile[];
  readonly times: number;
}

/** One publish as it went. */
export interface Publish {
  readonly file: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** Who was killed meanwhile. */
  readonly killed: readonly string[];
  /** What the command said, where the file did not come into force. */
  readonly refusal: string | undefined;
}

export interface PublishesOptions extends PublishPlan {
  readonly cluster: Cluster;
  /** The CLI's own. */
  readonly script: string;
  readonly seed: number;
  /** They are spread over this span, and take longer where they must. */
  readonly forMs: number;
  sinceBeginMs(): number;
  readonly ending: AbortSignal;
  notify(words: string): void;
  /** The world has this file now. */
  became(file: DrawnWorldFile): void;
}

export async function publishAll(o: PublishesOptions): Promise<readonly Publish[]> {
  const random = new Random(o.seed).split('publishes');
  const everyMs = Math.max(0, o.forMs - FIRST_MS) / o.times;
  const done: Publish[] = [];
  for (let place = 0; place < o.times; place++) {
    await pause(FIRST_MS + place * everyMs - o.sinceBeginMs(), o.ending);
    const file = o.files[place % o.files.length];
    if (o.ending.aborted || file === undefined) break;
    o.notify(`publishes ${file.file} (${place + 1} of ${o.times})`);
    const publish = await publishOnce(file, random.split(String(place)), o);
    // Cut off: nobody knows what would have become of it.
    if (publish.refusal !== undefined && o.ending.aborted) break;
    done.push(publish);
    if (publish.refusal === undefined) o.became(file);
    o.notify(`${file.file} ${endOf(publish)}`);
  }
  return done;
}

/** What a drill says of them. `spans` and `struck` tell how long players waited while nobody was killed. */
export function publishChecks(
  publishes: readonly Publish[],
  {
    times,
    spans,
    struck,
    misread,
  }: {
    readonly times: number;
    readonly spans: readonly Span[];
    readonly struck: readonly Struck[];
    /** Refusals of calls that all files have, a sentence each. */
    readonly misread: readonly string[];
  },
): readonly Check[] {
  return [
    inForce(publishes, { times, spans, struck }),
    check('no published file has a call refused that it leaves as it was', misread),
  ];
}

function inForce(
  publishes: readonly Publish[],
  {
    times,
    spans,
    struck,
  }: { readonly times: number; readonly spans: readonly Span[]; readonly struck: readonly Struck[] },
): Check {
  const name = 'every published file came into force';
  const refused = publishes.filter(({ refusal }) => refusal !== undefined);
  if (refused.length > 0)
    return check(
      name,
      refused.map((publish) => `${publish.file} ${endOf(publish)}`),
    );
  if (publishes.length < times)
    return { name, result: 'unknown', sentences: [`${publishes.length} of ${times} were published`] };
  const hit = publishes.filter(({ killed }) => killed.length > 0);
  const took = publishes.map(({ fromMs, toMs }) => toMs - fromMs).toSorted((a, b) => a - b);
  const [median = 0, longest = 0] = [took[Math.floor(took.length / 2)], took.at(-1)];
  const sentences = [
    `${publishes.length} files, during ${hit.length} of them a node was killed`,
    `half of them within ${formatDuration(median)}, all within ${formatDuration(longest)}`,
    ...calmWait(publishes, spans, struck),
  ];
  return { name, result: 'held', sentences };
}

/** The longest answer while a file was published and nothing else happened. */
function calmWait(publishes: readonly Publish[], spans: readonly Span[], struck: readonly Struck[]): readonly string[] {
  const faults = [...struck, ...publishes.filter(({ killed }) => killed.length > 0)];
  const calm = publishes.filter(
    ({ fromMs, toMs }) => !faults.some((fault) => fault.fromMs < toMs && fromMs < fault.toMs + AFTERMATH_MS),
  );
  if (calm.length === 0) return [];
  const waits = spans
    .filter(({ atMs }) => calm.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs))
    .map(({ latency }) => latency?.maxMs ?? 0);
  return [
    `during the ${calm.length} that nothing disturbed, no answer took longer than ${Math.max(0, ...waits).toFixed(0)} ms`,
  ];
}

async function publishOnce(file: DrawnWorldFile, random: Random, o: PublishesOptions): Promise<Publish> {
  const fromMs = o.sinceBeginMs();
  const over = new AbortController();
  const killing = random.chance(2, 3) ? killMeanwhile(random, over.signal, o) : Promise.resolve([]);
  let refusal: string | undefined;
  for (let tries = 1; tries <= TRIES_MAX && !o.ending.aborted; tries++) {
    refusal = await tryPublish(file, o);
    if (refusal === undefined) break;
    await pause(TRY_AGAIN_MS, o.ending);
  }
  const toMs = o.sinceBeginMs();
  over.abort();
  return { file: file.file, fromMs, toMs, killed: await killing, refusal };
}

/** Why not, as the command says it. */
async function tryPublish(
  { file }: DrawnWorldFile,
  { cluster, script, ending }: PublishesOptions,
): Promise<string | undefined> {
  const { code, said } = await runCommand(
    script,
    ['publish', file, '--data', cluster.world.folder, ...ONLY_PUBLISH],
    ending,
  );
  return code === 0 ? undefined : said;
}

/** Kills one that matters while the nodes take the file, or soon after, and starts it again. */
async function killMeanwhile(random: Random, over: AbortSignal, o: PublishesOptions): Promise<readonly string[]> {
  const { cluster } = o;
  const leaders = cluster.groups.map(({ name, members }) => ({ who: `leader:${name}`, nodes: members }));
  const primaries = cluster.regions.map(({ name, copies }) => ({ who: `primary:${name}`, nodes: copies }));
  const { who = '', nodes = [] } = random.pick(random.chance(2, 3) ? leaders : primaries) ?? {};
  const [afterMs, downMs] = [random.integer(0, KILL_AFTER_MS_MAX), random.integer(...DOWN_MS)];
  const given = Promise.withResolvers<void>();
  over.addEventListener('abort', () => given.resolve(), { once: true });
  const hasBegun = await Promise.race([cluster.publishBegins().then(() => true), given.promise.then(() => false)]);
  if (!hasBegun) return [];
  const selecting = cluster.select([who]);
  await pause(afterMs, o.ending);
  // Where nobody leads, another one dies.
  const [victim = random.pick(nodes) ?? ''] = await selecting;
  const nodeControl = cluster.supervisor.nodeControl(victim);
  o.notify(`kills ${victim} (${who}) ${afterMs} ms after the world was asked`);
  await nodeControl?.kill();
  await pause(downMs, o.ending);
  cluster.startNode(victim);
  return [victim];
}

function endOf({ fromMs, toMs, killed, refusal }: Publish): string {
  const meanwhile = killed.length === 0 ? '' : `, while ${killed.join(' ')} was killed`;
  if (refusal === undefined) return `is in force after ${formatDuration(toMs - fromMs)}${meanwhile}`;
  return `did not come into force in ${formatDuration(toMs - fromMs)}${meanwhile}: ${refusal}`;
}
