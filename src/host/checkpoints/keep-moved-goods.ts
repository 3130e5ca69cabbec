// Brings a restored state in line with the goods that stock features have moved to or from other logs since.
//
// `restoring.ts` calls it before it saves the state. All copies get the result, so no entry records it.
import { openEvent } from '../../wire/events/events.ts';
import type { RunningFeature } from '../../world/running-features.ts';
import { readable } from '../../world/replies.ts';
import { traitsOf } from '../../world/stock-mark.ts';
import { eventStateIn } from './later-exchanges.ts';

/** `bodies` are the stock events between the two states. */
export function keepMovedGoods(
  restored: readonly RunningFeature[],
  newest: readonly RunningFeature[],
  bodies: readonly Uint8Array[],
): void {
  const byName = Map.groupBy(bodies, nameOf);
  const carriers = new Set<string>();
  for (const { feature, state } of restored) {
    const { outlivesRestore } = traitsOf(feature);
    const later = newest.find((part) => part.feature.stockName === feature.name && part.feature.name === feature.name);
    if (outlivesRestore === undefined || later === undefined) continue;
    outlivesRestore.keep(state, later.state, ({ name, args }) =>
      (byName.get(name) ?? []).map((body) => args.decode(openEvent(body).args)),
    );
    for (const { name } of outlivesRestore.events) carriers.add(name);
  }
  const waiting = eventStateIn(newest)?.outboxes;
  if (waiting !== undefined) eventStateIn(restored)?.outboxes.takeOver(waiting, (body) => carriers.has(nameOf(body)));
}

function nameOf(body: Uint8Array): string {
  return readable(body, openEvent)?.name ?? '';
}
