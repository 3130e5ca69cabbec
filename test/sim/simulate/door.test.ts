// The door, as a studio's test meets it: announcements, maintenance, the lowest version, and sanctions with their facts.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { CallError } from 'bluemarble/client';
import { simulate } from 'bluemarble/test';
import type { Outcome } from '../../../src/base/errors.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { DoorState } from '../../../src/wire/staff/door-calls.ts';

const inn = feature('linearizable', { lines: table({ line: t.id, text: t.text(100) }) })
  .commands({ write: takes({ text: t.visibleText(100) }, ({ lines }, { text }) => void lines.insert({ text })) })
  .queries({ texts: ({ lines }) => [...lines].map(({ text }) => text) });
const inns = world({ inn });
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const vale = world({ inn, field });
const HOUR = { reason: 'spam', by: 'mia', forMs: 3_600_000 };

function endOf(outcome: Outcome<unknown>): string {
  return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
}

async function refusalOf(entering: Promise<unknown>): Promise<CallError> {
  const error = await entering.then(
    () => undefined,
    (cause: unknown) => cause,
  );
  assert.ok(error instanceof CallError, `the door let the player in, or failed otherwise: ${String(error)}`);
  return error;
}

test('an announcement reaches players who are online and those who come later, until its end', () =>
  simulate(inns, { pingMs: 150 }, async (game) => {
    const ann = await game.player('ann');
    const heard: (string | undefined)[] = [];
    const stop = ann.session.onDoor(({ announcement }) => heard.push(announcement?.text));
    await game.door.announce('Double drops <b>tonight</b>', { for: '1 h' });
    const bob = await game.player('bob', 'asia');
    assert.equal(bob.session.door.announcement?.text, 'Double drops <b>tonight</b>');
    await game.pass('61 min');
    await game.pass('2 s');
    stop();
    assert.deepEqual(heard, ['Double drops <b>tonight</b>', undefined]);
    assert.equal((await game.player('cat')).session.door.announcement, null);
  }));

test('maintenance sends players out, keeps staff in, and everybody returns when it ends', () =>
  simulate(inns, { pingMs: 150 }, async (game) => {
    const [ann, mia] = [await game.player('ann'), await game.player('mia', 'asia')];
    await game.door.addStaff(mia);
    let seen: readonly string[] = [];
    const stop = ann.inn.texts.watch((texts) => (seen = texts));
    await game.door.startMaintenance('New lands', { for: '30 min' });
    const { refusal, maintenance } = ann.session.door;
    assert.deepEqual([ann.session.state, refusal, maintenance?.text], ['connecting', 'maintenance', 'New lands']);
    assert.equal(Math.round(((maintenance?.expectedEndMs ?? 0) - ann.session.now) / 60_000), 30);
    assert.deepEqual([mia.session.door.refusal, mia.session.door.maintenance?.isOn], [null, true]);
    await mia.inn.write({ text: 'checked' }).orThrow();
    assert.equal(endOf(await ann.inn.write({ text: 'too early' })), 'unavailable');
    await game.pass('40 min');
    assert.deepEqual([ann.session.state, seen], ['connecting', []], 'the expected end opens nothing');
    await game.door.endMaintenance();
    await game.pass('1 s');
    assert.deepEqual([ann.session.state, ann.session.door.maintenance, seen], ['ready', null, ['checked']]);
    stop();
  }));

test('maintenance refuses sign-ups and log-ins with its facts, makes no account, and lets staff log in', () =>
  simulate(inns, {}, async (game) => {
    const [ann, mia] = [await game.player('ann'), await game.player('mia')];
    await game.door.addStaff(mia);
    for (const each of [ann, mia]) each.session.close();
    const before = await game.call('accounts.count').orThrow();
    await game.door.startMaintenance('New lands');
    for (const name of ['ann', 'newcomer']) {
      const { reason, door } = await refusalOf(game.player(name));
      assert.deepEqual([reason, door?.maintenance?.text], ['maintenance', 'New lands']);
    }
    assert.deepEqual(await game.call('accounts.count').orThrow(), before);
    await (await game.player('mia')).inn.write({ text: 'checked' }).orThrow();
  }));

test('a log-in and a sign-up with atDoor wait for the end of maintenance', () =>
  simulate(inns, {}, async (game) => {
    (await game.player('ann')).session.close();
    await game.door.startMaintenance('New lands');
    const texts = new Set<string | undefined>();
    const waiting = ['ann', 'bob'].map((name) =>
      game.player(name, 'eu', { atDoor: ({ maintenance }) => texts.add(maintenance?.text) }),
    );
    await game.pass('9 min');
    await game.door.startMaintenance('It takes longer');
    await game.door.endMaintenance();
    for (const each of await Promise.all(waiting)) await each.inn.write({ text: 'back' }).orThrow();
    assert.deepEqual([...texts], ['New lands', 'It takes longer', undefined]);
  }));

