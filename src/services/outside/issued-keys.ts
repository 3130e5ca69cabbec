// Records the service keys that an operator issues, and recognizes them after a drain has ended their signatures.
//
// `outside-calls.ts` calls it. Such a key has a secret and the log only its digest, so no folder can make it again.
import { done, InvalidInputError, type Outcome } from '../../base/errors.ts';
import { HAS_KEY, hasKey, ISSUED_KEYS, NOTE_KEY, noteKey } from '../../wire/staff/issued-keys.ts';
import { ISSUED_KEYS_MAX } from '../../world/built-in/issued-keys-feature.ts';
import { joinRules, RULES_JOIN } from '../../world/core/feature-versions.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { askWorldGroup } from '../changes/topology-log.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { refused } from './refusals.ts';
import { claimOfKey, type ServiceKey } from './service-key.ts';

const AGAIN_MS = 250;
const JOIN = { name: RULES_JOIN, shape: joinRules };
const NOTE = { name: NOTE_KEY, shape: noteKey };
const HAS = { name: HAS_KEY, shape: hasKey };

export class IssuedKeys {
  readonly #setting: NodeSetting;
  readonly #route: AskingRoute;
  /** The digests that the log has confirmed. */
  readonly #known = new Set<string>();

  constructor(setting: NodeSetting, route: AskingRoute) {
    this.#setting = setting;
    this.#route = route;
  }

  async note(args: unknown): Promise<Outcome<unknown>> {
    try {
      const key = noteKey.args.parse(args, 'args');
      const joined = await askWorldGroup(this.#way, 'command', JOIN, ISSUED_KEYS);
      return joined.kind === 'done' ? await askWorldGroup(this.#way, 'command', NOTE, key) : joined;
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return refused('bad-arguments', cause.message);
    }
  }

  /** The value is `undefined` unless the log has this key. */
  async find(text: string): Promise<Outcome<ServiceKey | undefined>> {
    const { secrets } = this.#setting.ports;
    const [claim, digest] = [claimOfKey(secrets, text), secrets.digest(text)];
    if (claim === undefined || this.#known.has(digest)) return done(claim);
    const found = await askWorldGroup(this.#way, 'query', HAS, digest);
    // A log that the feature hasn't joined rejects the query.
    if (found.kind === 'rejected' || (found.kind === 'done' && !found.value)) return done(undefined);
    if (found.kind !== 'done') return { kind: 'unavailable', retryAfterMs: AGAIN_MS };
    if (this.#known.size >= ISSUED_KEYS_MAX) this.#known.clear();
    this.#known.add(digest);
    return done(claim);
  }

  get #way(): Parameters<typeof askWorldGroup>[0] {
    return { topology: () => this.#setting.topology, route: () => this.#route };
  }
}
