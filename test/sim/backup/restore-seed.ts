// Plays one seed: a troubled world goes back to a random moment, and must be whole there.
import assert from 'node:assert/strict';
import { MOMENT_EVERY_MS, momentAt, timeOfMoment } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { endOfState } from '../../../src/runtime/stored-log.ts';
import { findCut, listBackup, type WorldCut } from '../../../src/services/backup/reader.ts';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { restoredTopology } from '../../../src/services/restore/restored-topology.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { assertExcusedGap } from './excused-gap.ts';
import { CALLS, NAMES, type NotedCall, NotedPlayers } from './noted-players.ts';
import { BEGAN_MS, FIRST_CODE, LATER_CODE, SKEW_MS_MAX, TroubledPlay } from './troubled-play.ts';
import { untilShipped, writeCut } from './troubled-world.ts';
import { byMarkers, TrueCuts } from './true-cuts.ts';

/** A call this close to the moment may lie on either side of it. */
const MARGIN_MS = SKEW_MS_MAX + 300;
/** The restored world starts this much later, so the costs that were reserved for lost calls are due for a refund. */
const DOWN_MS = 600_000;
const SETTLE_MS_MAX = 30_000;

export interface PlayedSeed {
  readonly seed: number;
  readonly play: TroubledPlay;
  /** Players were calling or resting at these moments. */
  readonly moments: readonly number[];
}

/** Plays a seed's world to its end. */
export async function playSeed(seed: number): Promise<PlayedSeed> {
  const play = new TroubledPlay(seed);
  await play.play();
  const moments = [];
  for (
    let atMs = play.fromMs - play.restMs + MARGIN_MS + MOMENT_EVERY_MS;
    atMs <= play.untilMs;
    atMs += MOMENT_EVERY_MS
  )
    moments.push(momentAt(BEGAN_MS + atMs));
  await untilShipped(play.game, play.bucket, moments.at(-1) ?? 0);
  play.game.finish();
  play.game.end();
  return { seed, play, moments };
}

/** Checks the cut of each moment, and starts a world from one. Returns how many calls that world has kept and dropped. */
export async function restoreSeed(played: PlayedSeed): Promise<{ readonly kept: number; readonly dropped: number }> {
  const { seed, play, moments } = played;
  const random = new Random(`restore ${seed}`);
  const spans = (await listBackup(play.bucket)).flatMap((timeline) => timeline.spans);
  const isListed = (each: number) => spans.some(({ from, to }) => from <= each && each <= to);
  // A span may begin between two markers, and a restore then moves on to the second one.
  const firstMarkers = spans.map(({ from }) => momentAt(timeOfMoment(from + 1))).filter(isListed);
  const moment = random.pick(moments.filter(isListed)) ?? firstMarkers.at(-1) ?? assert.fail('no span has a marker');
  const cuts = new TrueCuts(play.game.judged, byMarkers);
  const cutAt = (each: number) => findCut(play.bucket, { atMs: timeOfMoment(each) });
  for (const each of moments) {
    cuts.moveTo(each);
    if (play.hasShortLogs && !isListed(each)) {
      await assertExcusedGap(play.bucket, each);
      await assert.rejects(cutAt(each), /has a gap/);
    } else await checkShipped(await cutAt(each), cuts);
  }
  const game = await restoredGame(seed, await cutAt(moment));
  const { calls } = play.players;
  try {
    await game.start();
    const players = new NotedPlayers(game, random, calls.length);
    await players.enter(NAMES);
    const kept = await countOnceSettled(game, players);
    checkTimes(calls, kept, timeOfMoment(moment) - BEGAN_MS);
    await players.enter(['eve']);
    const outcomes = CALLS.map((call, at) => players.act(players.all[at % players.all.length] ?? assert.fail(), call));
    assert.deepEqual(new Set(await Promise.all(outcomes)), new Set(['done']));
    assert.deepEqual(await countOnceSettled(game, players), kept.union(new Set(players.calls.map(({ note }) => note))));
    game.judged.compareCopies();
    game.finish();
    return { kept: kept.size, dropped: calls.length - kept.size };
  } finally {
    game.end();
  }
}

/** The bucket must give the very cut that the checkers have seen. */
async function checkShipped(cut: WorldCut, truth: TrueCuts): Promise<void> {
  assert.equal(cut.topology.revision, truth.revision);
  for (const { number, name, entries } of truth.logs) {
    if (logsOf(cut.topology).every((plan) => plan.number !== number)) {
      assert.ok(
        entries.every(({ kind }) => kind === 'noop'),
        `${name} is used before the topology has it`,
      );
      continue;
    }
    const stored = await cut.read(number);
    assert.equal(endOfState(stored).index, entries.length, `${name} ends elsewhere at moment ${cut.moment}`);
    assert.deepEqual(stored.entries, entries.slice(stored.snapshot?.index ?? 0));
  }
}

/** Makes a world from the bucket and the code alone. */
async function restoredGame(seed: number, cut: WorldCut): Promise<SimulatedGame> {
  const times = { toMs: timeOfMoment(cut.moment), nowMs: BEGAN_MS + DOWN_MS };
  const topology = restoredTopology(cut.topology, { id: 'abc', isSealed: false, ...times });
  const earlier = new Map([[FIRST_CODE.digest, worldFeatures(FIRST_CODE.features)]]);
  const copy = { topology, wallMs: times.nowMs, digest: LATER_CODE.digest, earlier };
  const game = new SimulatedGame(LATER_CODE.features, { seed, regions: true, isDrawn: true, copy });
  await writeCut(game, cut);
  return game;
}

/** Events and goods that were on their way must arrive first. */
async function countOnceSettled(game: SimulatedGame, players: NotedPlayers): Promise<ReadonlySet<number>> {
  for (let waitMs = 100; ; waitMs *= 2) {
    await game.wait(waitMs);
    try {
      return await players.count();
    } catch (cause) {
      if (!(cause instanceof assert.AssertionError) || 2 * waitMs > SETTLE_MS_MAX) throw cause;
    }
  }
}

function checkTimes(calls: readonly NotedCall[], kept: ReadonlySet<number>, atMs: number): void {
  for (const { note, call, beganMs, doneMs } of calls) {
    if (kept.has(note))
      assert.ok(beganMs <= atMs + MARGIN_MS, `${call} began ${beganMs - atMs} ms later, and is there`);
    else assert.ok(doneMs >= atMs - MARGIN_MS, `${call} was confirmed ${atMs - doneMs} ms before, and is lost`);
  }
}
