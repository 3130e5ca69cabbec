// Chooses the version of `world.json` that belongs to a moment of a backup.
//
// `past-world.ts` asks here. A version's time comes from one machine's clock, so the logs decide near a publish.
import { StartError } from '../../adapters/node/start-error.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { unusable } from '../../services/backup/backup-error.ts';
import type { WorldCode } from '../../services/topology/log-rules.ts';
import { findNode, type Topology } from '../../services/topology/topology.ts';
import { isCodeKept } from '../core/kept-code.ts';
import { codeOf } from '../code/remembered-code.ts';
import { parseWorld, type World } from '../core/world-folder.ts';
import { fetchAll, fetchCode, listFacts } from './fetch-files.ts';

export interface WorldVersion<Facts = World> {
  readonly atMs: number;
  readonly world: Facts;
}

interface NumberedWorld {
  readonly published?: { readonly number: number } | undefined;
  readonly topology: { readonly nodes: readonly { readonly host: string }[] };
}

/** Returns a timeline's versions as worlds in `folder`, the oldest first. */
export async function fetchVersions(
  bucket: Bucket,
  timeline: string,
  folder: string,
): Promise<readonly WorldVersion[]> {
  const versions = await fetchAll(await listFacts(bucket, timeline), async ({ atMs, fetch }) => ({
    atMs,
    world: parseWorld(folder, await fetch()),
  }));
  return withoutOutdated(versions);
}

/**
 * Also writes the code into the folder, unless `wasFetched` and it has the last version's. A living world uploads its
 * code before the version that names it, so this reads them the other way round.
 */
export async function fetchVersionsWithCode(
  bucket: Bucket,
  timeline: string,
  folder: string,
  wasFetched: boolean = false,
): Promise<readonly WorldVersion[]> {
  const versions = await fetchVersions(bucket, timeline, folder);
  const own = versions.at(-1)?.world.own;
  if (!wasFetched || (own !== undefined && !isCodeKept(folder, own.digest))) await fetchCode(bucket, timeline, folder);
  return versions;
}

/** A realm that has missed a publish may upload its version again. A restore must not take that for a rollback. */
export function withoutOutdated<Facts extends NumberedWorld>(
  versions: readonly WorldVersion<Facts>[],
): readonly WorldVersion<Facts>[] {
  const seen = new Set<number>();
  let latest = 0;
  return versions.filter(({ world }) => {
    const { number = 0 } = world.published ?? {};
    // One machine misses no publish. It numbers only some of them, so its count may begin again.
    if (new Set(world.topology.nodes.map(({ host }) => host)).size === 1) latest = 0;
    const isOutdated = number < latest && seen.has(number);
    seen.add(number);
    latest = Math.max(latest, number);
    return !isOutdated;
  });
}

/** Returns the times at which a timeline got other code. A log may have switched some seconds earlier. */
export async function publishTimes(bucket: Bucket, timeline: string): Promise<readonly number[]> {
  const versions = await fetchVersions(bucket, timeline, '.');
  const later = versions.slice(1).filter(({ world }, at) => world.own?.digest !== versions[at]?.world.own?.digest);
  return later.map(({ atMs }) => atMs);
}

/** `up --port` moves all nodes, and makes no new version. So the base port follows the nodes of the moment's topology. */
export function basePortAt({ basePort, topology }: Pick<World, 'basePort' | 'topology'>, moment: Topology): number {
  const [shift = 0, ...others] = new Set(
    topology.nodes.flatMap(({ id, httpPort }) => {
      const node = findNode(moment, id);
      return node === undefined ? [] : node.httpPort - httpPort;
    }),
  );
  return others.length === 0 ? basePort + shift : basePort;
}

/** It never falls back to a file on this machine, which may have changed since. */
export function fetchedCodeOf(world: World): Promise<WorldCode> {
  const { folder, own } = world;
  if (own !== undefined && !isCodeKept(folder, own.digest)) throw unusable(`the code ${own.digest} is missing`);
  return codeOf(world);
}

/** The backup can't give this moment, but may give another one. The message advises `--at`. */
export class UnusableMoment extends StartError {}

/**
 * `versions` has the oldest first. `running` has the digests by which the logs decide at that time, as far as they're
 * known. If a publish has reached only some logs, its code wins, and the nodes finish it.
 */
export function versionAt<Facts extends { readonly own?: { readonly digest: string } | undefined }>(
  versions: readonly WorldVersion<Facts>[],
  atMs: number,
  running: ReadonlySet<string> = new Set(),
): Facts {
  const digestAt = (place: number): string => versions[place]?.world.own?.digest ?? '';
  const isPublish = (place: number): boolean =>
    digestAt(place) !== digestAt(place - 1) && running.has(digestAt(place)) && running.has(digestAt(place - 1));
  const [publish] = versions
    .filter((_, place) => isPublish(place))
    .toSorted((a, b) => Math.abs(a.atMs - atMs) - Math.abs(b.atMs - atMs));
  const fitting = versions.filter((_, place) => running.size === 0 || running.has(digestAt(place)));
  const chosen = publish ?? fitting.findLast((version) => version.atMs <= atMs) ?? fitting[0];
  if (chosen !== undefined) return chosen.world;
  throw new UnusableMoment("The backup doesn't describe the code of that moment. Choose an earlier time with --at.");
}
