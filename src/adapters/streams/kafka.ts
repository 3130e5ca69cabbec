// Streams in Kafka: a topic with one partition for each, and the driver `@platformatic/kafka` beside BlueMarble.
//
// `host/node/node-engines.ts` opens it where a topology names it. A topic is made when it is needed first, and looked at: with fewer
// replicas than it takes, Kafka says "done" of what one disk has.
// Source: documentation of Kafka 4.1; KIP-98 (idempotence ends with a session, so that records carry their own numbers).
import type { Admin, BaseOptions, Consumer, Message, Producer } from '@platformatic/kafka';
import { setTimeout as pause } from 'node:timers/promises';
import { type EngineAddress, parseEngineAddress } from '../../base/engine-address.ts';
import type { EngineAnswer, StreamRecord, Streams, TakeRecords } from '../../runtime/ports.ts';
import {
  causesOf,
  type EngineTls,
  engineTls,
  type FaultyFiles,
  missingDriver,
  reasonOf,
  parseOrFailStart,
} from '../node/keys/engine-tls.ts';

type Driver = typeof import('@platformatic/kafka');

/** The oldest that the driver is made for. */
const VERSION_MIN = '3.5';
const REPLICAS_MIN = 3;
const IN_SYNC_MIN = 2;
/** A reader that is away for longer misses records; a log never does, since its origin still has them. */
const RETENTION_MS: number = 7 * 24 * 60 * 60 * 1_000;
const ACKS_OF_ALL = -1;
const ANSWER_MS_MAX = 3_000;
const TOPIC_EXISTS = 36;
const UNSUPPORTED_VERSION = 35;
const UNSUPPORTED_MECHANISM = 33;
const NOT_LET_IN = 58;
/** Of a topic, and of the cluster: the user may not do this. */
const FORBIDDEN = [29, 31] as const;
const BODY = 'bluemarble';
const AT_ONCE_MAX = 512;
const AGAIN_MS = 1_000;
/** Of the reader whose node died: another one goes on after so long. */
const SESSION_MS = 6_000;

/**
 * Opens streams in Kafka at `kafka://HOST:PORT,HOST:PORT`, or `kafka+ssl://` for TLS. Topic names start with `prefix`.
 * Throws `StartError` if the address is invalid or `@platformatic/kafka` isn't installed. It also throws for unusable
 * TLS files, unless `faulty` is `awaited`.
 */
export async function openKafkaStreams(
  address: string,
  prefix: string,
  faulty: FaultyFiles = 'refused',
): Promise<Streams> {
  const found = parseOrFailStart(() => parseEngineAddress('kafka', address));
  const tls = engineTls(found, faulty);
  const driver = await import('@platformatic/kafka').catch(missingDriver('@platformatic/kafka', 'A world with Kafka'));
  return new KafkaStreams(driver, commonOf(found, tls), prefix);
}

function commonOf({ servers, user, password = '', mechanism }: EngineAddress, tls: EngineTls | undefined): BaseOptions {
  return {
    clientId: 'bluemarble',
    bootstrapBrokers: [...servers],
    timeout: ANSWER_MS_MAX,
    requestTimeout: ANSWER_MS_MAX,
    ...(tls === undefined ? {} : { tls }),
    ...(user === undefined ? {} : { sasl: { mechanism, username: user, password } }),
  };
}

class KafkaStreams implements Streams {
  readonly #driver: Driver;
  readonly #common: BaseOptions;
  readonly #prefix: string;
  readonly #producer: Producer<string, string, string, Buffer>;
  readonly #admin: Admin;
  readonly #topics = new Map<string, Promise<void>>();
  readonly #faults = new Map<string, string>();

  constructor(driver: Driver, common: BaseOptions, prefix: string) {
    this.#driver = driver;
    this.#common = common;
    this.#prefix = prefix;
    const { stringSerializer } = driver;
    const serializers = { key: stringSerializer, value: stringSerializer, headerKey: stringSerializer };
    this.#producer = new driver.Producer<string, string, string, Buffer>({ ...this.#common, serializers, retries: 0 });
    this.#admin = new driver.Admin({ ...this.#common, retries: 1 });
  }

  get trouble(): string | undefined {
    const [fault] = this.#faults.values();
    return fault;
  }

