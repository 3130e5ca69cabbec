// Reports the errands that wait for a stock feature which the world doesn't list.
//
// `view.ts` calls it for `status`. It's pure.
import type { StoreStatus } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { count } from '../core/lines.ts';

export function waitingErrands(copies: readonly Pick<StoreStatus, 'unlisted'>[]): readonly TroubleView[] {
  const features = new Set(copies.flatMap(({ unlisted = {} }) => Object.keys(unlisted)));
  return [...features].map((feature) => {
    // Every copy holds all errands.
    const most = Math.max(...copies.map(({ unlisted }) => unlisted?.[feature] ?? 0));
    const text =
      `the store holds ${count(most, 'errand')} for the stock feature "${feature}", so players may be missing gold or ` +
      `items. Add \`${feature}\` to \`stock\` in the world file, take it out of \`retired\`, and publish the file`;
    return { node: 'store', about: `errands for ${feature}`, text, times: 1, lastsMs: 0 };
  });
}
