// Turns the planet's counts and calls into the rows of its tables.
import { shardsOf } from '../../src/services/topology/homes.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import type { RealmPlan } from '../../src/wire/topology/realms.ts';
import { prove } from '../proof.ts';
import type { Row } from '../spread.ts';
import { type Counted, NO_LOG, sumOf, type Work } from './log-counts.ts';
import type { Call } from './play.ts';

const [ATTACK, LOOT] = ['field.attack', 'field.pick'];
const CALLS_SHOWN = 3;
/** Timers and renewals take a few entries meanwhile. A change across zones takes more than one in each log. */
const STRAY_SHARE_MAX = 0.1;

/** The work of each log during a stretch of virtual time. */
export interface Stretch extends Counted {
  readonly seconds: number;
}

/**
 * Shows each log's work for one of `units`, less what the log does without players. A count can fall below 0, because
 * a busy link needs fewer heartbeats.
 */
export function logRows(topology: Topology, busy: Stretch, idle: Stretch, units: number): Row[] {
  return [...logNames(topology)].map(([log, name]) => {
    const [work, idleWork] = [busy.work.get(log), idle.work.get(log)];
    const added = (read: (work: Work) => number): number =>
      ((work ? read(work) : 0) - ((idleWork ? read(idleWork) : 0) * busy.seconds) / idle.seconds) / units;
    const calls = [...(work?.entries.keys() ?? [])]
      .map((call) => ({ call, count: added(({ entries }) => entries.get(call) ?? 0) }))
      .filter(({ count }) => count > 0)
      .sort((a, b) => b.count - a.count);
    const counts = {
      entries: shown(added(({ entries }) => sumOf(entries.values()))),
      queries: shown(added(({ queries }) => queries)),
      messages: shown(added(({ messages }) => messages)),
    };
    const frequent = calls.slice(0, CALLS_SHOWN).map(({ call, count }) => `${call} ${shown(count)}`);
    return { log: name, ...counts, 'most frequent entries': frequent.join(', ') };
  });
}

/** Throws if another log has worked for the map changes. `busy.value` is their number. */
export function mustStayIn(log: number, busy: Stretch & { readonly value: number }, idle: Stretch): void {
  for (const [other, { entries }] of busy.work) {
    const idleEntries = sumOf(idle.work.get(other)?.entries.values() ?? []) * Math.ceil(busy.seconds / idle.seconds);
    const isQuiet = other === log || sumOf(entries.values()) <= idleEntries + Math.ceil(busy.value * STRAY_SHARE_MAX);
    prove(isQuiet, `map changes in log ${log} took entries in log ${other}: ${[...entries].join(' ')}`);
  }
}

/** Throws unless each realm has attacked and looted. */
export function latencyRows(realms: readonly RealmPlan[], calls: readonly Call[]): Row[] {
  return realms.map((realm) => {
    const cells = (name: string, title: string): Row => {
      const times = doneMs(callsOf(calls, realm, name)).sort((a, b) => a - b);
      prove(times.length > 0, `no ${name} was done in ${realm.name}. Give the run more players or seconds`);
      return {
        [`${title}, ms`]: String(times[Math.floor(times.length / 2)]),
        [`${title}, done`]: String(times.length),
      };
    };
    return { realm: realm.name, ...cells(ATTACK, 'attack'), ...cells(LOOT, 'loot') };
  });
}

/** Throws unless each realm has tried to attack. Call it before the repair, which lets waiting calls succeed. */
export function cutRows(realms: readonly RealmPlan[], calls: readonly Call[]): Row[] {
  return realms.map((realm) => {
    const attacks = callsOf(calls, realm, ATTACK);
    prove(attacks.length > 0, `nobody in ${realm.name} attacked during the cut. Give the run more players`);
    const [done, rejected] = [countOf(attacks, 'done'), countOf(attacks, 'rejected')];
    const cells = { done, 'rejected by a rule': rejected, 'failed or waiting': attacks.length - done - rejected };
    return {
      realm: realm.name,
      ...Object.fromEntries(Object.entries(cells).map(([name, count]) => [name, `${count}`])),
    };
  });
}

export function countOf(calls: readonly Call[], kind: 'done' | 'rejected'): number {
  return calls.filter(({ end }) => end?.kind === kind).length;
}

function callsOf(calls: readonly Call[], realm: RealmPlan, name: string): readonly Call[] {
  return calls.filter((call) => call.realm === realm.name && call.name === name);
}

function doneMs(calls: readonly Call[]): number[] {
  return calls.flatMap(({ end }) => (end?.kind === 'done' ? end.afterMs : []));
}

function logNames(topology: Topology): ReadonlyMap<number, string> {
  const [hub] = shardsOf(topology);
  const { groups, regions } = topology;
  return new Map([
    ...groups.map(({ number, name }) => [number, number === hub?.number ? `hub ${name}` : name] as const),
    ...regions.map(
      ({ number, name, zoneOf }) => [number, `${zoneOf === undefined ? 'region' : 'zone'} ${name}`] as const,
    ),
    [NO_LOG, 'no log'],
  ]);
}

/** Quiet logs need four decimals. */
export function shown(count: number): string {
  return String(Number(Number(count.toFixed(4)).toPrecision(3)));
}
