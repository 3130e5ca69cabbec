// Mutates the messages that nodes have sent in simulated games, and each message inside them.
//
// A value that a decoder takes must survive its encoder, because nodes store it and pass it on.
import assert from 'node:assert/strict';
import { readable } from '../../../src/base/errors.ts';
import * as gossip from '../../../src/protocols/gossip/codec.ts';
import * as primary from '../../../src/protocols/primary/codec.ts';
import * as raft from '../../../src/protocols/raft/codec.ts';
import * as calls from '../../../src/wire/calls/command.ts';
import * as homes from '../../../src/wire/economy/home-letters.ts';
import { deliverEvents, openEvent } from '../../../src/wire/events/events.ts';
import { withoutMoment } from '../../../src/wire/peers/frame-moment.ts';
import { decodePeerMessage, encodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { decodeWith, encodeWith, type Schema } from '../../../src/wire/schema.ts';
import { decodeSpaceMessage, encodeSpaceMessage } from '../../../src/wire/space/space.ts';
import * as zones from '../../../src/wire/zones/zone-letters.ts';
import { decodeUpdate, encodeUpdate } from '../../../src/world/convergent/records.ts';
import { type NamedCall, namedCalls } from '../../../src/world/core/named-calls.ts';
import { anyOf } from '../../support/odd-values.ts';
import { ByteSample } from '../byte-sample.ts';
import { fromGames, type PlayedGame } from '../played-games.ts';
import { type Draw, judge } from '../target.ts';

const SAMPLES_PER_KIND_MAX = 20;

class Messages {
  /** Each kind has one sample of each length. So heartbeats are drawn no more often than rare messages. */
  readonly kinds = new Map<string, Map<number, Draw>>();
  readonly #calls: ReadonlyMap<string, NamedCall>;

  constructor({ frames, cluster }: PlayedGame) {
    this.#calls = new Map(namedCalls(cluster.world.features).map((call) => [call.name, call]));
    for (const frame of frames) this.#addFrame(frame);
  }

  #addFrame(frame: Uint8Array): void {
    const decode = (bytes: Uint8Array) => decodePeerMessage(withoutMoment(bytes));
    const message = this.#add(`peer ${frame[0]}`, frame, decode, encodePeerMessage);
    if (message.kind === 'answer' && message.answer.kind === 'answered') {
      // The encoder shortens a long detail.
      const read = (bytes: Uint8Array) => ({ ...calls.decodeReply(bytes), detail: '' });
      this.#add('reply', message.answer.reply, read, calls.encodeReply);
    }
    if (!('body' in message)) return;
    const { kind, body } = message;
    const name = `${kind} ${body[0]}`;
    if (kind === 'raft') this.#add(name, body, raft.decodeMessage, (value) => new raft.MessageEncoder().encode(value));
    else if (kind === 'region') this.#add(name, body, primary.decodeMessage, primary.encodeMessage);
    else if (kind === 'space') this.#add(name, body, decodeSpaceMessage, encodeSpaceMessage);
    else if (kind === 'store') this.#addUpdates(this.#add(name, body, gossip.decodeMessage, gossip.encodeMessage));
    else if (message.mode === 'query') this.#addArgs(this.#add('query', body, calls.decodeQuery, calls.encodeQuery));
    else this.#addArgs(this.#add(name, body, calls.decodeCommand, calls.encodeCommand));
  }

  #addUpdates(message: gossip.Message): void {
    for (const update of 'updates' in message ? message.updates : [])
      this.#add('update', update, decodeUpdate, encodeUpdate);
  }

  #addArgs({ call, args }: calls.QueryEnvelope): void {
    const schema = this.#calls.get(call)?.args;
    if (schema !== undefined && args.length > 0) this.#addWith(call, args, schema);
    if (call !== 'events.deliver') return;
    for (const { body } of this.#addWith(call, args, deliverEvents.args).events) this.#addLetter(body);
  }

  #addLetter(event: Uint8Array): void {
    if (homes.isHomePiece(event)) {
      const { bytes, part, isLast } = homes.homePiece.args.decode(openEvent(event).args);
      if (part === 0 && isLast) this.#add(`home ${bytes[0]}`, bytes, homes.decodeLetter, homes.encodeLetter);
    } else if (zones.isLetterPiece(event)) {
      const { bytes } = zones.letterPiece.args.decode(openEvent(event).args);
      // A piece doesn't say whether it's a whole letter.
      if (readable(bytes, zones.decodeLetter) === undefined) return;
      this.#add(`zone ${bytes[0]}`, bytes, zones.decodeLetter, ({ head, body }) =>
        zones.encodeLetter(head, body as never),
      );
    }
  }

  #addWith<Value>(kind: string, valid: Uint8Array, schema: Schema<Value>): Value {
    return this.#add(
      kind,
      valid,
      (bytes) => decodeWith(schema, bytes),
      (value) => encodeWith(schema, value),
    );
  }

  #add<Value>(
    kind: string,
    valid: Uint8Array,
    decode: (bytes: Uint8Array) => Value,
    encode: (value: Value) => Uint8Array,
  ): Value {
    const check = (value: Value): void => assert.deepEqual(decode(encode(value)), value);
    const draws = this.kinds.get(kind) ?? new Map<number, Draw>();
    if (!draws.has(valid.length) && draws.size < SAMPLES_PER_KIND_MAX) {
      const sample = new ByteSample(valid, decode);
      const drawOne: Draw = (random) => () => judge(() => decode(sample.mutated(random)), check);
      this.kinds.set(kind, draws.set(valid.length, drawOne));
    }
    return decode(valid);
  }
}

const kindsOf = fromGames((game) => Array.from(new Messages(game).kinds.values(), (draws) => [...draws.values()]));

export const draw: Draw = async (random, seed) => anyOf(random, anyOf(random, await kindsOf(seed)))(random, seed);
