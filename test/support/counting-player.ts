// A player who counts up in a region or in the CRDT store, and repeats each command until it's done.
import assert from 'node:assert/strict';

import { feature, t, table, world } from 'bluemarble';

import type { NodeId } from '../../src/base/id.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import type { SeedWorld } from './seed-world.ts';
import type { TestLink } from './tiny-world.ts';

/** Slow enough for the gateway's rate limit. */
const EVERY_MS = 60;
const counts = table({ player: t.player.key, count: t.counter });

const nearby = feature('regional', { counts })
  .commands({ up: ({ counts: all, player }) => all.add(player, { count: 1 }) })
  .queries({ mine: ({ counts: all, player }) => all.get(player)?.count ?? 0 });
const apart = feature('tunable', { counts })
  .commands({ up: ({ counts: all, player }) => all.add(player, { count: 1 }) })
  .queries({ mine: ({ counts: all, player }) => all.get(player)?.count ?? 0 });

export const countsNearby: readonly Feature[] = world({ nearby });
export const countsApart: readonly Feature[] = world({ apart });

/** The feature, and the fields that each of the player's frames has. */
type Way =
  | { readonly feature: 'nearby'; readonly region: string }
  | { readonly feature: 'apart'; readonly ack: string };

export class CountingPlayer {
  /** How many commands were acknowledged. */
  done = 0;
  readonly #world: SeedWorld;
  readonly #link: TestLink;
  readonly #session: number;
  readonly #way: Way;
  #asked: number | undefined;
  #isStopping = false;
  #isStopped = false;

  static async start(seed: SeedWorld, at: NodeId, way: Way): Promise<CountingPlayer> {
    return new CountingPlayer(seed, await seed.player(`counter${at}`, at), way);
  }

  private constructor(seed: SeedWorld, { link, session }: { link: TestLink; session: number }, way: Way) {
    [this.#world, this.#link, this.#session, this.#way] = [seed, link, session, way];
    this.#count();
  }

  /** Finishes the command under way, and checks that the world has counted each command once. */
  async finish(): Promise<void> {
    this.#isStopping = true;
    while (!this.#isStopped) await this.#world.clock.live(EVERY_MS);
    const { feature: name, ...fields } = this.#way;
    const everywhere = name === 'apart' ? { ack: 'all' } : {};
    const id = this.#link.send({ call: `${name}.mine`, ...fields, ...everywhere });
    while (this.#link.outcome(id) === undefined) await this.#world.clock.live(10);
    assert.ok(this.done > 0);
    assert.equal(this.#link.outcome(id)?.['value'], this.done, JSON.stringify(this.#link.outcome(id)));
  }

  #count(): void {
    const { clock } = this.#world;
    const outcome = this.#asked === undefined ? undefined : this.#link.outcome(this.#asked);
    if (outcome?.['kind'] === 'rejected' || this.#link.isClosed)
      this.#world.failures.push(outcome ?? this.#link.closing);
    if (outcome?.['kind'] === 'done') this.done += 1;
    this.#isStopped = this.#isStopping && outcome?.['kind'] === 'done';
    if (this.#isStopped) return;
    if (this.#asked === undefined || outcome !== undefined) {
      const { feature: name, ...fields } = this.#way;
      this.#link.frames.length = 0;
      const ids = { commandId: `${this.#session}.${this.done + 1}`, answeredBelow: this.done + 1 };
      this.#asked = this.#link.send({ call: `${name}.up`, ...ids, ...fields });
    }
    clock.wakeAt(clock.monotonicMs() + EVERY_MS, () => this.#count());
  }
}
