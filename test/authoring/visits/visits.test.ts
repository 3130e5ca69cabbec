// Features that hear of players who come and go, in a log that gateways tell of theirs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { decodeReply, encodeQuery } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { tellVisits } from '../../../src/wire/accounts/visit-calls.ts';
import {
  type FeatureRegistry,
  type FeatureVersions,
  versionOfFeature,
} from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { serviceCommand } from '../../support/asked-group.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';

const RUN = 1_000;
const [EU, ASIA] = [8, 9];

const lobby = feature('linearizable', {
  visits: table({ visit: t.id, player: t.player, what: t.text(8), at: t.time }),
  here: table({ player: t.player.key }),
})
  .joined(({ visits, here, player, now }) => {
    if (player === 13) throw new Error('nobody likes this number');
    here.insert({ player });
    visits.insert({ player, what: 'in', at: now });
  })
  .left(({ visits, here, player, now }) => {
    here.delete(player);
    visits.insert({ player, what: 'out', at: now });
  })
  .queries({
    visits: ({ visits }) => [...visits].map(({ player, what }) => `${player} ${what}`),
    here: ({ here }) => here.count,
  });
/** Hears of the same players. */
const greeter = feature('linearizable', { greeted: table({ player: t.player.key, times: t.counter }) })
  .joined(({ greeted, player }) => greeted.add(player, { times: 1 }))
  .queries({ all: ({ greeted }) => [...greeted] });

class Lobby extends AuthoredGroup {
  readonly #numbers = new Map<string, number>();
  readonly #runs = new Map<number, number>();

  constructor() {
    super(world({ lobby, greeter }));
  }

