// All scenarios that are played with a fault at every step.
//
// The tests go through them, and planted faults are looked for in them.
import { type Scenario, type ScenarioRun, type Steps, walk } from './scenario.ts';
import { DECLINED_CENTS, NAMELESS, UNKNOWN_CENTS } from '../../../src/sim/play/shop.ts';
import { abuseScenario } from './abuse-scenario.ts';
import { banScenario } from './ban-scenario.ts';
import { characterScenario } from './character-scenario.ts';
import { connectionScenario, relayedConnectionScenario } from './connection-scenario.ts';
import { deposedScenario } from './deposed-scenario.ts';
import { handOverScenario } from './hand-over-scenario.ts';
import { homesScenario } from './homes-scenario.ts';
import { itemScenario } from './item-scenario.ts';
import { itemShardScenarios } from './item-shard-scenario.ts';
import { lockScenario } from './lock-scenario.ts';
import { mirrorScenario } from './mirror-scenario.ts';
import { outcomeScenario } from './outcome-scenario.ts';
import { partyScenario } from './party-scenario.ts';
import { giftScenario, offerScenario, refusedScenario } from './shard-scenario.ts';
import { portalScenario } from './portal-scenario.ts';
import { openingScenario } from './opening-scenario.ts';
import { removalScenario } from './removal-scenario.ts';
import { rankScenario } from './rank-scenario.ts';
import { realmScenarios } from './realm-scenario.ts';
import { renameScenarios } from './rename-scenario.ts';
import { requestScenarios } from './request-scenario.ts';
import { rewindScenario } from './rewind-scenario.ts';
import { sagaScenario } from './saga-scenario.ts';
import { shardSagaScenarios } from './shard-saga-scenario.ts';
import { stackOfferScenario } from './stack-offer-scenario.ts';
import { staffScenario } from './staff-scenario.ts';
import { stayScenario } from './stay-scenario.ts';
import { walkScenario } from './walk-scenario.ts';
import { wallsScenario } from './walls-scenario.ts';
import { witnessScenario } from './witness-scenario.ts';
import { zoneScenario } from './zone-scenario.ts';
import { chestScenario } from './chest-scenario.ts';

const FIRST = 60;

export const scenarios: readonly Scenario[] = [
  sagaScenario('a purchase', [{ player: 1, saga: 'buySword', cents: 300, ends: 'done' }]),
  sagaScenario('one that the bank refuses', [{ player: 1, saga: 'buySword', cents: DECLINED_CENTS, ends: 'undone' }]),
  sagaScenario('one that the bank forgets', [{ player: 1, saga: 'buySword', cents: UNKNOWN_CENTS, ends: 'undone' }]),
  sagaScenario('one that the last step refuses', [{ player: NAMELESS, saga: 'buySword', cents: 300, ends: 'undone' }]),
  sagaScenario('two with steps side by side', [
    { player: 1, saga: 'buyAtOnce', cents: 300 },
    { player: NAMELESS, saga: 'buyAtOnce', cents: 300, ends: 'undone' },
  ]),
  lockScenario,
  staffScenario,
  abuseScenario,
  banScenario,
  rewindScenario,
  outcomeScenario,
  giftScenario,
  refusedScenario,
  offerScenario,
  ...shardSagaScenarios,
  ...renameScenarios,
  rankScenario,
  ...requestScenarios,
  ...realmScenarios,
  characterScenario,
  stackOfferScenario,
  itemScenario,
  ...itemShardScenarios,
  mirrorScenario,
  partyScenario,
  walkScenario,
  wallsScenario,
  portalScenario,
  stayScenario,
  connectionScenario,
  relayedConnectionScenario,
  handOverScenario,
  zoneScenario,
  witnessScenario,
  deposedScenario,
  homesScenario,
  chestScenario,
  openingScenario,
  removalScenario,
];

/**
 * Plays all steps, unless `steps` names fewer. It plays the scenario at place `first` whole, if that is given.
 * Then it plays some runs of each scenario, since most faults show soon, and then the rest.
 */
export function* walkAll(steps?: Steps, first?: number): Iterable<ScenarioRun> {
  const walks = scenarios.map((scenario) => walk(scenario, steps)[Symbol.iterator]());
  const rest = function* (each: Iterator<ScenarioRun> | undefined): Iterable<ScenarioRun> {
    for (let next = each?.next(); next?.done === false; next = each?.next()) yield next.value;
  };
  if (first !== undefined) yield* rest(walks[first]);
  for (let turn = 0; turn < FIRST; turn++) {
    for (const each of walks) {
      const next = each.next();
      if (next.done !== true) yield next.value;
    }
  }
  for (const each of walks) yield* rest(each);
}
