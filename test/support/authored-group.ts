// One log with authored features beside `holdings`: asked as gateways ask, which check what players say.
import type { Feature, Surroundings } from '../../src/world/core/feature.ts';
import { holdings } from '../../src/system/holdings.ts';
import { trade } from '../../src/system/trade.ts';
import { createGroupMachine } from '../../src/world/group-machine.ts';
import { type Answer, AskedGroup } from './asked-group.ts';

export class AuthoredGroup extends AskedGroup {
  /** What features threw, as a node logs it. */
  readonly faults: string[] = [];

  constructor(features: readonly Feature[], here?: Surroundings) {
    super([holdings as Feature, trade as Feature, ...features], here);
    this.machine = createGroupMachine(this.features, here, ({ cause }) => this.faults.push(String(cause)));
  }

  /** A player with holdings, who asks as a client does; returns the value of what is done, else the reason. */
  player(player: number): (call: string, args?: unknown) => unknown {
    this.ask(player, 'holdings.open');
    return (call, args = null) =>
      outcomeOf(
        this.#isQuery(call)
          ? this.query(player, call, this.#said(call, args))
          : this.ask(player, call, this.#said(call, args)),
      );
  }

  #isQuery(name: string): boolean {
    const [feature, call = ''] = name.split('.');
    return Object.hasOwn(this.features.find((each) => each.name === feature)?.queries ?? {}, call);
  }

  #said(name: string, args: unknown): unknown {
    const [of, call = ''] = name.split('.');
    const feature = this.features.find((each) => each.name === of);
    return (feature?.commands[call] ?? feature?.queries[call])?.args.parse(args, 'args');
  }
}

function outcomeOf(answer: Answer): unknown {
  return answer.kind === 'done' ? answer.value : answer.reason;
}
