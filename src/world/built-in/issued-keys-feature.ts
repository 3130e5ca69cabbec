// Keeps a digest of each service key that `bluemarble access service-key` has issued, so that these keys outlast a drain.
//
// The feature joins the log of the group `world` with the first such key. `services/outside/issued-keys.ts` asks it.
import { readList } from '../../base/bytes.ts';
import { done, rejected } from '../../base/errors.ts';
import { hasKey, ISSUED_KEYS, noteKey } from '../../wire/staff/issued-keys.ts';
import { command, type Feature, query } from '../core/feature.ts';

/** Expired keys make room. Beyond this many, a key is refused here, and its command says so. */
export const ISSUED_KEYS_MAX = 10_000;

/** When each key ends, by its digest. */
type KeyEnds = Map<string, number>;

export const issuedKeysFeature: Feature<KeyEnds> = {
  name: ISSUED_KEYS,
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    note: command('service', noteKey, (keys: KeyEnds, { digest, endsAtMs }, { nowMs }) => {
      if (keys.has(digest)) return done(null);
      if (keys.size >= ISSUED_KEYS_MAX) for (const [each, endMs] of keys) if (endMs <= nowMs) keys.delete(each);
      if (keys.size >= ISSUED_KEYS_MAX) return rejected('too-many-keys');
      keys.set(digest, endsAtMs);
      return done(null);
    }),
  },
  queries: { has: query('service', hasKey, (keys: KeyEnds, digest) => done(keys.has(digest))) },
  create: () => new Map(),
  advance() {},
  due: () => undefined,
  save(keys, writer) {
    writer.varint(keys.size);
    for (const [digest, endsAtMs] of keys) noteKey.args.encode(writer, { digest, endsAtMs });
  },
  *load(reader) {
    const keys = readList(reader, () => noteKey.args.decode(reader));
    return new Map(keys.map(({ digest, endsAtMs }) => [digest, endsAtMs]));
  },
};
