// Heroes who fight on the maps of `zoned-maps-world.ts`, in a world of shipped nodes whose region is split and merged.
import assert from 'node:assert/strict';

import { type NodeId, nodeId } from '../../src/base/id.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { unfinishedChanges } from '../../src/services/changes/unfinished-changes.ts';
import { type TopologyChange, withChange } from '../../src/services/changes/changes.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import { MAP_PUSH, type MapNews } from '../../src/wire/space/map-calls.ts';
import { decodeServerMotion, encodeUpdate } from '../../src/wire/space/motion.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ChangingWorld } from './changing-world.ts';
import type { TestLink } from './tiny-world.ts';
import { zonedMapsWorld } from './zoned-maps-world.ts';

/** It holds no copy of `eu` or of its zones, so no test kills it. */
const GATEWAY = nodeId(7);
const STEP_MS = 20;
const WALK_MS = 100;

type Json = Record<string, unknown>;
type Tally = Record<'player' | 'strikes' | 'joins' | 'map' | 'wounds' | 'scars' | 'openings', number>;

/** Repeats each command under its ID until it's decided, as clients do. */
export class Hero {
  readonly link: TestLink;
  /** Every place that the world has put them at. */
  readonly placed: Place[] = [];
  /** Confirmed strikes, by the ID of the map that the hero knew then. */
  readonly strikes: Map<number, number> = new Map();
  map: MapNews | undefined;
  isFighting = false;
  isWalking = false;
  longestWaitMs = 0;
  readonly #session: number;
  #number = 1;
  #sequence = 0;
  #command: { readonly call: string; readonly args: unknown; frame?: number; sinceMs?: number } | undefined;

  constructor({ link, session }: { readonly link: TestLink; readonly session: number }) {
    this.link = link;
    this.#session = session;
  }

  get isIdle(): boolean {
    return this.#command === undefined;
  }

  get corrections(): readonly string[] {
    const motions = this.link.motion.map(decodeServerMotion);
    return motions.flatMap((motion) => (motion.kind === 'correction' ? [motion.correction.reason] : []));
  }

  order(call: string, args: unknown): void {
    this.#command = { call, args };
  }

  placeOf(x: number): Place {
    const { origin, unitsPerTile } = this.map as MapNews;
    return { lat: origin.lat - Math.round(1.5 * unitsPerTile), lon: origin.lon + Math.round(x * unitsPerTile) };
  }

