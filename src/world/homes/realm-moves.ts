// Tells features, regions and gateways of each move between realms, and says where players live.
//
// `loans.ts` calls it for every move. So a travel, a merge and an operator's move have the same effects.
import { playerId } from '../../base/id.ts';
import { DEPART, TRAVELLED, TRAVELLED_PUSH, travellerSchema } from '../../wire/accounts/travel.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { encodeWith } from '../../wire/schema.ts';
import { RELOCATED } from '../../wire/space/boosts.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { isRevised } from '../core/revision.ts';
import { realmsIn } from '../realms/realms-feature.ts';
import { firstIn } from './home-state.ts';
import { newJob, park } from './lines.ts';
import type { Shard } from './shard.ts';
import { markTraveller } from './online-marks.ts';

/** The hub calls it while it has the player's slot. It keeps the slot until the rules of `.travelled` have run. */
export function announceMove(shard: Shard, player: number, homes: readonly [from: number, to: number]): void {
  const { here, means, rules, step, parts } = shard;
  const [from, to] = homes.map((log) => realmWithLog(realmsIn(here), log));
  // A new player gets their first home by a move too.
  if (from === undefined || to === undefined || from === to || !shard.shards.hasHoldings(player)) return;
  markTraveller(shard, player);
  if (isRevised(here, 'stacked-boosts'))
    for (const { region } of [to, from].filter(({ state }) => state !== 'merged'))
      means.context().emit(RELOCATED, { player, region: to.region }, { to: region, keep: 'always' });
  const traveller = { player, from: from.name, to: to.name };
  means.tell(playerId(player), TRAVELLED_PUSH, traveller);
  for (const { feature } of parts.filter((part) => Object.hasOwn(part.feature.commands, TRAVELLED))) {
    const rule = `${feature.name}.${TRAVELLED}`;
    const work: Work = {
      ...{ kind: 'handler', rule, feature: feature.name, player, body: encodeWith(travellerSchema, traveller), rules },
      ...{ session: 0, number: 0, origin: 0, serial: 0, secret: step.secret ?? null },
      seed: `${rule} ${player} ${step.index} ${step.timeMs}`,
    };
    const line = `traveller ${player} ${feature.name}`;
    // The first job of a line may wait for a realm behind a cut. Later ones must not keep the traveller's slot here.
    const needs = firstIn(shard.state.jobs, line) === undefined ? [player] : [];
    park(shard, newJob(shard, work), { line, needs, dueMs: 0 });
  }
}

/** The hub calls it for a player who gets their home there. Without holdings, they would pass for a new player. */
export function noteResident({ here, shards, hub }: Shard, player: number): void {
  if (realmsIn(here).length > 0 && !shards.hasHoldings(player)) shards.wasMetIn(player, hub);
}

/** Answers `LOCATE_PLAYERS`. */
export function locate(shard: Shard, players: readonly number[]): readonly number[] {
  const { shards, hub } = shard;
  const isKnown = (player: number): boolean => shards.isKnown(player) || shards.tables.hints.get(player)?.log === hub;
  if (shard.isHub) return players.map((player) => (isKnown(player) ? shard.homeOf(player) : 0));
  const { jobs, away } = shard.state;
  // The hub may have moved these players already. It needs their slots for that.
  const departing = new Set<number>();
  if (players.some((player) => away.has(player)))
    for (const { work, sentTo } of jobs) if (sentTo !== 0 && work.rule === DEPART.name) departing.add(work.player);
  return players.map((player) => (shard.isResident(player) && !departing.has(player) ? shard.number : 0));
}
