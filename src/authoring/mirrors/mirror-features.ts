// Finds the mirrors of a world, and returns the features that keep them up to date.
//
// `world()` calls it. A world without a mirror gets no feature.
import { InvalidInputError } from '../../base/errors.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { Names } from '../core/names.ts';
import type { SomeFeature } from '../core/plan.ts';
import { atlasesIn } from '../maps/world-maps.ts';
import { copiesFeature } from './copies-feature.ts';
import { SOURCES_MAX } from './copies.ts';
import { economyCopiesIn, type Mirrorable, mirroredIn, type MirrorSource } from './mirror-source.ts';
import { senderFeature } from './sender-feature.ts';

export interface MirrorFeatures {
  /** These come before the features with mirrors. */
  readonly copies: readonly Feature[];
  /** These come after their sources. */
  readonly senders: readonly Feature[];
}

/** Throws `InvalidInputError` for a mirror that the world can't keep. */
export function mirrorFeatures(features: Readonly<Record<string, SomeFeature>>, names: Names): MirrorFeatures {
  const mirrors = Object.entries(features).flatMap(([name, { guarantee, parts }]) =>
    mirroredIn(parts).map((source) => {
      if (guarantee === 'regional') return { source, sender: source.senderIn(names, name) };
      throw new InvalidInputError(`"${name}" is ${guarantee} and has a mirror: only regional features have mirrors`);
    }),
  );
  for (const source of sourcesForChannels(Object.values(features)))
    mirrors.push({ source, sender: source.senderIn(names, 'channels') });
  const inEconomy = Object.values(features).flatMap(({ guarantee, parts }) =>
    guarantee === 'linearizable' ? economyCopiesIn(parts) : [],
  );
  const ofEconomy = [...new Set(inEconomy)].flatMap((copy) => copy.features());
  if (mirrors.length === 0) return { copies: ofEconomy, senders: [] };
  const senders = new Map(mirrors.map(({ sender }) => [sender.name, sender]));
  if (senders.size > SOURCES_MAX)
    throw new InvalidInputError(`the world mirrors ${senders.size} sources: merge tables until it has ${SOURCES_MAX}`);
  const owned = mirrors.flatMap(({ sender }) => (sender.isOwned === true ? [sender.name] : []));
  const copies = copiesFeature(new Map(mirrors.map(({ source, sender }) => [source, sender.name])), owned);
  return {
    copies: [copies as Feature, ...ofEconomy],
    senders: Array.from(senders.values(), senderFeature) as readonly Feature[],
  };
}

/** Channels keep companions together, even if no rule reads their mirror. */
function sourcesForChannels(
  features: readonly (SomeFeature & Partial<Mirrorable<unknown>>)[],
): readonly MirrorSource[] {
  if (!features.some(({ parts }) => atlasesIn(parts).some(({ channels }) => channels !== undefined))) return [];
  return features.flatMap(({ '~mirror': source }) => (source?.companionsIn === undefined ? [] : [source]));
}
