// Follows each request from the region that asked it, through its rule, to its reply.
//
// `economy-replay.ts` feeds it. A request's rule runs in one entry at most, and the request gets exactly one reply.
// A request may be refused before its rule runs, such as by a ban or by the player's shard.
import type { LateAnswer } from '../../protocols/state-machine.ts';
import { decodeReply } from '../../wire/calls/command.ts';
import type { CommandId } from '../../wire/events/events.ts';

export interface RequestActivity {
  readonly requestsDone: number;
  readonly requestsRefused: number;
}

interface Trail {
  /** Each of these lists entries, such as `eu at 17`. */
  readonly asked: string[];
  readonly replied: string[];
  /** Says for each entry that ran the rule whether the rule was done. */
  readonly decided: Map<string, boolean>;
  isDone: boolean;
}

export class RequestTrail {
  readonly #trails = new Map<string, Trail>();

  get activity(): RequestActivity {
    const replied = [...this.#trails.values()].filter((trail) => trail.replied.length > 0);
    const requestsDone = replied.filter(({ isDone }) => isDone).length;
    return { requestsDone, requestsRefused: replied.length - requestsDone };
  }

  /** Has a sentence for each request that still waits for its reply. */
  get open(): readonly string[] {
    return [...this.#trails]
      .filter(([, { asked, replied }]) => asked.length > 0 && replied.length === 0)
      .map(([id, { asked }]) => `request ${id} was asked in ${asked.join(', ')}, and has no reply`);
  }

  get faults(): readonly string[] {
    return [...this.#trails].flatMap(([id, trail]) => {
      const fault = faultOf(trail);
      return fault === undefined ? [] : [`request ${id} ${fault}`];
    });
  }

  asked(id: CommandId, entry: string): void {
    this.#of(id).asked.push(entry);
  }

  /** An entry may run a rule again after a rollback. Its last run counts. */
  decided(id: CommandId, entry: string, isDone: boolean): void {
    this.#of(id).decided.set(entry, isDone);
  }

  /** The economy has got a command's order or cost. A command may have both, so they count as one decision. */
  ordered(id: CommandId): void {
    this.decided(id, 'the economy', true);
  }

  replied(late: LateAnswer, entry: string): void {
    const trail = this.#of(late);
    trail.replied.push(entry);
    trail.isDone = decodeReply(late.reply).kind === 'done';
  }

  #of({ session, number }: CommandId): Trail {
    const id = `${session}.${number}`;
    const trail = this.#trails.get(id) ?? { asked: [], replied: [], decided: new Map(), isDone: false };
    this.#trails.set(id, trail);
    return trail;
  }
}

function faultOf({ asked, replied, decided, isDone }: Trail): string | undefined {
  if (asked.length === 0) return `reached ${[...decided.keys(), ...replied].join(' and ')}, but no region asked it`;
  if (asked.length > 1) return `was asked in ${asked.join(' and in ')}`;
  if (decided.size > 1) return `was decided in ${[...decided.keys()].join(' and in ')}`;
  if (replied.length > 1) return `got a reply in ${replied.join(' and in ')}`;
  return isDone && ![...decided.values()].includes(true) ? 'was answered as done, but no rule did it' : undefined;
}
