// The feature `$zones`, by which the logs of a region share its tiles and players: its state and its calls.
//
// It joins a region's log by `rules.join`, and a zone's log has it from its first entry. The calls are in `wire/zones/zones.ts`.
// `zone-log.ts` does its work within other features' rules, and docs/internals/zones.md explains the protocol.
import { done, invariant } from '../../base/errors.ts';
import { letterPiece } from '../../wire/zones/zone-letters.ts';
import * as calls from '../../wire/zones/zones.ts';
import { command, type Feature, query, type QueryContext, taker } from '../core/feature.ts';
import { isIdle } from '../core/idle-promise.ts';
import { ofTables, withLaterTables } from '../tables/of-tables.ts';
import { takePiece } from './letters.ts';
import { noteErased } from './moving-erasures.ts';
import { claim, claimEach } from './player-moves.ts';
import { empty, leftIn } from './spare-zones.ts';
import { learnOwners, seal } from './tile-moves.ts';
import { zoneHooksOf } from '../division/zone-guard.ts';
import { createZoneState, firstDueMs, type ZoneState } from './zone-state.ts';
import type { Zone } from './zone.ts';
import { zonedFeatures } from './zoned-features.ts';

/** A sentence may quote a row's key, which can be long. */
const SENTENCE_MAX = 250;

const stored = withLaterTables(ofTables<ZoneState>(createZoneState), ({ rules, secrets }) => [rules, secrets]);
const { create, save, slices, load, undoLog } = withLaterTables(stored, ({ moving }) => [moving], 2);

export const zonesFeature: Feature<ZoneState> = {
  name: calls.ZONES,
  stockName: calls.ZONES,
  stockTraits: {
    personal: { edit: noteErased, showsNoPlay: true },
    divides: (features: readonly Feature[]) => zonedFeatures(features).zoned,
  },
  promise: 'regional',
  version: 1,
  needs: [],
  commands: {
    seal: command('service', calls.sealTile, (_state, args, context) => seal(zoneOf(context), args)),
    learn: command('service', calls.learnOwners, (_state, owners, context) => {
      learnOwners(zoneOf(context), owners);
      return done(null);
    }),
    claim: command('service', calls.claimPlayers, (_state, players, context) => {
      claimEach(zoneOf(context), realPlayers(players));
      return done(null);
    }),
    gather: command('service', calls.gatherPlayers, (_state, players, context) => {
      const zone = zoneOf(context);
      if (!realPlayers(players).every((player) => zone.has(player))) claim(zone, [realPlayers(players)]);
      return done(null);
    }),
    empty: command('service', calls.emptyZone, (_state, _none, context) => empty(zoneOf(context))),
  },
  queries: {
    standing: query('service', calls.zoneStanding, (_state, _none, context) => done(standingOf(zoneOf(context)))),
  },
  events: [taker(letterPiece, takePiece)],
  create,
  save,
  slices,
  load,
  undoLog,
  // The work that is due runs at the end of the entry: `entry-end.ts`.
  advance() {},
  due({ head, held, kept, pointers, erased }) {
    const { lettersMs, claimsMs, eventsMs } = head.get();
    const ofRows = Math.min(firstDueMs(held), firstDueMs(kept), firstDueMs(pointers), firstDueMs(erased));
    const dueMs = Math.min(ofRows, lettersMs ?? Infinity, claimsMs ?? Infinity, eventsMs ?? Infinity);
    return dueMs === Infinity ? undefined : dueMs;
  },
  [isIdle]: () => true,
};

function zoneOf(context: Pick<QueryContext, 'here'>): Zone {
  const zone = zoneHooksOf(context)?.zone;
  invariant(zone !== undefined, 'a log with $zones has its hooks');
  return zone as Zone;
}

function realPlayers(players: readonly number[]): readonly number[] {
  return [...new Set(players)].filter((player) => player > 0);
}

function standingOf(zone: Zone): calls.ZoneStanding {
  const { owners } = zone.head;
  const { kept, waiting, moving } = zone.state;
  const whys = kept.newest(calls.SENTENCES_MAX).flatMap(({ why }) => why || []);
  const left = [...(moving.size > 0 ? [calls.SENDS_PORTIONS] : []), ...(zone.isRegion ? [] : leftIn(zone))];
  return {
    owners,
    isEmpty: !zone.isRegion && left.length === 0,
    left: left.slice(0, calls.SENTENCES_MAX),
    kept: whys.map((why) => why.slice(0, SENTENCE_MAX).toWellFormed()),
    waiting: waiting.size,
  };
}
