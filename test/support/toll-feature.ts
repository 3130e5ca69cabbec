// A feature of the older form for tests in a studio's own runner: tolls that are paid, told of, and due each hour.
import { done, rejected } from '../../src/base/errors.ts';
import type { Call, FeatureOffer, Offering, Rejection } from '../../src/wire/calls/offer.ts';
import { integer, nothing, object } from '../../src/wire/schema.ts';
import { command, type Feature, query } from '../../src/world/core/feature.ts';

export interface Tolls {
  paid: number;
  /** When each hour's toll was due, by the log's time. */
  readonly hours: number[];
  nextMs: number;
}

export const HOUR_MS = 3_600_000;
const count = integer(0, 1_000_000);
const counted = object({ paid: count });

/** `rule` runs within the call `tolls.try`, `due` within the work of each hour. */
function tolls(
  o: { readonly rule?: (nowMs: number) => unknown; readonly due?: () => void; readonly dueMs?: number } = {},
): Feature<Tolls> {
  return {
    name: 'tolls',
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: {
      pay: command(
        'player',
        { args: object({ gold: count }), value: counted, refusals: ['too-little'] },
        (state: Tolls, { gold }, { nowMs, player, tell }) => {
          if (gold === 0) return rejected('too-little');
          if (state.paid === 0) state.nextMs = nowMs + (o.dueMs ?? HOUR_MS);
          state.paid += gold;
          tell(player, 'tolls.paid', { gold });
          return done({ paid: state.paid });
        },
      ),
      try: command('player', { args: nothing, value: nothing, refusals: [] }, (_state: Tolls, _args, { nowMs }) => {
        const answer = o.rule?.(nowMs);
        return answer instanceof Object ? (answer as ReturnType<typeof done<null>>) : done(null);
      }),
    },
    queries: {
      paid: query('player', { args: nothing, value: counted, refusals: [] }, ({ paid }: Tolls) => done({ paid })),
      hours: query('player', { args: nothing, value: count, refusals: [] }, ({ hours }: Tolls) => done(hours.length)),
    },
    create: () => ({ paid: 0, hours: [], nextMs: 0 }),
    due: ({ nextMs }) => (nextMs === 0 ? undefined : nextMs),
    advance(state, nowMs) {
      if (state.nextMs === 0 || nowMs < state.nextMs) return;
      o.due?.();
      state.hours.push(nowMs);
      // One hour from now and not from when it was due: whoever comes late misses some.
      state.nextMs = nowMs + HOUR_MS;
    },
    save({ paid, hours, nextMs }, writer) {
      writer.varint(paid).varint(nextMs).varint(hours.length);
      for (const hour of hours) writer.varint(hour);
    },
    *load(reader) {
      const [paid, nextMs] = [reader.varint(), reader.varint()];
      return { paid, nextMs, hours: Array.from({ length: reader.varint() }, () => reader.varint()) };
    },
  };
}

/** What callers can ask of it: a world of older features says so itself. */
export type TollOffer = Offering<{
  tolls: FeatureOffer<
    'linearizable',
    {
      pay: Call<{ readonly gold: number }, { readonly paid: number } | Rejection<'too-little'>>;
      try: Call<null, null>;
    },
    { paid: Call<null, { readonly paid: number }>; hours: Call<null, number> },
    { paid: { readonly gold: number } }
  >;
}>;
export type TollWorld = readonly Feature[] & TollOffer;

export function tollWorld(o: Parameters<typeof tolls>[0] = {}): TollWorld {
  return [tolls(o) as Feature];
}
