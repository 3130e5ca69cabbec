// Makes one value for each player in a stock feature the source of a mirror, such as their name.
import { SENDER_PREFIX } from '../../wire/events/mirrors.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { MirrorSource, SourceRows } from './mirror-source.ts';

/** Regions keep the values as JSON, so their form must never change. */
export function mirroredValue<Value>(
  feature: string,
  open: (state: FeatureState) => SourceRows,
): MirrorSource<{ of(player: number): Value | null }> {
  return {
    senderIn() {
      const name = `${SENDER_PREFIX}${feature}`;
      return { name, needs: [feature], open: (needed) => open(needed.get(feature) as FeatureState) };
    },
    read: (value) => value,
    understands: () => true,
    methods: (valueOf) => ({ of: (player) => (valueOf(player) as Value | undefined) ?? null }),
  };
}
