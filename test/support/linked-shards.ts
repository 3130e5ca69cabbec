// Three shards of the economy as shipped, a region, and a player's calls as gateways carry them.
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  type Reply,
  SERVICE_SESSION_END_MS,
  SERVICE_SESSIONS,
} from '../../src/wire/calls/command.ts';
import {
  redirectOf,
  CARRY,
  carriedReply,
  carry,
  firstHomeOf,
  isDeferred,
  LATE_PUSH,
  shardOf,
} from '../../src/wire/economy/journeys.ts';
import { deliverAfter, type EventBatch, type EventCursor } from '../../src/wire/events/events.ts';
import { stacksToBring } from '../../src/wire/economy/goods.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { nodeId } from '../../src/base/id.ts';
import { auctions } from '../../src/stock/auctions.ts';
import { crafting } from '../../src/demo/crafting.ts';
import { freight } from '../../src/demo/freight.ts';
import { holdings } from '../../src/system/holdings.ts';
import { land } from '../../src/demo/land.ts';
import { mail } from '../../src/stock/mail.ts';
import { rewards } from '../../src/stock/rewards.ts';
import { stash } from '../../src/demo/stash.ts';
import { trade } from '../../src/system/trade.ts';
import { shards } from '../../src/world/shards/older/feature.ts';
import { type Answer, AskedGroup, START_MS } from './asked-group.ts';
import { LogLinks } from './log-links.ts';

export const HUB = 2;
export const SECOND = 5;
export const THIRD = 6;
export const EU = 103;
const SHARDED = [holdings, trade, shards];

export function threeShards(): Topology {
  const seed = seedTopology({ world: 'shards' });
  const members = [1, 2, 3].map(nodeId);
  const features = SHARDED.map(({ name }) => name);
  const groups = seed.groups.map((group) => (group.number === HUB ? { ...group, features } : group));
  const further = [SECOND, THIRD].map((number, place) => ({ number, name: `economy-${place + 2}`, members, features }));
  return { ...seed, groups: [...groups, ...further] };
}

export class LinkedShards extends LogLinks {
  readonly hub: AskedGroup;
  /** Sessions of players, where they aren't the usual ones. */
  readonly sessions = new Map<number, number>();
  readonly #homes = new Map<number, number>();
  readonly #numbers = new Map<number, number>();
  readonly #late = new Map<string, Reply>();

  /** `own`: features of a studio that work on holdings. `everywhere`: in each log. `sharded`: in each shard. */
  constructor(
    own: AskedGroup['features'] = [],
    machineOf?: ConstructorParameters<typeof AskedGroup>[2],
    everywhere: AskedGroup['features'] = [],
    sharded: AskedGroup['features'] = SHARDED,
  ) {
    const topology = threeShards();
    const open = (features: AskedGroup['features'], number: number): [number, AskedGroup] => [
      number,
      new AskedGroup([...features, ...everywhere], surroundingsOf(topology, number), machineOf),
    ];
    const all = [...sharded, auctions, mail, land, freight, rewards, ...own];
    super(new Map([open(all, HUB), open(sharded, SECOND), open(sharded, THIRD), open([crafting, stash], EU)]));
    this.hub = this.log(HUB);
  }

  /** A new player, whose session asks the shard in which he lives. */
  enter(player: number, home: number): Answer {
    this.log(HUB).serve('shards.settle', { player, among: [home] });
    this.#homes.set(player, home);
    return this.play(player, 'holdings.open');
  }

  /** Asks as a gateway does, and lets all events arrive until there is an answer. */
  play(player: number, call: string, args: unknown = null): Answer {
    const number = this.ask(player, call, args);
    for (let round = 0; round < 12 && !this.isAnswered(player, number); round++) this.settleOnce();
    return this.answer(player, number, call);
  }

