// The reasons for which calls were refused, as a test has seen them.
import assert from 'node:assert/strict';
import { playerId } from '../../src/base/id.ts';
import { NEWS, RUN } from '../../src/wire/clients/live-news.ts';
import { logBackedFeatures } from '../../src/presets/registry.ts';
import type { CommandContext, Feature } from '../../src/world/core/feature.ts';
import { type Answer, AskedGroup, reasonOf } from './asked-group.ts';
import { entryContext, NOWHERE } from './entry-context.ts';

/** Calls that features on tables have without saying so. */
export const OF_ALL_TABLES: readonly string[] = ['row-counts', 'rows-of', RUN, NEWS];

/** What was refused, per call: the reasons that were seen. */
export class Seen {
  readonly reasons = new Map<string, Set<string>>();
  /** The economy is this very log, so that claims are made, and wait. */
  readonly group = new AskedGroup(logBackedFeatures, { ...NOWHERE, homeOf: () => 1 });

  ask(player: number, call: string, args: unknown = null): Answer {
    return this.#note(call, this.group.ask(player, call, args));
  }

  serve(call: string, args: unknown): void {
    this.#note(call, this.group.serve(call, args));
  }

  query(player: number, call: string, args: unknown = null): void {
    this.#note(call, this.group.query(player, call, args));
  }

  /** For what only a world of another size would answer. */
  apply(feature: Feature, call: string, o: Applying): void {
    const command = feature.commands[call] ?? assert.fail(call);
    const emit = (): boolean => o.isLinked === true;
    const context = { ...entryContext(o.order), here: HERE, emit, player: playerId(o.player ?? 0), ...o.context };
    const decision = command.apply(o.state, o.args, context);
    this.#add(`${feature.name}.${call}`, decision.kind === 'done' ? 'done' : decision.reason);
  }

  #note(call: string, answer: Answer): Answer {
    this.#add(call, reasonOf(answer));
    return answer;
  }

  #add(call: string, reason: string): void {
    const reasons = this.reasons.get(call) ?? new Set();
    this.reasons.set(call, reasons.add(reason));
  }
}

const HERE = { ...NOWHERE, homeOf: () => 1, regionNamed: (name: string) => ({ here: 0, asia: 5 })[name] };

interface Applying {
  readonly state: unknown;
  readonly args: unknown;
  readonly player?: number;
  readonly order?: number;
  /** Whether another log can be asked. */
  readonly isLinked?: boolean;
  /** What the log hands over besides, such as the place of the player. */
  readonly context?: Partial<CommandContext>;
}
