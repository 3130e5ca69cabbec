// Makes the staff's calls in a drawn world. They reach a gateway with a key, and a second person confirms.
import assert from 'node:assert/strict';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { quickSecrets } from '../../../src/sim/machine/quick-secrets.ts';
import type { OutsideCall, StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import type { Life } from './life.ts';

export const HOUR_MS = 3_600_000;
export const WHY = 'a seed says so';

export class StaffDesk {
  readonly #life: Life;
  #calls = 0;

  constructor(life: Life) {
    this.#life = life;
  }

  async valueOf<Value>(call: string, args: unknown): Promise<Value> {
    const answer = await this.ask(call, args);
    return answer.kind === 'done' ? (answer.value as Value) : assert.fail(`${call}: ${JSON.stringify(answer)}`);
  }

  async ask(call: string, args: unknown): Promise<StaffAnswer> {
    const answer = await this.#decided('mia', { call, args });
    if (answer.kind !== 'waiting') return answer;
    return this.#decided('ole', { call: 'staff.confirm', args: null, confirms: answer.staffCall ?? 0 });
  }

  /** Repeats a call under one ID at any gateway, as the commands do. */
  #decided(by: string, call: Pick<OutsideCall, 'call' | 'args' | 'confirms'>): Promise<StaffAnswer> {
    const life = this.#life;
    const { regions, world } = life.game.judged.cluster;
    const id = `${life.nowMs}-${++this.#calls}`;
    return life.until(`${call.call} is decided`, async () => {
      const { node, running } = life.setting.random.pick([...regions.values()]) ?? assert.fail();
      const { salts } = world.folders.topologyOf(node, world.topology);
      const key = issueKey(quickSecrets, { name: by, endsAtMs: life.nowMs + HOUR_MS, calls: undefined }, salts);
      const answer = await life.atNode(node, () => running?.call?.({ ...call, key, id, by, why: WHY }));
      return answer?.kind !== 'unavailable' && answer?.kind !== 'uncertain' && answer;
    });
  }
}
