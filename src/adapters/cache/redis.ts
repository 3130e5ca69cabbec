// The cache in Redis Cluster, or Valkey, and the driver `ioredis` beside BlueMarble.
//
// `host/node/node-engines.ts` opens it where a topology names it. Replication there is asynchronous, and a master that is cut off takes
// writes that are lost later: so a value bears its place, and a script refuses an older one where it lies.
// Source: Redis cluster specification, "Write safety"; `base/pace` for the limits.
import type { Cluster } from 'ioredis';
import { parseEngineAddress } from '../../base/engine-address.ts';
import type { Pace } from '../../base/pace.ts';
import type { Cache, CachedValue, EngineAnswer } from '../../runtime/ports.ts';
import { engineTls, type FaultyFiles, missingDriver, reasonOf, parseOrFailStart } from '../node/keys/engine-tls.ts';
import { RedisTls } from './redis-tls.ts';

/** Who waits for the cache waits no longer than this. */
const ANSWER_MS_MAX = 150;
const RECONNECT_MS_MAX = 2_000;
/** How often the cluster is looked at, whether anybody uses it or not. */
const LOOK_MS = 2_000;
/** So many looks in a row may fail: a busy machine is slow. */
const MISSES_MAX = 3;
/** Of each look: they lie on all masters of a cluster, or most. */
const LOOK_KEYS = 16;
/** The first whose scripts may write after they have read the time. */
const VERSION_MIN = 5;
const SEPARATOR = ' ';

/** KEYS: the value; ARGV: place, value, ms. A value begins with its place. */
const PUT = `
local old = redis.call('GET', KEYS[1])
if old and tonumber(string.match(old, '^%d+')) > tonumber(ARGV[1]) then return 0 end
redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. ARGV[2], 'PX', ARGV[3])
return 1`;

/** KEYS: the limit; ARGV: every ms, burst. Time is that of the server, which is one for all gateways. */
const CHARGE = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local paid = tonumber(redis.call('GET', KEYS[1]) or 0)
local early = paid - ARGV[1] * (ARGV[2] - 1) - now
if early > 0 then return early end
paid = math.max(paid, now) + ARGV[1]
redis.call('SET', KEYS[1], string.format('%.0f', paid), 'PX', paid - now)
return 0`;

interface Scripted extends Cluster {
  bmPut(key: string, place: number, value: string, forMs: number): Promise<number>;
  bmCharge(key: string, everyMs: number, burst: number): Promise<number>;
}

/**
 * Opens a cache in Redis Cluster at `redis://HOST:PORT,HOST:PORT`, or `rediss://` for TLS. List some of the cluster's
 * nodes. Keys start with `prefix`. Throws `StartError` if the address is invalid or `ioredis` isn't installed. It also
 * throws for unusable TLS files, unless `faulty` is `awaited`.
 */
export async function openRedisCache(address: string, prefix: string, faulty: FaultyFiles = 'refused'): Promise<Cache> {
  const found = parseOrFailStart(() => parseEngineAddress('redis', address));
  const files = engineTls(found, faulty);
  const { AbstractConnector, Cluster: Opened } = await import('ioredis').catch(
    missingDriver('ioredis', 'A world with Redis'),
  );
  const { user: username, password, servers } = found;
  const tls = files && new RedisTls(files, servers);
  const cluster = new Opened([...servers], {
    keyPrefix: `${prefix}/`,
    // What can't be asked now is not asked later.
    enableOfflineQueue: false,
    // It asks for what a user may not have to know; `#look` tries what the cache needs.
    enableReadyCheck: false,
    clusterRetryStrategy: (times) => Math.min(times * 100, RECONNECT_MS_MAX),
    redisOptions: {
      ...(username === undefined ? {} : { username }),
      ...(password === undefined ? {} : { password }),
      ...(tls === undefined ? {} : { tls: {}, Connector: tls.connector(AbstractConnector) }),
      protocol: 2,
      enableReadyCheck: false,
      // The first one waits for the connection, which by TLS takes longer than anybody waits for an answer.
      commandTimeout: RECONNECT_MS_MAX,
      connectTimeout: RECONNECT_MS_MAX,
      maxRetriesPerRequest: 0,
    },
    // A certificate is for a name, which the driver would look up first.
    ...(tls === undefined ? {} : { dnsLookup: (name, notify) => notify(null, name) }),
    scripts: { bmPut: { lua: PUT, numberOfKeys: 1 }, bmCharge: { lua: CHARGE, numberOfKeys: 1 } },
  });
  return new RedisCache(cluster as Scripted, tls);
}