  /** A gateway tells of its players: those who came, and with a minus those who left. */
  tell(node: number, players: readonly number[], run: number = this.#runs.get(node) ?? RUN): unknown {
    this.#runs.set(node, run);
    const number = (this.#numbers.get(`${node} ${run}`) ?? 0) + 1;
    this.#numbers.set(`${node} ${run}`, number);
    return this.say(node, players, { run, number });
  }

  say(node: number, players: readonly number[], of: { readonly run: number; readonly number: number }): unknown {
    const changes = players.map((player) => ({ player: Math.abs(player), isHere: player > 0 }));
    const answer = this.serve('$visits.tell', { node, ...of, changes });
    return answer.kind === 'done' ? answer.value : answer.reason;
  }

  get visits(): unknown {
    const answer = this.query(1, 'lobby.visits');
    return answer.kind === 'done' ? answer.value : answer.reason;
  }

  /** So long nothing is said but what a quiet log says by itself, and signs of life of these gateways. */
  pass(ms: number, alive: readonly number[] = []): void {
    const endMs = this.timeMs + ms;
    for (this.timeMs += 1_000; this.timeMs <= endMs; this.timeMs += 1_000) {
      for (const node of this.timeMs % 5_000 === 0 ? alive : []) this.tell(node, []);
      while ((this.machine.dueMs?.(this.timeMs) ?? Infinity) <= this.timeMs) this.apply(TIME_ENTRY);
    }
    this.timeMs = endMs;
  }
}

test('a feature hears once that a player has come, and once that he has left', () => {
  const log = new Lobby();
  log.tell(EU, [1, 2]);
  log.tell(EU, [-1]);
  assert.deepEqual(log.visits, ['1 in', '2 in', '1 out']);
  // What a gateway says again, since it had no answer, is counted once.
  assert.deepEqual(log.say(EU, [-1], { run: RUN, number: 2 }), { isKnown: true, run: RUN });
  log.tell(EU, [1]);
  assert.deepEqual(log.visits, ['1 in', '2 in', '1 out', '1 in']);
  assert.deepEqual(log.query(1, 'greeter.all').kind, 'done');
});

test('a player with two devices, or who changes gateways, leaves with the last one', () => {
  const log = new Lobby();
  log.tell(EU, [1]);
  log.tell(ASIA, [1]);
  log.tell(EU, [-1]);
  assert.deepEqual(log.visits, ['1 in']);
  log.tell(ASIA, [-1]);
  assert.deepEqual(log.visits, ['1 in', '1 out']);
});

test('players of a gateway that died have left within half a minute, but for those who are at another', () => {
  const log = new Lobby();
  log.tell(EU, [1, 2]);
  log.tell(ASIA, [3]);
  log.pass(3_000, [ASIA]);
  log.tell(ASIA, [2]);
  log.pass(10_000, [ASIA]);
  assert.deepEqual(log.visits, ['1 in', '2 in', '3 in']);
  log.pass(17_000, [ASIA]);
  assert.deepEqual(log.visits, ['1 in', '2 in', '3 in', '1 out']);
  // It lived after all, cut off from the log: it begins again, and its players with it.
  assert.deepEqual(log.tell(EU, [4]), { isKnown: false, run: RUN });
  assert.deepEqual(log.tell(EU, [1, 4], RUN + 1), { isKnown: true, run: RUN + 1 });
  assert.deepEqual(log.visits, ['1 in', '2 in', '3 in', '1 out', '1 in', '4 in']);
});

test('nobody leaves because the log itself stood still for an hour', () => {
  const log = new Lobby();
  log.tell(EU, [1]);
  log.timeMs += 3_600_000;
  log.pass(5_000, [EU]);
  log.pass(60_000, [EU]);
  assert.deepEqual(log.visits, ['1 in']);
});

test('after a restart of the whole world those who come back have not left, and the others have', () => {
  const log = new Lobby();
  log.tell(EU, [1, 2]);
  log.restart();
  log.timeMs += 600_000;
  log.tell(EU, [], RUN + 1);
  log.pass(4_000, []);
  log.tell(EU, [1], RUN + 1);
  log.pass(30_000, [EU]);
  assert.deepEqual(log.visits, ['1 in', '2 in', '2 out']);
});

test('what a rule throws at one player costs the others nothing', () => {
  const log = new Lobby();
  log.tell(EU, [1, 13, 2]);
  assert.deepEqual(log.visits, ['1 in', '2 in']);
  assert.deepEqual(log.faults, ['Error: nobody likes this number']);
  assert.equal((log.query(1, 'greeter.all') as { value: unknown[] }).value.length, 3);
});

test('a thousand players who come at once are heard of in order, over several entries', () => {
  const log = new Lobby();
  const players = Array.from({ length: 1_000 }, (_, place) => 100 + place);
  log.tell(EU, players);
  log.pass(1_000, []);
  assert.deepEqual(
    log.visits,
    players.map((player) => `${player} in`),
  );
  const copy = new Lobby();
  copy.restore(log.machine.snapshot());
  assert.deepEqual(copy.machine.snapshot(), log.machine.snapshot());
});

test('players are still there when the rules of a feature change', () => {
  const [former, later] = [world({ lobby }), world({ lobby: lobby.queries({ more: () => 1 }) })];
  const rules = (wanted?: FeatureVersions): FeatureRegistry => ({
    founding: former.map((each) => versionOfFeature(each, 'former')),
    wanted,
    find: ({ name, code }) => (code === 'former' ? former : later).find((each) => each.name === name),
  });
  const { machine, states, featureVersions } = createVersionedMachine(
    rules(later.map((each) => versionOfFeature(each, 'later'))),
    NOWHERE,
  );
  let index = 0;
  const apply = (command: Uint8Array): void => void machine.apply({ index: ++index, timeMs: 1_000, command });
  const tell = (number: number, player: number, isHere: boolean): void =>
    apply(
      serviceCommand(
        '$visits.tell',
        encodeWith(tellVisits.args, { node: EU, run: RUN, number, changes: [{ player, isHere }] }),
      ),
    );
  tell(1, 7, true);
  const before = states().get('$visits');
  apply(machine.opening?.() ?? assert.fail('other rules are wanted'));
  assert.deepEqual(
    featureVersions().map(({ code }) => code),
    ['later', 'later'],
  );
  assert.deepEqual(states().get('$visits'), before);
  tell(2, 7, false);
  const request = encodeQuery({ player: 1, call: 'lobby.visits', args: new Uint8Array(0) });
  const reply = decodeReply(machine.query(request, index, 1_000));
  const visits = later.find(({ name }) => name === 'lobby')?.queries['visits'] ?? assert.fail('there is a query');
  assert.deepEqual(reply.kind === 'done' && decodeWith(visits.value, reply.value), ['7 in', '7 out']);
});

test('a world whose features do not ask keeps nothing of players', () => {
  const waves = feature('linearizable', { counts: table({ player: t.player.key, count: t.counter }) });
  assert.deepEqual(
    world({ waves }).map(({ name }) => name),
    ['waves'],
  );
});

test('a feature without a log hears nothing of players', () => {
  const hunt = feature('convergent', { here: table({ player: t.player.key }) });
  assert.throws(
    // @ts-expect-error: the compiler says so, too.
    () => world({ hunt: hunt.joined(() => null) }),
    /"hunt" is convergent: only linearizable and regional features hear of players/,
  );
});
