// Joins a starting machine to a world, about which other machines may have newer information.
//
// `up.ts` calls it before writing anything. It compares the key and the topology with the machines that answer. The
// newer topology wins, for example after a replacement that this machine missed. A new machine takes over everything
// that the others know. At the first start, or after a full stop, no machine answers. This machine then uses its own
// data, and later machines compare theirs with it.
import { StartError } from '../../adapters/node/start-error.ts';
import { goneSince, lineageOf, predatesRestore, withEnginesOf, withHistory } from '../../services/topology/lineage.ts';
import { shardsOf, withShardsOf } from '../../services/topology/shards.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { fetchCode } from '../machines/fetch-code.ts';
import { codeFolder, isCodeKept, isLater } from '../core/kept-code.ts';
import type { MachineReport, SharedWorld } from '../machines/machine-questions.ts';
import { MultiMachineSupervisor } from '../machines/machines.ts';
import { keepCertificates } from '../machines/own-certificates.ts';
import { basePortOf } from '../core/topology-file.ts';
import type { World } from '../core/world-folder.ts';
import { trustedReports } from '../machines/certificate-rights.ts';
import { completeWorldKey } from './whole-key.ts';
import { keepSkips } from '../core/kept-skips.ts';
import { storedSkips } from '../hangs/stored-skips.ts';
import { HUNG_UP } from '../../adapters/node/http/machine-server.ts';

/** The start ignores a machine that takes longer to answer. */
const JOIN_MS_MAX = 2_000;

/** `up --join` prints this and keeps asking. Any other start ends with it. */
export const CODE_UNSENT: string =
  "No other machine has sent the world's features yet, so no node can start here. " +
  'If `bluemarble up` ends, run it again in a moment.';

/** The other machines' reports, by host. */
export type ReportsByHost = ReadonlyMap<string, MachineReport>;

export interface Joining {
  readonly folder: string;
  readonly keyMark: string;
  /** The world in the folder. */
  readonly found: World | undefined;
  /** The topology from the file given at the start. */
  readonly given: Topology | undefined;
  readonly heard: ReportsByHost;
}

/** A world, plus the topology and code of the other machines that answered. */
export interface KnownWorld extends World {
  readonly others?: readonly SharedWorld[];
  /** See `Machines.outOfReach`. */
  readonly outOfReach?: readonly string[];
}

/**
 * Returns the newest known state of the world, or `undefined` if no machine has one. Throws `StartError` if the others
 * have a different key or a conflicting topology.
 */
export function knownWorld({ folder, keyMark, found, given, heard }: Joining): KnownWorld | undefined {
  let known = found;
  for (const [host, report] of heard) {
    if (report.keyMark !== keyMark) {
      throw new StartError(
        `The world.key in ${folder} is not that of ${host}: all machines of a world have the same one, so copy it from there.`,
      );
    }
    if (known !== undefined) refuseAcrossRestore(known, report.topology, host);
    if (known !== undefined) {
      refuseFewerShards(known.topology, [report]);
      const topology = withShardsOf(known.topology, report.topology);
      if (topology !== known.topology) known = { ...known, topology };
    }
    known = laterOf(known, report, { folder, host, given: given && withShardsOf(given, report.topology) });
  }
  return known === undefined || heard.size === 0 ? known : { ...known, others: [...heard.values()] };
}

/** Throws `StartError` if only one of this machine and the one at `host` has started from a backup. */
export function refuseAcrossRestore({ folder, topology }: World, theirs: Topology, host: string): void {
  if (predatesRestore(theirs, topology)) {
    throw new StartError(
      `${host} still runs the world from before the restore. Stop it there with \`bluemarble down\`. Then repeat this command without --backup.`,
    );
  }
  if (predatesRestore(topology, theirs)) {
    throw new StartError(
      `${host} runs this world from a backup, and ${folder} is older. Start a new folder here, from the same backup or with --join.`,
    );
  }
}

/**
 * Returns the world as it was before this machine got newer features, if it restarts with the former ones. Logs change
 * their rules only when all machines have the new ones. So nothing has changed while another machine still runs the
 * former features.
 */
export function withFormerCode(known: KnownWorld, wanted: Pick<SharedWorld, 'own' | 'stock'>): World {
  const other = known.others?.find((each) => isSameCode(each, wanted));
  if (other === undefined) return known;
  return { ...known, ...wanted, topology: withHistory(known.topology, other.topology) };
}

/**
 * Throws `StartError` if a running machine has fewer shards than `topology`. Running nodes can't add a shard, and nodes
 * with different shards would route players' gold differently.
 */
