// A capability gives a feature typed methods for a stock feature of its log, and keeps that feature's state from it.
import type { EventShape } from '../../wire/events/events.ts';
import type { EntryContext, Surroundings } from '../../world/core/feature.ts';
import type { UpdateContext } from '../../world/convergent/feature.ts';
import type { HeldTable } from '../../world/goods/held-rows.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';
import type { Decision } from '../../base/errors.ts';
import type { Bag } from '../../wire/economy/bags.ts';
import type { SomePart } from './some-part.ts';

declare const API: unique symbol;

/** A part that gives a feature typed access to a stock feature in the same log, such as `holdings`. */
export interface Capability<Api, Needs extends string> {
  readonly kind: 'capability';
  /** The name of the stock feature. */
  readonly of: string;
  /** The guarantee that a feature needs to use this capability. */
  readonly guarantee: Needs;
  /** Whether its methods can set goods aside. The feature then keeps a record of those. */
  readonly setsAside?: true;
  /** Whether the methods of `look` read only tables, and cache nothing. Watches then depend on single rows. */
  readonly readsTables?: true;
  readonly [API]?: Api;
  /**
   * Returns the methods for a command. `state` belongs to the stock feature. `held` records the gold and items that the
   * calling feature sets aside.
   */
  open(state: unknown, call: CallUnderWay, held?: HeldTable): Api;
  /** Returns the methods for a query. They only read. */
  look(state: unknown): Partial<Api>;
  /** Returns the methods for a rule of a convergent or tunable feature. */
  openInCopy?(rule: RuleInCopy): Api;
}

/** The running rule of a feature without a log, as a capability sees it. */
export type RuleInCopy = Pick<UpdateContext, 'errand' | 'nextKey' | 'nowMs'>;

/** Says which of a studio's rules runs. */
export interface RuleAuthor {
  readonly feature: string;
  /** The rule's name, for messages. */
  readonly rule: string;
}

/** The running call, as a capability sees it. */
export interface CallUnderWay {
  /** The position of the call's entry in the log. */
  readonly order: number;
  /** Describes the log that runs the call. */
  readonly here: Surroundings;
  /** It's `undefined` for a rule of a stock feature. */
  readonly author: RuleAuthor | undefined;
  /** The context of the call's entry. */
  readonly entry: EntryContext;
  /** It's false for rules that may take the goods of restricted owners, such as those of staff. */
  readonly heedsOwners: boolean;
  /** The player who waits for this rule's answer, or else 0. */
  readonly askingPlayer: number;
  /** Runs at the end of a rule, for each bag whose row it has deleted from this feature. A refusal undoes the rule. */
  onDroppedBag: ((dropped: DroppedBag) => Decision<never> | undefined) | undefined;
  /** Runs work whose refusals the rule may ignore. */
  trying<Result>(work: () => Result): Result;
  /** Returns the shape of the calling feature's event with this name. */
  event(name: string): EventShape<unknown>;
  /** Returns why a player can't give gold or items away now, or `undefined` if they can. */
  restrictionOf(owner: number): Restriction | undefined;
  /** Records that gold or items leave an owner. If the owner is restricted, the whole rule is rejected when it ends. */
  takesFrom(owner: number, way: 'given' | 'otherwise'): void;
  /** Records that the rule has read goods which are in another shard. It fails with `fault` when it ends. */
  lacksGoods(player: number, fault: () => Error): void;
  /** Records that the rule fetches a player's goods, so its reads of them are no fault. */
  bringsGoods(player: number): void;
  /**
   * Records and returns a refusal. If the rule ignores the refusal, the call fails with an error that explains this.
   */
  refuse<Reason extends string>(at: string, reason: Reason): Reason;
}

/** Describes the bag of a row that a rule deletes. */
export interface DroppedBag {
  readonly bag: Bag;
  /** Names the table as `feature.part`. */
  readonly table: string;
  readonly row: Readonly<Record<string, unknown>>;
  /** A player gets the goods that a refused order leaves in the bag. */
  readonly hasHeir: boolean;
}

export function isCapability(part: SomePart | undefined): part is Capability<unknown, string> {
  return part?.kind === 'capability';
}