  /** Asks, and lets nothing arrive. */
  ask(player: number, call: string, args: unknown = null, number = (this.#numbers.get(player) ?? 0) + 1): number {
    this.#numbers.set(player, Math.max(number, this.#numbers.get(player) ?? 0));
    const { travels } = this.#commandOf(call);
    const { to = 0, made, isFirst = false, gold = 0, isAtMost = false, items = [], stacks } = travels?.(args) ?? {};
    const log = made === undefined ? (to === 0 ? HUB : 0) : ([HUB, SECOND, THIRD][shardOf(made)] ?? HUB);
    const likely = to === 0 ? 0 : (firstHomeOf(to, [HUB, SECOND, THIRD]) ?? 0);
    const carried = {
      log,
      partner: to,
      likely,
      isFirst,
      gold,
      isAtMost,
      items,
      stacks: stacksToBring(stacks),
      call,
      args: this.hub.argsOf(call, args),
    };
    const home = this.log(this.#homes.get(player) ?? HUB);
    const reply = home.apply(
      home.command(player, CARRY, encodeWith(carry.args, carried), {
        session: this.#sessionOf(player),
        number,
        answeredBelow: 1,
        sessionExpiresAtMs: 2 * START_MS,
      }),
    );
    if (!isDeferred(decodeReply(reply))) this.#late.set(`${this.#sessionOf(player)}.${number}`, carriedReply(reply));
    return number;
  }

  /** The hub is asked as sagas ask: under a number, until there is an answer. `undefined` while it comes later. */
  step(number: number, call: string, args: unknown): Answer | undefined {
    const session = { session: SERVICE_SESSIONS, sessionExpiresAtMs: SERVICE_SESSION_END_MS, number, answeredBelow: 1 };
    const command = encodeCommand({ ...session, player: 0, call, args: this.hub.argsOf(call, args) });
    const reply = this.hub.apply(command);
    return isDeferred(decodeReply(reply)) ? undefined : this.hub.answer(call, reply);
  }

  isAnswered(player: number, number: number): boolean {
    return this.#late.has(`${this.#sessionOf(player)}.${number}`);
  }

  answer(player: number, number: number, call: string): Answer {
    const reply = this.#late.get(`${this.#sessionOf(player)}.${number}`);
    if (reply === undefined) throw new Error(`${call} of player ${player} was not answered`);
    if (reply.kind === 'rejected') return reply;
    return { ...reply, value: decodeWith(this.#commandOf(call).value, reply.value) };
  }

  /** Follows a player to where he lives. */
  look(player: number, call = 'holdings.mine', from = this.#homes.get(player) ?? HUB): unknown {
    let log = this.log(from);
    for (let followed = 0; followed < 8; followed++) {
      const request = encodeQuery({ player, call, args: log.argsOf(call, null) });
      const reply = decodeReply(log.machine.query(request, log.index, log.timeMs));
      const next = redirectOf(reply);
      if (next === undefined)
        return reply.kind === 'rejected'
          ? reply.reason
          : log.answer(call, log.machine.query(request, log.index, log.timeMs));
      log = this.log(next);
    }
    throw new Error(`player ${player} lives nowhere`);
  }

  /** Events for shards follow each other closely, as `toShards` sends them. */
  override deliver(batch: EventBatch): EventCursor {
    const isShard = (number: number): boolean => [HUB, SECOND, THIRD].includes(number);
    if (!isShard(batch.origin) || !isShard(batch.to)) return super.deliver(batch);
    const args = encodeWith(deliverAfter.args, { origin: batch.origin, after: 0, events: batch.events });
    return this.take(this.log(batch.to), 'events.deliverAfter', args);
  }

  protected override applied(log: AskedGroup): void {
    for (const { push, value } of log.notices) {
      if (push !== LATE_PUSH) continue;
      const { session, number, reply } = value as { session: number; number: number; reply: Uint8Array };
      if (session >= SERVICE_SESSIONS) continue;
      this.#late.set(`${session}.${number}`, carriedReply(reply));
    }
  }

  #sessionOf(player: number): number {
    return this.sessions.get(player) ?? 1_000 + player;
  }

  #commandOf(name: string): AskedGroup['features'][number]['commands'][string] {
    const [feature = '', call = ''] = name.split('.');
    const found = this.hub.features.find((one) => one.name === feature)?.commands[call];
    if (found === undefined) throw new Error(`the test asks ${name}, which there is not`);
    return found;
  }
}
