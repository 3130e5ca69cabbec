// Reports a change of copies as a trouble once it has waited too long for other nodes.
import type { NodeId } from '../../base/id.ts';
import type { NodeSetting } from '../node-role.ts';
import { nodeName } from '../topology/topology.ts';

/** A new node usually starts and is filled within this time. */
const STUCK_AFTER_MS = 30_000;
/** A trouble is about this and a name. */
const ABOUT = 'copies of ';

/** Returns the command that helps a step whose node is gone for good. */
type Remedy = (name: string, node: string) => string;

export interface WaitingStep {
  /** Names the region or the store. */
  readonly name: string;
  readonly awaited: readonly NodeId[];
}

export class StuckSteps {
  readonly #setting: NodeSetting;
  readonly #remedy: Remedy;
  readonly #sinceMs = new Map<string, number>();

  constructor(setting: NodeSetting, remedy: Remedy) {
    this.#setting = setting;
    this.#remedy = remedy;
  }

  /** Takes all steps that wait at this moment. The troubles of all others end. */
  report(waiting: readonly WaitingStep[]): void {
    const { doors, troubles } = this.#setting;
    const nowMs = doors.clock.monotonicMs();
    for (const name of this.#sinceMs.keys()) {
      if (waiting.some((step) => step.name === name)) continue;
      this.#sinceMs.delete(name);
      troubles.end(ABOUT + name);
    }
    for (const step of waiting) {
      const sinceMs = this.#sinceMs.get(step.name) ?? nowMs;
      this.#sinceMs.set(step.name, sinceMs);
      const isStuck = nowMs - sinceMs >= STUCK_AFTER_MS && step.awaited.length > 0;
      if (isStuck) troubles.report(ABOUT + step.name, this.#textOf(step));
    }
  }

  #textOf({ name, awaited }: WaitingStep): string {
    const names = awaited.map((id) => nodeName(this.#setting.topology, id));
    const [first = ''] = names;
    return (
      `${name}: the change of copies waits for ${names.join(', ')} to catch up. The other copies go on. ` +
      `Start ${first}. If it's gone for good, run \`bluemarble ${this.#remedy(name, first)}\``
    );
  }
}
