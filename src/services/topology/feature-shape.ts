// Whether something is a feature at all: a list of features comes out of a person's module, unchecked.
//
// `feature-faults` asks, and looks further at what is one.
import { ackLevels } from '../../wire/calls/levels.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isIdle } from '../../world/core/idle-promise.ts';

const CALLERS: readonly unknown[] = ['player', 'service', 'operator'];
const LEVELS: readonly unknown[] = [undefined, ...ackLevels];

const DUTIES = ['create', 'advance', 'after', 'due', 'save', 'load', 'slices'] as const;

type Fields = Readonly<Record<string, unknown>>;

/** What keeps it from being a feature: all that is missing or of another kind. */
export function lacksOf(value: unknown): readonly string[] {
  if (!isRecord(value)) return ['all that a feature has'];
  const { version, needs, events, slices } = value;
  const duties = ['create', 'advance', 'save', 'load'].filter((duty) => !isFunction(value[duty]));
  return [
    ...['name', 'promise'].filter((field) => typeof value[field] !== 'string').map((field) => `a ${field}`),
    ...(Number.isSafeInteger(version) && Number(version) >= 0 ? [] : ['a version, an integer from 0']),
    ...(Array.isArray(needs) && needs.every(isText) ? [] : ['a list of needs, each a name']),
    ...callLacks('commands', value['commands'], isCommand),
    ...callLacks('queries', value['queries'], (call) => isCall(call) && isFunction(call['read'])),
    ...(events === undefined || (Array.isArray(events) && events.every(isTaker))
      ? []
      : ['a list of events, each made by taker()']),
    ...duties.map((duty) => `a function ${duty}`),
    ...(slices === undefined || isFunction(slices) ? [] : ['a function slices, or none']),
  ];
}

export function isFeature(value: unknown): value is Feature {
  return lacksOf(value).length === 0;
}

/** All functions of a feature that would answer with a promise, by what they do. */
export function asyncIn(feature: Feature): readonly string[] {
  const { commands, queries, events = [], migrate = {} } = feature;
  const functions: readonly (readonly [string, unknown])[] = [
    ...Object.entries(commands).map(([name, { apply }]) => [`command "${name}"`, apply] as const),
    ...Object.entries(queries).map(([name, { read }]) => [`query "${name}"`, read] as const),
    ...events.map(({ event, take }) => [`taker of "${event.name}"`, take] as const),
    ...Object.entries(migrate).map(([version, work]) => [`migrate[${version}]`, work] as const),
    ...DUTIES.map((duty) => [duty, feature[duty]] as const),
    ['isIdle', feature[isIdle]],
  ];
  return functions.filter(([, work]) => isAsync(work)).map(([what]) => what);
}

function isAsync(work: unknown): boolean {
  return isFunction(work) && /^Async/.test(Object.prototype.toString.call(work).slice('[object '.length));
}

/** Of whatever has one. */
export function nameOf(value: unknown): unknown {
  return isRecord(value) ? value['name'] : undefined;
}

function callLacks(kind: string, calls: unknown, isWhole: (call: Fields) => boolean): readonly string[] {
  if (!isRecord(calls)) return [`an object of ${kind}`];
  return Object.entries(calls)
    .filter(([, call]) => !isRecord(call) || !isWhole(call))
    .map(([name]) => `a whole description of "${name}" in ${kind}`);
}

function isCommand(call: Fields): boolean {
  return isCall(call) && isFunction(call['apply']) && LEVELS.includes(call['ack']);
}

/** As `command` and `query` make it. */
function isCall({ by, args, value }: Fields): boolean {
  return CALLERS.includes(by) && isSchema(args) && isSchema(value);
}

function isTaker(value: unknown): boolean {
  if (!isRecord(value) || !isRecord(value['event'])) return false;
  const { name, args } = value['event'];
  return isText(name) && isSchema(args) && isFunction(value['take']);
}

function isSchema(value: unknown): boolean {
  return isRecord(value) && ['parse', 'encode', 'decode'].every((duty) => isFunction(value[duty]));
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isFunction(value: unknown): boolean {
  return typeof value === 'function';
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}
