// The Phaser scene. In each frame it walks, aims and draws the figures in sight.
import type { PlayerMap, Point, Tracker } from 'bluemarble/client';
import Phaser from 'phaser';
import { DASH_REST_MS, SHOT_METRES, SHOT_REST_MS } from '../rules/tuning.ts';
import { listen } from './controls.ts';
import { dash, type Me, shoot } from './net.ts';
import { drawMap, droneView, fighterView, showHit, showShot, TILE_PX } from './shapes.ts';

/** The screen's shorter side shows this many tiles. */
const TILES_SHOWN = 16;

export class ArenaScene extends Phaser.Scene {
  readonly #me: Me;
  #trackers: Tracker[] = [];
  #direction = (): Point => ({ x: 0, y: 0 });
  #drawn: { map: PlayerMap; tiles: Phaser.GameObjects.Graphics } | undefined;
  #dashesAt = 0;
  #shootsAt = 0;

  constructor(me: Me) {
    super();
    this.#me = me;
  }

  create(): void {
    const { position, arena } = this.#me;
    this.#trackers = [
      position.track('arena.drones', () => droneView(this)),
      position.track('arena.fighters', (fighter) => fighterView(this, fighter)),
    ];
    const stop = arena.fired.on(({ player, end, isHit }) => {
      const shooter = position.figuresOf('players').find((each) => each.player === player);
      const to = position.map?.pointOf(end);
      if (to && shooter && !shooter.isMe) showShot(this, shooter, to);
      if (to && isHit) showHit(this, to);
    });
    const ended = new AbortController();
    this.#direction = listen(this, { dash: () => this.#dash(), shoot: (at) => this.#shoot(at) }, ended.signal);
    this.events.once('destroy', () => {
      stop();
      ended.abort();
    });
  }

  override update(_now: number, elapsedMs: number): void {
    const { position } = this.#me;
    position.walk(this.#direction(), elapsedMs);
    for (const tracker of this.#trackers) tracker.draw();
    const { map, point } = position;
    if (!map || !point) return;
    if (map !== this.#drawn?.map) {
      this.#drawn?.tiles.destroy();
      this.#drawn = { map, tiles: drawMap(this, map) };
    }
    const camera = this.cameras.main.centerOn(point.x * TILE_PX, point.y * TILE_PX);
    camera.setZoom(Math.min(camera.width, camera.height) / (TILES_SHOWN * TILE_PX));
    const { x, y } = this.input.activePointer;
    const degrees = Phaser.Math.RadToDeg(Math.atan2(y - camera.centerY, x - camera.centerX));
    position.setPose({ aim: (Math.round(degrees) + 360) % 360 });
  }

  // The page keeps the rules' cooldowns too. Otherwise it would show a dash that the world takes back.
  #dash(): void {
    const own = this.#me.position.figuresOf('players').find(({ isMe }) => isMe);
    if (!own || performance.now() < this.#dashesAt) return;
    this.#dashesAt = performance.now() + DASH_REST_MS;
    const held = this.#direction();
    dash(this.#me, held.x === 0 && held.y === 0 ? own.facing : held);
  }

  // The own beam shows at once, up to the first wall. The world decides what it hits.
  #shoot({ x, y }: Point): void {
    const { map, point } = this.#me.position;
    if (!map || !point || performance.now() < this.#shootsAt) return;
    this.#shootsAt = performance.now() + SHOT_REST_MS;
    const angle = Math.atan2(y / TILE_PX - point.y, x / TILE_PX - point.x);
    const after = (tiles: number) => ({ x: point.x + Math.cos(angle) * tiles, y: point.y + Math.sin(angle) * tiles });
    let reach = 0.25;
    while (reach < SHOT_METRES && map.canSee(point, after(reach))) reach += 0.25;
    showShot(this, point, after(reach));
    shoot(this.#me, after(reach));
  }
}
