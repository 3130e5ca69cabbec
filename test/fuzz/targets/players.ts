// Mutates the frames that players send to gateways, and those that they get back.
//
// If a gateway takes a call's arguments, the log must be able to read them.
import assert from 'node:assert/strict';
import { pose, poseSchemaOf } from '../../../src/authoring/places/pose.ts';
import { ByteWriter, joined } from '../../../src/base/bytes.ts';
import { hasHeight, isLevelUp, LEVEL_UP } from '../../../src/base/height.ts';
import type { Random } from '../../../src/base/random.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { t } from '../../../src/index.ts';
import { emailCalls } from '../../../src/wire/accounts/email.ts';
import { travelCall } from '../../../src/wire/accounts/travel.ts';
import { accountCalls } from '../../../src/wire/calls/calls.ts';
import * as frames from '../../../src/wire/clients/player.ts';
import { isObject } from '../../../src/wire/json-checks.ts';
import { decodeWith, encodeWith, formOf, type Schema } from '../../../src/wire/schema.ts';
import * as motion from '../../../src/wire/space/motion.ts';
import { positionCalls } from '../../../src/wire/space/position-calls.ts';
import { decodeThings, encodeThings } from '../../../src/wire/space/things.ts';
import { spot } from '../../../src/wire/spot.ts';
import { isForClients, namedCalls } from '../../../src/world/core/named-calls.ts';
import { anyOf, extremeOf } from '../../support/odd-values.ts';
import { ByteSample } from '../byte-sample.ts';
import { mutatedJson, mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const CALLS = [
  ...namedCalls(stockFeatures).filter(isForClients),
  ...Object.values(accountCalls.account),
  ...Object.values(positionCalls.position),
  ...Object.values(emailCalls),
  travelCall,
  {
    args:
      poseSchemaOf({ pose: pose({ aim: t.decimal(1), isLow: t.flag, gait: t.word('walk', 'run') }) }) ?? assert.fail(),
  },
];
const PLACE = { lat: 485_000_000, lon: 115_000_000 };
const STEP = { ...PLACE, sequence: 7, timeMs: 1_000, north: 100, east: -100 };
const STEPS = [STEP, { ...STEP, up: LEVEL_UP + 350, rise: -40 }];
const CLIMBING = { ...PLACE, up: LEVEL_UP, way: { north: 9, east: 0, since: 0, until: 900, rise: 40 } };
const ANSWERS = [
  frames.formatOutcome(1, { kind: 'done', value: [1], order: 9, epoch: 2 }, { region: 'eu', epoch: 2, order: 9 }),
  frames.formatOutcome(2, { kind: 'rejected', reason: 'too-poor', detail: 'by 5', field: 'gold' }),
  frames.formatOutcome(3, { kind: 'unavailable', retryAfterMs: 50, place: 3, slip: 'slip' }),
  frames.formatPush('chat.said', '{"text":"hello"}'),
  frames.formatError('no frame'),
];

const updates = STEPS.map((step) => new ByteSample(motion.encodeUpdate(step), motion.decodeUpdate));
const serverMotion = STEPS.flatMap((step) => {
  const tick = new ByteWriter();
  motion.writeTickHead(tick, 1_000, hasHeight(step));
  motion.writeAvatar(tick, { ...step, player: 1, atMs: 1_000 }, 1_000, hasHeight(step));
  return [tick.finish(), motion.encodeCorrection({ ...step, reason: 'blocked' })];
}).map((bytes) => new ByteSample(bytes, motion.decodeServerMotion));
const scenes = [PLACE, CLIMBING].map((place) => {
  const thing = { of: 'wilds.wolves', key: '1', place, row: '{"health":5}' };
  const shown = joined(encodeThings({ isAll: true, put: [{ number: 1, region: 'eu', thing }], gone: [2] }, 0));
  return { shown, things: new ByteSample(shown, (bytes) => decodeThings(bytes, 0)) };
});

export const draw: Draw = (random) => () =>
  anyOf(random, [
    readCalls,
    readCalls,
    readArgs,
    readArgs,
    readArgs,
    readPlace,
    readStep,
    readAnswers,
    readMotion,
    readThings,
  ])(random);

function readCalls(random: Random): Verdict {
  const bound = anyOf(random, [{ msOld: 100 }, { epoch: 1, order: 5 }]);
  const call = { id: 1, call: 'chat.say', args: {}, commandId: '4.2', answeredBelow: 1, slip: 'slip', calls: '' };
  const frame = frames.formatPlayerFrame({
    ...call,
    region: 'eu',
    ack: 'one',
    bound,
    gateways: true,
    step: 7,
    realm: 'asia',
  });
  const text = mutatedText(anyOf(random, [frame, `[${frame},${frame}]`]), random);
  const check = ({ id, commandId = '' }: frames.PlayerFrame): void => {
    assert.ok(Number.isSafeInteger(id) && id > 0);
    const parsed = frames.parseCommandId(commandId);
    if (parsed !== undefined) assert.equal(frames.formatCommandId(parsed), commandId);
  };
  return judge(
    () => frames.playerFramesIn(text).map(frames.playerFrameOf),
    (all) => all.forEach(check),
  );
}

function readArgs(random: Random): Verdict {
  const schema: Schema<unknown> = anyOf(random, CALLS).args;
  const given: unknown = JSON.parse(mutatedJson(extremeOf(formOf(schema), random), random));
  return judge(
    () => schema.parse(given, 'args'),
    (args) => decodeWith(schema, encodeWith(schema, args)),
  );
}

function readPlace(random: Random): Verdict {
  const given: unknown = JSON.parse(mutatedJson(CLIMBING, random));
  return judge(
    () => spot.parse(given, 'args'),
    (place) => assert.deepEqual(decodeWith(spot, encodeWith(spot, place)), place),
  );
}

/** The decoder clamps a height, so only the bytes before it must come back. */
function readStep(random: Random): Verdict {
  const bytes = anyOf(random, updates).mutated(random);
  return judge(
    () => motion.decodeUpdate(bytes),
    (step) => {
      assert.deepEqual(motion.encodeUpdate(step).subarray(0, 21), bytes.subarray(0, 21));
      assert.ok(step.up === undefined || isLevelUp(step.up));
    },
  );
}

function readAnswers(random: Random): Verdict {
  const text = mutatedText(anyOf(random, [...ANSWERS, `[${ANSWERS.join()}]`]), random);
  return judge(
    () => frames.framesIn(text).map(frames.serverFrameOf),
    (all) => assert.ok(all.every((frame) => frame.kind !== 'outcome' || Number.isSafeInteger(frame.id))),
  );
}

function readMotion(random: Random): Verdict {
  const bytes = anyOf(random, serverMotion).mutated(random);
  return judge(
    () => motion.decodeServerMotion(bytes),
    (read) =>
      assert.ok((read.kind === 'tick' ? read.avatars : [read.correction]).every(({ lat }) => Math.abs(lat) <= 9e8)),
  );
}

/** The frame ends in JSON. */
function readThings(random: Random): Verdict {
  const { shown, things } = anyOf(random, scenes);
  const at = Buffer.from(shown).indexOf('{"rows"');
  const json = Buffer.from(mutatedText(Buffer.from(shown).toString('utf8', at), random));
  const bytes = random.chance(1, 2) ? things.mutated(random) : joined([shown.subarray(0, at), json]);
  return judge(
    () => decodeThings(bytes, 0),
    (frame) => {
      assert.ok(frame.gone.every((number) => typeof number === 'number'));
      assert.ok(frame.things.every(({ of, row }) => typeof of === 'string' && isObject(row)));
    },
  );
}
