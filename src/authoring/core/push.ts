// What a feature sends besides its answers: pushes to players, and events to features in other logs.
import { InvalidInputError } from '../../base/errors.ts';
import { type Columns, keptSchema, schemaOf, type ValueOf } from '../../wire/columns.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { Schema } from '../../wire/schema.ts';
import { shortPushes } from '../../wire/calls/stock-pushes.ts';
import type { Keep, Surroundings, Emit, EntryContext } from '../../world/core/feature.ts';
import { mustBeColumns } from './table.ts';
import type { SomeParts } from './some-part.ts';

declare const VALUE: unique symbol;

/** A message that a feature sends to players. */
export interface Push<Value = unknown> {
  readonly kind: 'push';
  /** The fields of the message. */
  readonly columns: Columns;
  readonly [VALUE]?: Value;
}

/** Defines a push: a message that players get without a request. Send it with `context.tell`. */
export function push<C extends Columns>(columns: C): Push<{ [Name in keyof C]: ValueOf<C[Name]> }> {
  return { kind: 'push', columns: mustBeColumns(columns) };
}

/** A message that a feature sends to a feature in another log. */
export interface Event<Value = unknown> {
  readonly kind: 'event';
  /** The fields of the message. */
  readonly columns: Columns;
  /** The shape and destinations of an event that `eventTo` has made. */
  readonly route?: Route;
  readonly [VALUE]?: Value;
}

/** The shape of an event, and the logs that receive it. */
export interface Route {
  readonly shape: EventShape<unknown>;
  /**
   * Returns the numbers of the receiving logs, with `undefined` for a log that can't be reached. In an event handler,
   * `origin` is the log that sent the event being handled.
   */
  readonly to: (here: Surroundings, origin: number | undefined) => readonly (number | undefined)[];
  /** Returns the receiving logs if the sender passes `{ player }` or `{ region }`. Only `event()` makes such events. */
  readonly aimed?: (here: Surroundings, aim: unknown) => readonly (number | undefined)[];
  /** Returns an `emit` that replaces the entry's own. If that returns `false`, the sender undoes its other events. */
  readonly emitIn?: (entry: EntryContext) => Emit;
  /** Decides how the log treats this event if too many wait for its destination. */
  readonly keep: Keep;
}

/**
 * Defines an event: a message to features in other logs. Each receives it exactly once, and in order. Send it with
 * `context.send`, and handle it with `.on`.
 */
export function event<C extends Columns>(columns: C): Event<{ [Name in keyof C]: ValueOf<C[Name]> }> {
  return { kind: 'event', columns: mustBeColumns(columns) };
}

/**
 * Defines an event for a feature that writes its own bytes, in the `shape` that this feature reads. Without `to`, the
 * event goes to the feature that its name begins with, or to the log that you pass to `send`.
 */
export function eventTo<Value>(
  shape: EventShape<Value>,
  to: Route['to'] = ({ homeOf }) => [homeOf(shape.name.split('.')[0] ?? '')],
  keep: Keep = 'always',
): Event<Value> {
  return { kind: 'event', columns: {}, route: { shape: shape as EventShape<unknown>, to, keep } };
}

/** The type of the value of a push or an event. */
export type ToldValue<Part> = Part extends { readonly [VALUE]?: infer Value } ? Exclude<Value, undefined> : never;

/** The pushes among the parts of a feature, as its gateways describe them. */
export function pushesOf(parts: SomeParts): Readonly<Record<string, Schema<unknown>>> {
  const pushes = Object.entries(parts).filter((part): part is [string, Push] => part[1].kind === 'push');
  return Object.fromEntries(pushes.map(([name, { columns }]) => [name, schemaOf(columns)]));
}

/** How a push is sent: its name, and of what a rule hands over the described fields, so that this can be a whole row. */
interface SentPush {
  readonly name: string;
  valueOf(value: unknown): object;
}
/** `columns`: missing for an event that has its shape from elsewhere. */
interface SentEvent extends Route {
  readonly name: string;
  readonly columns?: Columns;
}
/** By the names that rules use. Throw `InvalidInputError` for one that the feature has not. */
export type SentPushes = (push: string) => SentPush;
export type SentEvents = (event: string) => SentEvent;

/** `isStock`: the compiler has checked what is sent, and a check for each push would cost half a microsecond. */
export function sentPushes(feature: string, parts: SomeParts, isStock: boolean = false): SentPushes {
  return madeOnce((push) => {
    const columns = partNamed(parts, push, 'push');
    const name = `${feature}.${push}`;
    if (isStock) return { name: shortPushes[name] ?? name, valueOf: (value) => picked(columns, value) };
    const schema = keptSchema(columns);
    return { name, valueOf: (value) => schema.parse(picked(columns, value), name) };
  });
}

/** `ownRoute`: of an event that has its shape from its columns. */
export function sentEvents(feature: string, parts: SomeParts, ownRoute: (event: string) => Route): SentEvents {
  return madeOnce((event) => {
    const columns = partNamed(parts, event, 'event');
    const { route } = parts[event] as Event;
    return { name: `${feature}.${event}`, ...(route ?? { ...ownRoute(event), columns }) };
  });
}

function madeOnce<Made>(make: (name: string) => Made): (name: string) => Made {
  const known = new Map<string, Made>();
  return (name) => {
    const found = known.get(name);
    if (found !== undefined) return found;
    const made = make(name);
    known.set(name, made);
    return made;
  };
}

/** The described fields as they are. */
export function picked(columns: Columns, value: unknown): Readonly<Record<string, unknown>> {
  const given = value as Readonly<Record<string, unknown>>;
  const fields: Record<string, unknown> = {};
  for (const name in columns) fields[name] = given[name];
  return fields;
}

/** The columns of a push or event of a feature. */
export function partNamed(parts: SomeParts, name: string, kind: 'push' | 'event'): Columns {
  const part = Object.hasOwn(parts, name) ? parts[name] : undefined;
  if (part?.kind !== kind)
    throw new InvalidInputError(
      `there is no ${kind} "${name}": add it to the parts of the feature, with ${kind}({ … })`,
    );
  return (part as Push).columns;
}