class RedisCache implements Cache {
  readonly #cluster: Scripted;
  readonly #tls: RedisTls | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  /** Why no node lets us in. */
  #refusal = "it can't be reached";
  #misses = 0;
  /** It does not do what the cache needs of it. */
  #unfit: string | undefined;
  trouble: string | undefined;

  constructor(cluster: Scripted, tls: RedisTls | undefined) {
    this.#cluster = cluster;
    this.#tls = tls;
    cluster.on('error', (cause: unknown) => (this.#refusal = refusalOf(cause)));
    void this.#look();
  }

  get(keys: readonly string[]): Promise<EngineAnswer<readonly (string | undefined)[]>> {
    return this.#answered(async () => {
      const found = await Promise.all(keys.map((key) => this.#cluster.get(key)));
      return found.map((value) => value?.slice(value.indexOf(SEPARATOR) + 1));
    });
  }

  put(values: readonly CachedValue[]): Promise<EngineAnswer<null>> {
    return this.#answered(async () => {
      await Promise.all(values.map(({ key, place, value, forMs }) => this.#cluster.bmPut(key, place, value, forMs)));
      return null;
    });
  }

  charge(key: string, { everyMs, burst }: Pace): Promise<EngineAnswer<number>> {
    return this.#answered(() => this.#cluster.bmCharge(key, everyMs, burst));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#cluster.disconnect();
  }

  async #answered<Value>(ask: () => Promise<Value>): Promise<EngineAnswer<Value>> {
    return this.#unfit === undefined ? answered(ask) : { kind: 'unavailable', why: this.#unfit };
  }

  /** Writes as gateways do, because a full server still answers everything else. */
  async #look(): Promise<void> {
    const [version, written] = await Promise.all([this.#version(), answered(() => this.#write())]);
    if (this.#isClosed) return;
    const isOld = version !== undefined && Number.parseInt(version, 10) < VERSION_MIN;
    this.#unfit = isOld ? `it is Redis ${version}, and a cache needs ${VERSION_MIN} or newer` : undefined;
    this.#misses = written.kind === 'done' ? 0 : this.#misses + 1;
    this.trouble = this.#unfit ?? (this.#misses > MISSES_MAX ? (this.#tls?.fault ?? this.#refusal) : undefined);
    this.#timer = setTimeout(() => void this.#look(), LOOK_MS).unref();
  }

  /** `undefined` where it does not say, or not to this user. */
  async #version(): Promise<string | undefined> {
    const [node] = this.#cluster.nodes('master');
    const said = await answered(async () => node?.info('server'));
    return said.kind === 'done' ? /^redis_version:(\S+)/m.exec(said.value ?? '')?.[1] : undefined;
  }

  async #write(): Promise<void> {
    const keys = Array.from({ length: LOOK_KEYS }, (_, place) => `look/${place}`);
    await Promise.all(keys.map((key) => this.#cluster.bmPut(key, 0, '', LOOK_MS))).catch((cause: unknown) => {
      // If no server has answered, the driver reports the reason as an event.
      if (cause instanceof Error && cause.name === 'ReplyError') this.#refusal = refusalOf(cause);
      throw cause;
    });
  }
}

/** Redis begins an error with its code, and repeats the code if the error is from a script. */
function refusalOf(cause: unknown): string {
  const reason = reasonOf(cause);
  if (/\bOOM\b/.test(reason))
    return `it is full and evicts nothing: set its maxmemory-policy to volatile-lru, or give it more memory (${reason})`;
  if (/\bNOPERM\b/.test(reason))
    return `its user may not do what a cache needs: +get +set +time +eval +evalsha +cluster|slots (${reason})`;
  return reason;
}

/** Whatever is wrong there, nobody here waits for it. */
async function answered<Value>(ask: () => Promise<Value>): Promise<EngineAnswer<Value>> {
  const timer = Promise.withResolvers<EngineAnswer<Value>>();
  const late = setTimeout(
    () => timer.resolve({ kind: 'uncertain', why: `no answer within ${ANSWER_MS_MAX} ms` }),
    ANSWER_MS_MAX,
  );
  const asked = ask().then(
    (value): EngineAnswer<Value> => ({ kind: 'done', value }),
    (cause: unknown): EngineAnswer<Value> => ({ kind: 'unavailable', why: String(cause) }),
  );
  const first = await Promise.race([asked, timer.promise]);
  clearTimeout(late);
  return first;
}
