// Answers the calls about where a player is, which the gateway serves by itself.
//
// `player-session.ts` hands them over once the player is logged in.
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import { appear, NEEDS_LAYERS, NEEDS_LEVELS, tiles } from '../../wire/space/map-calls.ts';
import { enter, leave, scene, time, whereabouts } from '../../wire/space/position-calls.ts';
import type { Schema } from '../../wire/schema.ts';
import type { MapViewer } from '../space/map-link.ts';
import type { Viewer } from '../space/presences.ts';
import type { GatewayParts } from './gateway-parts.ts';

const OLD_CLIENT = rejected(
  NEEDS_LAYERS,
  "This world has layers or blank maps, which this client can't show. Update the game's BlueMarble client.",
);

const FLAT_CLIENT = rejected(
  NEEDS_LEVELS,
  "This world has a level, which this client can't show. Update the game's BlueMarble client, and enter without a place.",
);

const NO_POSE = rejected('bad-arguments', 'this world has no pose. Add pose({ … }) to a regional feature');

/** One call of a logged-in player. */
export interface PositionCall {
  readonly name: string;
  readonly player: PlayerId;
  readonly viewer: Viewer & MapViewer;
  readonly readsCodedTiles: boolean;
  /** Returns `undefined` once it has refused the arguments. */
  args<Args>(schema: Schema<Args>): { readonly value: Args } | undefined;
  /** Returns the refusal for a player who is banned. */
  barred(): Outcome<never> | undefined;
  answer(outcome: Outcome<unknown>): void;
  /** Answers `done` with the player's next frame, which spares a write. */
  confirmLater(): void;
  /** Answers a question about nobody. */
  heartbeat(): void;
}

export function answerPositionCall(
  { clock, poses, presences, profiles, sights }: GatewayParts,
  call: PositionCall,
): void {
  const { player, viewer, answer } = call;
  switch (call.name) {
    case 'position.leave':
      if (call.args(leave.args) === undefined) return;
      return answer(presences.leave(player) ? done(null) : rejected('not-in-the-world'));
    case 'position.of': {
      const players = call.args(whereabouts.args)?.value.players;
      if (players?.length === 0) return call.heartbeat();
      return players && profiles.of(players, (value) => answer(done(value)));
    }
    case 'position.scene':
      if (call.args(scene.args) === undefined) return;
      sights.watch(player, viewer);
      return answer(done(null));
    case 'position.pose':
      return answerPose(poses, call);
    case 'position.time':
      return call.args(time.args) && answer(done(clock.wallMs()));
    case 'position.tiles': {
      const page = call.args(tiles.args);
      return page && presences.tilePages.ask({ ...page.value, isCoded: call.readsCodedTiles }, answer);
    }
    default: {
      const given = call.name === 'position.appear' ? call.args(appear.args) : call.args(enter.args);
      if (given === undefined) return;
      const barred = call.barred();
      if (barred !== undefined) return answer(barred);
      if (given.value !== null && 'lat' in given.value) {
        if (presences.needsLevels) return answer(FLAT_CLIENT);
        return presences.enter(player, { place: given.value, viewer, settle: answer });
      }
      if (presences.mapsRegion === undefined) return answer(rejected('no-maps'));
      if (presences.needsLevels && given.value?.levels !== true) return answer(FLAT_CLIENT);
      if (presences.needsLayers && given.value?.layers !== true) return answer(OLD_CLIENT);
      presences.appear(player, { viewer, settle: answer });
    }
  }
}

function answerPose(poses: GatewayParts['poses'], call: PositionCall): void {
  const schema = poses.schema;
  if (schema === undefined) return call.answer(NO_POSE);
  const pose = call.args(schema);
  if (pose === undefined) return;
  const decision = poses.set(call.player, pose.value);
  // A client sends ten poses a second, and waits for no answer.
  if (decision.kind === 'done') call.confirmLater();
  else call.answer(decision);
}
