// Every call that a node takes from outside, with seeded arguments that are extreme or ill-formed.
import assert from 'node:assert/strict';
import { Random } from '../../src/base/random.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { accountCalls } from '../../src/wire/calls/calls.ts';
import { UNWATCH, unwatchArgs, WATCH, watchArgs } from '../../src/wire/clients/live-queries.ts';
import { EDIT_ROWS, FIND_PERSONAL } from '../../src/wire/personal.ts';
import { positionCalls } from '../../src/wire/space/position-calls.ts';
import { formOf, type Schema } from '../../src/wire/schema.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { type NamedCall, namedCalls } from '../../src/world/core/named-calls.ts';
import { anyOf, extremeOf, spoiled } from './odd-values.ts';
import type { SeedWorld } from './seed-world.ts';

export interface OddCall {
  readonly name: string;
  /** Draws arguments that fit the call's schema. */
  readonly draw: (random: Random) => unknown;
}

const PLACE = { lat: 485_000_000, lon: 115_000_000 };
const TABLES = ['accounts.', 'accounts', 'mail', 'proofs.devices', 'holdings.', 'chat', 'stashes', 'nothing'];

/** With every stock feature. */
export const WHOLE_WORLD: Topology = withAllFeatures(seedTopology({ world: 'seed' }), []);
export const STOCK_CALLS: readonly NamedCall[] = namedCalls(stockFeatures);

/** CI always draws the same. `ODD_SEED=7 npm test -- ill-formed` draws others. */
export function oddRandom(name: string): Random {
  return new Random(`${name} ${process.env['ODD_SEED'] ?? 1}`);
}

/** Lists the calls that players may send to features and gateways. */
export const PLAYER_CALLS: readonly OddCall[] = [
  ...STOCK_CALLS.filter(({ by }) => by === 'player').map(ofFeature),
  ...Object.entries(accountCalls.account).map(([name, { args }]) => described(`account.${name}`, args)),
  ...Object.entries(positionCalls.position).map(([name, { args }]) => described(`position.${name}`, args)),
  described(UNWATCH, unwatchArgs),
  {
    name: WATCH,
    draw(random) {
      const { name, args } = anyOf(
        random,
        STOCK_CALLS.filter(({ by, mode }) => by === 'player' && mode === 'query'),
      );
      return { ...(extremeOf(formOf(watchArgs), random) as object), call: name, args: extremeOf(formOf(args), random) };
    },
  },
];

/** Lists the calls that a key may name: every call of a feature, and those of the logs themselves. */
export const OUTSIDE_CALLS: readonly OddCall[] = [
  ...STOCK_CALLS.map(ofFeature),
  described('position.of', positionCalls.position.of.args),
  { name: FIND_PERSONAL, draw: (random) => ({ player: 1, from: { of: anyOf(random, TABLES), after: 1 } }) },
  { name: EDIT_ROWS, draw: (random) => [{ of: anyOf(random, TABLES), key: 1, was: {}, set: { text: 'a' } }] },
];

/** Two of three are ill-formed. The others fit, with values at their limits. */
export function oddArgs({ draw }: OddCall, random: Random): unknown {
  const args = draw(random);
  return random.chance(1, 3) ? args : spoiled(args, random);
}

/** No node has ended, and none needed the rollback of an exception. */
export function mustBeUnharmed(world: SeedWorld, after: string): void {
  const errors = world.lines.filter(({ level }) => level === 'error');
  if (world.failures.length + errors.length > 0)
    assert.deepEqual([world.failures, errors], [[], []], after.slice(0, 500));
}

function ofFeature({ name, args, isSurveyed }: NamedCall): OddCall {
  const { draw } = described(name, args);
  return { name, draw: isSurveyed === true ? (random) => ({ ...(draw(random) as object), at: PLACE }) : draw };
}

function described(name: string, args: Schema<unknown>): OddCall {
  return { name, draw: (random) => extremeOf(formOf(args), random) };
}
