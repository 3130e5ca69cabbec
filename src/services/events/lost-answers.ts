// Ends a region's waits for answers that an operator has given up with `--accept-loss`.
//
// `region-copies.ts` has one for each copy. The region may have lost an answer, or a group the question. The other log
// never sends it again. So the primary settles the jobs, and names each request that stays without a reply.
// Invariant: it needs nothing from the operator's command. Each new primary repeats the work while the loss is listed.
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { DOUBTFUL_REQUESTS, regionRestored, REPLIES } from '../../wire/events/requests.ts';
import type { PlacedRegion } from '../../wire/topology/placement.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { settlingCalls } from '../../world/rewinds/settling-calls.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { lostIn } from '../topology/topology.ts';
import { PrimarySteps, type Steps } from './primary-steps.ts';

const LOOK_MS = 2_000;
/** A reply that wasn't lost arrives well within this time, once both logs commit. */
const REPLY_MS_MAX = 20_000;

export class LostAnswers {
  readonly #setting: NodeSetting;
  readonly #set: ReplicaSet;
  readonly #machine: VersionedMachine;
  #placed: PlacedRegion | undefined;
  /** Names the epoch and the losses that this copy has last looked at. */
  #occasion = '';
  /** A realm was restored, and this copy hasn't settled since. The topology lists that only until the realm is back. */
  #isOwed = false;
  readonly #steps: PrimarySteps;

  constructor(setting: NodeSetting, set: ReplicaSet, machine: VersionedMachine) {
    this.#setting = setting;
    this.#set = set;
    this.#machine = machine;
    this.#steps = new PrimarySteps(setting.ports.clock, set, LOOK_MS);
    this.#isOwed = setting.topology.realmRestores !== undefined;
  }

  /** Call it when placement describes the region, and when the topology changes. */
  review(placed: PlacedRegion | undefined = this.#placed): void {
    const { topology, node } = this.#setting;
    const occasion = `${placed?.epoch} ${topology.lost?.length}`;
    this.#isOwed ||= topology.realmRestores !== undefined && occasion !== this.#occasion;
    if (placed === undefined || occasion === this.#occasion) return;
    [this.#placed, this.#occasion] = [placed, occasion];
    if (placed.primary !== node) return this.stop();
    const isForced = placed.appointments.some(({ cause }) => cause === 'forced');
    if (!isForced && !this.#isOwed && lostIn(topology).length === 0) return;
    this.#steps.run(this.#settle(), placed);
  }

  stop(): void {
    this.#steps.stop();
  }

  *#settle(): Steps {
    for (const call of settlingCalls(this.#machine.features())) {
      // A full outbox has room again once the economy has taken the first questions.
      while (((yield* this.#steps.commit(call, null))?.unasked ?? 0) > 0) yield;
    }
    const hasRequests = this.#machine.features().some(({ name }) => name === REPLIES);
    if (hasRequests) yield* this.#steps.commit(regionRestored, null);
    this.#isOwed = false;
    if (!hasRequests) return;
    for (let waitedMs = 0; waitedMs < REPLY_MS_MAX; waitedMs += LOOK_MS) yield;
    this.#nameRequests();
  }

  /** It leaves out the arguments, because they may hold a player's texts. */
  #nameRequests(): void {
    const tables = this.#machine.parts().flatMap(({ feature, state }) => feature.tables?.(state) ?? []);
    for (const row of tables.find(({ name }) => name === DOUBTFUL_REQUESTS) ?? []) {
      const { player, call, id: commandId } = row as AnyRow;
      this.#setting.ports.logger.log('warn', 'request-unanswered', { region: this.#set.name, player, call, commandId });
    }
  }
}