  async append(stream: string, records: readonly StreamRecord[]): Promise<EngineAnswer<number>> {
    const topic = this.#topicOf(stream);
    return this.#answer('uncertain', async () => {
      await this.#prepared(topic);
      const { offsets = [] } = await this.#producer.send({
        acks: ACKS_OF_ALL,
        messages: records.map(({ key, value, body }) => ({
          topic,
          partition: 0,
          key,
          value: JSON.stringify(value, asJson),
          headers: { [BODY]: Buffer.from(body) },
        })),
      });
      const [first] = offsets;
      return Number(first?.offset ?? 0) + records.length;
    });
  }

  taken(reader: string, stream: string): Promise<EngineAnswer<number>> {
    const [groupId, topic] = [this.#topicOf(reader), this.#topicOf(stream)];
    return this.#answer('unavailable', async () => {
      const groups = await this.#admin.listConsumerGroupOffsets({
        groups: [{ groupId, topics: [{ name: topic, partitionIndexes: [0] }] }],
      });
      return Math.max(0, Number(groups[0]?.topics[0]?.partitions[0]?.committedOffset ?? 0));
    });
  }

  follow(reader: string, streams: readonly string[], take: TakeRecords): { stop(): Promise<void> } {
    const topics = new Map(streams.map((stream) => [this.#topicOf(stream), stream]));
    const groupId = this.#topicOf(reader);
    let consumer: Consumer<Buffer, Buffer, string, Buffer> | undefined;
    let isStopped = false;
    const run = async (): Promise<void> => {
      while (!isStopped) {
        const done = await this.#answer('unavailable', async () => {
          for (const topic of topics.keys()) await this.#prepared(topic);
          consumer = this.#openConsumer(groupId);
          await this.#read(consumer, topics, { take, isStopped: () => isStopped });
        });
        await consumer?.close(true).catch(() => {});
        if (done.kind !== 'done') this.#faults.set(groupId, done.why);
        if (!isStopped) await pause(AGAIN_MS);
      }
    };
    const running = run();
    return {
      async stop() {
        isStopped = true;
        await consumer?.close(true).catch(() => {});
        await running;
      },
    };
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#producer.close(), this.#admin.close()]);
  }

  #openConsumer(groupId: string): Consumer<Buffer, Buffer, string, Buffer> {
    const { stringDeserializer: headerKey } = this.#driver;
    const consumer = new this.#driver.Consumer<Buffer, Buffer, string, Buffer>({
      ...this.#common,
      // A request for records waits at the broker until there are some.
      requestTimeout: 2 * SESSION_MS,
      groupId,
      deserializers: { headerKey },
      sessionTimeout: SESSION_MS,
      rebalanceTimeout: SESSION_MS,
      heartbeatInterval: SESSION_MS / 6,
      maxWaitTime: 500,
      minBytes: 1,
    });
    // It could not go back into its group: closed, it ends the reading, and `follow` opens another.
    consumer.on('error', () => void consumer.close(true).catch(() => {}));
    return consumer;
  }

  async #read(
    consumer: Consumer<Buffer, Buffer, string, Buffer>,
    topics: ReadonlyMap<string, string>,
    { take, isStopped }: { readonly take: TakeRecords; readonly isStopped: () => boolean },
  ): Promise<void> {
    const arrivals = await new Promise<Arrivals>((resolve, reject) => {
      // Of one that is closed while it joins its group, they tell a fault before a promise would hand them over.
      consumer.consume(
        { topics: [...topics.keys()], mode: 'committed', fallbackMode: 'earliest', autocommit: false },
        (cause, messages) => {
          if (messages === undefined) reject(cause);
          else resolve(new Arrivals(messages));
        },
      );
    });
    this.#faults.delete(consumer.groupId);
    while (!isStopped()) {
      const found = await arrivals.next();
      if (found.length === 0) return;
      for (const [topic, stream] of topics) {
        const ofTopic = found.filter((message) => message.topic === topic);
        if (ofTopic.length === 0) continue;
        await take(
          stream,
          ofTopic.flatMap(({ headers }) => headers.get(BODY) ?? []),
        );
        await ofTopic.at(-1)?.commit();
      }
    }
  }

  #topicOf(name: string): string {
    return `${this.#prefix}.${name}`.replaceAll(/[^\w.-]/g, '_');
  }

  /** The topic is there, and was looked at. */
  #prepared(topic: string): Promise<void> {
    const known = this.#topics.get(topic);
    if (known !== undefined) return known;
    const preparing = this.#prepare(topic);
    this.#topics.set(topic, preparing);
    preparing.catch(() => this.#topics.delete(topic));
    return preparing;
  }

  async #prepare(topic: string): Promise<void> {
    const admin = this.#admin;
    if (!(await admin.listTopics()).includes(topic)) {
      const configs = Object.entries({ 'min.insync.replicas': IN_SYNC_MIN, 'retention.ms': RETENTION_MS });
      const { brokers } = await admin.metadata({});
      await admin
        .createTopics({
          topics: [topic],
          partitions: 1,
          replicas: Math.min(REPLICAS_MIN, brokers.size),
          configs: configs.map(([name, value]) => ({ name, value: String(value) })),
        })
        .catch((cause: unknown) => {
          if (isForbidden(cause)) {
            const wanted = `one partition, ${REPLICAS_MIN} replicas and min.insync.replicas ${IN_SYNC_MIN}`;
            throw new Error(
              `this user sees no topic ${topic} and may not create it: create it with ${wanted}, and let the user read and write it`,
            );
          }
          // Another node was quicker.
          if (!String(cause).includes('exist') && !isFault(cause, TOPIC_EXISTS)) throw cause;
        });
    }
    const metadata = await admin.metadata({ topics: [topic], forceUpdate: true });
    const [first, ...others] = metadata.topics.get(topic)?.partitions ?? [];
    if (first === undefined) throw new Error(`the topic ${topic} is not there yet`);
    const config = await this.#configOf(topic);
    const faults = [
      ...(others.length > 0 ? ['has several partitions, which have no order: give it one'] : []),
      ...(first.replicas.length < REPLICAS_MIN
        ? [`has ${first.replicas.length} replicas: give it ${REPLICAS_MIN}`]
        : []),
      ...(Number(config?.get('min.insync.replicas')) < IN_SYNC_MIN
        ? [`confirms records that only one disk has: set min.insync.replicas to ${IN_SYNC_MIN}`]
        : []),
      ...(config === undefined || config.get('cleanup.policy') === 'delete'
        ? []
        : ['removes older records with the same key: set cleanup.policy to delete']),
    ];
    if (faults.length === 0) this.#faults.delete(topic);
    else this.#faults.set(topic, `the topic ${topic} ${faults.join(', and ')}`);
  }

  /** `undefined` where this user may write, and not see how the topic is set up: that is for its operator to know. */
  async #configOf(topic: string): Promise<ReadonlyMap<string, string | null | undefined> | undefined> {
    const resources = [
      {
        resourceType: this.#driver.ConfigResourceTypes.TOPIC,
        resourceName: topic,
        configurationKeys: ['min.insync.replicas', 'cleanup.policy'],
      },
    ];
    try {
      const [described] = await this.#admin.describeConfigs({ resources });
      return new Map(described?.configs.map(({ name, value }) => [name, value]));
    } catch (cause) {
      if (!isForbidden(cause)) throw cause;
      return undefined;
    }
  }

  async #answer<Answered>(
    fault: 'unavailable' | 'uncertain',
    work: () => Promise<Answered>,
  ): Promise<EngineAnswer<Answered>> {
    try {
      return { kind: 'done', value: await work() };
    } catch (cause) {
      if (!(cause instanceof Error)) throw cause;
      const isOld = isFault(cause, this.#driver.UnsupportedApiError.code) || isFault(cause, UNSUPPORTED_VERSION);
      return { kind: fault, why: isOld ? `it is too old: use Kafka ${VERSION_MIN} or newer` : whyNot(cause) };
    }
  }
}

