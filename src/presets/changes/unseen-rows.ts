// Finds the parts of a change that only a look at a realm's rows could allow.
//
// `publish` asks if a realm is out of reach, or events are held up. The realm would refuse such a change on its return,
// or hide values that nobody has given up.
// This goes by the code alone, and assumes that every table has rows and every event is under way.
import type { EventShape } from '../../wire/events/events.ts';
import type { Form } from '../../wire/form.ts';
import { formOf, type Schema } from '../../wire/schema.ts';
import { type FormerState, isHandedOver, match } from '../../world/changes/handed-over.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isOwnFeature, traitsOf } from '../../world/core/stock-mark.ts';
import { columnFaults, takes } from '../../world/tables/changed-columns.ts';
import type { TablePair } from '../../world/tables/matched-tables.ts';
import { unnamedLossText } from '../../world/tables/renaming.ts';
import type { Table } from '../../world/tables/table.ts';
import { worldFeatures } from '../registry.ts';
import { isGeneratedFeature } from './feature-change.ts';

/**
 * Takes a studio's features before and after the change. Returns a sentence for each finding. If the trial sees all logs,
 * only events and owned rows count, because those may be under way.
 */
export function needsRows(
  formerOwn: readonly Feature[],
  nextOwn: readonly Feature[],
  seesAllLogs: boolean,
): readonly string[] {
  const [former, next] = [worldFeatures(formerOwn), worldFeatures(nextOwn)];
  const [before, after] = [emptyStates(former), emptyStates(next)];
  const ofFeature = (feature: Feature): readonly string[] => {
    const { name, promise } = feature;
    const heir = next.find((each) => each.name === name) ?? next.find(({ formerly }) => formerly === name);
    if (heir === undefined) {
      const mayHold = promise === 'regional' && traitsOf(feature).heldGoods !== undefined;
      return mayHold ? [`"${name}" may hold gold or items there, so keep it`] : [];
    }
    return isStudios(feature) && isHandedOver(feature, heir) ? tableFindings(before(feature), after(heir)) : [];
  };
  const logged = former.filter((feature) => !isConvergent(feature) && !(seesAllLogs && feature.promise === 'regional'));
  return [...new Set([...logged.flatMap(ofFeature), ...eventFindings(former, next)])];
}

/**
 * Finds what `next` can't read of the owned rows and events that `earlier` code has sent during a cut. They arrive
 * under the newest rules, and pass none of the publishes between. `former` is the code before `next`.
 */
export function needsFormerNames(
  earlierOwn: readonly Feature[],
  formerOwn: readonly Feature[],
  nextOwn: readonly Feature[],
): readonly string[] {
  const [earlier, former, next] = [worldFeatures(earlierOwn), worldFeatures(formerOwn), worldFeatures(nextOwn)];
  const [before, after] = [emptyStates(earlier), emptyStates(next)];
  const ofRows = earlier.filter(isStudios).flatMap((feature) => {
    const heir = next.find(({ name, formerly }) => [name, formerly].includes(feature.name));
    if (feature.promise !== 'linearizable' || heir === undefined || !isHandedOver(feature, heir)) return [];
    if (tableFindings(before(feature), after(heir)).length === 0) return [];
    return `owned rows of "${feature.name}" may be under way with an earlier file's columns, so keep each \`.was\`, \`removed\` and default`;
  });
  const [between, readers] = [takenEvents(former), takenEvents(next)];
  const ofEvents = takenEvents(earlier.filter(isStudios)).flatMap((sent) => {
    const [last, reader] = [between, readers].map((events) => events.find(({ name }) => name === sent.name));
    if (last === undefined || reader === undefined) return [];
    const isForgotten = (column: string): boolean => {
      const kept = sourceIn(last, reader, column);
      return kept !== undefined && sourceIn(sent, last, kept) !== sourceIn(sent, reader, column);
    };
    return [...unreadColumns(sent, reader), ...Object.keys(reader.fallbacks ?? {}).filter(isForgotten)].map(
      (column) =>
        `events ${sent.name} of an earlier file may be waiting, so "${column}" must keep its name, \`.was\` and default`,
    );
  });
  return [...ofRows, ...ofEvents];
}

