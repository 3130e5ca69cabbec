// A boss whom one player fights at a time, by the lock `boss`: a feature that is guarded by tokens.
//
// `test/sim/steps` plays it with a fault at every step, and `market-world.ts` in whole worlds. Its lock lives in another
// log, and whoever held it last may strike long after that: so it remembers the highest token that it has seen.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { done, rejected } from '../../base/errors.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { integer, list, nothing, object } from '../../wire/schema.ts';
import { command, type Feature, query } from '../../world/core/feature.ts';

/** Of the blows that it remembers. */
const BLOWS_MAX = 100;

export interface Blow {
  readonly player: number;
  readonly token: number;
}
interface Boss {
  token: number;
  /** That have landed, the last ones, in their order. */
  readonly blows: Blow[];
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
export const strikeBoss: Shape<Pick<Blow, 'token'>, null, 'stale-token'> = shape(object({ token: count }), nothing, [
  'stale-token',
]);
export const bossBlows: Shape<null, readonly Blow[]> = shape(
  nothing,
  list(object({ player: count, token: count }), BLOWS_MAX),
  [],
);

export const boss: Feature<Boss> = {
  name: 'boss',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    strike: command('player', strikeBoss, (state: Boss, { token }, { player }) => {
      if (token < state.token) return rejected('stale-token');
      state.token = token;
      state.blows.push({ player, token });
      if (state.blows.length > BLOWS_MAX) state.blows.shift();
      return done(null);
    }),
  },
  queries: { blows: query('service', bossBlows, ({ blows }: Boss) => done([...blows])) },
  create: () => ({ token: 0, blows: [] }),
  advance() {},
  save({ token, blows }, writer: ByteWriter) {
    writer.varint(token).varint(blows.length);
    for (const blow of blows) writer.varint(blow.player).varint(blow.token);
  },
  *load(reader: ByteReader) {
    const token = reader.varint();
    return {
      token,
      blows: Array.from({ length: reader.varint() }, () => ({ player: reader.varint(), token: reader.varint() })),
    };
  },
};

/** What is wrong with blows that should have been struck by one player after the other; `undefined` when nothing is. */
export function wrongBlow(blows: readonly Blow[]): string | undefined {
  const holders = new Map<number, number>();
  let highest = 0;
  for (const { player, token } of blows) {
    if (token < highest) return `player ${player} struck with token ${token} after token ${highest}`;
    const holder = holders.get(token) ?? player;
    if (holder !== player) return `players ${holder} and ${player} struck with token ${token}`;
    holders.set(token, player);
    highest = token;
  }
  return undefined;
}
