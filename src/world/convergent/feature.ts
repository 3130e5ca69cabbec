// A feature without one order: every region changes its own copy, and the copies converge.
//
// Its state is one convergent value (`protocols/crdt`), mostly a map by player or guild, so that a call writes
// what any other feature's would and has no merge to think of. `states.ts` holds the states of a copy,
// `runtime/store-copy` carries the changes. `convergent` is answered by one copy; `tunable` waits for as many
// as the call, or whoever asks, says.
import { CorruptionError, type Decision } from '../../base/errors.ts';
import type { StateObserver } from '../../protocols/crdt/dot-store.ts';
import { decode, encode } from '../../protocols/crdt/codec.ts';
import type { AnyKind } from '../../protocols/crdt/or-map.ts';
import { State } from '../../protocols/crdt/state.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { PromiseKind } from '../../wire/calls/feature-calls.ts';
import type { Schema } from '../../wire/schema.ts';
import {
  type Caller,
  type Command,
  command,
  type CommandContext,
  type EventContext,
  type EventTaker,
  type Feature,
  type Query,
  taker,
} from '../core/feature.ts';

export type ConvergentPromise = Extract<PromiseKind, 'convergent' | 'tunable'>;

/** A feature whose state is a CRDT in the CRDT store. `convergentFeature()` makes one. */
export interface ConvergentFeature<View = unknown> extends Feature<View> {
  /** The feature's guarantee: `convergent` or `tunable`. */
  readonly promise: ConvergentPromise;
  /** The CRDT type of the state, such as `mapOf(ORSet)`. */
  readonly type: AnyKind<View>;
  /** Returns all rows of a table, for `bluemarble replay`. BlueMarble fills it in for features with tables. */
  rowsIn?(view: View, table: string): readonly Readonly<Record<string, unknown>>[];
  /** BlueMarble fills it in for features with tables. */
  readonly tableFields?: TableFields | undefined;
  /** Returns the observer that a state has under this code, for indexes and live queries. BlueMarble fills it in. */
  observerOf?(state: State): StateObserver;
}

/** Says where the store keeps a feature's tables. A place names one column of one table, with the types of both. */
export interface TableFields {
  /** Has a text for each `table` and `table.column`. Its values stay visible while that text stays the same. */
  readonly types: ReadonlyMap<string, string>;
  /** Names the tables and columns that are `removed`. */
  readonly removed: readonly string[];
  /** Returns those of the places that this code lacks. By default, it looks at all that the state uses. */
  unknownIn(state: State, places?: ReadonlySet<string>): ReadonlySet<string>;
  /** Blanks what a player wrote in these places. */
  erase(state: State, places: ReadonlySet<string>, by: { readonly player: number; readonly replica: number }): void;
}

/** The target of a reliable call (`errand`): a command for services, in a feature that has a log. */
export interface ErrandCall<Args> {
  /** The name of the command, as `feature.call`. */
  readonly name: string;
  /** The schema of the command's arguments. */
  readonly args: Schema<Args>;
}

/** The context of a command that `update()` defines. */
export interface UpdateContext extends CommandContext {
  /** The number of the copy that runs the command. Pass it as the first argument to methods that change the CRDT. */
  readonly replica: number;
  /**
   * Makes a reliable call to a command of a feature in a log, and retries until it's answered. The command runs at
   * least once, so a repeat must change nothing.
   */
  errand<Args>(call: ErrandCall<Args>, args: Args): void;
  /** Returns a text that no other call of this method returns, on any copy. A command can tell its repeats by it. */
  nextKey(): string;
}

/** The context of an event handler that `updateBy()` defines. An event may arrive twice, or after later events. */
export type UpdateEventContext = EventContext & Pick<UpdateContext, 'replica' | 'errand' | 'nextKey'>;

/** The description that you pass to `convergentFeature()`. */
export interface ConvergentDescription<View> {
  /** The feature's name. Its calls are named `name.call`. */
  readonly name: string;
  /** The feature's guarantee: `convergent` or `tunable`. */
  readonly promise: ConvergentPromise;
  /** The version of the feature's saved state. */
  readonly version: number;
  /** The CRDT type of the state, such as `mapOf(ORSet)`. */
  readonly type: AnyKind<View>;
  /** The calls that change the state, by name. Make them with `update()`. */
  readonly commands: Readonly<Record<string, Command<View>>>;
  /** The calls that only read, by name. */
  readonly queries: Readonly<Record<string, Query<View>>>;
  /** The handlers for events that logs send to `STORE`. Make them with `updateBy()`. */
  readonly events?: readonly EventTaker<View>[];
}

/**
 * Builds a convergent or tunable feature from a CRDT type and its calls. The CRDT saves, loads and merges the state.
 */
export function convergentFeature<View extends { readonly state: State }>(
  described: ConvergentDescription<View>,
): ConvergentFeature<View> {
  const { name, type } = described;
  return {
    ...described,
    needs: [],
    create: () => type.at(new State(type.shape)),
    advance() {},
    save: ({ state }, writer) => void writer.bytes(encode(state)),
    *load(reader) {
      const read = decode(type, reader.bytes());
      if (read.kind === 'rejected') throw new CorruptionError(`the state of ${name} is ${read.reason}`);
      return type.at(read.value);
    },
  };
}

/** Defines a command for a convergent or tunable feature. It works like `command`. A rejected call changes nothing. */
export function update<View, Args, Value, Refusal extends string>(
  by: Caller,
  shape: Shape<Args, Value, Refusal>,
  apply: (state: View, args: Args, context: UpdateContext) => Decision<Value, NoInfer<Refusal>>,
): Command<View, Args, Value> {
  // Only `states.ts` applies them, with a whole context. The function itself is seen to be async, or not.
  return command(
    by,
    shape,
    apply as (state: View, args: Args, context: CommandContext) => Decision<Value, NoInfer<Refusal>>,
  );
}

/** Defines an event handler for a convergent or tunable feature. An event may arrive twice, or after later events. */
export function updateBy<View, Args>(
  event: EventShape<Args>,
  take: (state: View, args: Args, context: UpdateEventContext) => void,
): EventTaker<View, Args> {
  return taker(event, take as (state: View, args: Args, context: EventContext) => void);
}

export function isConvergent(feature: Feature): feature is ConvergentFeature {
  return (feature.promise === 'convergent' || feature.promise === 'tunable') && 'type' in feature;
}
