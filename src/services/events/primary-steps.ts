// Runs a sequence of commands on a region's primary, once it has caught up.
//
// Its users, such as `lost-answers.ts`, write their work as generators. It has no timer while it has no work.
import type { Clock } from '../../runtime/ports.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { decodeReply, type ServiceCall, serviceCommand, serviceValue } from '../../wire/calls/command.ts';
import type { PlacedRegion } from '../../wire/topology/placement.ts';

/** Each `yield` waits for the next look. */
export type Steps<Result = void> = Generator<undefined, Result>;

export class PrimarySteps {
  readonly #clock: Clock;
  readonly #set: ReplicaSet;
  readonly #lookMs: number;
  #cancel: () => void = () => {};

  constructor(clock: Clock, set: ReplicaSet, lookMs: number) {
    this.#clock = clock;
    this.#set = set;
    this.#lookMs = lookMs;
  }

  /** Replaces the steps that are running. */
  run(steps: Steps, placed: PlacedRegion): void {
    this.stop();
    this.#cancel = this.#clock.wakeAt(nextTickMs(this.#clock.monotonicMs(), this.#lookMs), () => {
      const { role, isServing, applied } = this.#set.status();
      const isCaughtUp = role === 'primary' && isServing && applied >= placed.start.sequence;
      if (!isCaughtUp || steps.next().done !== true) this.run(steps, placed);
    });
  }

  stop(): void {
    this.#cancel();
  }

  *commit<Args, Value>(call: ServiceCall<Args, Value>, args: Args): Steps<Value | undefined> {
    return serviceValue(call, yield* this.commitBytes(serviceCommand(call, args)));
  }

  /** A lone copy commits nothing for a long time. With the level `quorum`, each timeout would add another entry. */
  *commitBytes(command: Uint8Array): Steps<Uint8Array> {
    for (;;) {
      const replies: (Uint8Array | undefined)[] = [];
      this.#set.propose(
        command,
        (answer) => replies.push(answer.kind === 'answered' ? answer.reply : undefined),
        'one',
      );
      do yield;
      while (replies.length === 0);
      const [reply] = replies;
      if (reply === undefined) continue;
      while (this.#set.standing.committed < decodeReply(reply).order) yield;
      return reply;
    }
  }
}