  stepTo(x: number, nowMs: number): void {
    const update = { sequence: ++this.#sequence, timeMs: nowMs % 2 ** 16, ...this.placeOf(x), north: 0, east: 0 };
    this.link.sendMotion(encodeUpdate(update));
  }

  live(nowMs: number): void {
    for (const frame of this.link.frames.filter(({ push }) => push === MAP_PUSH)) {
      this.link.frames.splice(this.link.frames.indexOf(frame), 1);
      this.map = frame['value'] as MapNews;
      if (this.map.place !== null) this.placed.push(this.map.place);
    }
    if (this.isWalking && nowMs % WALK_MS < STEP_MS) this.stepTo(5 + 4 * Math.sin(nowMs / 2_000), nowMs);
    if (this.#command === undefined && this.isFighting && nowMs % WALK_MS < STEP_MS) this.order('field.strike', {});
    const command = this.#command;
    const outcome = command?.frame === undefined ? { kind: 'unsent' } : this.link.outcome(command.frame);
    if (command === undefined || outcome === undefined) return;
    const { call, args, sinceMs = nowMs } = command;
    this.link.frames.length = 0;
    assert.notEqual(outcome['kind'], 'rejected', `${call}: ${JSON.stringify(outcome)}`);
    if (outcome['kind'] !== 'done') {
      const commandId = `${this.#session}.${this.#number}`;
      Object.assign(command, {
        sinceMs,
        frame: this.link.send({ call, args, commandId, answeredBelow: this.#number }),
      });
      return;
    }
    const id = this.map?.id ?? 0;
    if (call === 'field.strike') this.strikes.set(id, (this.strikes.get(id) ?? 0) + 1);
    this.longestWaitMs = Math.max(this.longestWaitMs, nowMs - sinceMs);
    this.#number += 1;
    this.#command = undefined;
  }
}

export class MapZones {
  readonly world: ChangingWorld;
  readonly heroes: Hero[] = [];
  #nonce = 0;

  constructor(features: readonly Feature[]) {
    this.world = new ChangingWorld(withAllFeatures(seedTopology({ world: 'seed' }), features), features);
  }

  static async begin(freeNodes = 1, features: readonly Feature[] = zonedMapsWorld()): Promise<MapZones> {
    const game = new MapZones(features);
    await game.world.ready();
    for (const id of await game.world.addNodes(freeNodes)) game.world.join(id);
    return game;
  }

  async appear(name: string): Promise<Hero> {
    const hero = new Hero(await this.world.player(name, GATEWAY));
    this.heroes.push(hero);
    await this.answer(hero, 'position.appear', null);
    await this.until(`${name} knows their map`, () => hero.map !== undefined);
    return hero;
  }

  until(what: string, isSo: () => boolean): Promise<void> {
    const liveThenLook = (): boolean => {
      for (const hero of this.heroes) hero.live(this.nowMs);
      return isSo();
    };
    return this.world.until(what, liveThenLook, STEP_MS);
  }

  get nowMs(): number {
    return this.world.clock.monotonicMs();
  }

  pass(ms: number): Promise<void> {
    const atMs = this.nowMs + ms;
    return this.until('it is time', () => this.nowMs >= atMs);
  }

  async command(hero: Hero, call: string, args: unknown = {}): Promise<void> {
    hero.order(call, args);
    await this.until(`${call} is done`, () => hero.isIdle);
  }

  /** Runs a command that takes the hero to another map, and waits until they are there. */
  async go(hero: Hero, call: string, args: unknown = {}): Promise<void> {
    const before = hero.map?.id;
    await this.command(hero, call, args);
    await this.until(`${call} has moved the hero`, () => hero.map?.id !== before);
  }

  async answer(hero: Hero, call: string, args: unknown): Promise<unknown> {
    const frame = hero.link.send({ call, args });
    await this.until(`${call} is answered`, () => hero.link.outcome(frame) !== undefined);
    const outcome = hero.link.outcome(frame) as Json;
    assert.equal(outcome['kind'], 'done', `${call}: ${JSON.stringify(outcome)}`);
    return outcome['value'];
  }

  async tally(hero: Hero): Promise<Tally> {
    return (await this.answer(hero, 'field.me', {})) as Tally;
  }

  /** Resolves with the refusal, or with `done`. */
  async change(change: TopologyChange): Promise<string> {
    const { world } = this;
    const running = world.latestTopology.nodes.filter(({ id }) => world.nodes.has(id)).map(({ name }) => name);
    const facts = { running, code: { features: world.features, digest: '' } };
    let result: string | undefined;
    const gateway = world.node(GATEWAY);
    void gateway
      .changeTopology((now) => withChange(now, change, facts))
      .then((found) => (result = found.kind === 'refused' ? found.sentence : found.kind));
    await this.until(
      'the map has answered',
      () => result !== undefined && world.latestTopology.revision === gateway.topology().revision,
    );
    return result ?? '';
  }

  split(map: string | null, from = 'eu'): Promise<string> {
    return this.change({ kind: 'split-zone', from, on: null, around: null, map, nonce: ++this.#nonce });
  }

  finished(): Promise<void> {
    return this.until('the move is finished', () => unfinishedChanges(this.world.latestTopology).length === 0);
  }

  spaceOf(log: string): { readonly players: number; readonly instances: number } {
    const spaces = [...this.world.nodes.values()].flatMap((node) => node.status().spaces);
    const space = spaces.find(({ region }) => region === log);
    return { players: space?.players ?? 0, instances: space?.instances?.open ?? 0 };
  }

  standIn(log: string, count: number): Promise<void> {
    return this.until(`${count} stand in ${log}`, () => this.spaceOf(log).players === count);
  }

  /** Kills a log's primary, and starts it again once the log has another. */
  async failOver(log: string): Promise<void> {
    const { world } = this;
    await this.until(`${log} has a primary`, () => world.primaryOf(log) !== undefined);
    const primary = world.primaryOf(log) as NodeId;
    assert.notEqual(primary, GATEWAY);
    await world.kill(primary);
    await this.until(`${log} has another primary`, () => world.primaryOf(log) !== undefined);
    world.join(primary);
  }

  /** Ends the fight. Each confirmed strike must count once for its hero, its troll and its scar. */
  async finish(): Promise<void> {
    for (const hero of this.heroes) hero.isFighting = false;
    await this.until('all strikes are decided', () => this.heroes.every(({ isIdle }) => isIdle));
    for (const hero of this.heroes) {
      const map = hero.map?.id ?? 0;
      const wounds = this.heroes.reduce((sum, { strikes }) => sum + (strikes.get(map) ?? 0), 0);
      const strikes = [...hero.strikes.values()].reduce((sum, count) => sum + count, 0);
      assert.partialDeepStrictEqual(await this.tally(hero), {
        strikes,
        joins: 1,
        map,
        wounds,
        scars: wounds,
        openings: 1,
      });
    }
    assert.deepEqual(this.world.failures, []);
  }
}
