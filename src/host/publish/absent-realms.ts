// Decides whether a publish may go on without the realms that are out of reach, and says which logs it has reached.
//
// `publish.ts` asks before the trial, and `publishing.ts` for its answer. Such a realm plays on by its former rules.
import { StartError } from '../../adapters/node/start-error.ts';
import { listed } from '../../base/listed.ts';
import { needsFormerNames, needsRows } from '../../presets/changes/unseen-rows.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { hostingRealm } from '../../services/topology/log-places.ts';
import { MISSED_MAX, type MissedPublish } from '../../services/topology/missed-publishes.ts';
import { logsLeftBehind } from '../../services/topology/needed-nodes.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Feature } from '../../world/core/feature.ts';
import { catalogueObstacles } from '../code/catalogue-change.ts';
import type { WorldFile } from '../core/world-file.ts';
import type { World } from '../core/world-folder.ts';
import type { NodeCondition, WorldView } from '../status/view.ts';

/** A refusal names at most this many findings, so that it fits on a screen. */
const NAMED_MAX = 10;
/** A node in any other condition runs, or soon will, so a publish waits for it. */
const ABSENT: ReadonlySet<NodeCondition> = new Set(['away', 'down', 'failed', 'paused']);

/** Names the logs of added realms that have most of their copies on stopped nodes, or on machines that don't answer. */
export function unreachedLogs(topology: Topology, { nodes }: Pick<WorldView, 'nodes'>): readonly string[] {
  const away = new Set(nodes.flatMap(({ name, condition }) => (ABSENT.has(condition) ? name : [])));
  const absent = new Set(topology.nodes.flatMap(({ id, name }) => (away.has(name) ? id : [])));
  return logsLeftBehind(topology, absent).map(({ name }) => name);
}

export interface UntriedChange {
  readonly world: Pick<World, 'topology' | 'published' | 'own'>;
  readonly former: readonly Feature[];
  /** Returns the features of a missed publish. */
  readonly featuresOf: (digest: string) => readonly Feature[];
  readonly read: Pick<WorldFile, 'features' | 'digest'>;
  /** Whether the world has had this file. It then only hides values, and a log that can't take it changes nothing. */
  readonly isWayBack: boolean;
  /** The answer of `whyHeldUp`. */
  readonly heldUp?: string | undefined;
}

/** Throws `StartError` if the change needs a trial on the rows of these logs, or may not fit what is held up. */
export function refuseUntried(
  untried: readonly string[],
  { world, former, featuresOf, read, isWayBack, heldUp }: UntriedChange,
): void {
  const { missed = [] } = world.published ?? {};
  const seesAllLogs = untried.length === 0;
  const cause = seesAllLogs ? heldUp : `${realmsWith(world.topology, untried)} can't be reached`;
  if (cause === undefined || read.digest === world.own?.digest) return;
  const away = `Nothing was published, because ${cause}`;
  if (missed.length >= MISSED_MAX)
    throw new StartError(`${away}, and has missed ${MISSED_MAX} publishes. Bring it back first.`);
  // Shards take a catalogue without a look at their goods.
  const mayHaveIt = missed.some(({ digest }) => digest === read.digest);
  const goods = mayHaveIt || (seesAllLogs && isWayBack) ? [] : catalogueObstacles(read.features, former);
  const unfit = isWayBack ? [] : needsRows(former, read.features, seesAllLogs);
  const earlier = isWayBack || unfit.length > 0 ? [] : passedCode(missed, world.own?.digest);
  const findings = [
    ...unfit,
    ...new Set(earlier.flatMap((digest) => needsFormerNames(featuresOf(digest), former, read.features))),
    ...goods.map((clause) => `the catalogue doesn't fit if ${clause}, so keep that part`),
  ];
  if (findings.length === 0) return;
  const lines = findings.slice(0, NAMED_MAX).map((finding) => `  ${finding}\n`);
  const risk = seesAllLogs ? 'may not fit the events and rows that wait' : 'must be tried on the rows there';
  throw new StartError(
    `${away}, and this change ${risk}:\n${lines.join('')}` +
      `Publish the file without these changes now, and the rest when ${seesAllLogs ? 'the links are' : 'the realm is'} back.`,
  );
}

/** Lists the missed code before `current`, without that which a rollback has taken back. */
function passedCode(missed: readonly MissedPublish[], current: string | undefined): readonly string[] {
  const digests = missed.map(({ digest }) => digest);
  const path: string[] = [];
  for (let at = 0, code = digests[0]; code !== undefined && code !== current; code = digests[at]) {
    path.push(code);
    at = digests.lastIndexOf(code) + 1;
  }
  return path;
}

export function untriedLine(topology: Topology, untried: readonly string[]): string {
  return `The change wasn't tried on the rows of ${listed(untried)}, because ${realmsWith(topology, untried)} can't be reached.`;
}

/** Says which logs have the published file, and which don't. */
export function reachText(topology: Topology, unreached: readonly string[]): string {
  if (unreached.length === 0) return 'All logs are decided by the published file.';
  const reached = logsOf(topology).flatMap(({ name }) => (unreached.includes(name) ? [] : name));
  return (
    `These logs are decided by the published file: ${reached.join(', ')}.\n` +
    `These logs were not reached: ${unreached.join(', ')}. ` +
    `They keep their rules, and take the file by themselves when ${realmsWith(topology, unreached)} can be reached.`
  );
}

function realmsWith(topology: Topology, logs: readonly string[]): string {
  const plans = logsOf(topology).filter(({ name }) => logs.includes(name));
  const realms = [...new Set(plans.flatMap((log) => hostingRealm(topology, log)?.name ?? []))];
  return `the ${realms.length === 1 ? 'realm' : 'realms'} ${listed(realms)}`;
}
