// Says for several features of a log when each has last changed.
//
// `feature-reads.ts` answers `LAST_CHANGES` with it. One such read spares a node the `$news` of all features that stood still.
import { done, InvalidInputError } from '../../base/errors.ts';
import { ANY_TOPIC, LAST_CHANGES, NEWS, type News } from '../../wire/clients/live-news.ts';
import type { QueryContext } from '../core/feature.ts';
import { argsOf, refusal, valueReply } from '../core/replies.ts';
import type { RunningFeatures } from '../core/running-features.ts';

export function lastChangesReply(args: Uint8Array, parts: RunningFeatures, context: QueryContext): Uint8Array {
  const order = context.order ?? 0;
  const calls = argsOf(LAST_CHANGES.shape.args, args);
  if (calls instanceof InvalidInputError) return refusal('invalid-input', order, calls.message);
  const changes = calls.map((name) => {
    const found = name.endsWith(`.${NEWS}`) ? parts.query(name) : undefined;
    const read = found?.call.read(found.part.state, { after: order, topics: [ANY_TOPIC] }, context);
    if (read?.kind !== 'done') return null;
    const { beganAt, topics } = read.value as News;
    return { beganAt, changedAt: topics[0]?.allAt ?? order };
  });
  return valueReply(LAST_CHANGES.shape.value, done(changes), order);
}
