// Calculates with spans of moments.
//
// The catalog uses it to find the moments that several logs share.

/** A span includes both of its moments. */
export interface MomentSpan {
  readonly from: number;
  readonly to: number;
}

export type Spans = readonly MomentSpan[];

export function hasMoment(spans: Spans, moment: number): boolean {
  return spans.some(({ from, to }) => from <= moment && moment <= to);
}

/** Returns the moments that all of these lists have. No list may overlap itself. */
export function sharedBy(...lists: readonly Spans[]): Spans {
  return coveredBy(lists.length, lists.flat());
}

/** Returns the moments that lie in at least `count` of these spans. */
export function coveredBy(count: number, spans: Spans): Spans {
  const steps = new Map<number, number>();
  for (const { from, to } of spans) {
    if (from > to) continue;
    steps.set(from, (steps.get(from) ?? 0) + 1).set(to + 1, (steps.get(to + 1) ?? 0) - 1);
  }
  const covered: MomentSpan[] = [];
  let [depth, from] = [0, 0];
  for (const [moment, step] of [...steps].toSorted(([a], [b]) => a - b)) {
    if (depth < count) from = moment;
    else if (depth + step < count) covered.push({ from, to: moment - 1 });
    depth += step;
  }
  return covered;
}
