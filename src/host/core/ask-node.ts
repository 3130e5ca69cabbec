// Asks nodes for what only the supervisors of their world may read: players' places and deeds, and what is in copies of logs.
//
// `page-broadcaster.ts` and `operator.ts` read it. A node answers with `forSupervisors`.
import { getJson } from '../../adapters/node/http/http-json.ts';
import { sharedHalfOf, supervisorToken } from '../../adapters/node/keys/world-key.ts';
import type { SupervisorRoutes, HttpRoutes, SupervisorAnswer } from '../../adapters/node/http/http.ts';
import { atHost } from '../../base/host.ts';
import type { Clock } from '../../runtime/ports.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { scrapeTargets } from '../../services/topology/scrape-targets.ts';
import type { WorldNode } from '../../services/node.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { decodeReply, encodeQuery } from '../../wire/calls/command.ts';
import { encodeMapViews, parseMapsQuery } from '../../wire/page/map-views.ts';
import { decodeReadings, encodeReadings, parseReadingQuery, readingQuery } from '../../wire/calls/reading.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { decodeShare, encodeShare, parseShareQuery, type Share, shareQuery } from '../../wire/page/share.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { readable } from '../../world/core/replies.ts';
import { repeat } from './waits.ts';

const ANSWER_MS_MAX = 1_000;
/** These routes show players' places. A combined node serves them beside the copies of its logs. */
const PLACES_PATHS: readonly string[] = ['/v1/share', '/v1/maps'];

/** Returns a node's JSON, or `undefined` if the node is gone or late, or breaks off. */
export function readJsonOf(
  { host, httpPort }: Pick<NodePlan, 'host' | 'httpPort'>,
  path: string,
  answerMs: number,
  authorization?: string,
): Promise<unknown> {
  return getJson(`http://${atHost(host, httpPort)}${path}`, answerMs, authorization);
}

/** Checks only the names. Our nodes send well-formed answers, and another program on the port lacks our names. */
export function isAnswerOf<Answer>(answer: unknown, world: string, name: string): answer is Answer {
  return (
    typeof answer === 'object' &&
    answer !== null &&
    'world' in answer &&
    answer.world === world &&
    'name' in answer &&
    answer.name === name
  );
}

/** `path` with its query; `undefined` where the node is gone, late, or knows us not. */
export async function askNode(
  node: Pick<NodePlan, 'host' | 'httpPort'>,
  path: string,
  authorization: string,
  answerMs: number = ANSWER_MS_MAX,
): Promise<Uint8Array | undefined> {
  const reply = await replyOfNode(node, path, authorization, answerMs);
  return typeof reply === 'number' ? undefined : reply;
}

/** Works like `askNode`, but returns the HTTP status of a refusal. */
export async function replyOfNode(
  { host, httpPort }: Pick<NodePlan, 'host' | 'httpPort'>,
  path: string,
  authorization: string,
  answerMs: number,
): Promise<Uint8Array | number | undefined> {
  try {
    const signal = AbortSignal.timeout(answerMs);
    const answer = await fetch(`http://${atHost(host, httpPort)}${path}`, { headers: { authorization }, signal });
    return answer.ok ? await answer.bytes() : answer.status;
  } catch (cause) {
    if (cause instanceof TypeError || cause instanceof DOMException) return undefined;
    throw cause;
  }
}

// What a node returns to those who know the world's key, over its HTTP port: players' places and deeds, and what is in copies
// of logs. The supervisor asks for the page that shows the world.

/** What a node answers to anybody. */
export function routesOf(node: WorldNode): HttpRoutes {
  return {
    health: () => true,
    ready: () => node.isReady() && !isDraining(node) && !node.isClosed(),
    status: (isSupervisor) => statusFor(node.status(), isSupervisor),
    metrics: () => node.metrics(),
    targets: () => scrapeTargets(node.topology()),
    audit: (fresh) => node.audit(fresh),
    calls: () => node.describedCalls(),
  };
}

/** Returns the status with the troubles' texts that this caller may read. */
export function statusFor(status: NodeStatus, isSupervisor: boolean): NodeStatus {
  const troubles = status.troubles.map(({ publicText, ...trouble }) =>
    isSupervisor || publicText === undefined ? trouble : { ...trouble, text: publicText },
  );
  return { ...status, troubles };
}

/** Returns the token for the whole status. Each poll sends it, so it opens nothing else. */
export function statusToken(key: Uint8Array, { salts }: Pick<Topology, 'salts'>): string {
  return supervisorToken(sharedHalfOf(key), `${salts?.tokens ?? ''}\0/v1/status`);
}

/** A draining node sends new players away, so a load balancer must not send it any. */
function isDraining(node: WorldNode): boolean {
  const draining = node.topology().nodes.filter((plan) => plan.isDraining === true);
  const self = draining.length === 0 ? undefined : node.status().node;
  return draining.some(({ id }) => id === self);
}

export function forSupervisors(
  { share, maps, read, topology }: Pick<WorldNode, 'share' | 'maps' | 'read' | 'topology'>,
  key: Uint8Array,
): SupervisorRoutes {
  const answers = new Map<string, SupervisorAnswer>();
  if (share !== undefined) answers.set('/v1/share', (query) => encodeShare(share(parseShareQuery(query))));
  if (maps !== undefined) answers.set('/v1/maps', (query) => encodeMapViews(maps(parseMapsQuery(query))));
  if (read !== undefined) {
    answers.set('/v1/read', (query) => {
      const { log, queries } = parseReadingQuery(query);
      return encodeReadings(queries.flatMap((each) => read(log, each) ?? []));
    });
  }
  // Gateways check the word for players' places, so that word must not open the copies of logs.
  return {
    wordFor: (path) =>
      path === '/v1/status'
        ? statusToken(key, topology())
        : supervisorToken(PLACES_PATHS.includes(path) ? sharedHalfOf(key) : key, topology().salts?.tokens),
    answers,
  };
}

