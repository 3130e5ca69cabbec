// The calls that a client can make by name: the stock world's, and those of a studio's features.
//
// `index.ts` makes the table once, `client.ts` looks each call up. Accounts and positions are not in it: they
// have methods of their own.
import { InvalidInputError } from '../base/errors.ts';
import { type PlayedCall, readCalls } from '../wire/calls/described-calls.ts';
import { isPromise, type OwnCall, type OwnCalls } from '../wire/calls/feature-calls.ts';
import { CALL_NAME_MAX } from '../wire/clients/player.ts';
import { stockCalls } from '../wire/calls/stock-facts.ts';
import { CATCH_UP, UNWATCH, WATCH } from '../wire/clients/live-queries.ts';

/** Every world has these features, so no studio's feature can have their names. */
const RESERVED: readonly string[] = ['account', 'holdings', 'names', 'position', 'trade'];

/** Finds a call by its name, `feature.call`. */
export type KnownCalls = Pick<ReadonlyMap<string, PlayedCall>, 'get'> & { readonly playerTables?: readonly string[] };

/** Throws `InvalidInputError` for calls that no gateway could tell from others, or would take. */
export function knownCalls(own: OwnCalls): ReadonlyMap<string, PlayedCall> {
  const known = new Map<string, PlayedCall>();
  for (const [name, { kind, promise }] of stockCalls) {
    if (kind === 'command' || kind === 'query') known.set(name, { kind, promise });
  }
  for (const [name, call] of Object.entries(own)) {
    if (stockCalls.has(name) && RESERVED.includes(name.slice(0, name.lastIndexOf('.')))) {
      throw new InvalidInputError(`"${name}" is a call of the stock world: leave it out of calls`);
    }
    if (name.length > CALL_NAME_MAX) {
      throw new InvalidInputError(`"${name}" is longer than the ${CALL_NAME_MAX} characters of a call`);
    }
    known.set(name, checked(name, call));
  }
  return known;
}

/** A table that was read from JSON may be anything. */
function checked(name: string, { kind, promise }: OwnCall): PlayedCall {
  if ((kind === 'command' || kind === 'query') && isPromise(promise)) return { kind, promise };
  throw new InvalidInputError(
    `"${name}" needs a kind, command or query, and a promise, such as linearizable or regional`,
  );
}

// The calls of a world as its gateways have described them to this client. A world that changes its calls describes them
// again.

/** Gateways answer these calls themselves, in every world. */
const ofGateways: ReadonlyMap<string, PlayedCall> = new Map([
  [WATCH, { kind: 'query', promise: 'linearizable' }],
  [UNWATCH, { kind: 'query', promise: 'linearizable' }],
  // A gateway answers it even while it's cut off, so that answer is no reason to stay there.
  [CATCH_UP, { kind: 'query', promise: 'ephemeral' }],
]);

export class HeardCalls implements KnownCalls {
  /** The rows of these tables move with their players. */
  playerTables: readonly string[] = [];
  #version = '';
  /** Whether a broken limit is an outcome. A gateway of 0.4.0 may say no. */
  hasLimitOutcomes = false;
  /** Whether the gateway opens a new player's holdings. One of 0.4.0 doesn't. */
  opensHoldings = false;
  /** The stock world's calls count until a gateway has described its own. */
  #calls: ReadonlyMap<string, PlayedCall> = knownCalls({});

  /** Of the latest description; empty before the first one. */
  get version(): string {
    return this.#version;
  }

  /** Throws `InvalidInputError` for what no gateway sends. */
  heard(value: unknown): void {
    const { version, calls, playerTables, hasLimitOutcomes, opensHoldings } = readCalls(value);
    this.opensHoldings = opensHoldings;
    this.playerTables = playerTables;
    this.hasLimitOutcomes = hasLimitOutcomes;
    this.#version = version;
    this.#calls = calls;
  }

  get(name: string): PlayedCall | undefined {
    return this.#calls.get(name) ?? ofGateways.get(name);
  }

  /** For whoever looked for a call in vain: the others of its feature, or the features if there is none of that name. */
  near(name: string): readonly string[] {
    const featureOf = (call: string): string => call.slice(0, call.indexOf('.'));
    const names = [...this.#calls.keys()];
    const calls = names.filter((each) => featureOf(each) === featureOf(name));
    return calls.length > 0 ? calls : [...new Set(names.map(featureOf))];
  }
}
