// All faults that the simulator must find, and in which runs it looks for them.
//
// Each must be found by one of the first 250 seeds. Found too seldom to be listed: a redelivered newest event
// that is taken twice; a late answer that confirms a later term's read (seed 3235); entries that are never
// committed and hold the journal back (seed 4668); a copy's checkpoint that forgets the epochs of its log; a
// deposed primary that calls its proposals not done; a second snapshot during the first; a player who leaves their shard
// while another one decides a command of theirs (`transfers.ts`); a quitter whom rules see for ever.
import { inAnswers } from './answers.ts';
import { inCharacters } from './characters.ts';
import { inClaims, inConnections, inQuitters, inRelays } from './claims.ts';
import { inCopies, inStream } from './copies.ts';
import type { PlantedFault, SoughtFault, Worlds } from './fault.ts';
import { inGrowth } from './growth.ts';
import { inHandOvers } from './hand-overs.ts';
import { inItems } from './items.ts';
import { inLogs } from './logs.ts';
import { inMemberships } from './members.ts';
import { inMirrors } from './mirrors.ts';
import { inOutcomes } from './outcomes.ts';
import { inOverload } from './overload.ts';
import { inParties } from './parties.ts';
import { inRanks } from './ranks.ts';
import { inRareItems } from './rare.ts';
import { inLeases, inReads } from './reads.ts';
import { inRealm } from './realm.ts';
import { inFencing, inOpenings, inService } from './regions.ts';
import { inRenames } from './renames.ts';
import { inRequests } from './requests.ts';
import { inRules } from './rules.ts';
import { inLocks, inSagas } from './sagas.ts';
import { inRewinds } from './rewinds.ts';
import { inSanctions } from './sanctions.ts';
import { inItemShards } from './item-shards.ts';
import { betweenShards, inShards } from './shards.ts';
import { inGhosts, inHandOver } from './space.ts';
import { inStackOffers } from './stack-offers.ts';
import { inStaffCalls, inStaffLimits } from './staff.ts';
import { inStates } from './states.ts';
import { inStays } from './stays.ts';
import { inRemovals, inSpread, inStores } from './stores.ts';
import { inJournal, inSnapshots } from './storage.ts';
import { inElections } from './votes.ts';
import { inWalks } from './walks.ts';
import { inWalls } from './walls.ts';
import { afterPromotions, inLooks, inScenes } from './wilds.ts';
import { inWitnesses } from './witnesses.ts';
import { inZones } from './zones.ts';
import { inHomes } from './homes.ts';
import { inOrders } from './orders.ts';

export const plantedFaults: readonly SoughtFault[] = [
  ...sought('groups', inElections, inLogs, inReads, inJournal, inSnapshots, inStates, inAnswers),
  ...sought('overload', inOverload),
  ...sought('members', inMemberships),
  ...sought('leases', inLeases),
  ...sought('regions', inFencing, inStream, inCopies, inService, inRareItems),
  ...sought('walkers', inHandOver, inGhosts, inConnections),
  ...sought('wilds', inLooks, inScenes, inQuitters),
  ...sought('shards', betweenShards),
  ...sought('new-code', inRules),
  ...sought('stores', inSpread, inStores),
  ...inGrowth,
  ...sought(
    'steps',
    inSagas,
    inLocks,
    inStaffCalls,
    inStaffLimits,
    inSanctions,
    inOutcomes,
    inShards,
    inRenames,
    inRewinds,
    inRanks,
    inRequests,
    inOrders,
    inRealm,
    inCharacters,
    inStackOffers,
    inItems,
    inItemShards,
    inMirrors,
    inParties,
    inWalks,
    inWalls,
    inStays,
    inClaims,
    inRelays,
    inHandOvers,
    inZones,
    inWitnesses,
    afterPromotions,
    inHomes,
    inOpenings,
    inRemovals,
  ),
];

function sought(worlds: Worlds, ...lists: readonly (readonly PlantedFault[])[]): readonly SoughtFault[] {
  return lists.flat().map((fault) => ({ ...fault, worlds }));
}
