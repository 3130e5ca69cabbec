// Events between regions over real Kafka brokers, one of which is killed.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import {
  AclOperations,
  AclPermissionTypes,
  Admin,
  Consumer,
  ResourcePatternTypes,
  ResourceTypes,
  stringDeserializers,
} from '@platformatic/kafka';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { kafka } from '../../../src/adapters/servers/kafka.ts';
import { openKafkaStreams } from '../../../src/adapters/streams/kafka.ts';
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import type { Clock, Events } from '../../../src/runtime/ports.ts';
import { StreamEvents } from '../../../src/services/events/stream-events.ts';
import { deliverEvents } from '../../../src/wire/events/events.ts';
import { serviceCommand, serviceValue } from '../../../src/wire/calls/command.ts';
import { withEngine } from '../../support/engines.ts';
import { type EventsBench, testEventsContract } from '../../support/events-contract.ts';
import { type SecuredClient, testTlsContract } from '../../support/tls-contract.ts';
import { waitUntil } from '../../support/wait-until.ts';

const DELIVER = { name: 'events.deliver', shape: deliverEvents };
const LATER_MS = 60_000;

/** Logs that are there, or away, or take and do not say so. */
class Links implements Events {
  readonly away = new Set<number>();
  readonly mute = new Set<number>();
  readonly #logs: ReadonlyMap<number, StateMachine>;
  #index = 0;

  constructor(logs: ReadonlyMap<number, StateMachine>) {
    this.#logs = logs;
  }

