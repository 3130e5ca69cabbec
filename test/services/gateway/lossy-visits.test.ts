// Real gateways tell a real log of their players, while they die, and while what they say gets lost or arrives twice.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { feature, t, table, world } from '../../../src/index.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { type GroupCall, type GroupCalls, outcomeOf } from '../../../src/services/calls/group-calls.ts';
import { Visits } from '../../../src/services/gateway/visits.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const GATEWAYS = [6, 7, 8];
const PLAYERS = [1, 2, 3, 4, 5, 6];
const SEEDS = 8;
const STEPS = 150;
const QUIET_EVERY = 15;

/** It throws where it hears twice of one who comes, or of one who goes and was never there. */
const lobby = feature('linearizable', { here: table({ player: t.player.key }) })
  .joined(({ here, player }) => void here.insert({ player }))
  .left(({ here, player }) => {
    if (!here.delete(player)) throw new Error(`player ${player} left twice`);
  })
  .queries({ here: ({ here }) => [...here].map(({ player }) => player).toSorted((a, b) => a - b) });

class Town {
  readonly clock = new VirtualClock();
  readonly log = new AuthoredGroup(world({ lobby }));
  /** By gateway, while it lives, with the players who have a link there. */
  readonly gateways = new Map<number, { readonly visits: Visits; readonly players: Set<number> }>();
  readonly #random: Random;
  isLossy = true;

  constructor(seed: number) {
    this.#random = new Random(`town ${seed}`);
    for (const node of GATEWAYS) this.start(node);
  }

  start(node: number): void {
    const calls: Pick<GroupCalls, 'find' | 'hasStock' | 'serve'> = {
      find: () => ({}) as GroupCall,
      hasStock: () => false,
      serve: (name, shape, args, settle) => {
        const body = serviceCommand({ name, shape }, args);
        const fate = this.isLossy ? this.#random.integer(1, 10) : 10;
        const answered = fate === 1 ? undefined : this.#apply(body);
        // It arrives once more, after whatever was said meanwhile.
        if (fate === 2)
          this.clock.wakeAt(this.clock.monotonicMs() + this.#random.integer(1, 20_000), () => void this.#apply(body));
        const isHeard = answered !== undefined && fate > 3;
        this.clock.defer(() =>
          settle(isHeard ? outcomeOf({ kind: 'answered', reply: answered }, shape.value) : { kind: 'uncertain' }),
        );
      },
    };
    const visits = new Visits({ clock: this.clock, node, calls });
    this.gateways.set(node, { visits, players: new Set() });
    visits.start();
  }

  /** Without a word. */
  kill(node: number): void {
    this.gateways.get(node)?.visits.stop();
    this.gateways.delete(node);
  }

  step(): void {
    const node = this.#random.pick(GATEWAYS) ?? 0;
    const player = this.#random.pick(PLAYERS) ?? 0;
    const gateway = this.gateways.get(node);
    if (gateway === undefined) this.start(node);
    else if (this.#random.chance(1, 12)) this.kill(node);
    else if (gateway.players.delete(player)) gateway.visits.left(playerId(player));
    else {
      gateway.players.add(player);
      gateway.visits.entered(playerId(player));
    }
    this.pass(this.#random.pick([10, 300, 2_000, 9_000]) ?? 0);
  }

  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += 100) {
      this.clock.advance(Math.min(100, ms - passed));
      this.log.timeMs = this.clock.wallMs();
      if ((this.log.machine.dueMs?.(this.log.timeMs) ?? Infinity) <= this.log.timeMs) this.log.apply(TIME_ENTRY);
    }
  }

  get heard(): unknown {
    const answer = this.log.query(1, 'lobby.here');
    return answer.kind === 'done' ? answer.value : answer.reason;
  }

  #apply(body: Uint8Array): Uint8Array {
    this.log.timeMs = this.clock.wallMs();
    return this.log.apply(body);
  }
}

test('features hear of each player by turns, and know who is there whenever it is quiet', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const town = new Town(seed);
    for (let step = 1; step <= STEPS; step++) {
      town.step();
      if (step % QUIET_EVERY !== 0) continue;
      town.isLossy = false;
      town.pass(40_000);
      town.isLossy = true;
      const there = new Set([...town.gateways.values()].flatMap(({ players }) => [...players]));
      assert.deepEqual(
        town.heard,
        [...there].toSorted((a, b) => a - b),
        `seed ${seed}, step ${step}`,
      );
    }
    assert.deepEqual(town.log.faults, [], `seed ${seed}`);
  }
});
