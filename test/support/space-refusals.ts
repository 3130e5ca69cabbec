// Every refusal of the features for things, creatures and places.
import type { Place } from '../../src/wire/calls/calls.ts';
import { TURN, turnsOf } from '../../src/wire/space/turns.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { avatars } from '../../src/stock/avatars.ts';
import { forges } from '../../src/demo/forges.ts';
import { spawns } from '../../src/system/spawns.ts';
import { wilds } from '../../src/demo/wilds.ts';
import type { Table } from '../../src/world/tables/table.ts';
import { NOWHERE } from './entry-context.ts';
import type { Seen } from './seen-refusals.ts';

const HERE = { lat: 0, lon: 0 };
const AWAY = { lat: 900, lon: 0 };

export function refuseInSpace(seen: Seen): void {
  refuseWilds(seen);
  refuseForges(seen);
  refuseSpawns(seen);
  refuseAvatars(seen);
}

function refuseWilds(seen: Seen): void {
  const state = wilds.create(new Map());
  const [finds, beasts, , players] = state.tables as readonly Table[];
  const place = { ...HERE, up: 0 };
  for (const id of [1, 2]) finds?.insert({ id, place, kind: 'herb', until: 9 });
  for (const [id, kind] of [
    [11, 'wolf'],
    [12, 'guard'],
  ])
    beasts?.insert({ id, kind, place, health: 8, turnsAt: null, until: 9 });
  const [ann, down, quick] = [1, 2, 3];
  players?.insert({ player: down, health: 0, atMs: 9, strikesAtMs: 0 });
  players?.insert({ player: quick, health: 100, atMs: 0, strikesAtMs: 9 });
  state.undoLog.commit();
  const apply = (
    call: string,
    player: number,
    args: unknown,
    o: { at?: Place | undefined; isLinked?: boolean } = {},
  ): void => {
    const { at = HERE, isLinked = true } = o;
    seen.apply(wilds as Feature, call, {
      state,
      args,
      player,
      isLinked,
      context: 'at' in o && o.at === undefined ? {} : { at },
    });
  };
  apply('pick', ann, { find: 9 });
  apply('pick', ann, { find: 1 }, { at: AWAY });
  // Nothing is undone outside of a log, so that this one is gone.
  apply('pick', ann, { find: 2 }, { isLinked: false });
  for (const player of [down, ann]) apply('pick', player, { find: 1 });
  for (const beast of [9, 12, 11]) apply('strike', ann, { beast });
  apply('strike', ann, { beast: 11 }, { at: AWAY });
  for (const player of [down, quick]) apply('strike', player, { beast: 11 });
  apply('descend', ann, { lair: null }, { at: undefined });
  apply('descend', ann, { lair: 99 });
  for (const player of [down, ann]) apply('descend', player, { lair: null });
  apply('descend', ann, { lair: 99 });
  apply('ascend', 4, null);
  apply('ascend', ann, null);
  Object.defineProperty(state.parts['lairs'], 'count', { value: 1_000 });
  apply('descend', quick, { lair: null });
  seen.serve('wilds.grow', { finds: [], beasts: [] });
  seen.serve(`wilds.${TURN}`, turnsOf([]));
  seen.query(1, 'wilds.mine');
  seen.query(0, 'wilds.keptAt', { player: 1, place: HERE });
}

function refuseForges(seen: Seen): void {
  const state = forges.create(new Map());
  const apply = (call: string, args: unknown, isLinked: boolean = true): void =>
    seen.apply(forges as Feature, call, { state, args, player: 1, isLinked, context: { at: HERE } });
  const spear = { tool: 'spear', items: [1, 2] };
  apply('make', spear);
  apply('build', { place: HERE });
  for (const isLinked of [false, true]) apply('make', spear, isLinked);
  for (const forge of [99, 1]) apply('remove', { forge });
  Object.defineProperty(state.parts['forges'], 'count', { value: 10_000 });
  apply('build', { place: HERE });
}

function refuseSpawns(seen: Seen): void {
  const state = spawns.create(new Map());
  const set = (isHere: boolean): void => {
    const here = { ...NOWHERE, holds: () => isHere };
    seen.apply(spawns as Feature, 'set', {
      state,
      args: { name: 'harbour', place: HERE, metres: 5 },
      context: { here },
    });
  };
  for (const isHere of [false, true]) set(isHere);
  for (let count = 0; count < 2; count++) seen.apply(spawns as Feature, 'remove', { state, args: { name: 'harbour' } });
  Object.defineProperty(state.parts['points'], 'count', { value: 1_000 });
  set(true);
  seen.query(1, 'spawns.all');
  seen.query(0, 'spawns.appearsAt', { place: HERE });
}

function refuseAvatars(seen: Seen): void {
  const state = avatars.create(new Map());
  const looks = { cloak: 0, mount: '', title: null, height: 0, facing: 0, pose: 'stands' };
  const look = (): void => seen.apply(avatars as Feature, 'look', { state, args: looks, player: 1 });
  look();
  seen.query(1, 'avatars.mine');
}
