// One simulated player in the wilds: sees things, picks up what lies in reach, strikes beasts, and dashes now and then.
//
// `foragers.ts` has one for each player who walks (`play/walker.ts`).
import { distanceMm } from '../../base/earth.ts';
import type { Random } from '../../base/random.ts';
import { ThingsInSight } from '../../client/things.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import { decodeThings, type SeenThing } from '../../wire/space/things.ts';
import { askUntilDecided, commandCall, type Identity, noteUndecided, RETRY_MS } from '../play/session-calls.ts';
import type { Stage } from '../play/stage.ts';
import type { Walker } from '../play/walker.ts';
import type { Call } from '../checks/answer-checker.ts';
import type { ThingInvariants } from './thing-invariants.ts';

const FAR_MS = 4_000_000_000_000;
const STEP_MS_MIN = 120;
const STEP_MS_MAX = 500;
/** A little farther than an arm's length. */
const NEAR_MM = 4_000;
/** As far as a player can leap at once, nearly. */
const DASH_MM = 30_000;
const ATTEMPTS = 6;

export interface ForagerOptions {
  readonly walker: Walker;
  readonly stage: Stage;
  readonly random: Random;
  readonly things: ThingInvariants;
  readonly regions: readonly RegionPlan[];
  nowMs(): number;
}

export class Forager {
  readonly walker: Walker;
  readonly #o: ForagerOptions;
  readonly #identity: Identity;
  #seen = new ThingsInSight();
  #link: object | undefined;
  #number = 0;
  #isAsking = false;

  constructor(options: ForagerOptions) {
    this.#o = options;
    this.walker = options.walker;
    const { player } = options.walker;
    // Sessions are numbered by a log, far below players who walk.
    this.#identity = { client: player, player, session: player, expiresAtMs: FAR_MS, shard: 0 };
  }

  /** All that the player is shown, as it was when they were: with its whole way. */
  get shown(): readonly SeenThing[] {
    return [...this.#seen.at(0).values()];
  }

  /** Opens their holdings, and goes out. */
  begin(): void {
    const { stage } = this.#o;
    const call = this.#call('holdings.open', null);
    if (call !== undefined)
      askUntilDecided(
        stage,
        () => this.#gateway,
        call,
        () => this.#step(),
      );
  }

  sees(link: object, frame: Uint8Array): void {
    if (link !== this.#link) this.#seen = new ThingsInSight();
    this.#link = link;
    for (const { kind, thing } of this.#seen.saw(decodeThings(frame, this.#o.nowMs()))) {
      if (kind !== 'went') this.#o.things.shown(link, this.walker.player, thing);
    }
  }

  get #gateway(): number {
    return this.walker.gateway ?? this.#o.stage.anyGateway(this.#o.random);
  }

  #step(): void {
    const { stage, random } = this.#o;
    stage.after(random.integer(STEP_MS_MIN, STEP_MS_MAX), () => this.#step());
    if (stage.isOver || this.#isAsking || !this.walker.isIn) return;
    const things = [...this.#seen.at(this.#o.nowMs()).values()].filter(({ of }) => of !== 'avatars.avatars');
    const near = things.filter(({ place }) => distanceMm(place, this.walker.place) < NEAR_MM);
    if (random.chance(1, 30)) this.#ask('avatars.look', { cloak: random.integer(1, 9) }, undefined);
    else if (random.chance(1, 15)) {
      // Reaches for something before and after.
      this.#takes(random.pick(things));
      this.walker.dash(DASH_MM);
      this.#isAsking = false;
      this.#takes(random.pick(things));
    } else this.#takes(random.pick(near));
  }

  #takes(thing: SeenThing | undefined): void {
    if (thing?.of === 'wilds.finds') this.#ask('wilds.pick', { find: thing.key }, thing.region);
    else if (thing?.of === 'wilds.beasts') this.#ask('wilds.strike', { beast: thing.key }, thing.region);
  }

  #ask(name: string, args: unknown, region: string | undefined): void {
    const { regions } = this.#o;
    const plan = regions.find((each) => each.name === region) ?? regions[0];
    const call = this.#call(name, args, plan);
    if (call === undefined) return;
    this.#isAsking = true;
    this.#attempt(call, ATTEMPTS);
  }

  #attempt(call: Call, left: number): void {
    const { stage } = this.#o;
    stage.ask(this.#gateway, call, (ended) => {
      if (ended.kind === 'answered') stage.answered(call, ended);
      else {
        noteUndecided(stage.answerChecker, call, ended);
        if (left > 0) return stage.after(RETRY_MS * 3, () => this.#attempt(call, left - 1));
        if (!call.mayHappen) stage.answerChecker.neverHappens(call);
      }
      this.#isAsking = false;
    });
  }

  #call(name: string, args: unknown, region?: RegionPlan): Call | undefined {
    const plan = this.#o.stage.calls.get(name);
    if (plan === undefined) return undefined;
    this.#number += 1;
    const where = region && { region, ack: undefined, msOld: undefined };
    return commandCall(this.#o.stage, this.#identity, {
      plan,
      args: plan.args.parse(args, name),
      where,
      number: this.#number,
      answeredBelow: this.#number,
    });
  }
}
