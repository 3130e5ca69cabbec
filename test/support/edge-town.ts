// Players who walk, call and watch on both sides of a zone's edge, as clients do, in a world of shipped nodes.
import assert from 'node:assert/strict';

import type { WatchedFrame } from '../../src/wire/clients/live-queries.ts';
import { encodeUpdate } from '../../src/wire/space/motion.ts';
import type { SeenThing } from '../../src/wire/space/things.ts';
import { EdgeWorld, GATEWAY, northOfEdge } from './edge-world.ts';
import type { TopologyChange } from '../../src/services/changes/changes.ts';
import type { TestLink } from './tiny-world.ts';
import { thingsShownTo } from './world-walker.ts';

/** A player walks a metre in this time. */
const STEP_MS = 200;
const TRIES_MAX = 50;

type Json = Record<string, unknown>;

export class EdgeTown extends EdgeWorld {
  readonly #people: Townsman[] = [];

  /** The player enters so many metres north of the edge. A second call with that name logs them in again. */
  async enter(name: string, metres: number): Promise<Townsman> {
    const isKnown = this.#people.some((each) => each.name === name);
    const account = await (isKnown ? this.world.logIn(name, GATEWAY) : this.world.player(name, GATEWAY));
    const person = new Townsman(this, { name, metres, ...account });
    this.#people.push(person);
    await person.does('holdings.open');
    await person.asks('position.scene');
    await person.asks('position.enter', northOfEdge(metres));
    return person;
  }

  override until(what: string, isSo: () => boolean): Promise<void> {
    return super.until(what, () => {
      for (const person of this.#people) person.step();
      return isSo();
    });
  }

  async carryOut(change: TopologyChange): Promise<void> {
    assert.equal(await this.change(change), 'done');
    await this.finished();
  }

  /** Lets time pass, for tests that show what doesn't happen. */
  pass(ms: number): Promise<void> {
    const endMs = this.world.clock.monotonicMs() + ms;
    return this.until('the time has passed', () => this.world.clock.monotonicMs() >= endMs);
  }

  standIn(log: string, count: number): Promise<void> {
    return this.until(`${count} stand in ${log}`, () => this.playersIn(log) === count);
  }
}

export class Townsman {
  readonly name: string;
  readonly link: TestLink;
  readonly #town: EdgeTown;
  readonly #session: number;
  #metres: number;
  #goal: number;
  #stepsAtMs = 0;
  #sequence = 0;
  #number = 0;

  constructor(town: EdgeTown, o: { name: string; metres: number; link: TestLink; session: number }) {
    this.#town = town;
    this.name = o.name;
    this.link = o.link;
    this.#session = o.session;
    this.#metres = o.metres;
    this.#goal = o.metres;
  }

  get things(): readonly SeenThing[] {
    return thingsShownTo(this.link);
  }

  step(): void {
    const { world } = this.#town;
    const timeMs = world.clock.monotonicMs();
    if (this.#metres === this.#goal || timeMs < this.#stepsAtMs) return;
    this.#stepsAtMs = timeMs + STEP_MS;
    this.#metres += Math.sign(this.#goal - this.#metres);
    const update = { sequence: ++this.#sequence, timeMs, ...northOfEdge(this.#metres), north: 0, east: 0 };
    world.node(GATEWAY).players?.binary(this.link, encodeUpdate(update));
  }

  /** Walks until the player stands so many metres north of the edge. */
  walkTo(metres: number): Promise<void> {
    this.#goal = metres;
    return this.#town.until(`${this.name} has arrived`, () => this.#metres === metres);
  }

  /** Makes a command, and resolves with its decided outcome. */
  does(call: string, args: unknown = null): Promise<Json> {
    const number = ++this.#number;
    return this.#decided({ call, args, commandId: `${this.#session}.${number}`, answeredBelow: number });
  }

  /** Makes a call without a command ID, and resolves with its value. */
  async asks(call: string, args: unknown = null): Promise<unknown> {
    const outcome = await this.#decided({ call, args });
    assert.equal(outcome['kind'], 'done', `${call}: ${JSON.stringify(outcome)}`);
    return outcome['value'];
  }

  /** Resolves with a function that returns the latest result. A player watches one query. */
  async watches(call: string, args: unknown = null): Promise<() => Json | null | undefined> {
    await this.asks('watch', { as: 1, call, args, region: null, state: null, edits: null });
    return () => (this.pushes('watched') as WatchedFrame[]).findLast((frame) => 'value' in frame)?.value as Json;
  }

  pushes(name: string): readonly unknown[] {
    return this.link.frames.filter(({ push }) => push === name).map(({ value }) => value);
  }

  async #decided(frame: Json): Promise<Json> {
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const id = this.link.send(frame);
      await this.#town.until(`${String(frame['call'])} is answered`, () => this.link.outcome(id) !== undefined);
      const outcome = this.link.outcome(id) ?? {};
      if (outcome['kind'] === 'done' || outcome['kind'] === 'rejected') return outcome;
      await this.#town.pass(20);
    }
    return assert.fail(`${String(frame['call'])} is never decided`);
  }
}
