// Attendance: records which players were online on each day, with one bit per player.
//
// Gateways report them in batches (`services/gateway/daily-players.ts`). Operators read it, for example to send a gift
// to everybody who was online yesterday. Guarantee: linearizable. A repeated report changes nothing.
import { call, feature, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import { toBase64Url } from '../base/base64url.ts';
import { dayOf, reported } from '../wire/accounts/attendance-calls.ts';
import { bothSets, PARTS_MAX, playerBits } from '../wire/player-sets.ts';

export const DAYS_KEPT = 30;
/** One part has at most this many characters in base64url. */
const TEXT_MAX = 200;

const calls = feature('linearizable', {
  days: table({ day: t.int.key.index, part: t.int.key, players: playerBits }),
  /** Lists the days that have rows in `days`. */
  kept: table({ day: t.int.key }),
})
  .commandsBy('service', {
    report: call({ takes: reported, fromGateway: true }, ({ days, kept, now }, { day, parts }) => {
      const today = dayOf(now);
      // A gateway with a wrong clock must not create other days.
      if (Math.abs(day - today) > 1) return;
      if (kept.get(day) === undefined) kept.insert({ day });
      for (const { part, players } of parts) {
        const known = days.get({ day, part });
        days.put({ day, part, players: known === undefined ? players : bothSets(known.players, players) });
      }
      for (const old of [...kept].filter((each) => each.day <= today - DAYS_KEPT)) {
        for (const { part } of days.by('day', old.day)) days.delete({ day: old.day, part });
        kept.delete(old.day);
      }
    }),
  })
  .queriesBy('operator', {
    /** Returns a day's players as parts of a bit set, in base64url. `from` is the first part to return. */
    on: call(
      {
        takes: { day: t.int, from: t.int },
        returns: { parts: t.list(t.object({ part: t.int, players: t.text(TEXT_MAX) }), PARTS_MAX), more: t.flag },
      },
      ({ days }, { day, from }) => {
        const left = days
          .by('day', day)
          .filter(({ part }) => part >= from)
          .sort((a, b) => a.part - b.part);
        return {
          parts: left.slice(0, PARTS_MAX).map(({ part, players }) => ({ part, players: toBase64Url(players) })),
          more: left.length > PARTS_MAX,
        };
      },
    ),
  });

export const attendance: StockFeature<typeof calls> = stockFeature('attendance', calls);
