// Reads and checks the heads of a log's saved features: their names, versions and code.
//
// `parts.ts` calls it while it loads a log.
import type { ByteReader } from '../base/bytes.ts';
import { CorruptionError } from '../base/errors.ts';
import { EVENTS } from './events.ts';
import type { FeatureRegistry, FeatureVersion } from './feature-versions.ts';
import type { Feature } from './feature.ts';

const NAME_MAX = 64;
const CODE_MAX = 64;

export function foundedHead(
  reader: ByteReader,
  { founding }: FeatureRegistry,
): { featureVersion: FeatureVersion; since: number } {
  const name = reader.text(NAME_MAX);
  const version = reader.varint();
  const founder = founding.find((each) => each.name === name);
  const featureVersion = founder ?? { name, version, code: '', isAsleep: false };
  if (featureVersion.version !== version) {
    const expected = `${name} version ${featureVersion.version}`;
    throw new CorruptionError(`${name} version ${version} is saved where ${expected} must be`);
  }
  return { featureVersion, since: 0 };
}

export function changedHead(reader: ByteReader): { featureVersion: FeatureVersion; since: number } {
  const featureVersion = { name: reader.text(NAME_MAX), version: reader.varint(), code: reader.text(CODE_MAX) };
  return { featureVersion: { ...featureVersion, isAsleep: false }, since: reader.varint() };
}

/** Nothing of what the log began with is missing, and nothing stands there besides. */
export function mustBeWhole(
  parts: readonly { readonly feature: Feature; readonly featureVersion: FeatureVersion }[],
  rules: FeatureRegistry,
): void {
  const hasEvents = parts.some(({ feature }) => feature.events !== undefined);
  const expected = [...rules.founding.map(({ name }) => name), ...(hasEvents ? [EVENTS] : [])];
  const found = parts.map(({ featureVersion }) => featureVersion.name);
  if (found.join() === expected.join()) return;
  throw new CorruptionError(`the features ${found.join(', ')} are saved, ${expected.join(', ')} are expected`);
}
