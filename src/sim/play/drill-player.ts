// A player of a drill: writes one thing after the other through one gateway, and reads meanwhile without waiting.
//
// Drills begin some. The players of `workload.ts` are everywhere and think in between: what a fault may lose shows only if
// somebody writes there at that very moment.
import { nodeId } from '../../base/id.ts';
import { Random } from '../../base/random.ts';
import type { GroupCall } from '../../services/calls/group-calls.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import { encodeCommand, encodeQuery } from '../../wire/calls/command.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import { encodeWith } from '../../wire/schema.ts';
import type { Deed } from '../../world/test-players/deed.ts';
import type { Call, RegionalPart } from '../checks/answer-checker.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { regionalReads, regionalWrites } from './regional-calls.ts';
import type { Ended, Stage } from './stage.ts';

const FAR_MS = 4_000_000_000_000;

interface Asked {
  readonly name: string;
  readonly args: unknown;
  /** Of a call that a region decides. */
  readonly region?: { readonly group: number } & RegionalPart;
}

interface Reads {
  readonly everyMs: number;
  /** Whoever is cut off answers late or never: no more wait at it. */
  readonly openMax: number;
  /** Returns `undefined` if the world has nothing to read. */
  readonly next: (count: number) => Asked | undefined;
  readonly ask: (call: Call, settle: (ended: Ended) => void) => void;
}

export class DrillPlayer {
  isOver = false;
  readonly #stage: Stage;
  readonly #number: number;
  #readsOpen = 0;

  /** `number`: of the player and their session; nobody else may have it. */
  constructor(stage: Stage, number: number) {
    this.#stage = stage;
    this.#number = number;
  }

  /** One command after the other, each as soon as the one before has ended. */
  write(gateway: number, next: (number: number) => Asked | undefined, number: number = 1): void {
    const stage = this.#stage;
    const asked = next(number);
    if (asked === undefined) return;
    const { name, args, region } = asked;
    const plan = stage.calls.get(name);
    if (this.isOver || plan === undefined) return;
    const session = this.#number;
    const call = stage.newCall(plan, commandOf(plan, args, { session, number }), { session, number }, region);
    stage.ask(gateway, call, (ended) => {
      if (ended.kind === 'answered') stage.answered(call, ended);
      stage.after(1, () => this.write(gateway, next, number + 1));
    });
  }

  /** One query after the other, whether the ones before have ended or not. */
  read(reads: Reads, count: number = 0): void {
    const stage = this.#stage;
    const asked = reads.next(count);
    if (asked === undefined) return;
    const { name, args, region } = asked;
    const plan = stage.calls.get(name);
    if (this.isOver || plan === undefined) return;
    stage.after(reads.everyMs, () => this.read(reads, count + 1));
    if (this.#readsOpen >= reads.openMax) return;
    this.#readsOpen += 1;
    const body = encodeQuery({ player: this.#number, call: name, args: encodeWith(plan.args, args) });
    const call = stage.newCall(plan, body, { session: 0, number: 0 }, region);
    reads.ask(call, (ended) => {
      this.#readsOpen -= 1;
      if (ended.kind === 'answered') stage.answered(call, ended);
    });
  }
}

/** A command of a player whose number is that of their session. */
export function commandOf(
  plan: GroupCall,
  args: unknown,
  id: { readonly session: number; readonly number: number },
): Uint8Array {
  const { session, number } = id;
  return encodeCommand({
    session,
    sessionExpiresAtMs: FAR_MS,
    number,
    answeredBelow: number,
    player: session,
    call: plan.name,
    args: encodeWith(plan.args, args),
  });
}

/** As new as the session has seen, or no older than this, in turn. */
const AGES_MS: readonly (number | undefined)[] = [undefined, 0, 20];

/** Begins a player who writes in one region at one level of acknowledgement, and reads there. */
export function playInRegion(
  stage: Stage,
  o: { readonly region: RegionPlan; readonly gateway: number; readonly number: number; readonly ack: AckLevel },
): DrillPlayer {
  const { region, gateway, number: client, ack } = o;
  const player = new DrillPlayer(stage, client);
  const partOf = (msOld?: number): { readonly group: number } & RegionalPart => {
    return { group: region.number, regionName: region.name, client, ack, level: ack, msOld };
  };
  const caller = { player: client, random: new Random(`drill player ${client} in ${region.name}`) };
  const [writes, reads] = [regionalWrites(stage, caller), regionalReads(stage, caller)];
  const inTurn = (deeds: readonly Deed[], count: number, msOld?: number): Asked | undefined => {
    const deed = deeds[count % deeds.length];
    return deed && { name: deed.call, args: deed.args, region: partOf(msOld) };
  };
  player.write(gateway, (number) => inTurn(writes, number));
  player.read({
    everyMs: 10,
    openMax: 20,
    next: (count) => inTurn(reads, count, AGES_MS[count % AGES_MS.length]),
    ask: (call, settle) => stage.ask(gateway, call, settle),
  });
  return player;
}

/** A gateway that holds no copy of the region, if there is one. */
export function gatewayBeside({ regions }: Cluster, { copies }: RegionPlan, primary: number): number {
  const others = [...regions.keys()].filter((node) => node !== primary);
  return others.find((node) => !copies.includes(nodeId(node))) ?? others[0] ?? primary;
}
