// Runs the tasks that features declare for the primary of their region, and proposes the commands that they return.
//
// `region-copies.ts` owns one instance for all its regions. Only a primary sees players, so tasks on replicas find
// nothing to do.
import { invariant } from '../../base/errors.ts';
import { Random } from '../../base/random.ts';
import type { TileOwners } from '../../base/zone-tiles.ts';
import type { Clock, Entropy } from '../../runtime/ports.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import type { Feature } from '../../world/core/feature.ts';
import { callOf } from '../../world/core/named-calls.ts';
import { REGION_TASK_MS, type TaskCommand, type TaskRegion } from '../../world/hooks/region-task.ts';
import type { SeenPerson } from '../../world/space/region.ts';
import { isOwnFeature, traitsOf } from '../../world/core/stock-mark.ts';
import type { SeenSpace } from './turns.ts';
import type { Thing } from '../../wire/space/things.ts';

export interface TaskSpace extends Pick<SeenSpace, 'people'> {
  /** Returns the things in sight of a place. */
  thingsNear(region: number, place: Place): readonly Thing[];
  isLand(place: Place): boolean;
}

interface TaskLog {
  readonly set: Pick<ReplicaSet, 'number' | 'propose'> & { readonly standing: { readonly committed: number } };
  readonly features: () => readonly Feature[];
  /** Returns `undefined` in a region without zones. */
  readonly owners: () => TileOwners | undefined;
  /** Maps a feature to its task's last entry. The task waits until that commits, or it would repeat the work. */
  readonly lastEntries: Map<string, number>;
}

export class RegionTasks {
  readonly #clock: Clock;
  readonly #space: TaskSpace;
  readonly #random: Random;
  #logs: TaskLog[] = [];
  #cancel: () => void = () => {};

  constructor({ clock, entropy }: { readonly clock: Clock; readonly entropy: Entropy }, space: TaskSpace) {
    this.#clock = clock;
    this.#space = space;
    // Recorded seeds of the simulator depend on this name.
    this.#random = new Random(`nature ${entropy.bytes(8).join()}`);
  }

  add(set: TaskLog['set'], features: TaskLog['features'], owners: TaskLog['owners'] = () => undefined): void {
    this.#logs.push({ set, features, owners, lastEntries: new Map() });
  }

  remove(region: number): void {
    this.#logs = this.#logs.filter(({ set }) => set.number !== region);
  }

  start(): void {
    this.#cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + REGION_TASK_MS, () => {
      this.start();
      for (const log of this.#logs) for (const feature of log.features()) this.#run(log, feature);
    });
  }

  stop(): void {
    this.#cancel();
  }

  #run(log: TaskLog, feature: Feature): void {
    const { set, features, lastEntries } = log;
    const { regionTask } = traitsOf(feature);
    if (regionTask === undefined || set.standing.committed < (lastEntries.get(feature.name) ?? 0)) return;
    const command = regionTask(this.#regionOf(log));
    if (command === undefined) return;
    set.propose(
      encoded(command, features()),
      (answer) => {
        if (answer.kind === 'answered') lastEntries.set(feature.name, decodeReply(answer.reply).order);
      },
      'one',
    );
  }

  #regionOf({ set: { number }, features, owners }: TaskLog): TaskRegion {
    const space = this.#space;
    return {
      random: this.#random,
      // The neighbouring region runs the tasks for players beyond the border.
      people: () => space.people(number).filter(({ isBeyond }: SeenPerson) => isBeyond !== true),
      thingsNear: (place) => space.thingsNear(number, place),
      isLand: (place) => space.isLand(place),
      serves: (place) => (owners()?.logAt(place) ?? number) === number,
      hasStock: (name) => features().some((each) => each.name === name && !isOwnFeature(each)),
      hasOwnThings: () =>
        features().some((each) => isOwnFeature(each) && each.seesPlaces === true && each.placesNothing !== true),
    };
  }
}

function encoded({ feature: name, call, args }: TaskCommand, features: readonly Feature[]): Uint8Array {
  const feature = features.find((each) => each.name === name);
  invariant(feature !== undefined, `a task calls only features of its log (${name})`);
  return serviceCommand(callOf<unknown, unknown>(feature, call), args);
}