  publish: Events['publish'] = ({ to, origin, events }, notify) => {
    const log = this.#logs.get(to);
    if (this.away.has(to) || log === undefined) return notify({ kind: 'unknown' });
    const command = serviceCommand(DELIVER, { origin, events });
    const { reply } = log.apply({ index: (this.#index += 1), timeMs: 1_700_000_000_000, command });
    const taken = serviceValue(DELIVER, reply);
    notify(this.mute.has(to) || taken === undefined ? { kind: 'unknown' } : { kind: 'taken', ...taken });
  };
}

await withEngine(kafka, (started) => {
  let world = 0;
  testEventsContract('events over Kafka', (logs) => {
    world += 1;
    const links = new Links(logs);
    let [laterMs, open] = [0, 0];
    const clock: Clock = {
      ...systemClock,
      monotonicMs: () => systemClock.monotonicMs() + laterMs,
      wakeAt: (atMs, wake) => systemClock.wakeAt(atMs - laterMs, wake),
    };
    const regions = new Map([1, 2, 7, 8].map((number) => [number, `region-${number}`]));
    const opened = openKafkaStreams(started.address, `world-${world}`).then((streams) => {
      const events = new StreamEvents({ clock, streams, links, regions, here: [7, 8], shapeOf: () => undefined });
      events.start();
      after(async () => {
        events.stop();
        await streams.close();
      });
      return events;
    });
    const bench: EventsBench = {
      events: {
        publish(batch, notify) {
          open += 1;
          void opened.then((events) =>
            events.publish(batch, (published) => {
              open -= 1;
              notify(published);
            }),
          );
        },
      },
      setAway: (to, isAway) => void (isAway ? links.away.add(to) : links.away.delete(to)),
      setMute: (to, isMute) => void (isMute ? links.mute.add(to) : links.mute.delete(to)),
      async settle() {
        await opened;
        // Whoever waits for one that is away gives up; all others are answered first.
        const hopeless = links.away.size + links.mute.size > 0 ? 1 : 0;
        await waitUntil('others are answered', () => open <= hopeless);
        if (hopeless > 0) laterMs += LATER_MS;
        await waitUntil('all are answered', () => open === 0);
      },
    };
    return bench;
  });

  const openClient = async (address: string): Promise<SecuredClient> => {
    const streams = await openKafkaStreams(address, 'a-client');
    return {
      async why() {
        const answer = await streams.taken('reader', 'eu');
        return answer.kind === 'done' ? undefined : answer.why;
      },
      close: () => streams.close(),
    };
  };
  testTlsContract('kafka', started, openClient);

  test('Kafka takes a password in each way that an address may name, and a wrong one is told of', async (t) => {
    for (const mechanism of ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512']) {
      const right = started.secured.replace('SCRAM-SHA-512', mechanism);
      const [known, unknown] = [await openClient(right), await openClient(right.replace('studio:', 'studio:not-'))];
      t.after(() => Promise.all([known, unknown].map((each) => each.close())));
      await waitUntil(`it lets in by ${mechanism}`, async () => (await known.why()) === undefined);
      await waitUntil('the wrong one is told', async () =>
        (await unknown.why())?.includes('does not know this user with this password'),
      );
    }
  });

  test('a user who may write to a topic, and not see how it is set up, is served; one without a topic is told what to do', async (t) => {
    const admin = new Admin({
      clientId: 'an-operator',
      bootstrapBrokers: started.address.replace('kafka://', '').split(','),
    });
    t.after(() => admin.close());
    const streams = await openKafkaStreams(started.secured, 'guarded');
    t.after(() => streams.close());
    const record = { key: 'a', value: { v: 1 }, body: new Uint8Array([7]) };
    const allow = (resourceName: string, operation: keyof typeof AclOperations, who = 'studio'): Promise<void> =>
      admin.createAcls({
        creations: [
          {
            resourceType: resourceName === 'kafka-cluster' ? ResourceTypes.CLUSTER : ResourceTypes.TOPIC,
            resourceName,
            resourcePatternType: ResourcePatternTypes.LITERAL,
            principal: `User:${who}`,
            host: '*',
            operation: AclOperations[operation],
            permissionType: AclPermissionTypes.ALLOW,
          },
        ],
      });
    // Where somebody may do something, nobody else may.
    await allow('kafka-cluster', 'CREATE', 'an-operator');
    await allow('guarded.eu', 'READ');
    await waitUntil('it is told what to do', async () => {
      const answer = await streams.append('eu', [record]);
      return (
        answer.kind !== 'done' && answer.why.includes('may not create it: create it with one partition, 3 replicas')
      );
    });
    await admin.createTopics({ topics: ['guarded.eu'], partitions: 1, replicas: 3 });
    await allow('guarded.eu', 'WRITE');
    await waitUntil('it may write', async () => (await streams.append('eu', [record])).kind === 'done');
    assert.equal(streams.trouble, undefined);
  });

  test('records travel by TLS, whoever stops reading while others join', async (t) => {
    const streams = await openKafkaStreams(started.secured, 'secured');
    t.after(() => streams.close());
    const body = new Uint8Array([7]);
    await waitUntil(
      'a record is there',
      async () => (await streams.append('eu', [{ key: 'a', value: { v: 1 }, body }])).kind === 'done' || undefined,
    );
    await Promise.all(
      Array.from({ length: 10 }, async (_, moment) => {
        const reader = streams.follow(`reader-${moment}`, ['eu'], async () => {});
        for (let asked = 0; asked < moment; asked++) await streams.taken('reader', 'eu');
        await reader.stop();
      }),
    );
    const read: unknown[] = [];
    const reader = streams.follow(
      'the-last',
      ['eu'],
      async (stream, bodies) => void read.push(stream, ...bodies.map((each) => each[0])),
    );
    t.after(() => reader.stop());
    await waitUntil('it is read', async () => read.length > 0);
    assert.deepEqual(read.slice(0, 2), ['eu', 7]);
  });

  test('another program reads the events of a region in order, though a broker was killed', async () => {
    const streams = await openKafkaStreams(started.address, 'world');
    const record = (number: number) => ({
      key: `player/${number}`,
      value: { v: 1, number },
      body: new Uint8Array([number]),
    });
    const append = (number: number): Promise<true> =>
      waitUntil(
        `record ${number} is there`,
        async () => (await streams.append('eu', [record(number)])).kind === 'done' || undefined,
      );
    for (const number of [1, 2, 3]) await append(number);
    assert.equal(streams.trouble, undefined);
    await started.crash(0);
    for (const number of [4, 5, 6]) await append(number);
    const consumer = new Consumer({
      clientId: 'a-studio',
      groupId: 'a-studio',
      bootstrapBrokers: started.address.replace('kafka://', '').split(','),
      deserializers: stringDeserializers,
    });
    const messages = await consumer.consume({ topics: ['world.eu'], mode: 'earliest', sessionTimeout: 10_000 });
    const seen: number[] = [];
    for await (const { key, value } of messages) {
      const { v, number } = JSON.parse(value);
      assert.deepEqual([v, key], [1, `player/${number}`]);
      if (number > (seen.at(-1) ?? 0)) seen.push(number);
      if (number === 6) break;
    }
    assert.deepEqual(seen, [1, 2, 3, 4, 5, 6]);
    await consumer.close(true);
    await streams.close();
    // The broker stays down: this test is the last of those that need it.
  });
});
