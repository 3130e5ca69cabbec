// The calls of features in a list, as everybody names them: `feature.call`.
//
// What asks, carries, judges or describes calls reads it; `group-machine` applies them.
import { invariant } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Caller, Command, Feature } from './feature.ts';
import type { OwnCalls } from '../../wire/calls/feature-calls.ts';

export interface NamedCall {
  readonly name: string;
  readonly feature: Pick<
    Feature,
    'name' | 'promise' | 'stockName' | 'stockTraits' | 'slots' | 'shownTables' | 'playerTables' | 'seesPlaces'
  > &
    Partial<Pick<Feature, 'needs' | 'events' | 'isSelfContained'>>;
  readonly mode: 'command' | 'query';
  readonly by: Caller;
  readonly args: Schema<unknown>;
  readonly value: Schema<unknown>;
  /** Of a command to a region and of any call of a `tunable` feature, unless its caller asks for another level. */
  readonly ack: AckLevel | undefined;
  /** How often a player may ask, where that is bounded by more than the rate of all calls. */
  readonly pace?: Pace | undefined;
  readonly anyRegion?: Command['anyRegion'] | undefined;
  readonly isSurveyed?: boolean;
  /** Of a call for operators: see `Command`. */
  readonly role?: Command['role'];
  readonly needsSecond?: Command['needsSecond'];
  /** Of a call for players: see `Command`. */
  readonly forBanned?: Command['forBanned'];
  readonly isRequest?: Command['isRequest'];
  readonly webhook?: Command['webhook'];
  /** Of an economy with several shards: see `travelling`, and `Query`. */
  readonly travels?: Command['travels'];
  readonly isAtHome?: boolean;
  readonly isGathered?: boolean;
}

/**
 * `feature.call`. A call whose own name has a dot is named as one of another feature: what operators may do to gold is
 * `holdings.give`, though a younger feature has it.
 */
export function callName({ name }: Pick<Feature, 'name'>, call: string): string {
  return call.includes('.') ? call : `${name}.${call}`;
}

/** The engine adds such calls to a feature, as `polls.$personal`. A player's session can't ask them. */
export function isEngineCall(name: string): boolean {
  return name.includes('.$');
}

/** Returns whether a player's client may make the call. */
export function isForClients({ name, by, isRequest }: NamedCall): boolean {
  return by === 'player' && isRequest !== true && !isEngineCall(name);
}

/** Feature by feature, in their order, commands before queries. */
export function namedCalls(features: readonly Feature[]): readonly NamedCall[] {
  return features.flatMap((feature) => {
    const commands = Object.entries(feature.commands).map(([call, each]): NamedCall => {
      const { by, args, value, ack = 'quorum', pace, anyRegion, isSurveyed = false, travels } = each;
      const { role, needsSecond, forBanned, isRequest, webhook } = each;
      return {
        name: callName(feature, call),
        feature,
        mode: 'command',
        by,
        args,
        value,
        ack,
        pace,
        anyRegion,
        isSurveyed,
        travels,
        role,
        needsSecond,
        forBanned,
        isRequest,
        webhook,
      };
    });
    const queries = Object.entries(feature.queries).map(
      ([
        call,
        { by, args, value, ack, isSurveyed = false, isAtHome = false, isGathered = false, role, forBanned },
      ]): NamedCall => ({
        name: callName(feature, call),
        feature,
        mode: 'query',
        by,
        args,
        value,
        ack,
        isSurveyed,
        isAtHome,
        isGathered,
        role,
        forBanned,
      }),
    );
    return [...commands, ...queries];
  });
}

/** One call of a feature, for our own services and checks: they say what it takes and returns. */
export function callOf<Args, Value>(
  { name, commands, queries }: Feature,
  call: string,
): { readonly name: string; readonly shape: Shape<Args, Value> } {
  const shape = commands[call] ?? queries[call];
  invariant(shape !== undefined, `${name} has a call "${call}"`);
  return { name: callName({ name }, call), shape: shape as unknown as Shape<Args, Value> };
}

// The calls of features that players may ask, as a client has to know them. A studio's game hands them to `connect` of
// `bluemarble/client`, directly or as JSON that was written down.

/**
 * Describes the calls that players may make, by `feature.call`. Pass the result as `calls` to `connect` from
 * `bluemarble/client`. It's plain JSON, so you can also save it to a file.
 */
export function playerCalls(features: readonly Feature[]): OwnCalls {
  const asked = namedCalls(features).filter(({ by, isRequest }) => by === 'player' && isRequest !== true);
  return Object.fromEntries(
    asked.map(({ name, mode, feature }) => {
      return [name, { kind: mode, promise: feature.promise }];
    }),
  );
}

/** Names the secrets that the features' webhooks need. One may stand twice. */
export function webhookSecrets(features: readonly Feature[]): readonly string[] {
  return features.flatMap(({ commands }) => Object.values(commands).flatMap(({ webhook }) => webhook?.secrets ?? []));
}
