// How a machine takes its part in a world that other machines may know better.
//
// `up.ts` asks before anything is written. What is the same on all machines is compared with those that answer: the
// key, and the topology. The later topology is gone on with, as after a replacement that this machine missed; a machine
// that is new to the world takes over all that the others know of it. Nobody answers while a world starts for the first
// time, or from nothing: then this machine's word is enough, and the next ones compare.
import { StartError } from '../adapters/node/start-error.ts';
import { goneSince, lineageOf, withHistory } from '../services/topology/lineage.ts';
import { shardsOf, withShardsOf } from '../services/topology/shards.ts';
import type { Topology } from '../services/topology/topology.ts';
import { fetchCode } from './catching-up.ts';
import { isCodeKept, isLater } from './kept-code.ts';
import type { MachineReport, SharedWorld } from './machine-questions.ts';
import { Apart } from './machines.ts';
import { basePortOf } from './topology-file.ts';
import type { World } from './world-folder.ts';

/** Whoever is slow at this moment would be missed at the start. */
const JOIN_MS_MAX = 2_000;

/** By host. */
export type Heard = ReadonlyMap<string, MachineReport>;

export interface Joining {
  readonly folder: string;
  readonly keyMark: string;
  /** The nodes that are to run here. */
  readonly here: readonly string[];
  /** The world in the folder. */
  readonly found: World | undefined;
  /** The topology file that it was started with. */
  readonly given: Topology | undefined;
  readonly heard: Heard;
}

/** With what the other machines run by, of those that answered. */
export interface KnownWorld extends World {
  readonly others?: readonly SharedWorld[];
}

/**
 * The world as it is known by now; `undefined` where nobody has one. Throws `StartError` where the others have another
 * key, or another topology.
 */
export function knownWorld({ folder, keyMark, here, found, given, heard }: Joining): KnownWorld | undefined {
  let known = found;
  for (const [host, report] of heard) {
    if (report.keyMark !== keyMark) {
      throw new StartError(
        `The world.key in ${folder} is not that of ${host}: all machines of a world have the same one, so copy it from there.`,
      );
    }
    if (known !== undefined) {
      refuseFewerShards(known.topology, [report]);
      const topology = withShardsOf(known.topology, report.topology);
      if (topology !== known.topology) known = { ...known, topology };
    }
    known = laterOf(known, report, { folder, host, given: given && withShardsOf(given, report.topology) });
  }
  const moved = here.find((name) => found !== undefined && hostOf(found, name) !== hostOf(known, name));
  if (moved === undefined)
    return known === undefined || heard.size === 0 ? known : { ...known, others: [...heard.values()] };
  throw new StartError(
    `${moved} was replaced while this machine was unreachable, and now runs at ${hostOf(known, moved)}: leave it out of --only ` +
      'here, or replace it once more with this machine as its --host.',
  );
}

/**
 * The world as it was before this machine got newer features, where it is started with the former ones again. Logs change
 * their rules when all machines know the new ones: as long as another one runs the former, nothing has changed.
 */
export function asBefore(known: KnownWorld, wanted: Pick<SharedWorld, 'own' | 'stock'>): World {
  const other = known.others?.find((each) => isSameCode(each, wanted));
  if (other === undefined) return known;
  return { ...known, ...wanted, topology: withHistory(known.topology, other.topology) };
}

/**
 * Throws `StartError` if a running machine has fewer shards than `topology`. Running nodes can't add a shard, and nodes with
 * different shards would route players' gold differently.
 */
export function refuseFewerShards(topology: Topology, others: readonly SharedWorld[] = []): void {
  const countOf = (each: Topology): number => Math.max(1, shardsOf(each).length);
  const count = countOf(topology);
  const fewer = others.find((other) => countOf(other.topology) < count);
  if (fewer === undefined) return;
  throw new StartError(
    `This machine would have ${count} shards, but other machines run with ${countOf(fewer.topology)}. Nothing was changed. ` +
      'To add shards, stop all machines with `bluemarble down --all`. ' +
      `Then start this one first, with \`--shards ${count}\`. The others take the shards over when they start.`,
  );
}

function isSameCode(one: Pick<SharedWorld, 'own' | 'stock'>, other: Pick<SharedWorld, 'own' | 'stock'>): boolean {
  const [mine, theirs] = [one.stock ?? {}, other.stock ?? {}];
  const names = Object.keys({ ...mine, ...theirs });
  return one.own?.digest === other.own?.digest && names.every((name) => mine[name] === theirs[name]);
}

function hostOf(world: World | undefined, name: string): string | undefined {
  return world?.topology.nodes.find((node) => node.name === name)?.host;
}

/** Whether a file that a start names says nothing new of the world: it may be older than its last replacement. */
export function isKnown(given: Topology, world: World): boolean {
  const { kind } = lineageOf(withShardsOf(given, world.topology), world.topology);
  return kind === 'same' || kind === 'earlier';
}

function laterOf(
  known: World | undefined,
  { topology, own, stock, published }: SharedWorld,
  { folder, host, given }: { readonly folder: string; readonly host: string; readonly given: Topology | undefined },
): World {
  const mine = known?.topology ?? given;
  const lineage = mine === undefined ? { kind: 'earlier' as const } : lineageOf(mine, topology);
  if (lineage.kind === 'other') {
    throw new StartError(
      `The topology here is not that of ${host}, beginning with ${lineage.at}: start all machines with the same file.`,
    );
  }
  if (known === undefined) return { folder, basePort: basePortOf(topology.nodes), topology, own, stock, published };
  const isNews = published !== undefined && isLater(published, known.published);
  const world = isNews
    ? { ...known, topology: withHistory(known.topology, topology), own: published.own, published }
    : known;
  if (lineage.kind !== 'earlier') return world;
  const gone = [...(world.gone ?? []), ...goneSince(world.topology, topology)];
  return { ...world, topology: withHistory(topology, world.topology), gone };
}

/** What the other machines know of a world on several; `given`: its topology in the file that was named. */
export type AskOthers = (known: {
  readonly found: World | undefined;
  readonly given: Topology | undefined;
  readonly here: readonly string[];
}) => Promise<KnownWorld | undefined>;

/**
 * What the others know of the world in this folder, or of the one that is to come there. Where they have features that this
 * machine missed, it keeps their code.
 */
export function askOthers(folder: string): AskOthers {
  return async ({ found, given, here }) => {
    const topology = found?.topology ?? given;
    if (topology === undefined) return undefined;
    const apart = new Apart({ folder, topology: () => topology, here: () => here });
    try {
      const { keyMark, machines } = apart;
      await machines.look(JOIN_MS_MAX);
      const known = knownWorld({ folder, here, found, given, keyMark, heard: machines.reports });
      // What logs were decided by is needed for as long as they live.
      const isNews = found === undefined || isLater(known?.published, found.published);
      for (const host of isNews ? machines.reports.keys() : []) await fetchCode(folder, machines, host);
      const digest = known?.published?.own.digest;
      if (digest === undefined || isCodeKept(folder, digest)) return known;
      throw new StartError(
        'No other machine sends the features that were published in this world: start again in a moment.',
        { mayPass: true },
      );
    } finally {
      await apart.close();
    }
  };
}