/** Names the sent column from which the reader fills this one. */
function sourceIn(sent: EventShape<unknown>, reader: EventShape<unknown>, column: string): string | undefined {
  return [column, reader.fallbacks?.[column]?.was].find((name) => name && Object.hasOwn(sent.fallbacks ?? {}, name));
}

function takenEvents(features: readonly Feature[]): readonly EventShape<unknown>[] {
  return features
    .flatMap(({ events = [] }) => events.map(({ event }) => event))
    .filter(({ isShared }) => isShared === true);
}

function isStudios(feature: Feature): boolean {
  return isOwnFeature(feature) && !isGeneratedFeature(feature.name);
}

function emptyStates(features: readonly Feature[]): (feature: Feature) => FormerState {
  const states = new Map<string, unknown>();
  const stateOf = (feature: Feature): unknown => {
    if (states.has(feature.name)) return states.get(feature.name);
    const needed = features.filter(({ name }) => feature.needs.includes(name));
    const state: unknown = feature.create(new Map(needed.map((each) => [each.name, stateOf(each)])));
    states.set(feature.name, state);
    return state;
  };
  return (feature) => ({ feature, state: stateOf(feature) });
}

/** The hub has all rows of shared tables, so the trial has seen those. */
function tableFindings(former: FormerState, next: FormerState): readonly string[] {
  const isInRealms = ({ plan }: Table): boolean => former.feature.promise === 'regional' || plan.owner !== undefined;
  const { pairs, left, faults } = match(next, former, isInRealms);
  const isRemoved = ({ name }: Table): boolean =>
    next.feature.removed?.some((each) => partOf(each) === partOf(name)) === true;
  return [
    ...faults,
    ...left
      .filter((table) => isInRealms(table) && !isRemoved(table))
      .map(({ name }) => `${name} is gone. Put it back, or delete its rows with \`${partOf(name)}: removed\``),
    ...pairs.filter(({ source }) => isInRealms(source)).flatMap(columnFindings),
  ];
}

function partOf(table: string): string {
  return table.slice(table.indexOf('.') + 1);
}

/** The fields of an object that changes its shape are left to the log's own check. */
function columnFindings({ table, source, columns, dropped = [] }: TablePair): readonly string[] {
  const narrower = columns.filter(
    ({ source: from = '', fits, convert, schema }) =>
      fits === 'some' &&
      convert === undefined &&
      !isSameForm(formOf(schema), formOf(source.plan.columns[from] as Schema<unknown>)),
  );
  return [
    ...columnFaults(source.plan, table.plan, columns),
    ...narrower.map(({ path }) => `${path} allows fewer values, so keep its bounds`),
    ...dropped.flatMap(({ fate, from }) =>
      fate === 'removed' ? [] : unnamedLossText([source.name, ...from].join('.')),
    ),
  ];
}

function isSameForm(one: Form, other: Form): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** The events of a whole cut wait in the outboxes, and a log skips those that it can't read. */
function eventFindings(former: readonly Feature[], next: readonly Feature[]): readonly string[] {
  const [before, after] = [takenEvents(former.filter(isStudios)), takenEvents(next)];
  return before.flatMap((event) => {
    const { name } = event;
    const reader = after.find((each) => each.name === name);
    if (reader === undefined) return `events ${name} may be waiting, so keep their handler`;
    return unreadColumns(event, reader).map(
      (column) => `events ${name} may be waiting, so "${column}" must keep its bounds, or have a default if it's new`,
    );
  });
}

function unreadColumns(sent: EventShape<unknown>, reader: EventShape<unknown>): readonly string[] {
  const [from, to] = [formOf(sent.args), formOf(reader.args)];
  if (from.kind !== 'object' || to.kind !== 'object') return [];
  return Object.entries(to.fields).flatMap(([name, form]) => {
    const { was = name, hasDefault = false } = reader.fallbacks?.[name] ?? {};
    const source = from.fields[name] ?? from.fields[was];
    if (source === undefined) return hasDefault ? [] : name;
    return isSameForm(form, source) || takes(form, source) ? [] : name;
  });
}
