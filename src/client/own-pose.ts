// Sends the player's pose to the gateway: only when it has changed, and at most ten times a second.
//
// `connection.ts` owns one. A newer pose replaces one that wasn't sent yet.
import type { GatewayAsker } from './world-clock.ts';
import { InvalidInputError, type Outcome } from '../base/errors.ts';
import { POSE_EVERY_MS } from '../wire/space/poses.ts';

type Pose = Readonly<Record<string, unknown>>;

/** Node.js has no `reportError`. */
interface Reporting {
  reportError?(error: Error): void;
  readonly console: { error(error: Error): void };
}

export class OwnPose {
  pose: Pose | undefined;
  readonly #link: GatewayAsker;
  /** As JSON. */
  #sent: string | undefined;
  #isPausing = false;
  #isReported = false;

  /** `link` is ready only while a region has the player. */
  constructor(link: GatewayAsker) {
    this.#link = link;
  }

  set(pose: Pose | undefined): void {
    // A game may change its object in place.
    this.pose = pose && { ...pose };
    this.#send();
  }

  /** The gateway may lack the pose, because the player has entered or the world's code has changed. */
  repeat(): void {
    this.#sent = undefined;
    this.#send();
  }

  #send(): void {
    if (this.#isPausing || this.pose === undefined || !this.#link.isReady()) return;
    const text = JSON.stringify(this.pose);
    if (text === this.#sent) return;
    this.#sent = text;
    this.#isPausing = true;
    this.#link.clock.after(POSE_EVERY_MS, () => {
      this.#isPausing = false;
      this.#send();
    });
    this.#link.ask('position.pose', this.pose, (outcome) => this.#answered(outcome));
  }

  /** Nobody awaits a pose, so the console shows a mistake, once. */
  #answered(outcome: Outcome<unknown>): void {
    if (outcome.kind === 'done') return;
    if (outcome.kind !== 'rejected' || outcome.reason === 'too-fast') return this.repeat();
    if (this.#isReported || (outcome.reason !== 'bad-arguments' && outcome.reason !== 'unknown-call')) return;
    this.#isReported = true;
    const error = new InvalidInputError(`Nobody sees this pose: ${outcome.detail ?? 'the gateway is too old'}`);
    const reporting = globalThis as Reporting;
    if (reporting.reportError === undefined) reporting.console.error(error);
    else reporting.reportError(error);
  }
}