type Messages = Awaited<ReturnType<Consumer<Buffer, Buffer, string, Buffer>['consume']>>;
type Received = Message<Buffer, Buffer, string, Buffer>;

/** What has arrived while the records before were taken. */
class Arrivals {
  readonly #messages: Messages;
  #waiting: Received[] = [];
  #isOver = false;
  #arrived = (): void => {};

  constructor(messages: Messages) {
    this.#messages = messages;
    messages.on('data', (message) => {
      this.#waiting.push(message);
      if (this.#waiting.length >= AT_ONCE_MAX) messages.pause();
      this.#arrived();
    });
    const end = (): void => {
      this.#isOver = true;
      this.#arrived();
    };
    // It tells of faults while nobody waits, too.
    messages.on('error', end).on('close', end).on('end', end);
  }

  /** Nothing once there will be no more. */
  async next(): Promise<readonly Received[]> {
    if (this.#waiting.length === 0 && !this.#isOver) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#arrived = resolve;
      this.#messages.resume();
      await promise;
    }
    const found = this.#waiting;
    this.#waiting = [];
    return found;
  }
}

/** By a code of Kafka's, or of its driver's. Faults of several brokers come as one. */
function isFault(cause: unknown, code: number | string): boolean {
  return causesOf(cause).some((each) => each['apiCode'] === code || each['code'] === code);
}

function isForbidden(cause: unknown): boolean {
  return FORBIDDEN.some((code) => isFault(cause, code));
}

function whyNot(cause: Error): string {
  if (isFault(cause, UNSUPPORTED_MECHANISM))
    return 'it is not given passwords in this way: name another mechanism in the address';
  if (isFault(cause, NOT_LET_IN))
    return 'it does not know this user with this password: correct the address, or its mechanism';
  return reasonOf(cause);
}

function asJson(_name: string, value: unknown): unknown {
  return value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value;
}
