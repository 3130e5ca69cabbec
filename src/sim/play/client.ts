// One simulated player: registers, opens their holdings, then does one thing after the other.
//
// `workload.ts` owns them. A closed loop as a real client's: what ends without a decision is asked again
// under the same command id, mostly; sometimes it is given up, or asked twice at once, or once more
// after it was answered. Whatever comes back goes to `answer-checker.ts`.
import { InvalidInputError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import type { GroupCall } from '../../services/calls/group-calls.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { OpenedSession } from '../../wire/calls/calls.ts';
import type { Reply } from '../../wire/calls/command.ts';
import { type AckLevel, STORE } from '../../wire/calls/levels.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { learn } from '../../presets/stock-deeds.ts';
import { sound } from '../../world/test-players/deed.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { drawCraftDeed, drawLevels, drawRegionalDeed } from './deeds.ts';
import { isStockDeed, regionalWrites } from './regional-calls.ts';
import {
  askUntilDecided,
  commandCall,
  type Identity,
  noteUndecided,
  queryCall,
  RETRY_MS,
  serviceCall,
  settleIn,
  type Where,
} from './session-calls.ts';
import type { Stage } from './stage.ts';
import type { Call } from '../checks/answer-checker.ts';

const FAR_MS = 4_000_000_000_000;

type Step = readonly [call: string, args: unknown, where?: Where];

export class Client {
  readonly id: number;
  readonly #stage: Stage;
  readonly #random: Random;
  #gateway: number;
  /** As its session knows it. */
  #identity: Identity;
  #next = 1;
  readonly #unanswered = new Set<number>();
  /** What it has to do before anything else, in order. */
  readonly #script: Step[];
  readonly #isProbe: boolean;
  /** A probe has done all it has to do. */
  isDone = false;
  /** The groups have served a probe, and only its regional calls are left. */
  isAtRegions = false;

  constructor(
    stage: Stage,
    o: {
      readonly id: number;
      readonly random: Random;
      readonly gateway: number;
      readonly isProbe: boolean;
      /** A node that is down or cut off while a probe plays. */
      readonly struck?: number | undefined;
    },
  ) {
    this.#stage = stage;
    this.id = o.id;
    this.#identity = { client: o.id, player: 0, session: 0, expiresAtMs: FAR_MS, shard: 0 };
    this.#random = o.random;
    this.#gateway = o.gateway;
    this.#isProbe = o.isProbe;
    this.#script = [['holdings.open', null]];
    if (!o.isProbe) return;
    this.#script.push(['names.claim', { name: `Probe${o.id}` }], ['holdings.mine', null]);
    // A probe writes in each region, to the disks of all its copies, or of most if one is struck.
    const [write] = stage.hasStock('chat')
      ? [{ call: 'chat.say', args: { channel: 'region', text: 'Here I am' } }]
      : regionalWrites(stage, { player: stage.known.players[0] ?? 1, random: o.random.split('regions') });
    if (write === undefined) return;
    for (const region of stage.regions) {
      const ack = region.copies.some((node) => node === o.struck) ? 'quorum' : 'all';
      this.#script.push([write.call, write.args, { region, ack, msOld: undefined }]);
    }
  }

  begin(): void {
    const plan = this.#stage.calls.get('accounts.register');
    if (plan === undefined) {
      this.#identity = { ...this.#identity, player: this.id, session: 1_000 + this.id };
      this.#loop();
      return;
    }
    const name = `player-${this.id}`;
    const args = { name, credential: Uint8Array.of(this.id & 255), nonce: `nonce-${this.id}` };
    this.#until(serviceCall(this.#stage, plan, args), (reply) => this.#enter(plan, reply));
  }

  #enter(plan: GroupCall, reply: Reply): void {
    if (reply.kind !== 'done') return;
    const opened = decodeWith(plan.value, reply.value) as OpenedSession;
    this.#identity = { ...this.#identity, ...opened };
    this.#next = 1;
    this.#stage.links.holds(opened.player, this.#gateway);
    this.#unanswered.clear();
    if (this.#home !== undefined) this.#stage.enter(opened.player, this.#home);
    const { players } = this.#stage.known;
    if (!this.#isProbe && !players.includes(opened.player)) players.push(opened.player);
    settleIn(
      this.#stage,
      () => this.#gateway,
      opened.player,
      (shard) => {
        this.#identity = { ...this.#identity, shard, isHome: this.#stage.shards?.hasHomes === true };
        this.#loop();
      },
    );
  }

  /** Does the next thing, and comes back when it is over. */
  #loop(): void {
    const stage = this.#stage;
    const script = this.#script;
    if (this.#isProbe && script.length === 0) {
      this.isDone = true;
      return;
    }
    if (stage.isOver && !this.#isProbe) return;
    const next = script.shift();
    const [name, args, where] = next ?? this.#drawn();
    this.isAtRegions = where !== undefined;
    const plan = stage.calls.get(name);
    // Of what a probe does not every world has all, and not in every run are there regions.
    const isAway = plan?.group === STORE && !stage.hasStore;
    if (plan === undefined || isAway || (plan.group === undefined && where === undefined)) {
      this.#think();
      return;
    }
    const call = plan.mode === 'query' ? this.#query(plan, args, where) : this.#command(plan, args, where);
    if (next !== undefined) this.#until(call, (reply) => this.#over(plan, call, reply));
    else this.#attempt(plan, call);
    if (next === undefined && this.#random.chance(1, 40)) this.#askAgain(call);
  }

  #drawn(): Step {
    const { regions, drawDeed, known } = this.#stage;
    const regional = regions.length > 0 && this.#random.chance(1, 2) ? this.#drawInRegion() : undefined;
    if (regional !== undefined && isStockDeed(this.#stage, { call: regional[0] })) return regional;
    const { player } = this.#identity;
    this.#stage.lookAround(player);
    const { call, args, at } = drawDeed(this.#random, player, known);
    if (at !== undefined) this.#stage.goTo(player, at);
    return this.#sound(call, args);
  }

  /** Draws a call of the stock chat or crafting. */
  #drawInRegion(): Step | undefined {
    const { call, args, ack, msOld } = drawRegionalDeed(this.#random);
    const region = this.#someRegion();
    if (region === undefined) return undefined;
    if (!this.#random.chance(2, 5)) return [call, args, { region, ack, msOld }];
    const craft = drawCraftDeed(this.#random, this.#identity.player, {
      known: this.#stage.known,
      region: region.number,
    });
    return [craft.call, craft.args, { region, ack: undefined, msOld: undefined }];
  }

  /** Mostly where they live, so that their own traces are there. */
  #someRegion(): RegionPlan | undefined {
    return this.#random.chance(2, 3) ? this.#home : this.#random.pick(this.#stage.regions);
  }

  get #home(): RegionPlan | undefined {
    const { regions } = this.#stage;
    return regions[this.id % regions.length];
  }

  /** A deed that nobody can do would be done by nobody, and every promise about it kept. */
  #sound(call: string, args: unknown): Step {
    const plan = this.#stage.calls.get(call);
    if (plan === undefined) throw new InvalidInputError(`drawDeed drew "${call}", which no feature has`);
    sound({ call, args }, plan.by === 'player', () => encodeWith(plan.args, args));
    if (plan.group !== undefined || this.#stage.regions.length === 0) return [call, args];
    const region = this.#stage.mapsRegion ?? this.#someRegion();
    const { ack, msOld } = drawLevels(this.#random);
    if (region === undefined) return [call, args];
    const isCommand = plan.mode === 'command';
    return [call, args, { region, ack: isCommand ? ack : undefined, msOld: isCommand ? undefined : msOld }];
  }

  #think(): void {
    const thinkMs = this.#isProbe ? 1 : this.#random.integer(1, this.#stage.thinkMsMax);
    this.#stage.after(thinkMs, () => this.#loop());
  }

  #until(call: Call, decided: (reply: Reply) => void): void {
    askUntilDecided(this.#stage, () => this.#gateway, call, decided);
  }

  /** Asks until there is a decision, or until it is given up. Whom the world left to get other code waits for it. */
  #attempt(plan: GroupCall, call: Call, isWaiting: boolean = false): void {
    if (this.#identity.player > 0) this.#stage.links.holds(this.#identity.player, this.#gateway);
    this.#stage.ask(this.#gateway, call, (ended) => {
      if (ended.kind === 'answered') {
        this.#over(plan, call, this.#stage.answered(call, ended));
        return;
      }
      noteUndecided(this.#stage.answerChecker, call, ended);
      const { isAway, isOver, calls } = this.#stage;
      const waits = (isWaiting || isAway) && !isOver && calls.has(call.name);
      if (!waits && this.#random.chance(1, call.mayHappen ? 4 : 2)) {
        if (!call.mayHappen) this.#stage.answerChecker.neverHappens(call);
        // It is not answered, and by this client's word it is: a late copy of it is then refused.
        if (this.#random.chance(1, 2)) this.#unanswered.delete(call.number);
        this.#think();
        return;
      }
      if (this.#random.chance(1, 3)) this.#gateway = this.#stage.anyGateway(this.#random);
      this.#stage.after(RETRY_MS, () => this.#attempt(plan, call, waits));
    });
  }

  #over(plan: GroupCall, call: Call, reply: Reply): void {
    this.#unanswered.delete(call.number);
    if (reply.kind === 'done') {
      const value = decodeWith(call.shape.value, reply.value);
      const asker = { player: this.#identity.player, region: call.group };
      // A studio's call can have the name of a stock call, and return something else.
      if (!isOwnFeature(plan.feature)) learn(this.#stage.known, asker, plan.name, value);
    } else if (reply.reason === 'session-expired') {
      this.#renew();
      return;
    }
    if (call.mode === 'command' && this.#random.chance(1, 15)) {
      this.#stage.after(this.#random.integer(1, 2_000), () => this.#askAgain(call));
    }
    this.#think();
  }

  /** A copy of the call that nobody waits for, perhaps by another way. */
  #askAgain(asked: Call): void {
    // A query notes in its call to which shard it has followed its player. Two copies may be at different shards.
    const call = asked.mode === 'query' ? { ...asked } : asked;
    const gateway = this.#stage.anyGateway(this.#random);
    this.#stage.ask(gateway, call, (ended) => {
      if (ended.kind === 'answered') this.#stage.answered(call, ended);
      else noteUndecided(this.#stage.answerChecker, call, ended);
    });
  }

  /** Logs in again: commands of the former session are refused from now on. */
  #renew(): void {
    const plan = this.#stage.calls.get('accounts.openSession');
    if (plan === undefined) return;
    this.#until(serviceCall(this.#stage, plan, { player: this.#identity.player }), (reply) => this.#enter(plan, reply));
  }

  #command(plan: GroupCall, args: unknown, where?: Where): Call {
    const number = this.#next++;
    this.#unanswered.add(number);
    const answeredBelow = Math.min(...this.#unanswered);
    // Players gather in a hurry, so that failovers find many commands that they may lose.
    const isHurried = plan.name === 'crafting.gather' && !isOwnFeature(plan.feature);
    return commandCall(this.#stage, this.#identity, {
      plan,
      args,
      where: where && isHurried ? { ...where, ack: where.ack ?? 'one' } : where,
      ack: this.#drawAck(plan),
      number,
      answeredBelow,
    });
  }

  #query(plan: GroupCall, args: unknown, where?: Where): Call {
    return queryCall(this.#stage, this.#identity, { plan, args, where, ack: this.#drawAck(plan) });
  }

  /** How safe a call of a feature without one order is to be, where that is the player's choice. */
  #drawAck({ feature, group }: GroupCall): AckLevel | undefined {
    return group === STORE && feature.promise !== 'convergent' ? drawLevels(this.#random).ack : undefined;
  }
}
