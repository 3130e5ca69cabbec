// Starts the game, and runs its frames: read the keys, step the physics, tell the world, and draw.
import type { Point3 } from 'bluemarble/client';
import { type Object3D, Timer, Vector3 } from 'three';
import { REACH, STRIKE_REST_MS } from '../rules/tuning.ts';
import { Controls } from './controls.ts';
import { Figures } from './figures.ts';
import { report, show, showHint, startHud } from './hud.ts';
import { enter, type Me } from './net.ts';
import { Physics } from './physics.ts';
import { loadLevel, Stage } from './stage.ts';

/** A longer frame would send a straight line that cuts corners. */
const FRAME_SECONDS_MAX = 0.1;

try {
  const [me, level] = await Promise.all([enter(), loadLevel()]);
  play(me, level, document.querySelector('canvas') ?? document.createElement('canvas'));
} catch (error) {
  show('status', `The game couldn't start. ${error instanceof Error ? error.message : ''}`);
  throw error;
}

function play(me: Me, level: Object3D, canvas: HTMLCanvasElement): void {
  const { position, valley } = me;
  const [stage, physics, controls, timer] = [
    new Stage(canvas, level),
    new Physics(level),
    new Controls(canvas),
    new Timer(),
  ];
  const figures = new Figures(me, physics, stage.camera);
  const doors = new Map<string, Object3D>();
  level.traverse((node) => node.userData['type'] === 'door' && doors.set(node.userData['name'], node));
  stage.scene.add(figures.group);
  startHud(me);

  stage.renderer.setAnimationLoop(() => {
    const seconds = Math.min(timer.update().getDelta(), FRAME_SECONDS_MAX);
    // The speed comes from the world, because rules may boost or stun the player.
    const wish = controls.read(position.map?.speed ?? 0, seconds);
    // Each frame starts where the world has the player. So corrections, portals and shoves need no code here.
    const from = position.point;
    if (!from) return;
    for (const { row } of position.thingsOf('valley.doors')) {
      physics.setDoor(row.name, row.isClosed);
      const door = doors.get(row.name);
      if (door) door.visible = row.isClosed;
    }
    position.moveTo(physics.move(from, wish, seconds));

    const usable = usableAt(me, from);
    showHint(usable ? `Press E to ${usable.verb}` : '');
    if (wish.uses) void usable?.use().then(report);
    if (wish.strikes && performance.now() > figures.swungAt + STRIKE_REST_MS) {
      figures.swungAt = performance.now();
      void valley.strike();
    }

    controls.follow(stage.camera, position.point ?? from, physics, seconds);
    figures.draw();
    stage.draw();
  });
}

function usableAt({ position, valley }: Me, feet: Point3) {
  const isNear = ({ point }: { point: Point3 | undefined }) =>
    point && new Vector3().copy(feet).distanceTo(point) < REACH - 0.2;
  const drop = position.thingsOf('valley.drops').find(isNear);
  if (drop) return { verb: `pick up the ${drop.row.kind}`, use: () => valley.pick({ drop: drop.key }) };
  const door = position.thingsOf('valley.doors').find((each) => each.row.isClosed && isNear(each));
  return door && { verb: 'open the door', use: () => valley.open({ door: door.key }) };
}
