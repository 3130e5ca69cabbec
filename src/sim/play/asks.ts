// The way from simulated players to the nodes, and back: what was asked, and has no answer yet.
//
// `workload.ts` owns one. An ask ends once: with what the node said, or with what its end has left.
import { isEqual } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { type GroupCall, groupCalls } from '../../services/calls/group-calls.ts';
import { SeenPlaces } from '../../services/calls/region-calls.ts';
import { ASK_DEADLINE_MS, type RouteAnswer } from '../../services/calls/route.ts';
import { decodeCommand, decodeQuery, decodeReply, encodeCommand, encodeQuery } from '../../wire/calls/command.ts';
import { isDeferred } from '../../wire/economy/journeys.ts';
import { decodeWith, encodeWith, type Schema } from '../../wire/schema.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { RegionHost } from '../cluster/region-host.ts';
import type { World } from '../cluster/setting.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { StoredPart } from '../checks/store-levels.ts';
import type { AnswerChecker, Call, RegionalPart } from '../checks/answer-checker.ts';
import type { Ended } from './stage.ts';
import { HOMES_AUDIT } from '../../wire/economy/homes.ts';
import { SHARD_COUNT } from '../../wire/economy/shard-count.ts';
import { GATHERED, wayOf } from '../../wire/economy/query-ways.ts';

/** Between a player and their gateway, one way. */
const TRAVEL_US = 200;

/** A session at a gateway, and what it has seen there; both end with the gateway's process. */
interface Session {
  readonly life: VirtualProcess;
  readonly seen: SeenPlaces;
}

interface Open {
  /** Whose process will answer: a gateway's, or that of a copy. */
  readonly node: number;
  readonly settle: (ended: Ended) => void;
}

export class Asks {
  readonly #cluster: Cluster;
  readonly #calls: TodaysCalls;
  readonly #answerChecker: AnswerChecker;
  readonly #open = new Set<Open>();
  /** Asks of copies themselves, oldest first: nearly all have ended long before. */
  readonly #late: { readonly atUs: number; readonly open: Open }[] = [];
  readonly #sessions = new Map<number, Session>();

  constructor(cluster: Cluster, o: { readonly calls: TodaysCalls; readonly answerChecker: AnswerChecker }) {
    this.#cluster = cluster;
    this.#calls = o.calls;
    this.#answerChecker = o.answerChecker;
    cluster.onEnded = (node) => this.#ended(node);
  }

  /** How many have no answer. */
  get open(): number {
    return this.#open.size;
  }

