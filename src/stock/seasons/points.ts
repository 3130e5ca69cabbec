// The part `season.points`, by which a rule of any guarantee awards points.
//
// A rule with a log adds them to that log's tally. A convergent or tunable rule makes a reliable call to the hub.
import type { Capability, CallUnderWay } from '../../authoring/core/capability.ts';
import { schemaOf, t } from '../../authoring/index.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { FIRST_BAG } from '../../wire/economy/bags.ts';
import { isWithin } from '../given-options.ts';
import { REGION_TALLY, SEASONS, TALLY } from './season-news.ts';
import { addPoints, type Tally } from './tally.ts';

const AWARD_MAX = 1_000_000_000;

/** The method by which a rule awards a season's points. */
export interface SeasonPoints {
  /** Adds up to a billion whole points to a player's score, in the season that runs now. A refusal of the rule undoes it. */
  award(player: number, points: number): void;
}

/** The type of `season.points`. List it among the parts of a feature. */
export type PointsPart = Capability<SeasonPoints, 'linearizable' | 'regional' | 'tunable' | 'convergent'>;

/** The arguments of `seasons.award`. A repeat with the same `player` and `key` changes nothing. */
export const awardColumns = {
  player: t.player,
  points: t.int(1, AWARD_MAX),
  key: t.text(1, 100).kept,
  earnedAt: t.int.optional,
};

const awardCall = { name: `${SEASONS}.award`, args: schemaOf(awardColumns) };

function checked(award: SeasonPoints['award']): SeasonPoints {
  return {
    award(player, points) {
      if (!isWithin(player, 1, FIRST_BAG - 1) || !isWithin(points, 0, AWARD_MAX))
        throw new InvalidInputError(
          `award(${String(player)}, ${String(points)}) needs a player, and a whole number from 0 to ${AWARD_MAX}`,
        );
      if (points > 0) award(player, points);
    },
  };
}

const inLog = {
  kind: 'capability',
  '~stockName': SEASONS,
  readsTables: true,
  open: (tally: unknown, call: CallUnderWay) =>
    checked((player, points) => addPoints(tally as Tally, player, points, call.entry)),
  look: () => ({
    award() {
      throw new InvalidInputError("a query can't award points, because it only reads: make it a command");
    },
  }),
} as const;

const regional: PointsPart = { ...inLog, of: REGION_TALLY, guarantee: 'regional' };

export const pointsPart: PointsPart & { readonly '~regional': PointsPart } = {
  ...inLog,
  of: TALLY,
  guarantee: 'linearizable',
  '~regional': regional,
  openInCopy: ({ errand, nextKey, nowMs }) =>
    checked((player, points) => errand(awardCall, { player, points, key: nextKey(), earnedAt: nowMs })),
};
