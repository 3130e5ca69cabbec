// Decides from samples of load when a region needs a further zone, and when it can give one up.
//
// `zone-balancer.ts` has one for each region that it leads. It's pure.
// Invariant: a merge leaves a load well below that of a split, and each change begins all counts again.

export const SAMPLE_MS = 5_000;
/** A log is busy from this share of a core on. That leaves time to split before players notice anything. */
export const BUSY_LOAD = 0.6;
export const CALM_LOAD = 0.4;
export const BUSY_MS = 30_000;
export const CALM_MS = 600_000;

export interface LogLoad {
  readonly log: number;
  /** The share of a core that the primary's node uses, for all its work. */
  readonly load: number;
  readonly players: number;
  /** A few players aren't the reason why their node is busy. */
  readonly isCrowd: boolean;
}

export interface RegionSample {
  readonly region: number;
  /** A log is missing while its primary doesn't answer. */
  readonly logs: readonly LogLoad[];
  /** With channels, a split relieves all logs. So no zone may go while any log is busy. */
  readonly sharesLoad: boolean;
}

export class LoadTrend {
  /** Since when each log has been so in every sample. */
  #busy: ReadonlyMap<LogLoad['log'], number> = new Map();
  #calm: ReadonlyMap<LogLoad['log'], number> = new Map();

  /** Returns the logs that have been busy for long, the busiest first, and the zones that fit into their region. */
  sample(
    { region, logs, sharesLoad }: RegionSample,
    nowMs: number,
  ): Readonly<Record<'busy' | 'calm', readonly LogLoad[]>> {
    const busy = logs.filter(({ load, isCrowd }) => isCrowd && load >= BUSY_LOAD).toSorted((a, b) => b.load - a.load);
    const own = logs.find(({ log }) => log === region);
    const room = own === undefined || (sharesLoad && busy.length > 0) ? 0 : CALM_LOAD - own.load;
    const calm = logs.filter((each) => each !== own && (each.players === 0 ? 0 : each.load) < room);
    [this.#busy, this.#calm] = [since(busy, this.#busy, nowMs), since(calm, this.#calm, nowMs)];
    return {
      busy: busy.filter(({ log }) => nowMs - (this.#busy.get(log) ?? nowMs) >= BUSY_MS),
      calm: calm
        .filter(({ log }) => nowMs - (this.#calm.get(log) ?? nowMs) >= CALM_MS)
        .toSorted((a, b) => a.load - b.load),
    };
  }

  /** The region's zones are changing, so the samples so far say nothing about them. */
  restart(): void {
    [this.#busy, this.#calm] = [new Map(), new Map()];
  }
}

function since(
  logs: readonly LogLoad[],
  before: ReadonlyMap<number, number>,
  nowMs: number,
): ReadonlyMap<number, number> {
  return new Map(logs.map(({ log }) => [log, Math.min(before.get(log) ?? nowMs, nowMs)]));
}