  atGateway(gateway: number, call: Call, settle: (ended: Ended) => void): void {
    this.#travel({ node: gateway, call, settle }, (open) => {
      const host = this.#cluster.regions.get(gateway);
      if (host?.life === undefined) {
        open.settle({ kind: 'not-asked' });
        return;
      }
      this.#open.add(open);
      if (call.regional !== undefined) this.#askRegion(call, call.regional, { open, gateway });
      else if (call.stored !== undefined) this.#askStore(call, call.stored, { open, gateway });
      else this.#askGroup(call, open, host);
    });
  }

  /** Asks a copy itself, whoever leads: it serves what it knows to be new enough, or refuses. */
  atCopy(node: number, call: Call, settle: (ended: Ended) => void): void {
    this.#travel({ node, call, settle }, (open) => {
      const { group, body } = call;
      const host = this.#cluster.globals.get(node);
      if (host?.life === undefined) {
        open.settle({ kind: 'not-asked' });
        return;
      }
      this.#open.add(open);
      this.#endInTime(open);
      host.life.take('order', () =>
        host.readHere(group, body, (answer) => {
          if (answer.kind === 'answered' || answer.kind === 'uncertain') open.settle(answer);
          else open.settle({ kind: 'unavailable', retryAfterMs: 0 });
        }),
      );
    });
  }

  /** A query follows its player to the shard where they live, as at any gateway. */
  #askGroup(call: Call, open: Open, host: RegionHost, mustGather = false): void {
    const { group, mode, body } = call;
    // A gateway holds back the calls for a shard that it doesn't know yet.
    if (host.running?.topology().groups.every(({ number }) => number !== group) === true)
      return open.settle({ kind: 'unavailable', retryAfterMs: 0 });
    const answer = (answered: RouteAnswer): void => {
      if (answered.kind === 'answered' && isDeferred(decodeReply(answered.reply)))
        return open.settle({ kind: 'uncertain' });
      const isRead = mode === 'query' && answered.kind === 'answered';
      const way = isRead ? wayOf(decodeReply(answered.reply)) : undefined;
      if (way === undefined) return open.settle(answered);
      call.group = way.log;
      call.notBefore = this.#answerChecker.known(way.log);
      this.#cluster.world.queue.after(0, () => this.#askGroup(call, open, host, way.lacks !== 'slot'));
    };
    host.ask({ group, mode, body, bound: mustGather ? GATHERED : undefined, deadlineMs: ASK_DEADLINE_MS, answer });
  }

  #askRegion(
    call: Call,
    { regionName: region, client, ack, msOld }: RegionalPart,
    { open, gateway }: { readonly open: Open; readonly gateway: number },
  ): void {
    const host = this.#cluster.regions.get(gateway);
    if (host?.life === undefined) return;
    let session = this.#sessions.get(client);
    if (session?.life !== host.life) session = { life: host.life, seen: new SeenPlaces() };
    this.#sessions.set(client, session);
    const { seen } = session;
    const asking = { beganUs: this.#cluster.world.queue.nowUs, seen: seen.of(call.group) };
    const { name, body } = call;
    const none = { id: 0, call: name, args: null, commandId: undefined, answeredBelow: 0 };
    const bound = msOld === undefined ? undefined : { msOld };
    const frame = { ...none, region, ack, bound };
    host.askRegion({ name, body, frame, player: playerId(client), seen }, (answer, log) => {
      if (answer.kind !== 'answered') open.settle(answer);
      else {
        const regional = { ...asking, ...(log !== call.group && { seen: undefined }), log, epoch: answer.epoch ?? 0 };
        open.settle({ kind: 'answered', reply: answer.reply, regional });
      }
    });
  }

  #askStore(
    { mode, body }: Call,
    part: StoredPart,
    { open, gateway }: { readonly open: Open; readonly gateway: number },
  ): void {
    const { regions } = this.#cluster;
    const host = regions.get(gateway);
    const stored = this.#answerChecker.store?.asks(part);
    for (const other of regions.values()) if (other !== host) other.store?.leaves(part.client);
    host?.life?.take('order', () =>
      host.store?.ask(part, {
        mode,
        body,
        answer: (answer) => {
          if (answer.kind !== 'answered') open.settle(answer);
          else open.settle({ kind: 'answered', reply: answer.reply, ...(stored && { stored }) });
        },
      }),
    );
  }

  /** All wait equally long, so one event stands for all of them: callers ask every millisecond. */
  #endInTime(open: Open): void {
    this.#late.push({ atUs: this.#cluster.world.queue.nowUs + ASK_DEADLINE_MS * 1_000, open });
    if (this.#late.length === 1) this.#awaitDeadline();
  }

  #awaitDeadline(): void {
    const begun = this.#late.findIndex(({ open }) => this.#open.has(open));
    this.#late.splice(0, begun < 0 ? this.#late.length : begun);
    const first = this.#late[0];
    if (first === undefined) return;
    this.#cluster.world.queue.at(first.atUs, () => {
      first.open.settle({ kind: 'uncertain' });
      this.#awaitDeadline();
    });
  }

  /** The way to a node, what happens `there`, and the way back. */
  #travel({ node, call, settle }: Open & { readonly call: Call }, there: (open: Open) => void): void {
    const { queue } = this.#cluster.world;
    const { features, liveCodes } = this.#cluster.world;
    let isSettled = false;
    const open: Open = {
      node,
      settle: (ended) => {
        if (isSettled) return;
        isSettled = true;
        this.#open.delete(open);
        // A real publish waits for the calls that are under way. This one doesn't, so their players ask again.
        const isOvertaken = liveCodes.size > 0 && features !== this.#cluster.world.features;
        queue.after(TRAVEL_US, () => settle(isOvertaken ? { kind: 'uncertain' } : ended));
      },
    };
    queue.after(TRAVEL_US, () => {
      if (this.#calls.isAskable(call)) there(open);
      else open.settle({ kind: 'not-asked' });
    });
  }

  #ended(node: number): void {
    for (const open of this.#open) if (open.node === node) open.settle({ kind: 'uncertain' });
  }
}

/** The calls of a simulated world as its code has them by now, and how calls of before are asked of it. */
export class TodaysCalls {
  readonly #world: World;
  #today: { readonly features: readonly Feature[]; readonly calls: ReadonlyMap<string, GroupCall> };

  constructor(world: World) {
    this.#world = world;
    this.#today = callsOf(world);
  }

  /** By name. */
  get all(): ReadonlyMap<string, GroupCall> {
    if (this.#world.features !== this.#today.features) this.#today = callsOf(this.#world);
    return this.#today.calls;
  }

  /** A player's client sends names and values: gateways of other code put them into other bytes, or refuse. */
  isAskable(call: Call): boolean {
    const today = this.all.get(call.name);
    // A log adds `$homes` by an entry, so no world lists its calls. No feature has the count of a shard.
    if (today === undefined) return call.name === HOMES_AUDIT.name || call.name === SHARD_COUNT.name;
    const { args, value } = today;
    if (args === call.shape.args && value === call.shape.value) return true;
    const body = encodedAnew(call, args);
    if (body === undefined) return false;
    if (!isEqual(body, call.body)) call.formerBodies.push(call.body);
    call.body = body;
    call.shape = { args, value };
    return true;
  }
}

function callsOf({ topology, features }: Pick<World, 'topology' | 'features'>): {
  readonly features: readonly Feature[];
  readonly calls: ReadonlyMap<string, GroupCall>;
} {
  return { features, calls: groupCalls(topology, features) };
}

/** The same call with arguments as another code has them; `undefined` where that can't have them. */
function encodedAnew({ mode, body, shape }: Call, args: Schema<unknown>): Uint8Array | undefined {
  const anew = (bytes: Uint8Array): Uint8Array => encodeWith(args, args.parse(decodeWith(shape.args, bytes), 'args'));
  try {
    if (mode === 'query') {
      const asked = decodeQuery(body);
      return encodeQuery({ ...asked, args: anew(asked.args) });
    }
    const asked = decodeCommand(body);
    return encodeCommand({ ...asked, args: anew(asked.args) });
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}