export function refuseFewerShards(topology: Topology, others: readonly SharedWorld[] = []): void {
  const countOf = (each: Topology): number => Math.max(1, shardsOf(each).filter(({ isAdded }) => !isAdded).length);
  const count = countOf(topology);
  const fewer = others.find((other) => countOf(other.topology) < count);
  if (fewer === undefined) return;
  throw new StartError(
    `This machine would have ${count} shards, but other machines run with ${countOf(fewer.topology)}. Nothing was changed. ` +
      'To add shards, stop all machines with `bluemarble down --all`. ' +
      `Then start this one first, with \`--shards ${count}\`. The others take the shards over when they start.`,
  );
}

/** Call it before a start adds shards. Throws `StartError` if a machine may still run without them. */
export function checkUnseenMachines({ outOfReach: [host] = [] }: KnownWorld): void {
  if (host === undefined) return;
  throw new StartError(
    `No shard was added, because ${host} can't be reached and may still run. ` +
      'Start without --shards, and use `bluemarble shard add`.',
  );
}

function isSameCode(one: Pick<SharedWorld, 'own' | 'stock'>, other: Pick<SharedWorld, 'own' | 'stock'>): boolean {
  const [mine, theirs] = [one.stock ?? {}, other.stock ?? {}];
  const names = Object.keys({ ...mine, ...theirs });
  return one.own?.digest === other.own?.digest && names.every((name) => mine[name] === theirs[name]);
}

function laterOf(
  known: World | undefined,
  { topology, own, stock, published, regionHistoryBytes }: SharedWorld,
  { folder, host, given }: { readonly folder: string; readonly host: string; readonly given: Topology | undefined },
): World {
  const mine = known?.topology ?? given;
  const lineage = mine === undefined ? { kind: 'earlier' as const } : lineageOf(mine, topology);
  if (lineage.kind === 'other') {
    throw new StartError(
      `The topology here is not that of ${host}, beginning with ${lineage.at}: start all machines with the same file.`,
    );
  }
  if (known === undefined)
    return { folder, basePort: basePortOf(topology.nodes), topology, own, stock, published, regionHistoryBytes };
  const isNews = published !== undefined && isLater(published, known.published);
  const world = isNews
    ? {
        ...known,
        topology: withEnginesOf(known.topology, withHistory(known.topology, topology)),
        own: published.own,
        published,
      }
    : known;
  if (lineage.kind !== 'earlier') return world;
  const gone = [...(world.gone ?? []), ...goneSince(world.topology, topology)];
  return { ...world, topology: withEnginesOf(known.topology, withHistory(topology, world.topology)), gone };
}

/** Asks the other machines what they know about the world. `given` is the topology from the named file. */
export type AskOthers = (known: {
  readonly found: World | undefined;
  readonly given: Topology | undefined;
  readonly here: readonly string[];
}) => Promise<KnownWorld | undefined>;

/**
 * Returns a function that asks the other machines about the existing or future world in this folder. It also fetches
 * and stores any code that this machine missed.
 */
export function askOthers(folder: string, note?: (line: string) => void): AskOthers {
  // A joining machine asks every second, and one warning is enough.
  let hasWarned = false;
  return async ({ found, given, here }) => {
    const topology = found?.topology ?? given;
    if (topology === undefined) return undefined;
    // They may have expired while this machine was off.
    await keepCertificates({ folder, topology, here });
    const apart = new MultiMachineSupervisor({ folder, topology: () => topology, here: () => here });
    try {
      const { keyMark, machines } = apart;
      await machines.look(JOIN_MS_MAX);
      machines.refuseTooOld();
      const heard = trustedReports(topology, machines.reports);
      const refusing = topology.nodes.find(({ host }) => machines.whySilent(host) === HUNG_UP);
      if (heard.size === 0 && refusing !== undefined && !hasWarned) {
        note?.(distrustedBy(refusing.host));
        hasWarned = true;
      }
      const known = knownWorld({ folder, found, given, keyMark, heard });
      await completeWorldKey(folder, machines, heard);
      // Logs need the code that decided their entries for as long as they exist.
      const isNews = found === undefined || isLater(known?.published, found.published);
      let hasAllCode = !isNews;
      for (const [host, { published }] of isNews ? heard : [])
        if ((await fetchCode(folder, machines, host)) && !isLater(known?.published, published)) hasAllCode = true;
      keepSkips(codeFolder(folder), storedSkips(known?.topology ?? topology, [...heard.values()]).decided);
      const digest = known?.published?.own.digest;
      if (digest === undefined || (hasAllCode && isCodeKept(folder, digest)))
        return known && { ...known, outOfReach: machines.outOfReach };
      throw new StartError(CODE_UNSENT, { mayPass: true });
    } finally {
      await apart.close();
    }
  };
}

function distrustedBy(host: string): string {
  return (
    `${host} seems to refuse this machine's certificate, so the nodes here will wait. Run \`bluemarble status\` there. ` +
    'If this machine was replaced or drained, stop it. It can join again only with an empty folder.\n'
  );
}