// What is in the logs of a running world: who is called how, whose land is where. Whichever member of the group answers is good
// enough: its copy may be a moment old.

export interface CopyReaderOptions {
  /** As it is now. */
  topology(): Topology;
  /** What nodes know the supervisor by, as `Authorization`. */
  authorization(): string;
}

export class CopyReader {
  readonly #options: CopyReaderOptions;
  /** By group: who answered last. */
  readonly #last = new Map<string, string>();

  constructor(options: CopyReaderOptions) {
    this.#options = options;
  }

  /**
   * `call` is `feature.query`; `player` 0 asks as an operator. Up to `READINGS_MAX` at once. A value is `undefined`
   * where the feature refuses, all are where nobody answers.
   */
  async read<Args, Value>(
    call: string,
    { args: schema, value }: Pick<Shape<Args, Value>, 'args' | 'value'>,
    asked: readonly { readonly player: number; readonly args: Args }[],
  ): Promise<readonly (Value | undefined)[]> {
    const { groups, nodes } = this.#options.topology();
    const group = groups.find(({ features }) => features.includes(call.slice(0, call.lastIndexOf('.'))));
    if (group === undefined) return [];
    const queries = asked.map(({ player, args }) => encodeQuery({ player, call, args: encodeWith(schema, args) }));
    const path = `/v1/read?${readingQuery({ log: group.name, queries })}`;
    const last = this.#last.get(group.name);
    const members = nodes.filter(({ id }) => group.members.includes(id));
    for (const node of members.toSorted((a, b) => Number(b.name === last) - Number(a.name === last))) {
      const bytes = await askNode(node, path, this.#options.authorization());
      // Another version of a node may write them otherwise.
      const values = bytes && readable(bytes, (readings) => valuesOf(readings, value));
      if (values === undefined || values.length < queries.length) continue;
      this.#last.set(group.name, node.name);
      return values;
    }
    return [];
  }
}

function valuesOf<Value>(readings: Uint8Array, schema: Shape<unknown, Value>['value']): readonly (Value | undefined)[] {
  return decodeReadings(readings).map((each) => {
    const reply = decodeReply(each);
    return reply.kind === 'done' ? decodeWith(schema, reply.value) : undefined;
  });
}

// Every region node's share of what the pages show, for as long as anybody watches. Each node is asked again only once it has
// answered or taken too long, so that a slow one holds up nobody and nothing piles up at it.

export const SHARE_EVERY_MS = 250;
/** Every so many times a node is asked for everybody who stands in its regions. */
const CROWD_EVERY = 4;
/** A node without a copy only adds trades to the picture, and a page can't show those of more nodes. */
const GATEWAYS_ASKED_MAX = 64;

export interface SharesOptions {
  readonly clock: Clock;
  /** As it is now. */
  topology(): Topology;
  /** What nodes know the supervisor by, as `Authorization`. */
  authorization(): string;
  /** Whose surroundings the pages look at. */
  players(): readonly number[];
  /** `players`: those of the question, in the order of the answer's streets. */
  notify(share: Share, players: readonly number[]): void;
}

export class Shares {
  readonly #options: SharesOptions;
  /** By the name of the node. */
  readonly #rounds = new Map<string, ReturnType<typeof repeat>>();

  constructor(options: SharesOptions) {
    this.#options = options;
  }

  /** Asks the region nodes that the topology has now. Call it again after the topology has changed. */
  start(): void {
    const { nodes, regions, realms } = this.#options.topology();
    // The globe of a world with realms shows no single players.
    if (realms !== undefined) return this.stop();
    const holders = new Set(regions.flatMap(holdersOf));
    const gateways = nodes.filter(({ id, kind }) => kind === 'region' && !holders.has(id));
    this.#askOnly([...nodes.filter(({ id }) => holders.has(id)), ...gateways.slice(0, GATEWAYS_ASKED_MAX)]);
  }

  stop(): void {
    this.#askOnly([]);
  }

  #askOnly(nodes: readonly NodePlan[]): void {
    const names = new Set(nodes.map(({ name }) => name));
    for (const [name, round] of this.#rounds) {
      if (names.has(name)) continue;
      void round.stop();
      this.#rounds.delete(name);
    }
    for (const name of names) if (!this.#rounds.has(name)) this.#rounds.set(name, this.#ask(name));
  }

  #ask(name: string): ReturnType<typeof repeat> {
    const { authorization, clock, topology, players, notify } = this.#options;
    let [newest, turn] = [0, 0];
    return repeat(clock, SHARE_EVERY_MS, async () => {
      const plan = topology().nodes.find((node) => node.name === name);
      const asked = players();
      const query = shareQuery({
        after: newest,
        wantsCrowd: turn++ % CROWD_EVERY === 0,
        wantsThings: true,
        players: asked,
      });
      const bytes = plan && (await askNode(plan, `/v1/share?${query}`, authorization()));
      // Its regions are shown as they were where it does not answer, or is of another version.
      const share = bytes && readable(bytes, decodeShare);
      if (share === undefined) return;
      newest = share.newest;
      notify(share, asked);
    });
  }
}
