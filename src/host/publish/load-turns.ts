// Lets nodes load slow code in turns, so that every log keeps its leader and its majority.
//
// Loading blocks a node's only thread. `publishing.ts` calls `loadInTurns` at each request of `publish`, until all nodes
// have the code. It keeps no state, so an interrupted publish just continues. `code-loader.ts` is the node's side.
import { majority } from '../../base/quorum.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import type { WorldView } from '../../wire/status/world-view.ts';
import { grouped } from '../core/lines.ts';
import { type ChangeableWorld, pollUntil } from '../repair/changeable-world.ts';
import { unreachedLogs } from './absent-realms.ts';
import type { LoadOrder } from './code-loader.ts';

/** About how long a player waits for another leader or primary, or to reach another gateway. */
const HAND_OVER_MS = 500;
/** Quicker code loads on all nodes at once, because a hand-over would cost players more. */
export const QUICK_LOAD_MS_MAX: number = HAND_OVER_MS;
const BEGIN_MS_MAX = 2_000;
/** The other gateways must have room for the players of those that load. */
const GATEWAYS_PER_LOADING = 4;
/** A log with fewer copies needs each of them. */
const COPIES_MIN = 3;
/** A member that trails by more would delay commits while it catches up. */
const LAG_MAX = 1_000;

type Nodes = Pick<WorldView, 'nodes' | 'groups' | 'regions'>;
type LoadStatuses = ReadonlyMap<string, Pick<NodeStatus, 'loadedCode' | 'isLoading'>>;

export interface LoadTurn {
  /** These nodes may load now. */
  readonly nodes: readonly string[];
  /** How many nodes may still lack the code. */
  readonly left: number;
  /** Says what the publish waits for. */
  readonly awaited: string;
}

interface Log {
  readonly name: string;
  readonly leader: string | undefined;
  readonly copies: readonly string[];
  readonly healthy: readonly string[];
}

/** Starts the next turn, if it's safe. Returns `undefined` once all running nodes have loaded the code. */
export async function loadInTurns(world: ChangeableWorld, digest: string): Promise<LoadTurn | undefined> {
  const whole = await world.view();
  // The logs of an absent realm lose nothing if one of their few reachable copies loads.
  const unreached = unreachedLogs(world.topology(), whole);
  const view = {
    nodes: whole.nodes,
    groups: whole.groups.filter(({ group }) => !unreached.includes(group)),
    regions: whole.regions.filter(({ region }) => !unreached.includes(region)),
  };
  const statuses = (): LoadStatuses => world.latest?.().statuses ?? new Map();
  const turn = nextTurn(view, statuses(), digest);
  if (turn === undefined || turn.nodes.length === 0) return turn;
  const small = logsIn(view).filter(({ copies }) => copies.length < COPIES_MIN);
  for (const name of turn.nodes) {
    const order: LoadOrder = { kind: 'load', digest, mayLead: small.some(({ copies }) => copies.includes(name)) };
    world.nodeControl(name)?.notify(order);
  }
  // The next request must see these nodes as busy.
  await pollUntil(world, BEGIN_MS_MAX, async () => {
    await world.view();
    return turn.nodes.every((name) => statuses().get(name)?.isLoading !== false || !lacks(statuses(), name, digest));
  });
  return turn;
}

export function nextTurn(view: Nodes, statuses: LoadStatuses, digest: string): LoadTurn | undefined {
  const names = view.nodes.map(({ name }) => name);
  const busy = view.nodes
    .filter(({ name, condition }) => condition === 'silent' || statuses.get(name)?.isLoading === true)
    .map(({ name }) => name);
  const lacking = names.filter((name) => !busy.includes(name) && lacks(statuses, name, digest));
  const left = busy.length + lacking.length;
  if (left === 0) return undefined;
  if (busy.length > 0) return { nodes: [], left, awaited: `${busy.join(', ')} is loading, or doesn't answer` };
  const logs = logsIn(view);
  const gateways = view.nodes.flatMap(({ name, kind }) => (kind === 'region' && statuses.has(name) ? [name] : []));
  // Leaders come last, so that most logs change their leader only once.
  const leaders = new Set(logs.map(({ leader }) => leader));
  const nodes: string[] = [];
  let awaited = '';
  for (const name of lacking.toSorted((a, b) => Number(leaders.has(a)) - Number(leaders.has(b)))) {
    const own = logs.filter(({ copies }) => copies.includes(name));
    const needy = own.find((log) => needs(log, name));
    const loadingGateways = nodes.filter((each) => gateways.includes(each)).length;
    if (needy !== undefined) awaited = neededText(needy, name);
    else if (gateways.includes(name) && loadingGateways * GATEWAYS_PER_LOADING >= gateways.length) continue;
    else if (own.every(({ copies }) => !copies.some((each) => nodes.includes(each)))) nodes.push(name);
  }
  return { nodes, left, awaited: nodes.length > 0 ? `${nodes.join(', ')} is loading` : awaited };
}

function lacks(statuses: LoadStatuses, name: string, digest: string): boolean {
  return statuses.get(name)?.loadedCode?.includes(digest) === false;
}

function needs({ copies, healthy }: Log, node: string): boolean {
  return copies.length >= COPIES_MIN && healthy.filter((name) => name !== node).length < majority(copies.length);
}

function neededText({ name, copies, healthy }: Log, node: string): string {
  const missing = copies.filter((each) => each !== node && !healthy.includes(each));
  return `${name} would stop while ${node} loads. Bring ${missing.join(', ')} back first, or make the file load faster`;
}

function logsIn({ nodes, groups, regions }: Nodes): readonly Log[] {
  const sound = nodes.filter(({ condition, standing = 'trusted' }) => condition === 'up' && standing === 'trusted');
  const soundNames = new Set(sound.map(({ name }) => name));
  return [
    ...groups.map(({ group, leader, members }) => ({
      name: group,
      leader,
      copies: members.map(({ name }) => name),
      healthy: members.flatMap(({ name, lag = Infinity }) => (soundNames.has(name) && lag <= LAG_MAX ? [name] : [])),
    })),
    ...regions.map(({ region, primary, copies }) => ({
      name: region,
      leader: primary,
      copies: copies.map(({ name }) => name),
      healthy: copies.flatMap(({ name, isHealthy }) => (soundNames.has(name) && isHealthy ? [name] : [])),
    })),
  ];
}

export interface LoadForecast {
  readonly loadMs: number;
  /** The longest time that loading makes a player wait. */
  readonly pauseMs: number;
  readonly lines: readonly string[];
}

/** Predicts what code that takes `loadMs` to load costs the players of this world. */
export function forecastLoad({ groups, regions }: Pick<Topology, 'groups' | 'regions'>, loadMs: number): LoadForecast {
  if (loadMs <= QUICK_LOAD_MS_MAX) return { loadMs, pauseMs: loadMs, lines: [] };
  const small = [...groups, ...regions]
    .filter((log) => ('copies' in log ? log.copies : log.members).length < COPIES_MIN)
    .map(({ name }) => name);
  const whole = `${grouped(loadMs)} ms`;
  const lines = [
    `The file takes about ${whole} to load, so nodes load it in turns. Each hands over its logs and players first.`,
    `  Players wait for up to about ${HAND_OVER_MS} ms at each hand-over. A client that knows no other gateway waits ${whole}.`,
    ...small.map((name) => `  Warning: ${name} has fewer than ${COPIES_MIN} copies, and stops while each one loads.`),
  ];
  return { loadMs, pauseMs: small.length > 0 ? loadMs : HAND_OVER_MS, lines };
}