test('planned maintenance is shown first, and begins at its time', () =>
  simulate(inns, {}, async (game) => {
    const ann = await game.player('ann');
    await game.door.startMaintenance('New lands', { in: '1 h' });
    await game.pass('59 min');
    assert.deepEqual([ann.session.door.maintenance?.isOn, endOf(await ann.inn.write({ text: 'a' }))], [false, 'done']);
    await game.pass('62 s');
    assert.equal(ann.session.door.refusal, 'maintenance');
    await assert.rejects(game.door.startMaintenance('Later', { in: '1 h' }), { reason: 'already-on' });
  }));

test('a new staff key admits its player during maintenance, and a revoked one sends them out within 5 s', () =>
  simulate(inns, {}, async (game) => {
    const mia = await game.player('mia');
    await game.door.startMaintenance('New lands');
    await game.door.addStaff(mia);
    assert.equal(mia.session.state, 'ready');
    await game.call('staff.revokeCaller', { name: `staff-${mia.session.player}` }).orThrow();
    await game.pass('3 s');
    assert.deepEqual([mia.session.state, mia.session.door.refusal], ['connecting', 'maintenance']);
  }));

test('each command around a maintenance and a failover runs once, or says that it did not', async () => {
  for (const seed of [1, 2, 3]) {
    await simulate(inns, { seed, pingMs: 150, jitterMs: 100 }, async (game) => {
      const players = [await game.player('ann'), await game.player('bob', 'asia')];
      const outcomes = new Map<string, Promise<Outcome<unknown>>>();
      const play = async (): Promise<void> => {
        for (let round = 0; round < 40; round++) {
          for (const me of players) {
            const text = `${me.session.player} ${round}`;
            outcomes.set(text, Promise.resolve(me.inn.write({ text })));
          }
          await game.pass('50 ms');
        }
      };
      const stop = async (): Promise<void> => {
        await game.pass('700 ms');
        await game.door.startMaintenance('New lands');
        game.kill('leader of economy');
        await game.heal();
        await game.door.endMaintenance();
      };
      await Promise.all([play(), stop()]);
      const ends = await Promise.all([...outcomes].map(async ([text, outcome]) => [text, endOf(await outcome)]));
      const written = await players[0]?.inn.texts().orThrow();
      assert.deepEqual(new Set(ends.map(([, end]) => end)), new Set(['done']));
      assert.deepEqual(written?.toSorted(), [...outcomes.keys()].toSorted());
    });
  }
});

test('an older game is refused and told the lowest version, also while it plays', () =>
  simulate(inns, {}, async (game) => {
    const old = await game.player('old', 'eu', { version: '1.9.3' });
    const fresh = await game.player('fresh', 'eu', { version: 'v1.10-beta' });
    await game.door.requireVersion('1.10.0');
    const { refusal, lowestVersion } = old.session.door;
    assert.deepEqual([old.session.state, refusal, lowestVersion], ['connecting', 'client-too-old', '1.10.0']);
    await fresh.inn.write({ text: 'hello' }).orThrow();
    for (const how of [{}, { version: '1.9' }, { version: '1.2', atDoor() {} }]) {
      const { reason, door } = await refusalOf(game.player('late', 'eu', how));
      assert.deepEqual([reason, door?.lowestVersion], ['client-too-old', '1.10.0']);
    }
    await game.door.allowAllVersions();
    assert.equal(old.session.state, 'ready');
  }));

test('a lowest version that nobody has logged in with needs force', () =>
  simulate(inns, {}, async (game) => {
    const set = (version: string, force = false) =>
      game.call('moderation.requireVersion', { version, force, by: 'mia' });
    assert.equal(endOf(await set('1.4')), 'unseen-version');
    await game.player('ann', 'eu', { version: '1.4.2' });
    await game.player('developer', 'asia', { version: '99.0' });
    await game.pass('1 s');
    const ends = [];
    for (const version of ['14', '1.42', '1.4.3', '1,4', 'v1.4', '1.4']) ends.push(endOf(await set(version)));
    assert.deepEqual(ends, [
      'unseen-version',
      'unseen-version',
      'unseen-version',
      'bad-version',
      'bad-version',
      'done',
    ]);
    const { lowestVersion, seenVersions } = (await set('2.0', true).orThrow()) as DoorState;
    assert.deepEqual([lowestVersion, seenVersions], ['2.0', ['99.0', '1.4.2']]);
  }));

test('the door refuses impossible times, and a lead cannot open it as a closed call', () =>
  simulate(inns, {}, async (game) => {
    const { now } = (await game.player('ann')).session;
    const start = async (args: object) =>
      endOf(await game.call('moderation.startMaintenance', { text: 'New lands', by: 'mia', ...args }));
    assert.equal(await start({ startsAtMs: Math.round(now / 1_000) }), 'bad-time');
    assert.equal(await start({ startsAtMs: now + 7_200_000, expectedEndMs: now + 3_600_000 }), 'bad-time');
    assert.equal(
      endOf(await game.call('moderation.announce', { text: 'Hi', untilMs: now - 1, by: 'mia' })),
      'bad-time',
    );
    assert.equal(await start({}), 'done');
    assert.equal(endOf(await game.call('moderation.open', { call: 'account.$maintenance' })), 'not-closed');
    assert.deepEqual(await game.call('moderation.list', {}).orThrow(), []);
  }));

