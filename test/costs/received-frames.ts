// A client that receives ticks and things, with no world behind them.
//
// `count.ts` counts what one frame costs. Each frame is about as full as the average one of `examples/quest`.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { ByteWriter } from '../../src/base/bytes.ts';
import { connect } from '../../src/client/index.ts';
import { writeAvatar, writeTickHead } from '../../src/wire/space/motion.ts';
import { encodeThings } from '../../src/wire/space/things.ts';
import { TinyGateway } from '../client/tiny-gateway.ts';
import { type Counts, countWork } from './counted-world.ts';

const ROUNDS = 400;
const AVATARS = 5;
const IN_SIGHT = 20;
const PARIS = { lat: 488_566_000, lon: 23_522_000 };

/** Returns two ticks and a frame of things, in which two rows change and one thing moves. */
function framesOf(round: number): readonly Uint8Array[] {
  const tick = new ByteWriter();
  writeTickHead(tick, round);
  for (let at = 0; at < AVATARS; at++)
    writeAvatar(tick, { player: 2 + ((round + at) % IN_SIGHT), ...PARIS, north: 90, east: 0, atMs: 0 }, round);
  const put = [0, 1, 2].map((at) => {
    const number = 1 + ((round + 2 - at) % IN_SIGHT);
    const place = { ...PARIS, lat: PARIS.lat + round, way: { north: 90, east: 0, since: 0, until: 1_000 } };
    const row = JSON.stringify({ kind: 'wolf', hp: round, maxHp: ROUNDS, target: null });
    return { number, region: 'eu', isMoved: at === 2, thing: { of: 'field.monsters', key: `${number}`, place, row } };
  });
  const bytes = tick.finish();
  return [bytes, bytes, ...encodeThings({ isAll: false, put, gone: [] }, 0)];
}

export async function countReceivedFrames(): Promise<{ readonly counts: Counts; readonly frames: number }> {
  const gateway = new TinyGateway();
  gateway.answers.set('position.enter', { kind: 'done', value: { region: 'eu', tickMs: 100, sightMetres: 200 } });
  const entrance = connect('ws://127.0.0.1:17408', { WebSocket: gateway.Socket });
  const { position } = await entrance.enter({ name: 'ann', password: 'long enough' });
  await position.enter(PARIS).orThrow();
  const heard = { ticks: 0, changes: 0 };
  position.on(({ kind }) => (heard.ticks += Number(kind === 'tick')));
  position.onThing(() => (heard.changes += 1));
  const frames = Array.from({ length: ROUNDS }, (_, round) => framesOf(round)).flat();
  const play = (): Promise<void> => turn(gateway.show(frames));
  await play();
  Object.assign(heard, { ticks: 0, changes: 0 });
  const counts = await countWork(play);
  assert.deepEqual(heard, { ticks: 2 * ROUNDS, changes: 3 * ROUNDS });
  assert.deepEqual([position.others.size, position.things.size], [IN_SIGHT, IN_SIGHT]);
  return { counts, frames: frames.length };
}
