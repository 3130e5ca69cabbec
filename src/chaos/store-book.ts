// Records a drill's calls to a studio's convergent and tunable features, as a history for the model `changes`.
//
// `own-player.ts` enters calls while they come; `own-drill.ts` has the lines written down when all is over, since
// only then it is known which changes an answer told of. A call of unknown fate stands in no line: what it did may
// be there or not.
import type { Topology } from '../services/topology/topology.ts';
import type { AckLevel } from '../wire/calls/levels.ts';
import type { Struck } from './nemesis.ts';
import type { NemesisName } from './schedule.ts';
import type { ReportedCall, StoreReplay } from './store-truth.ts';

const DISK_LOSSES: readonly NemesisName[] = ['older-folder', 'replace'];
/** More than a copy needs to be level once it hears the others again. */
const LEVEL_MS = 5_000;

export interface StoredCall extends ReportedCall {
  readonly kind: 'command' | 'query';
  readonly level: AckLevel;
  readonly askedMs: number;
  readonly answeredMs: number;
}

/** While a copy loses its disk, or gets an older one, and until it is level again. */
export interface Loss {
  readonly fromMs: number;
  readonly toMs: number;
}

/** When copies of regions, and what lies beside them, were on disks that were lost or put back. */
export function lossesAmong(
  struck: readonly Struck[],
  { nodes }: Pick<Topology, 'nodes'>,
  beganMs: number,
): readonly Loss[] {
  const hasCopies = (name: string): boolean => nodes.some((node) => node.kind === 'region' && node.name === name);
  return struck
    .filter(({ nemesis, nodes: hit }) => DISK_LOSSES.includes(nemesis) && hit.some(hasCopies))
    .map(({ fromMs, toMs }) => ({ fromMs: beganMs + fromMs, toMs: beganMs + toMs + LEVEL_MS }));
}

interface Event {
  readonly atMs: number;
  readonly isAnswer: boolean;
  readonly line: object;
}

export class StoreBook {
  readonly #calls: StoredCall[] = [];

  answered(call: StoredCall): void {
    this.#calls.push(call);
  }

  /** All times are by one clock, which began at `beganMs`. */
  lines(
    truth: StoreReplay,
    { losses, beganMs }: { readonly losses: readonly Loss[]; readonly beganMs: number },
  ): readonly object[] {
    const events = [...this.#calls.flatMap((call) => eventsOf(call, truth)), ...losses.flatMap(eventsOfLoss)];
    const inOrder = events.toSorted((a, b) => a.atMs - b.atMs || Number(a.isAnswer) - Number(b.isAnswer));
    const lines = inOrder.map(({ atMs, line }) => ({ ...line, time: Math.max(0, sinceMs(atMs, beganMs)) }));
    const time = Math.max(0, ...lines.map((line) => line.time));
    const ends = truth.ends.flatMap(({ feature: key, copy, changes }) => {
      const line = { process: 'observer', f: 'holds', key, time };
      return [
        { ...line, type: 'invoke', value: { copy, changes } },
        { ...line, type: 'ok' },
      ];
    });
    return [...lines, ...ends];
  }
}

/** None of a query that no node has written down. */
function eventsOf(call: StoredCall, truth: StoreReplay): readonly Event[] {
  const { process, f, kind, args, level, askedMs, answeredMs } = call;
  const changes = truth.reported(call) ?? (kind === 'command' ? [] : undefined);
  if (changes === undefined) return [];
  const line = { process, f, key: f.slice(0, f.lastIndexOf('.')) };
  return [
    { atMs: askedMs, isAnswer: false, line: { ...line, type: 'invoke', value: { [kind]: args, level } } },
    { atMs: answeredMs, isAnswer: true, line: { ...line, type: 'ok', value: { changes } } },
  ];
}

function eventsOfLoss({ fromMs, toMs }: Loss, place: number): readonly Event[] {
  const line = { process: `disk ${place}`, f: 'lost' };
  return [
    { atMs: fromMs, isAnswer: false, line: { ...line, type: 'invoke' } },
    { atMs: toMs, isAnswer: true, line: { ...line, type: 'ok' } },
  ];
}

/** To the microsecond, as far as clocks of processes go. */
function sinceMs(ms: number, beganMs: number): number {
  return Math.round((ms - beganMs) * 1_000) / 1_000;
}
