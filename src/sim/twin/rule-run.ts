// Describes one run of a rule in the divided world, with all that the whole world needs to repeat it.
import type { DueRow } from '../../authoring/core/due-rows.ts';
import type { Decision } from '../../base/errors.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';
import { type Chance, EntryChance } from '../../world/core/chance.ts';
import type { EventContext, CommandContext } from '../../world/core/feature.ts';
import type { PlotRow } from '../../world/maps/plot-register.ts';
import type { Effects } from './effects.ts';
import type { Residents } from '../../world/partitions/slot-part.ts';
import type { ResidentsService } from '../../world/division/home-hooks.ts';

/** Each kind of rule gets only some of these fields. */
export type RuleContext = CommandContext & EventContext;

export interface Rule {
  /**
   * A `turn` is a timer that looks around. An `other` rule is `joined`, `left`, `opened` or `replied`. `due-work` is
   * hand-written. With `upkeep`, the engine changes a game's rows, as it does when a map closes.
   */
  readonly kind: 'command' | 'request' | 'query' | 'event' | 'timer' | 'turn' | 'other' | 'due-work' | 'upkeep';
  readonly name: string;
  readonly feature: string;
  readonly args?: unknown;
  readonly event?: string;
  readonly due?: DueRow | undefined;
  /** Runs the rule on the state of either side. */
  run(state: unknown, context: RuleContext): Decision<unknown>;
}

export interface Draw {
  readonly min: number;
  readonly max: number;
  readonly value: number;
}

/** A log chooses these values freely, so the whole world takes them from the divided one. */
export interface Choices {
  readonly draws: Draw[];
  readonly ids: number[];
  readonly items: number[];
  readonly instances: (PlotRow | undefined)[];
  /** The IDs of the maps to which moves have led, in a world with channels. */
  readonly channels: number[];
  readonly restrictions: Map<number, Restriction | undefined>;
  /** The keys of effects depend on the log's last rewind. */
  rewoundMs?: number;
  /** Only a rule with `perRealm` has it. */
  realm?: Residents | undefined;
  knownRealms?: ReturnType<ResidentsService['knownRealms']>;
  /** Has the realms that the rule has asked for, by player. */
  playerRealms?: ReadonlyMap<number, string> | undefined;
}

export function noChoices(): Choices {
  return { draws: [], ids: [], items: [], instances: [], channels: [], restrictions: new Map() };
}

export interface RuleRun extends Rule {
  /** An earlier event of its feature may still wait for an unpaid row. */
  mayOvertake?: true;
  readonly log: number;
  readonly context: RuleContext;
  /** Has the rows of `surroundingTables` before the rule, by table. */
  readonly surroundings: ReadonlyMap<string, readonly object[]>;
  readonly choices: Choices;
  readonly effects: Effects;
  /** It's false for a try that the log took back. */
  isDecided: boolean;
  /** The rule's author has accepted that it finds only one zone's rows. */
  isPerZone?: boolean;
  /** Names the first thing that the rule needed of the hub. */
  keptBy?: string | undefined;
}

/** Returns a `Chance` that takes all its numbers from `int`. */
export function chanceBy(int: Chance['int']): Chance {
  return { int, pick: EntryChance.prototype.pick };
}
