// Keeps the places that regional rules save from leading into another instance or channel, wherever they are kept.
//
// A closing map clears the columns that `placed-columns.ts` names. It can't find places in lists, objects and other logs.
// So those get a stamp (`world/maps/place-stamps.ts`) when a rule writes or sends them. `world-maps.ts` adds the hooks.
import type { Form } from '../../wire/form.ts';
import { formOf } from '../../wire/schema.ts';
import type { Spot } from '../../wire/spot.ts';
import { isOutdated, isStamped, onOriginal, stamped } from '../../world/maps/place-stamps.ts';
import type { PlotRegister } from '../../world/maps/plot-register.ts';
import { cornerOf, plotAt } from '../../world/terrain/plot-grid.ts';
import type { Row } from '../core/rows.ts';
import type { NewState } from '../core/state-extension.ts';
import type { Table } from '../core/table.ts';
import { mayKeepOriginal, placedColumnsOf } from './placed-columns.ts';

type Change = (place: Spot) => Spot;

const formsWithPlaces = new WeakMap<Form, boolean>();

export function stampSavedPlaces(register: PlotRegister, { tables, call }: NewState): void {
  const stamp: Change = (place) => stamped(register, place, call.nowMs);
  call.stampPlaces = (form, value) => withPlaces(form, value, stamp);
  call.isGone = (place) => isOutdated(register, place as Spot | undefined);
  for (const { table, views } of tables) {
    const changes = changesFor(register, table, stamp);
    if (changes.length === 0) continue;
    const keepPlaces = (given: Row): Row => {
      let row = given;
      for (const { name, change } of changes) {
        const value = change(given[name]);
        if (value !== given[name]) row = { ...row, [name]: value };
      }
      return row;
    };
    for (const view of views) Object.assign(view, { keepPlaces, isGone: call.isGone });
  }
}

function changesFor(register: PlotRegister, table: Table, stamp: Change) {
  const placed = placedColumnsOf(table);
  const cleared = placed === undefined ? [] : [placed.place, ...placed.morePlaces];
  return Object.entries(table.columns).flatMap(([name, column]) => {
    const form = formOf(column['~column'].kept);
    if (!hasPlaces(form)) return [];
    if (!cleared.includes(name)) return [{ name, change: (value: unknown) => withPlaces(form, value, stamp) }];
    const isThing = name === placed?.place && !mayKeepOriginal(table);
    const change = (value: unknown): unknown =>
      isStamped(value as Spot) ? forClearedColumn(register, value as Spot, isThing) : value;
    return [{ name, change }];
  });
}

/** A column that closing maps clear needs no stamp. But an outdated place must not put its row on the plot's next map. */
function forClearedColumn(register: PlotRegister, place: Spot, isThing: boolean): Spot {
  if (!isOutdated(register, place)) return { ...place, way: null };
  const anyChannel = onOriginal(register, place);
  const original = anyChannel && register.at(anyChannel);
  if (anyChannel === undefined || original === undefined) return { ...place, ...cornerOf(plotAt(place)) };
  return isThing ? { ...place, ...register.firstChannelOf(original).spotFromPlotOf(place), way: null } : anyChannel;
}

/** It leaves values alone that don't fit the form, because the schema refuses those with a sentence. */
function withPlaces(form: Form, value: unknown, change: Change): unknown {
  if (typeof value !== 'object' || value === null || !hasPlaces(form)) return value;
  if (form.kind === 'optional') return withPlaces(form.of, value, change);
  if (form.kind === 'list')
    return Array.isArray(value) ? value.map((each) => withPlaces(form.of, each, change)) : value;
  if (form.kind !== 'object') return change(value as Spot);
  const fields = Object.entries(value).map(([name, each]) => {
    const inner = Object.hasOwn(form.fields, name) ? form.fields[name] : undefined;
    return [name, inner === undefined ? each : withPlaces(inner, each, change)];
  });
  return Object.fromEntries(fields);
}

function hasPlaces(form: Form): boolean {
  if (form.kind === 'any') return form.layout === 'place';
  if (form.kind === 'optional' || form.kind === 'list') return hasPlaces(form.of);
  if (form.kind !== 'object') return false;
  const known = formsWithPlaces.get(form) ?? Object.values(form.fields).some(hasPlaces);
  formsWithPlaces.set(form, known);
  return known;
}