test('a gateway that was down when maintenance began admits nobody after its start', async () => {
  for (const seed of [1, 2, 3]) {
    await simulate(inns, { seed, regions: true }, async (game) => {
      const ann = await game.player('ann', 'asia');
      game.kill('primary of asia');
      await game.door.startMaintenance('New lands');
      const healed = game.heal();
      const late = refusalOf(game.player('bob', 'asia'));
      await healed;
      assert.equal((await late).reason, 'maintenance');
      assert.equal(ann.session.door.refusal, 'maintenance');
    });
  }
});

test('a realm that is cut off keeps the announcement, and begins planned maintenance by itself', () =>
  simulate(vale, { realms: ['west', 'east'], walking: true, pingMs: 150 }, async (game) => {
    const [ann, mia] = [await game.player('ann', 'east'), await game.player('mia', 'east')];
    await game.door.addStaff(mia);
    await ann.position.enter().orThrow();
    await game.door.announce('Fair tonight');
    await game.door.startMaintenance('New lands', { in: '20 s' });
    game.cut('east');
    await game.pass('25 s');
    assert.deepEqual([ann.session.door.refusal, mia.session.state], ['maintenance', 'ready']);
    assert.equal(ann.session.door.announcement?.text, 'Fair tonight');
    await game.heal();
    await game.door.endMaintenance();
    await game.pass('10 s');
    await mia.position.enter().orThrow();
    await game.pass('1 s');
    assert.deepEqual([ann.session.realm, [...mia.position.others.keys()]], ['east', [ann.session.player]]);
  }));

test('a gateway that restarts in a cut realm still refuses players, and admits staff', () =>
  simulate(vale, { realms: ['west', 'east'] }, async (game) => {
    const [ann, mia] = [await game.player('ann', 'east'), await game.player('mia', 'east')];
    await game.door.addStaff(mia);
    await game.door.startMaintenance('New lands');
    game.cut('east');
    const simulated = game as unknown as SimulatedGame;
    const { cluster } = simulated.judged;
    const refusals = new Set<string | null>();
    const stop = ann.session.onDoor(({ refusal }) => refusals.add(refusal));
    for (const node of cluster.regions.keys()) cluster.kill(node, true);
    for (const node of cluster.regions.keys()) cluster.start(node);
    simulated.relink();
    assert.equal(mia.session.state, 'connecting');
    await simulated.wait(20_000);
    stop();
    assert.deepEqual([ann.session.state, mia.session.state, refusals.has(null)], ['connecting', 'ready', false]);
  }));

test('a muted player sees the reason and the end, and can appeal once', () =>
  simulate(inns, {}, async (game) => {
    const ann = await game.player('ann');
    const { untilMs } = (await game.call('moderation.mute', { player: ann.session.player, ...HOUR }).orThrow()) as {
      untilMs: number;
    };
    await game.pass('1 s');
    const { number = 0, ...facts } = ann.session.door.mute ?? {};
    assert.deepEqual(facts, { reason: 'spam', untilMs, canAppeal: true });
    await ann.moderation.appeal({ number, text: 'It was my cat.' }).orThrow();
    await game.pass('1 s');
    assert.equal(ann.session.door.mute?.canAppeal, false);
    await game.pass('1 h');
    await game.pass('2 s');
    assert.equal(ann.session.door.mute, null);
  }));

for (const ending of ['an unban', 'its time'] as const) {
  test(`a banned player sees why, and plays on after ${ending}`, () =>
    simulate(vale, { walking: true, pingMs: 150 }, async (game) => {
      const [ann, bob] = [await game.player('ann'), await game.player('bob')];
      for (const me of [ann, bob]) await me.position.enter().orThrow();
      let seen: readonly string[] = [];
      const stop = ann.inn.texts.watch((texts) => (seen = texts));
      const { player } = ann.session;
      await game.call('moderation.ban', { player, ...HOUR, forMs: ending === 'an unban' ? 60_000 : 22_000 }).orThrow();
      await game.pass('20 s');
      await bob.inn.write({ text: 'peace at last' }).orThrow();
      const { reason, canAppeal } = ann.session.door.ban ?? {};
      assert.deepEqual([reason, canAppeal, bob.position.others.has(player)], ['spam', true, false]);
      if (ending === 'an unban') await game.call('moderation.unban', { player }).orThrow();
      await game.pass('8 s');
      assert.deepEqual([ann.session.door.ban, bob.position.others.has(player), seen], [null, true, ['peace at last']]);
      assert.equal(ann.position.others.has(bob.session.player), true);
      stop();
    }));
}
