// A studio's query that hangs each member that runs it.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { SUSPECT_RETRY_MS, SUSPECTED_MS } from '../../../src/services/calls/hanging-queries.ts';
import type { RouteAnswer } from '../../../src/services/calls/route.ts';
import { decodeQuery, encodeQuery } from '../../../src/wire/calls/command.ts';
import { answeredBy, GATEWAY, GROUP, MEMBERS, RouteWorld } from '../../support/route-world.ts';

const [ONE, TWO, THREE] = MEMBERS as [NodeId, NodeId, NodeId];
const [ANN, BOB] = [1, 2];

/** Ann's query hangs the member that runs it. */
class HangingWorld extends RouteWorld {
  readonly hung = new Set<NodeId>();
  /** Whether a time limit can end the query. */
  isInterruptible = false;
  #leader = ONE;
  #term = 0;

  constructor(reads: 'leader' | 'any', isRegion: boolean = false) {
    super(reads, isRegion);
    for (const member of MEMBERS) {
      this.conduct.set(member, (body, _, needsTimeLimit) => {
        const isEnded = this.isInterruptible && needsTimeLimit === true;
        const runs = reads === 'any' || member === this.#leader;
        if (runs && !isEnded && decodeQuery(body).player === ANN) this.hung.add(member);
        if (this.hung.has(member)) return undefined;
        return runs ? answeredBy(member) : { kind: 'moved', leader: this.#leader, term: this.#term };
      });
    }
    this.elect(ONE);
  }

  elect(member: NodeId): void {
    this.#leader = member;
    this.announce(member, ++this.#term);
    this.clock.advance(200);
  }

  query(player: number): RouteAnswer[] {
    const answers: RouteAnswer[] = [];
    const body = encodeQuery({ player, call: 'shop.find', args: new Uint8Array(0) });
    const answer = (given: RouteAnswer): void => void answers.push(given);
    this.route.ask({ group: GROUP.number, mode: 'query', body, mayHang: true, deadlineMs: 3_000, answer });
    this.clock.advance(10);
    return answers;
  }
}

function afterTwoHangs(reads: 'leader' | 'any' = 'leader'): HangingWorld {
  const world = new HangingWorld(reads);
  const answers = world.query(ANN);
  world.elect(TWO);
  world.elect(THREE);
  world.clock.advance(3_000);
  assert.deepEqual(answers, [{ kind: 'unavailable', retryAfterMs: SUSPECT_RETRY_MS }]);
  return world;
}

for (const reads of ['leader', 'any'] as const) {
  test(`a hanging query stops one member of three, with reads at ${reads}`, () => {
    const world = new HangingWorld(reads);
    world.isInterruptible = true;
    const answers = world.query(ANN);
    world.elect(TWO);
    assert.deepEqual(world.hung, new Set([ONE]));
    assert.deepEqual(answers, [answeredBy(TWO)]);
  });

  test(`a query that no limit ends hangs two members, and the third serves others, with reads at ${reads}`, () => {
    const world = afterTwoHangs(reads);
    world.query(ANN);
    const answers = world.query(BOB);
    world.clock.advance(3_000);
    assert.deepEqual(world.hung, new Set([ONE, TWO]));
    assert.deepEqual(answers, [answeredBy(THREE)]);
  });
}

test('a query goes to the next leader at once after one failover', () => {
  const world = new HangingWorld('leader');
  world.hung.add(ONE);
  const answers = world.query(BOB);
  world.elect(TWO);
  assert.deepEqual(answers, [answeredBy(TWO)]);
});

test('a suspected query reaches the leader once a silent member answers again', () => {
  const world = afterTwoHangs();
  world.lead(THREE);
  const answers = world.query(ANN);
  world.clock.advance(100);
  assert.deepEqual(answers, [answeredBy(THREE)]);
});

test('a suspicion ends although the silent members never return', () => {
  const world = afterTwoHangs();
  world.conduct.set(THREE, () => answeredBy(THREE));
  world.clock.advance(SUSPECTED_MS);
  assert.deepEqual(world.query(ANN), [answeredBy(THREE)]);
});

test('a hanging query stops nobody while one member of three is away', () => {
  const world = new HangingWorld('leader');
  world.isInterruptible = true;
  world.network.cut(GATEWAY, THREE);
  world.clock.advance(10);
  assert.deepEqual(world.query(ANN), [answeredBy(ONE)]);
});

/** The first member leads, and is too busy to answer. Returns whether each ask that reached it had a time limit. */
function overload(world: HangingWorld, askedAt: readonly NodeId[]): readonly boolean[] {
  const limits: boolean[] = [];
  world.query(BOB);
  for (const member of askedAt) world.conduct.set(member, (_, __, isLimited) => void limits.push(isLimited === true));
  world.query(BOB);
  world.clock.advance(600);
  return limits;
}

test('a repeat at the same busy leader gets no time limit', () => {
  assert.deepEqual(overload(new HangingWorld('leader'), [ONE]), [false, false]);
});

test('a repeat that a copy forwards to its busy primary gets no time limit', () => {
  assert.deepEqual(overload(new HangingWorld('leader', true), MEMBERS).slice(0, 2), [false, false]);
});

test("a hanging query doesn't stop a region's next primary", () => {
  const world = new HangingWorld('leader', true);
  world.isInterruptible = true;
  const answers = world.query(ANN);
  world.network.cut(GATEWAY, ONE);
  world.elect(TWO);
  assert.deepEqual([world.hung, answers], [new Set([ONE]), [answeredBy(TWO)]]);
});
