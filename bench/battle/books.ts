// Checks a battle afterwards: the world's rows against each other, and against what the bots did and saw.
//
// `bots.ts` calls it once the bots rest. Each check returns a sentence for each fault.
import type { Pending } from '../../src/client/index.ts';
import type { Fighter, Me } from './fighter.ts';
import { TURN_MS, WOLVES_PER_FIGHTER } from './tuning.ts';

type Books = ReturnType<Me['battle']['books']> extends Pending<infer Value, string> ? Value : never;

const LIFE_SECONDS = { min: 40, max: 90 };
/** An overloaded world gives creatures fewer turns, which would make it look cheap. */
const TURN_MS_MAX = 2 * TURN_MS;
const BITE_EVERY_SECONDS_MAX = 10;
const ARROW_HIT_SHARE_MIN = 0.5;
/** A player who reads slowly may miss pushes. */
const BITES_HEARD_SHARE_MIN = 0.95;

type Check = readonly [holds: boolean, fault: string];

/** These faults may pass, because arrows still land and poses still travel. */
export function unsettled(books: Books, fighters: readonly Fighter[]): readonly string[] {
  const blind = fighters.filter((fighter) => {
    const aims = fighter.aimsInSight();
    return fighters.some((other) => other !== fighter && aims.get(other.me.session.player) !== other.aim);
  });
  return faultsOf([
    [books.arrows === 0, `${books.arrows} arrows never landed.`],
    [blind.length === 0, `${blind.length} bots don't see the last pose of every other bot.`],
  ]);
}

/** Returns the faults, and a text that says what happened in the battle. */
export function judge(books: Books, fighters: readonly Fighter[]): { faults: readonly string[]; summary: string } {
  const sums = sumsOf(books);
  const { shots, arrowHits, arrowMisses, strikes, wounds, lostHealth, bites, deaths, wolfSeconds, turns } = sums;
  // The number of wolves is constant. So this is their mean life, even in a run that is shorter than a life.
  const lifeSeconds = Math.round(wolfSeconds / deaths);
  const turnMs = Math.round((1_000 * wolfSeconds) / turns);
  const heard = (what: keyof Fighter['seen']): number => sum(fighters, ({ seen }) => seen[what]);
  const wrong = fighters.filter((fighter) => !hasOwnScore(fighter, books));
  const deaf = fighters.filter(
    ({ seen, isWatching }) =>
      seen.hits === 0 || seen.flyingArrows === 0 || (isWatching && seen.newPoses < fighters.length),
  );
  const faults = faultsOf([
    [wrong.length === 0, `The scores of ${wrong.length} bots differ from their calls.`],
    [deaf.length === 0, `${deaf.length} bots saw no hit, no flying arrow or too few new poses.`],
    [books.wolves.length === WOLVES_PER_FIGHTER * fighters.length, `${books.wolves.length} wolves are left.`],
    [lostHealth === strikes + arrowHits, `Wolves lost ${lostHealth} health by ${strikes + arrowHits} hits.`],
    [shots === arrowHits + arrowMisses, `${arrowHits + arrowMisses} of ${shots} arrows landed.`],
    [arrowHits >= shots * ARROW_HIT_SHARE_MIN, 'Too few arrows hit.'],
    [bites === wounds, `Fighters got ${wounds} wounds by ${bites} bites.`],
    [bites >= wolfSeconds / BITE_EVERY_SECONDS_MAX, 'The wolves bit too seldom.'],
    [heard('bites') >= bites * BITES_HEARD_SHARE_MIN, `Bots heard of only ${heard('bites')} bites.`],
    [lifeSeconds >= LIFE_SECONDS.min && lifeSeconds <= LIFE_SECONDS.max, "Wolves didn't live for about a minute."],
    [turnMs <= TURN_MS_MAX, 'The wolves got too few turns.'],
  ]);
  const summary = [
    `${books.wolves.length} wolves took a turn every ${turnMs} ms, and bit ${bites} times.`,
    `${deaths} died, so a wolf lives ${lifeSeconds} s.`,
    `Bots struck ${strikes} times, and hit with ${arrowHits} of ${shots} arrows.`,
    `They got ${heard('hits')} pushes of hits.`,
  ].join(' ');
  return { faults, summary };
}

function sumsOf({ scores, wolves, pack }: Books) {
  const scored = (column: keyof Books['scores'][number]): number => sum(scores, (score) => score[column]);
  const living = (column: keyof Books['wolves'][number]): number => sum(wolves, (wolf) => wolf[column]);
  const { health = 0, deaths = 0, livedMs = 0, turns = 0, bites = 0 } = pack ?? {};
  return {
    shots: scored('shots'),
    arrowHits: scored('arrowHits'),
    arrowMisses: scored('arrowMisses'),
    strikes: scored('strikes'),
    wounds: scored('wounds'),
    lostHealth: health - living('health'),
    bites: bites + living('bites'),
    turns: turns + living('turns'),
    wolfSeconds: (livedMs + living('ageMs')) / 1_000,
    deaths,
  };
}

/** An uncertain call may have counted. */
function hasOwnScore({ me, calls }: Fighter, { scores }: Books): boolean {
  const { shots = 0, strikes = 0 } = scores.find(({ player }) => player === me.session.player) ?? {};
  const [moreShots, moreStrikes] = [shots - calls.shots, strikes - calls.strikes];
  return moreShots >= 0 && moreStrikes >= 0 && moreShots + moreStrikes <= calls.uncertain;
}

function faultsOf(checks: readonly Check[]): readonly string[] {
  return checks.flatMap(([holds, fault]) => (holds ? [] : fault));
}

function sum<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + valueOf(item), 0);
}
