// Writes the epoch of a forced promotion into the region's or zone's log, because placement forgets old appointments.
//
// `region-copies.ts` has one for each copy. Each new primary checks the log while placement lists that promotion.
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import type { PlacedRegion } from '../../wire/topology/placement.ts';
import type { KnownRewind } from '../../world/core/feature-versions.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { forcedEpochIn, wentBackCommand } from '../../world/rewinds/region-rewinds.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { PrimarySteps, type Steps } from './primary-steps.ts';

const LOOK_MS = 100;

export class RewindNotes {
  /** The epoch of the last forced promotion that placement lists, or 0. */
  forcedEpoch = 0;
  /** The log records it before any other command, because its lost entries may have sent events. */
  forcedRewind: KnownRewind | undefined;
  readonly #setting: NodeSetting;
  readonly #machine: VersionedMachine['machine'];
  readonly #steps: PrimarySteps;
  #epoch = 0;

  constructor(setting: NodeSetting, set: ReplicaSet, { machine }: VersionedMachine) {
    this.#setting = setting;
    this.#machine = machine;
    this.#steps = new PrimarySteps(setting.ports.clock, set, LOOK_MS);
  }

  /** Call it when placement describes the region. */
  review(placed?: PlacedRegion): void {
    if (placed === undefined || placed.epoch === this.#epoch) return;
    this.#epoch = placed.epoch;
    this.forcedEpoch = placed.appointments.findLast(({ cause }) => cause === 'forced')?.epoch ?? 0;
    const [id, atMs] = [`forced-${this.forcedEpoch}`, this.#setting.ports.clock.wallMs()];
    this.forcedRewind = this.forcedEpoch === 0 ? undefined : { id, atMs, isLoss: true };
    if (this.forcedEpoch === 0 || placed.primary !== this.#setting.node) this.stop();
    else this.#steps.run(this.#note(), placed);
  }

  stop(): void {
    this.#steps.stop();
  }

  *#note(): Steps {
    if (forcedEpochIn(this.#machine) < this.forcedEpoch)
      yield* this.#steps.commitBytes(wentBackCommand(this.forcedEpoch));
  }
}
