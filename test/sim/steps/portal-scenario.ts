// A player appears, walks, is moved to another map and slowed down, while the primary may die at any step.
//
// The shipped gateway and space run on a terrain that outlives the primary, as a log does. In the end, the client and
// the primary must agree on the new map, the place and the speed.
import { nodeId, playerId } from '../../../src/base/id.ts';
import type { MapLog } from '../../../src/services/space/map-space.ts';
import { Presences } from '../../../src/services/space/presences.ts';
import { Space } from '../../../src/services/space/space.ts';
import type { RegionPlan } from '../../../src/services/topology/topology.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import type { MapNews } from '../../../src/wire/space/map-calls.ts';
import { decodeServerMotion, encodeUpdate } from '../../../src/wire/space/motion.ts';
import { decodeSpaceMessage, encodeSpaceMessage, type SpaceMessage } from '../../../src/wire/space/space.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { drawnMap, DrawnTerrain } from '../../support/drawn-terrain.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const TOWN = drawnMap(1, 'town', ['......']);
const VAULT = drawnMap(2, 'vault', ['......']);
const GATEWAY = nodeId(2);
const PLAYER = playerId(1);
const PLAN: RegionPlan = { number: 1, name: 'maps', westLon: 0, eastLon: 0, copies: [nodeId(1)], features: [] };
/** The log moves the player within the room. A gateway that hasn't heard of it claims a place nearby. */
const KNOCKED_TO = { x: 4.5, y: 0.5 };
const SLOW = 2;
const ACT_MS = 300;

export const portalScenario: Scenario = {
  name: 'a player who takes a portal',
  invariant: 'MOVE',
  parties: ['primary'],
  shipped: [],
  play: (faults) => new Portal(faults).play(),
};

class Portal {
  readonly #harness: Harness;
  readonly #terrain = new DrawnTerrain([TOWN, VAULT], { x: 0.5, y: 0.5 }, 5);
  #space: Space | undefined;
  #presences: Presences | undefined;
  #news: MapNews | undefined;
  #place: Place | undefined;
  #acts = 0;
  #firstWrong: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults);
    this.#harness.join('primary', (life) => this.#lead(life));
    this.#harness.join('gateway', (life) => this.#connect(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#acts > 4,
      state: () => `${this.#acts} acts are over`,
      wrong: () => this.#firstWrong ?? this.#wrong(),
    });
  }

  #lead({ clock }: VirtualProcess): void {
    const terrain = this.#terrain;
    const save: MapLog['save'] = (stays, done) => {
      terrain.save(stays);
      clock.defer(() => done(true));
    };
    this.#space = new Space({
      plan: PLAN,
      others: [],
      clock,
      logger: { log: () => {} },
      isLand: () => false,
      mapLog: () => ({ terrain: () => terrain, save }),
      toGateway: (_, message) =>
        this.#harness.send('gateway', () => this.#presences?.received(PLAN.number, sent(message))),
      toRegion: () => {},
    });
    this.#space.open();
    this.#harness.send('gateway', () => this.#presences?.regionLost(PLAN.number));
  }

  #connect(life: VirtualProcess): void {
    const send = (_: number, message: SpaceMessage): void =>
      this.#harness.send('primary', () => this.#space?.received(GATEWAY, sent(message)));
    const presences = new Presences({ clock: life.clock, regions: [PLAN], send });
    presences.mapsRegion = PLAN;
    presences.start();
    this.#presences = presences;
    const viewer = { offer: (frame: string | Uint8Array) => this.#got(frame), crossed: () => {}, superseded: () => {} };
    presences.appear(PLAYER, {
      viewer,
      settle: ({ kind }) => {
        if (kind !== 'done' || this.#news === undefined) this.#firstWrong ??= `appearing is ${kind}, without a map`;
        this.#act(life);
      },
    });
  }

  #act(life: VirtualProcess): void {
    const act = this.#acts++;
    if (act === 0) this.#step();
    else if (act === 1) this.#terrain.move(PLAYER, VAULT, { x: 0.5, y: 0.5 });
    else if (act === 2) this.#terrain.move(PLAYER, VAULT, KNOCKED_TO);
    else if (act === 3) this.#terrain.setSpeed(PLAYER, SLOW);
    else return;
    life.clock.wakeAt(life.clock.monotonicMs() + ACT_MS, () => this.#act(life));
  }

  #step(): void {
    this.#place = TOWN.tiles.placeOf({ x: 2.5, y: 0.5 });
    this.#presences?.moved(PLAYER, encodeUpdate({ sequence: 1, timeMs: 0, ...this.#place, north: 0, east: 0 }));
  }

  #got(frame: string | Uint8Array): true {
    if (typeof frame === 'string') {
      this.#news = (JSON.parse(frame) as { readonly value: MapNews }).value;
      this.#place = this.#news.place ?? this.#place;
      return true;
    }
    const motion = decodeServerMotion(frame);
    if (motion.kind === 'correction') this.#place = motion.correction;
    return true;
  }

  #wrong(): string | undefined {
    const { name, speed } = this.#news ?? {};
    if (name !== VAULT.name || speed !== SLOW) return `the client has the map ${name} and the speed ${speed}`;
    const { lat, lon } = VAULT.tiles.placeOf(KNOCKED_TO);
    if (this.#place?.lat !== lat || this.#place.lon !== lon) return 'the client has lost a move';
    const seen = this.#space?.region?.placeOf(PLAYER);
    return seen === undefined || (seen.lat === lat && seen.lon === lon) ? undefined : 'the primary has lost a move';
  }
}

function sent(message: SpaceMessage): SpaceMessage {
  return decodeSpaceMessage(encodeSpaceMessage(message));
}
